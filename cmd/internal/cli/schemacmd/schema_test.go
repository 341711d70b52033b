package schemacmd

import (
	"encoding/json"
	"os"
	"reflect"
	"strings"
	"testing"

	"github.com/google/jsonschema-go/jsonschema"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/traces"
	"github.com/viewstamp/viewstamp/vsrtest"
)

func validate(t *testing.T, name string, text []byte) error {
	t.Helper()
	source, err := files.ReadFile(name + ".schema.json")
	require.NoError(t, err)
	var schema jsonschema.Schema
	require.NoError(t, json.Unmarshal(source, &schema))
	resolved, err := schema.Resolve(nil)
	require.NoError(t, err)
	var value any
	require.NoError(t, json.Unmarshal(text, &value))
	return resolved.Validate(value)
}

func TestSchemasAcceptWhatTheToolWritesAndReads(t *testing.T) {
	t.Parallel()
	for name, values := range map[string][]any{
		"node-input": {
			vsrtest.Input{Type: vsrtest.Init, Replicas: 3},
			vsrtest.Input{Type: vsrtest.Tick},
			vsrtest.Input{Type: vsrtest.Request, Client: "a", Number: 1},
			vsrtest.Input{Type: vsrtest.Deliver},
			vsrtest.Input{Type: vsrtest.Restart},
			vsrtest.Input{Type: vsrtest.Restart, Damage: "body", Op: 2},
		},
		"node-output": {vsrtest.Output{
			Send: []vsrtest.Message{{}}, State: vsrtest.State{Status: vsrtest.Normal},
		}},
		"schedule": {vsrtest.Schedule{
			Format: "viewstamp.schedule", Version: 1, Replicas: 3, Recovery: vsrtest.Durable,
			Steps: []vsrtest.Step{{Type: vsrtest.Tick}},
		}},
		"trace": {
			traces.Header{Format: traces.Format, Version: 1, Replicas: 3},
			traces.Event{Step: 1, Action: traces.ActionRestart},
		},
	} {
		for _, value := range values {
			text, err := json.Marshal(value)
			require.NoError(t, err)
			require.NoError(t, validate(t, name, text), "%s", text)
		}
	}
	recording, err := os.ReadFile("../../../../internal/judge/states/testdata/correct-1.states.jsonl")
	require.NoError(t, err)
	for line := range strings.Lines(string(recording)) {
		require.NoError(t, validate(t, "states", []byte(line)), line)
	}
	for _, name := range names {
		require.Error(t, validate(t, name, []byte(`{"replica":0}`)), name)
	}
}

func TestSchemasNameEveryField(t *testing.T) {
	t.Parallel()
	for name, values := range map[string][]any{
		"node-input":  {vsrtest.Input{}},
		"node-output": {vsrtest.Output{}, vsrtest.Message{}, vsrtest.Reply{}, vsrtest.State{}},
		"schedule": {
			vsrtest.Schedule{}, vsrtest.Step{}, vsrtest.Outage{}, vsrtest.Expectation{}, vsrtest.Drop{},
		},
		"states": {vsrtest.State{}},
		"trace": {
			traces.Header{},
			traces.Event{},
			traces.Args{},
			traces.ReplicaState{},
			traces.Epoch{},
			traces.Choices{},
		},
	} {
		source, err := files.ReadFile(name + ".schema.json")
		require.NoError(t, err)
		for _, value := range values {
			for field := range reflect.TypeOf(value).Fields() {
				key, _, _ := strings.Cut(field.Tag.Get("json"), ",")
				named := strings.Contains(string(source), `"`+key+`": `)
				require.True(t, named || !field.IsExported(), "%s lacks %q", name, key)
			}
		}
	}
}
