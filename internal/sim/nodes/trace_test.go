package nodes_test

import (
	"fmt"
	"maps"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/internal/runtime/record"
	"github.com/viewstamp/viewstamp/internal/sim/nodes"
	"github.com/viewstamp/viewstamp/internal/util/longtest"
	"github.com/viewstamp/viewstamp/traces"
)

// A validator is only as good as the events that it is given. These tests look for events that
// misreport their replica.

// recordedEvents returns the events of one run, refusals included.
func recordedEvents(t *testing.T, options nodes.Options) []traces.Event {
	t.Helper()
	header, err := nodes.TraceHeader(options, "")
	require.NoError(t, err)
	path := filepath.Join(t.TempDir(), "run.jsonl")
	w, err := traces.Create(path, header)
	require.NoError(t, err)
	options.Trace = record.New(w, record.Options{Refusals: true})
	run(t, options)
	require.NoError(t, options.Trace.Err())
	require.NoError(t, w.Close())
	trace, err := traces.ReadFile(t.Context(), path)
	require.NoError(t, err)
	return trace.Events
}

// unrecordedFields are the fields of an event that the simulator does not fill. A real node adds
// the time, and the others come from the logs of other systems.
var unrecordedFields = []string{
	"At", "Open", "Origin.File", "Origin.Line", "Args.Parent", "Args.Client", "Args.Operation",
	"Args.Message", "Args.Role", "Args.OldView", "Args.Acknowledged", "Args.Needed", "Args.Reached",
	"Args.Depth",
}

// constantFields maps each field that has had only one value so far to that value.
type constantFields map[string]any

// eachField visits the exported fields of a struct, and of the structs within it. It skips those
// behind a nil pointer, so that an absent struct does not count as a second value.
func eachField(prefix string, v reflect.Value, visit func(name string, value reflect.Value)) {
	for i := range v.NumField() {
		field, value := v.Type().Field(i), v.Field(i)
		if value.Kind() == reflect.Pointer {
			value = value.Elem()
		}
		switch {
		case !field.IsExported() || !value.IsValid():
		case value.Kind() == reflect.Struct:
			eachField(prefix+field.Name+".", value, visit)
		default:
			visit(prefix+field.Name, value)
		}
	}
}

// newConstantFields returns all fields that the simulator records, each without a value.
func newConstantFields() constantFields {
	fields := constantFields{}
	whole := traces.Event{
		Epoch: &traces.Epoch{}, Origin: &traces.Origin{}, Choices: &traces.Choices{},
		Args: traces.Args{From: new(0), To: new(0)},
	}
	eachField("", reflect.ValueOf(whole), func(name string, _ reflect.Value) {
		if !slices.Contains(unrecordedFields, name) {
			fields[name] = nil
		}
	})
	return fields
}

// observe removes the fields in which an event differs from an earlier one.
func (c constantFields) observe(e traces.Event) {
	eachField("", reflect.ValueOf(e), func(name string, value reflect.Value) {
		switch first, constant := c[name]; {
		case !constant:
		case first == nil:
			c[name] = fmt.Sprint(value)
		case first != fmt.Sprint(value):
			delete(c, name)
		}
	})
}

// A field that the recorder forgets stays zero, and the validator believes it.
func TestEachFieldOfAnEventTakesMoreThanOneValue(t *testing.T) {
	t.Parallel()
	const seedsMax = 300
	constant := newConstantFields()
	if testing.Short() { // Some choices need rare faults.
		maps.DeleteFunc(constant, func(name string, _ any) bool {
			return strings.HasPrefix(name, "Choices.")
		})
	}
	const known = 8 // Earlier seeds leave three fields constant.
	for seed := uint64(known); seed <= seedsMax && len(constant) > 0; seed++ {
		options := nodes.Options{Seed: seed, Ticks: 600}
		if _, lacksOpenOp := constant["Choices.Open"]; lacksOpenOp && len(constant) == 1 {
			// Few merges leave an op open, and recording costs several times as much as a run.
			options.Ticks, options.Season = 1500, "scattered"
			merges := run(t, options).Merges
			if merges[vsr.OutcomeBlocked.String()]+merges[vsr.OutcomeAwaitingRepair.String()] == 0 {
				continue
			}
		}
		for _, e := range recordedEvents(t, options) {
			constant.observe(e)
		}
	}
	assert.Empty(t, constant, "these fields had one value in %d runs", seedsMax)
}

// The core changes its view, log view and status in several assignments. An event that is emitted
// between them shows a state that the replica never acts on.
func TestNoEventShowsAChangeOfViewHalfDone(t *testing.T) {
	t.Parallel()
	longtest.Skip(t)
	const seedsMax = 200
	type replica struct {
		group string
		index int
	}
	endedByViewChange := 0
	for seed := uint64(1); seed <= seedsMax && endedByViewChange == 0; seed++ {
		last := map[replica]traces.Event{}
		for _, e := range recordedEvents(t, nodes.Options{Seed: seed, Ticks: 600}) {
			before, after := last[replica{e.Group, e.Replica}], e.After
			last[replica{e.Group, e.Replica}] = e
			if after.Status == traces.StatusNormal {
				require.Equal(t, after.View, after.LogView, "seed %d, step %d", seed, e.Step)
			}
			if e.Action == traces.EventAbandonTransfer {
				require.Equal(t, before.After.View, after.View, "seed %d, step %d", seed, e.Step)
			}
			if before.Action == traces.EventAbandonTransfer && e.Action != traces.ActionRestart &&
				after.View > before.After.View {
				endedByViewChange++
			}
		}
	}
	assert.Positive(t, endedByViewChange, "no view change has ended a state transfer")
}
