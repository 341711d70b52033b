package docs

import (
	"encoding/json"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/traces/scenario"
)

// A block marked scenario=FILE is the sequence diagram of that file in traces/testdata.
func TestTheDiagramsAreThoseOfTheirScenarios(t *testing.T) {
	for path, text := range pages(t) {
		lines := strings.Split(text, "\n")
		for _, b := range slices.Backward(blocksOf(text)) {
			if file := b.options["scenario"]; file != "" {
				drawn := diagram(t, read(t, "../traces/testdata/"+file))
				lines = slices.Replace(lines, b.line, b.line+len(b.lines), drawn...)
			}
		}
		if want := strings.Join(lines, "\n"); *update && want != text {
			require.NoError(t, os.WriteFile("../"+path, []byte(want), 0o644))
		} else {
			assert.Equal(t, want, text, "%s is outdated; run make docs", path)
		}
	}
}

// frame is the part of a step of the playground that a diagram shows.
type frame struct {
	Kind, Command string
	Message       *struct {
		Kind, Seal   string
		From, To, Op int
	}
	Events []struct {
		Replica int
		Action  string
		Args    map[string]string
	}
	Replicas []struct {
		Up   bool
		Stop string
	}
}

// notes has the text for each event and fault that a diagram shows. $op stands for that argument.
var notes = map[string]string{
	"PrimaryCommit": "commits op $op", "WalkExecute": "executes op $op",
	"StartViewChange": "times out", "MergeVotes": "merges the votes",
	"BecomePrimary": "starts view $view", "ReceiveStartView": "adopts the log",
	"Restart": "restarts", "Recover": "adopts the log",
	"crash": "crashes", "wipe": "loses its disk", "rot": "the body is corrupted",
}

// sealParts has the text that tells the StartViewChange messages of a seal apart.
var sealParts = map[string]string{
	"question": ", still in this view?", "answer": ", yes", "sealed": ", the view is sealed",
}

func diagram(t *testing.T, text string) []string {
	t.Helper()
	request, err := json.Marshal(map[string]string{"text": text})
	require.NoError(t, err)
	var played struct {
		Frames []frame
		Error  string
	}
	require.NoError(t, json.Unmarshal(scenario.Play(request), &played))
	require.Empty(t, played.Error)

	lines := []string{"sequenceDiagram"}
	draw := func(format string, args ...any) {
		lines = append(lines, "    "+fmt.Sprintf(format, args...))
	}
	for r := range played.Frames[0].Replicas {
		draw("participant r%d", r)
	}
	for i, f := range played.Frames[1:] {
		if m := f.Message; m != nil && f.Replicas[m.To].Up {
			draw("%s%s", f.arrow(), sealParts[m.Seal])
		}
		if fault := notes[f.Kind]; fault != "" {
			draw("Note over %s: %s", strings.Fields(f.Command)[1], fault)
		}
		for _, e := range f.Events {
			if note := notes[e.Action]; note != "" {
				draw("Note over r%d: %s", e.Replica, os.Expand(note, func(arg string) string {
					return e.Args[arg]
				}))
			}
		}
		for r, now := range f.Replicas {
			if strings.HasPrefix(now.Stop, "Missing") && now.Stop != played.Frames[i].Replicas[r].Stop {
				draw("Note over r%d: walk stops, %s", r, now.Stop)
			}
		}
	}
	return lines
}

// arrow draws the message of a frame. A lost one ends in a cross.
func (f *frame) arrow() string {
	m := f.Message
	words := strings.Split(strings.ReplaceAll(m.Kind, "_ok", "_OK"), "_")
	for i, word := range words {
		words[i] = strings.ToUpper(word[:1]) + word[1:]
	}
	label := strings.Join(words, "")
	if m.Op != 0 {
		label += fmt.Sprintf(" op %d", m.Op)
	}
	if f.Kind != "receive" {
		return fmt.Sprintf("r%d--xr%d: %s, lost", m.From, m.To, label)
	}
	return fmt.Sprintf("r%d->>r%d: %s", m.From, m.To, label)
}
