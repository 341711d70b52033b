package ownspec_test

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/steplog"
	"github.com/viewstamp/viewstamp/internal/tla/ownspec/stepper"
	"github.com/viewstamp/viewstamp/internal/tla/ownspec/validate"
	"github.com/viewstamp/viewstamp/internal/tla/tlatest"
	"github.com/viewstamp/viewstamp/internal/verdict/runner"
)

func TestALargeValueBehavesLikeAnyOther(t *testing.T) {
	t.Parallel()
	spec := tlatest.Start(t, stepper.Source{Path: "testdata/grow"})
	t.Run("a set has the right members while it grows and shrinks", func(t *testing.T) {
		result := check(t, spec, validate.Options{}, growAndShrink())
		assert.Equal(t, runner.Passed, result.Status, result.Reason)
	})
	t.Run("the index finds exactly the members that fit", func(t *testing.T) {
		for _, log := range []string{
			`Drop({"id":7,"body":[1,"x"]})`,
			`Drop({"body":{"5":1005}})`, // This member has too many parts for the index.
			"Add(300)\n" + `Drop({"id":300})`,
			"Ack(7)\nAck(507)",
			`{"action":"Move","with":{"m":{"id":9}}}`,
			`{"action":"Add","args":[400],"set":{"#has":[{"id":400}]}}`,
			`{"action":"Ack","args":[1],"inbox":{"ids":{"#has":[9]},"all":{"#has":[{"id":9}]}}}`,
		} {
			result := check(t, spec, validate.Options{}, log)
			assert.Equal(t, runner.Passed, result.Status, "%s: %s", log, result.Reason)
		}
		for _, log := range []string{
			`Drop({"id":7,"body":[2,"x"]})`,
			strings.Repeat(`Drop({"id":7})`+"\n", 2),
			`Drop({"id":300})`, // The index has it from an earlier log.
			"Ack(300)",
			`{"action":"Move","with":{"m":{"id":300}}}`,
			`{"action":"Add","args":[401],"set":{"#has":[{"id":400}]}}`,
		} {
			assert.Equal(t, runner.Failed, check(t, spec, validate.Options{}, log).Status, log)
		}
	})
	t.Run("an invariant sees a new member", func(t *testing.T) {
		result := check(t, spec, validate.Options{}, "Add(900)\nAdd(901)")
		assert.Contains(t, result.Reason, "n1:2: Add(901) does not fit: the state then breaks")
	})
	t.Run("equal values make one state", func(t *testing.T) {
		initial, err := spec.Initial(stepper.Query{})
		require.NoError(t, err)
		after := func(from stepper.State, action string, args ...any) stepper.State {
			answer, err := spec.Steps(from, stepper.Query{Call: steplog.Call{Action: action, Args: args}})
			require.NoError(t, err)
			return answer.Steps[0].To
		}
		first := initial.Steps[0].To
		assert.Equal(t, first, after(first, "Rebuild"))
		added := after(first, "Add", 300)
		assert.NotEqual(t, first, added)
		assert.Equal(t, first, after(added, "Drop", map[string]any{"id": 300}))
		pushed := after(first, "Push", 1)
		assert.NotEqual(t, pushed, after(first, "Push", 2))
		assert.Equal(t, pushed, after(first, "Push", 1))
		assert.Equal(t, first, after(pushed, "Cut"))
	})
}

// growAndShrink returns a log that adds enough members to split chunks, and removes all but one.
func growAndShrink() string {
	random, ids := rand.New(rand.NewPCG(1, 0)), map[int]bool{}
	for id := range 201 {
		ids[id] = true
	}
	var log strings.Builder
	step := func(action string, argument any) {
		state := map[string]any{"Size": len(ids)}
		if len(ids)%20 == 0 {
			state["Ids"], state["Agrees"] = slices.Sorted(maps.Keys(ids)), true
		}
		fmt.Fprintln(&log, steplog.Text(map[string]any{
			"action": action, "args": []any{argument}, "state": state,
		}))
	}
	for range 500 {
		id := 1 + random.IntN(900)
		ids[id] = true
		step("Add", id)
	}
	for _, id := range slices.Sorted(maps.Keys(ids))[1:] { // In order, so that chunks become empty.
		delete(ids, id)
		step("Drop", map[string]int{"id": id})
	}
	return log.String()
}
