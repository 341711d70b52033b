package web_test

import (
	"encoding/json"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/sim/scenario"
)

// damages are the ways in which a file may change, by accident or by hand.
var damages = []func(r *rand.Rand, text string) string{
	func(r *rand.Rand, text string) string { return text[:r.IntN(len(text))] },
	func(_ *rand.Rand, text string) string { return strings.ReplaceAll(text, "\n\n", "\n") },
	func(r *rand.Rand, text string) string { return withoutSome(r, text, "\n") },
	func(r *rand.Rand, text string) string { return withoutSome(r, text, "\n\n") },
	func(r *rand.Rand, text string) string {
		places := digits.FindAllStringIndex(text, -1)
		at := places[r.IntN(len(places))][0]
		return text[:at] + string(rune('0'+r.IntN(5))) + text[at+1:]
	},
	func(r *rand.Rand, text string) string {
		blocks := strings.SplitAfter(text, "\n\n")
		i := r.IntN(len(blocks))
		return strings.Join(slices.Insert(blocks, i, blocks[i]), "")
	},
}

func withoutSome(r *rand.Rand, text, separator string) string {
	parts := strings.SplitAfter(text, separator)
	i := r.IntN(len(parts))
	return strings.Join(slices.Delete(parts, i, min(i+1+r.IntN(3), len(parts))), "")
}

// open does what the page does with a file. It returns the steps, or else that there is a message.
func open(t *testing.T, text string) (frames []frame, isRefused bool) {
	t.Helper()
	a := ask(t, map[string]any{"text": text, "compare": true})
	if a.Error != "" || a.Differs != "" {
		return nil, true
	}
	require.NoError(t, json.Unmarshal(a.Frames, &frames))
	return frames, false
}

func TestADamagedSessionOpensAsItselfOrGetsAMessage(t *testing.T) {
	t.Parallel()
	refused, sessions := 0, 12
	if testing.Short() {
		sessions = 3
	}
	for seed := range uint64(sessions) {
		r := rand.New(rand.NewPCG(seed, 2)) //nolint:forbidigo // The seed is fixed.
		commands := strings.TrimSuffix(randomSession(t, seed), "----\n")
		blocks := strings.ReplaceAll(commands, "\n", "\n----\n\n")
		saved := ask(t, map[string]any{"text": blocks, "save": true}).File
		result, err := scenario.Run("session.txt", saved)
		require.NoError(t, err)
		require.Empty(t, result.Differences)
		_, want := play(t, blocks)
		for _, whole := range []string{saved, strings.ReplaceAll(saved, "\n", "\r\n")} {
			got, _ := open(t, whole)
			require.Equal(t, want, got)
		}
		for i := range 3 * len(damages) {
			text := damages[i%len(damages)](r, saved)
			if got, isRefused := open(t, text); isRefused {
				refused++
			} else {
				require.Equal(t, want[:min(len(got), len(want))], got, text)
			}
		}
	}
	assert.Positive(t, refused)
	t.Logf("%d of %d damaged files got a message", refused, sessions*3*len(damages))
}

func TestAFileWithoutAChecksumIsComparedByItsOutput(t *testing.T) {
	t.Parallel()
	saved := ask(t, map[string]any{"text": "cluster\n----\n\ncrash r1\n----\n", "save": true}).File
	_, older, _ := strings.Cut(saved, "\n")
	assert.Empty(t, ask(t, map[string]any{"text": older, "compare": true}).Differs)
	changed := strings.Replace(older, "crash r1", "crash r2", 1)
	assert.Equal(t, `line 9: expected "r1 crashed", got "r2 crashed"`,
		ask(t, map[string]any{"text": changed, "compare": true}).Differs)
}

func TestAScenarioThatRecordsNoOutputOpensWithoutAQuestion(t *testing.T) {
	t.Parallel()
	frames, isRefused := open(t, "cluster server stepwise\nrequest\n----\n\nstep n=5\n----\n")
	assert.False(t, isRefused)
	assert.Len(t, frames, 7)
}

func TestTheChecksumCountsBelowOtherLines(t *testing.T) {
	t.Parallel()
	saved := ask(t, map[string]any{"text": "cluster\n----\n\ncut r0 r1\n----\n", "save": true}).File
	for _, above := range []string{"", "\n", "# My notes.\n", "# My notes.\r\n\r\n"} {
		_, isRefused := open(t, above+saved)
		assert.False(t, isRefused, "%q", above)
		_, isRefused = open(t, above+strings.Replace(saved, "cut r0 r1", "cut r0 r2", 1))
		assert.True(t, isRefused, "%q", above)
	}
}
