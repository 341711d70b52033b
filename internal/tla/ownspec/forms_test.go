package ownspec_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/steplog"
	"github.com/viewstamp/viewstamp/internal/tla/ownspec/behave"
	"github.com/viewstamp/viewstamp/internal/tla/ownspec/stepper"
	"github.com/viewstamp/viewstamp/internal/tla/ownspec/validate"
	"github.com/viewstamp/viewstamp/internal/tla/tlatest"
	"github.com/viewstamp/viewstamp/internal/tla/tlc"
	"github.com/viewstamp/viewstamp/internal/verdict/runner"
)

const startAtZero = `{"action":"Init","n":0}` + "\n"

func TestEachFormOfNextAndEachKindOfValueIsFollowed(t *testing.T) {
	t.Parallel()
	spec := tlatest.Start(t, stepper.Source{Path: "testdata/forms"})
	assert.Equal(t, []string{"Add", "Reset", "Push", "Drop", "Say"}, spec.Leaves)
	t.Run("accepted", func(t *testing.T) {
		for _, log := range []string{
			"Add(1)\nC!Step\nReset\nPush(3)\nAdd\nDrop",
			`{"action":"Say","args":["a \"b\" \\ ==== %20"],"text":"a \"b\" \\ ==== %20"}`,
			`{"action":"C!Step","with":{"k":2},"n":2}`,
			`{"n":0} {"n":2.0} {"n":2} {"queue":[3]} {"queue":{"2":3}}`,
			`{"state":{"Values":{"set":[{"b":0},{"a":1}],"zero":[true,false]}}}`,
			`{"state":{"Values":{"set":{"#has":[{"a":2}]},"pairs":{"#map":[[[1,2],0]]}}}}`,
		} {
			result := check(t, spec, validate.Options{}, startAtZero+log)
			assert.Equal(t, runner.Passed, result.Status, "%s: %s", log, result.Reason)
		}
	})
	t.Run("rejected", func(t *testing.T) {
		for log, want := range map[string]string{
			"Add(2)\nAdd(2)":                 "n1:3: Add(2) does not fit: the guard at Counter.tla:4 is",
			"Add(3)":                         "the nearest: Add(1) or Add(2)",
			"Reset":                          "is false: n = 3",
			"Add(1)\nPop":                    "Forms.tla:11 is false: queue # <<>>",
			"Say(bad)":                       "breaks the invariant Sound",
			`{"action":"Add","n":3}`:         "the log has n = 3, but the spec has 1 or 2",
			`{"action":"Add","n":"1"}`:       `the log has n = "1"`,
			`{"action":"Push","queue":[4]}`:  "the log has queue[1] = 4, but the spec has 3",
			`{"action":"Push","queue":{}}`:   "the log has queue = {}",
			`{"text":"\" \\/ TRUE\n\u0000"}`: "the log has text = ",
			`{"n":1,"forbidden":true}`:       "the log has n = 1, but the spec has 0",
			`{"action":"Init","n":1} "Add"`:  "n1:2: no initial state fits",

			`{"action":"C!Step","with":{"k":2},"n":1}`: "the log has n = 1, but the spec has 2",
			`{"action":"C!Step","with":{"k":3}}`:       "is without the logged choice: 1..2",

			`{"action":"Push","state":{"Values":{"zero":{"#tup":[false,false]}}}}`: `[0] = false`,
			`{"state":{"Values":{"set":[{"a":1},{"a":1}]}}}`:                       `Values["set"]`,
		} {
			result := check(t, spec, validate.Options{}, startAtZero+log)
			assert.Equal(t, runner.Failed, result.Status, log)
			assert.Contains(t, result.Reason, want, log)
		}
	})
	t.Run("a log that constrains nothing is undecided", func(t *testing.T) {
		for _, log := range []string{"", startAtZero, "Next", `{"queue":{"1":null}}`, `{"msg":"hi"}`} {
			assert.Equal(t, runner.Undecided, check(t, spec, validate.Options{}, log).Status, log)
		}
	})
	t.Run("unlogged steps are bounded", func(t *testing.T) {
		for gap, want := range map[int]runner.Status{1: runner.Undecided, 2: runner.Passed} {
			options := validate.Options{Unlogged: []string{"Add"}, Gap: gap}
			assert.Equal(t, want, check(t, spec, options, startAtZero+"Reset").Status, gap)
		}
	})
	t.Run("a pass says what it has not covered", func(t *testing.T) {
		result := check(t, spec, validate.Options{}, startAtZero+`{"n":2,"pid":7} "Push"`)
		assert.Equal(t, []string{
			"actions that never occurred: Reset, Drop, Say",
			"actions that were never logged: Add, Reset, Drop, Say",
			"variables that were never logged: queue, text",
			"order: that of the file",
		}, result.Details)
	})
	t.Run("behaviours take every edge that TLC finds", func(t *testing.T) { coversEdges(t, spec) })
}

// coversEdges compares the evaluator with a search by TLC itself.
func coversEdges(t *testing.T, spec *stepper.Stepper) {
	t.Helper()
	pairs := map[string]bool{}
	summary, err := behave.Generate(spec, behave.Plan{Steps: 20}, func(all []*steplog.Event) error {
		before := all[0]
		for _, e := range all[1:] {
			if !e.IsForbidden {
				pairs[steplog.Text(before.State)+steplog.Text(e.State)], before = true, e
			}
		}
		result := check(t, spec, validate.Options{}, string(steplog.Behaviour(all)))
		assert.Equal(t, runner.Passed, result.Status, result.Reason)
		return nil
	})
	require.NoError(t, err)
	assert.Equal(t, "the invariant Sound", summary.Broken)
	assert.Positive(t, summary.Forbidden)
	config := strings.Replace(spec.Config.String(), "INVARIANT", "CONSTRAINT", 1)
	graph, _, err := tlatest.Tools(t).Successors(t.Context(),
		tlc.Job{Files: spec.Modules, Module: spec.Module, Config: config, Short: true})
	require.NoError(t, err)
	want := map[string]bool{}
	for from, all := range graph {
		for _, to := range all {
			if from != "" && !strings.Contains(to, "bad") {
				want[from+to] = true
			}
		}
	}
	assert.Len(t, pairs, len(want))
}
