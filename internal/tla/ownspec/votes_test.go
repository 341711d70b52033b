package ownspec_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/tla/ownspec/stepper"
	"github.com/viewstamp/viewstamp/internal/tla/ownspec/validate"
	"github.com/viewstamp/viewstamp/internal/tla/tlatest"
	"github.com/viewstamp/viewstamp/internal/verdict/runner"
)

func TestLogsThatLeaveMuchOpenGetAVerdict(t *testing.T) {
	t.Parallel()
	spec := tlatest.Start(t, stepper.Source{Path: "testdata/votes"})
	t.Run("a billion states that differ by a renaming are few", func(t *testing.T) {
		result := check(t, spec, validate.Options{}, strings.Repeat("Vote\n", 29)+"All")
		assert.Equal(t, runner.Failed, result.Status)
		assert.Contains(t, result.Reason, "n1:30: All does not fit")
	})
	t.Run("values that only the lines after a rejection name are renamed", func(t *testing.T) {
		log := strings.Repeat("Vote\n", 29) + "All\n" + votes(1, 30)
		result := check(t, spec, validate.Options{}, log)
		assert.Equal(t, runner.Failed, result.Status)
		assert.Contains(t, result.Reason, "n1:30: All does not fit")
	})
	t.Run("a renaming before the horizon hides no behaviour after it", func(t *testing.T) {
		// The first three votes can only be those of v28, v29 and v30.
		result := check(t, spec, validate.Options{}, "Vote\nVote\nVote\n"+votes(1, 27)+"All")
		assert.Equal(t, runner.Passed, result.Status, result.Reason)
	})
	t.Run("values that something tells apart are not renamed", func(t *testing.T) {
		for _, last := range []string{
			"Chaired", "Named", `{"forbidden":true,"voted":["v5"]}`,
			`{"forbidden":true,"state":{"Chosen":true}}`,
		} {
			result := check(t, spec, validate.Options{}, "Vote\n"+last)
			assert.Equal(t, runner.Passed, result.Status, "%s: %s", last, result.Reason)
		}
	})
	t.Run("an invariant is checked again when a variable that it reads changes", func(t *testing.T) {
		result := check(t, spec, validate.Options{}, "Pick(2)\nVote\nPick(3)")
		assert.Contains(t, result.Reason, "n1:3: Pick(3) does not fit: the state then breaks")
	})
	t.Run("a wrong value that fits its own line is found", func(t *testing.T) {
		result := check(t, spec, validate.Options{},
			`{"action":"Pick","picked":1} {"action":"Vote","args":["v1"]}`+"\nVote(v2)\nUse(2)")
		require.Contains(t, result.Reason, "n1:3: Use(2) does not fit")
		assert.Equal(t, []string{
			"if this is a known difference, --ignore Votes.tla:9 goes on past it",
			"n1:1: Pick fits, but may be the cause; the later lines would fit if its values were " +
				"others: the log has picked = 1, but the spec has 2",
			"3 of 4 steps fit",
		}, result.Details[:3])
		explanation, marks := validate.Explain(spec, result)
		var page strings.Builder
		require.NoError(t, explanation.WritePage(&page, marks))
		assert.Equal(t, 1, strings.Count(page.String(), "n1:1: Pick fits, but may be the cause"))
	})
}

// votes returns a line for the vote of each voter from first to last.
func votes(first, last int) (log string) {
	for i := first; i <= last; i++ {
		log += fmt.Sprintf("Vote(v%d)\n", i)
	}
	return log
}
