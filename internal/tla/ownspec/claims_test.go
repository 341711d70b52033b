package ownspec_test

import (
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/steplog"
	"github.com/viewstamp/viewstamp/internal/tla/ownspec/behave"
	"github.com/viewstamp/viewstamp/internal/tla/ownspec/stepper"
	"github.com/viewstamp/viewstamp/internal/tla/ownspec/validate"
	"github.com/viewstamp/viewstamp/internal/tla/tlatest"
	"github.com/viewstamp/viewstamp/internal/verdict/runner"
)

// report returns the check that a user sees for some logs.
func report(t *testing.T, spec *stepper.Stepper, texts ...string) runner.Check {
	t.Helper()
	result := check(t, spec, validate.Options{}, texts...)
	c := runner.Check{Status: result.Status, Reason: result.Reason}
	c.Account(result.Account)
	for _, part := range c.Supplied {
		part.Where = "" // The folder of a log differs from run to run.
	}
	return c
}

func TestEachPartOfAQuestionBearsOnItsReport(t *testing.T) {
	t.Parallel()
	spec := tlatest.Start(t, stepper.Source{Path: "testdata/claims"})
	t.Run("each claim can fail", func(t *testing.T) {
		for x, claim := range map[int]string{
			3: "Spec", 4: "the invariant Invariant", 5: "Each", 6: "Each", 7: "Step", 8: "Guarded",
		} {
			got := report(t, spec, fmt.Sprintf(`{"action":"Set","x":%d}`, x))
			assert.Equal(t, runner.Failed, got.Status, x)
			assert.Contains(t, got.Reason, "breaks "+claim)
		}
		assert.Contains(t, report(t, spec, `{"action":"Init","x":9} "Set"`).Reason, "breaks Step")
	})
	t.Run("liveness is listed", func(t *testing.T) {
		got := report(t, spec, "Set")
		assert.Equal(t, runner.Passed, got.Status, got.Reason)
		assert.Regexp(t, `not checked: conjunct WF_vars\(Close\) of Spec .* of Live`, got.Detail)
	})
	t.Run("each field counts", func(t *testing.T) { changesEachField(t, spec) })
	t.Run("a program may find its own witness", func(t *testing.T) {
		program := behave.NewCommand(t.Context(), `for x in 0 1 0; do read l; echo {\"x\":$x}; done`,
			tlatest.Patience)
		defer program.Close()
		failure, err := (&behave.Replayer{Spec: spec, Program: program}).Replay([]*steplog.Event{
			{Call: steplog.Call{Action: "Set", Args: []any{"a"}}},
			{Call: steplog.Call{Action: "Close", With: map[string]any{"Q": []any{json.Number("0")}}}},
		}, behave.NewTally())
		require.NoError(t, err)
		assert.Nil(t, failure)
	})
}

// changesEachField takes each field of two passing logs in turn. Without the field the report must
// differ, and with a false value it must not be a pass.
func changesEachField(t *testing.T, spec *stepper.Stepper) {
	t.Helper()
	logs := []map[string]string{
		{"action": `"Set"`, "args": `["a"]`, "with": `{"v":1}`, "x": "1", "clock": "1", "pid": "7"},
		{"action": `"Set"`, "args": `["b"]`, "seen": `{"#whole":{"a":1,"b":2}}`, "clock": "2"},
	}
	wrong := map[string]string{
		"action": `"Close"`, "args": `["c"]`, "with": `{"v":2}`, "x": "2", "seen": `{"#whole":{"b":2}}`,
	}
	run := func(changed int, name, value string) runner.Check {
		var texts []string
		for i, fields := range logs {
			line := map[string]json.RawMessage{}
			for key, text := range fields {
				line[key] = json.RawMessage(text)
			}
			if i == changed && value == "" {
				delete(line, name)
			} else if i == changed {
				line[name] = json.RawMessage(value)
			}
			if i == changed && name == "action" { // The other action has no parameter and binds no v.
				delete(line, "args")
				delete(line, "with")
			}
			texts = append(texts, steplog.Text(line))
		}
		return report(t, spec, texts...)
	}
	original := run(-1, "", "")
	require.Equal(t, runner.Passed, original.Status, original.Reason)
	for i, fields := range logs {
		wrong["clock"] = []string{"3", "0"}[i]
		for _, name := range slices.Sorted(maps.Keys(fields)) {
			assert.NotEqual(t, original, run(i, name, ""), "log %d without %s", i, name)
			if wrong[name] != "" {
				assert.Equal(t, runner.Failed, run(i, name, wrong[name]).Status, "log %d, %s", i, name)
			}
		}
	}
}

func TestAClaimOfAnUnknownFormIsUndecided(t *testing.T) {
	t.Parallel()
	cfg := filepath.Join(t.TempDir(), "Claims.cfg")
	text := "SPECIFICATION Spec PROPERTY Nested POSTCONDITION Invariant _POSSIBLE Close VIEW vars"
	require.NoError(t, os.WriteFile(cfg, []byte(text), 0o644))
	got := report(t, tlatest.Start(t, stepper.Source{Path: "testdata/claims", Cfg: cfg}), "Set")
	assert.Equal(t, runner.Undecided, got.Status)
	var unchecked []string
	for _, part := range got.Supplied {
		if part.Status == "unchecked" {
			unchecked = append(unchecked, part.Name)
		}
	}
	assert.Equal(t, "Invariant; x = 1 => [](x > 0) of Nested", strings.Join(unchecked, "; "))
}
