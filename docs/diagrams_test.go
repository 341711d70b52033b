package docs

import (
	"cmp"
	"encoding/json"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/sim/scenario"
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
	Replica       int
	Message       *message
	Replies       []message
	Events        []struct {
		Replica int
		Action  string
		Args    map[string]string
	}
	Replicas []struct {
		Up   bool
		Stop string
	}
}

// message is a message between replicas, or a reply.
type message struct {
	Kind, Seal                                string
	From, To, View, Op, Commit, LogView, Base int
	Log                                       []struct{ View int }
}

// notes has the text for each event and fault that a diagram shows. $op stands for that argument.
var notes = map[string]string{
	"PrimaryStore":           "writes op $op to disk",
	"ReceivePrepare":         "writes op $op to disk",
	"RepairPrepare":          "writes the body of op $op to disk",
	"PrimaryCommit":          "commits op $op",
	"WalkExecute":            "executes op $op",
	"StartViewChange":        "times out, writes view $view to disk",
	"ReceiveStartViewChange": "writes view $view to disk",
	"MergeVotes":             "merges the votes",
	"BecomePrimary":          "writes the log of view $view to disk",
	"ReceiveStartView":       "writes the log of view $view to disk",
	"Recover":                "writes the log of view $view to disk",
	"Restart":                "restarts",
	"crash":                  "crashes",
	"wipe":                   "loses its disk",
	"rot":                    "the body is corrupted",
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
	draw("actor client")
	for r := range played.Frames[0].Replicas {
		draw("participant r%d", r)
	}
	for i, f := range played.Frames[1:] {
		if f.Kind == "request" {
			draw("client->>r%d: Request", f.Replica)
		}
		if m := f.Message; m != nil && f.Replicas[m.To].Up {
			draw("%s", f.arrow())
		}
		if fault := notes[f.Kind]; fault != "" {
			draw("Note over %s: %s", strings.Fields(f.Command)[1], fault)
		}
		for _, e := range f.Events {
			if note := notes[e.Action]; note != "" {
				draw("Note over r%d: %s", e.Replica, os.Expand(note, func(arg string) string {
					return cmp.Or(e.Args[arg], "0") // An event leaves out the arguments that are 0.
				}))
			}
		}
		for _, reply := range f.Replies {
			draw("r%d->>client: Reply", reply.From)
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
	if f.Kind != "receive" {
		return fmt.Sprintf("r%d--xr%d: %s, lost", m.From, m.To, m.label())
	}
	return fmt.Sprintf("r%d->>r%d: %s", m.From, m.To, m.label())
}

// label names a message, its view, and the other fields that decide what its receiver does.
func (m *message) label() string {
	name := messageName(m.Kind)
	label := fmt.Sprintf("%s, view %d", name, m.View)
	var ops []string
	for i, op := range m.Log {
		ops = append(ops, fmt.Sprintf("%d@%d", m.Base+i+1, op.View))
	}
	switch {
	case name == "DoViewChange":
		return fmt.Sprintf("%s, log view %d, log %v, commit %d", label, m.LogView, ops, m.Commit)
	case name == "StartView":
		return fmt.Sprintf("%s, log %v, commit %d", label, ops, m.Commit)
	case name == "Commit":
		return fmt.Sprintf("%s, commit %d", label, m.Op)
	case m.Op != 0:
		return fmt.Sprintf("%s, op %d", label, m.Op)
	}
	return label + sealParts[m.Seal]
}
