package journaldrive_test

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/drive"
	"github.com/viewstamp/viewstamp/internal/drive/journaldrive"
	"github.com/viewstamp/viewstamp/internal/util/longtest"
)

const boots = 6

func recording(t *testing.T, seed uint64) journaldrive.Recording {
	t.Helper()
	r, err := journaldrive.NewRecording(journaldrive.Production, seed%2 == 0, seed, boots)
	require.NoError(t, err)
	return r
}

func TestTheModelExplainsRecordings(t *testing.T) {
	t.Parallel()
	longtest.Skip(t) // make verify runs such a sample too.
	const seeds = 200
	var sum journaldrive.Explained
	for seed := range uint64(seeds) {
		done, err := journaldrive.Explain(recording(t, seed))
		require.NoError(t, err, "seed %d", seed)
		drive.Add(&sum, done)
	}
	t.Logf("%+v", sum)
	assert.Greater(t, sum.Boots, seeds)
	assert.Positive(t, sum.Trusting)
}

// doctors make a recording wrong, and say in which line; 0: it has nothing of the kind.
var doctors = map[string]func(lines []journaldrive.Line) ([]journaldrive.Line, int){
	"a synced batch was never appended": func(lines []journaldrive.Line) ([]journaldrive.Line, int) {
		for i := 1; i < len(lines); i++ {
			if lines[i-1].Do == journaldrive.DoAppend && lines[i].Do == journaldrive.DoSync {
				return slices.Delete(lines, i-1, i), i
			}
		}
		return lines, 0
	},
	"a flush that was none": func(lines []journaldrive.Line) ([]journaldrive.Line, int) {
		for i, l := range lines {
			if l.Do == journaldrive.DoAppend {
				return lines, 0
			}
			if l.Do == journaldrive.DoKill || l.Do == journaldrive.DoPowerLoss {
				return slices.Insert(lines, i, journaldrive.Line{Do: journaldrive.DoSync}), i + 1
			}
		}
		return lines, 0
	},
	"an op too many": found(func(f *journaldrive.LineFound) { f.Headers = append(f.Headers, 1) }),
	"no bodies":      found(func(f *journaldrive.LineFound) { f.Bodies = [][]int{} }),
	"another view":   found(func(f *journaldrive.LineFound) { f.View++ }),
	"no trust":       found(func(f *journaldrive.LineFound) { f.InDoubt = true }),
	"trust": func(lines []journaldrive.Line) ([]journaldrive.Line, int) {
		for i, l := range lines {
			if l.Do == journaldrive.DoBoot && l.Found.InDoubt {
				changed := *l.Found
				changed.InDoubt = false
				lines[i].Found = &changed
				return lines[:i+1], i + 1
			}
		}
		return lines, 0
	},
	"refused": found(
		func(f *journaldrive.LineFound) { *f = journaldrive.LineFound{Refused: true} },
	),
	"a lost log": found(func(f *journaldrive.LineFound) { f.LogLost = true }),
}

// found changes what the last boot found.
func found(
	change func(f *journaldrive.LineFound),
) func([]journaldrive.Line) ([]journaldrive.Line, int) {
	return func(lines []journaldrive.Line) ([]journaldrive.Line, int) {
		last := len(lines) - 1
		changed := *lines[last].Found
		change(&changed)
		lines[last].Found = &changed
		return lines, last + 1
	}
}

func TestADoctoredRecordingIsNotExplained(t *testing.T) {
	t.Parallel()
	const seeds = 300
	for name, doctor := range doctors {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			for seed := range uint64(seeds) {
				r := recording(t, seed)
				lines, at := doctor(slices.Clone(r.Lines))
				if at == 0 {
					continue
				}
				r.Lines = lines
				_, err := journaldrive.Explain(r)
				var unexplained *journaldrive.Unexplained
				if err == nil { // What was changed may be true of another run.
					continue
				}
				require.ErrorAs(t, err, &unexplained)
				require.GreaterOrEqual(t, unexplained.Line, at)
				return
			}
			assert.Fail(t, "every doctored recording was explained")
		})
	}
}
