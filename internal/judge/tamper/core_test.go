package tamper

import (
	"path/filepath"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"go.uber.org/multierr"

	"github.com/viewstamp/viewstamp/internal/judge/corecheck"
	"github.com/viewstamp/viewstamp/internal/runtime/record"
	"github.com/viewstamp/viewstamp/internal/sim/nodes"
	"github.com/viewstamp/viewstamp/traces"
)

// A validator keeps state between events. If it never clears a flag, it still rejects a change to
// the first event of a boot, and accepts the same change to each later one. So these tests alter
// and drop the first, second and third event of each action in a boot.

const ordinals = 3

var (
	enters  = []string{traces.ActionStartViewChange, traces.ActionReceiveStartViewChange}
	adopts  = []string{traces.ActionReceiveStartView, traces.ActionRecover, traces.EventRaiseHead}
	changed = slices.Concat(enters, adopts, []string{traces.ActionBecomePrimary})
)

// neededBy names, for an action, the actions of the same replica that cannot follow without it.
var neededBy = map[string][]string{
	"StoreView":       changed,
	"BeginViewChange": enters,
	"BeginAdopt":      adopts,
	"BeginLead":       {traces.ActionBecomePrimary},
	"BeginAppend":     {traces.ActionReceivePrepare},
	"BeginFill":       {traces.ActionRepairPrepare},
	"BeginExecute":    {traces.ActionWalkExecute},
	"BeginSeal":       {"BeginSeal"}, // The questions are numbered.
	"BeginRound":      {"BeginRound"},

	traces.ActionClientRequest:  {traces.ActionPrimaryStore},
	traces.ActionPrimaryCommit:  {traces.ActionPrimaryCommit},
	traces.ActionReceivePrepare: {traces.ActionReceivePrepare},
	traces.ActionWalkExecute:    {traces.ActionWalkExecute},
}

// aboutAPrepare are the actions whose op and checksum name a prepare that the validator knows.
var aboutAPrepare = []string{
	traces.ActionPrimaryStore, "BeginAppend", traces.ActionReceivePrepare, "Acknowledge",
	traces.ActionPrimaryCommit, "BeginExecute", traces.ActionWalkExecute, "BeginFill",
	traces.ActionRepairPrepare, traces.EventTakeCheckpoint,
}

// parameters are changes to Args and Choices, each with the actions whose step depends on that
// field. An event that completes a change of view is not among them, because Core takes the view
// and the log from the event that began it.
var parameters = []struct {
	name    string
	change  func(*traces.Event)
	actions []string
}{
	{"op", anotherOp, slices.Concat(aboutAPrepare, []string{
		traces.ActionClientRequest, traces.ActionMergeVotes, "BeginLead", "BeginAdopt", "Read",
	})},
	{"checksum", anotherChecksum, aboutAPrepare},
	{"checksum, to none", func(e *traces.Event) { e.Args.Checksum = "" }, aboutAPrepare},
	{"view", anotherView, []string{
		traces.ActionClientRequest, "BeginViewChange", "BeginSeal", "BeginLead", "BeginAdopt",
		"ReceiveProbe", "ConfirmView",
	}},
	{"commit", anotherCommit, []string{
		traces.ActionReceiveCommit, traces.ActionMergeVotes, "BeginLead",
	}},
	{
		"sender", func(e *traces.Event) { e.Args.From = new((*e.Args.From + 1) % 3) },
		[]string{"BeginSeal", "ReceiveProbe"},
	},
	{
		"receiver", func(e *traces.Event) { e.Args.To = new((*e.Args.To + 1) % 3) },
		[]string{"ConfirmSeal", "ConfirmView"},
	},
	{
		"boot of the peer", func(e *traces.Event) { e.Args.Incarnation += "f" },
		[]string{"BeginSeal", "ConfirmSeal", "ReceiveProbe", "ConfirmView"},
	},
	{"round", func(e *traces.Event) { e.Choices.Round++ }, []string{"BeginSeal", "BeginRound"}},
	{
		"parent", func(e *traces.Event) { e.Choices.Parent += "f" },
		[]string{traces.ActionClientRequest},
	},
	{"head", func(e *traces.Event) { e.Choices.Head += "f" }, []string{
		traces.ActionSendDoViewChange, traces.ActionMergeVotes, "BeginLead", "BeginAdopt",
	}},
	{
		"voters of the merge", func(e *traces.Event) { e.Args.Quorum = []int{e.Replica} },
		[]string{traces.ActionMergeVotes},
	},
	{
		"acknowledgements", func(e *traces.Event) { e.Choices.Quorum = []int{e.Replica} },
		[]string{traces.ActionPrimaryCommit},
	},
}

func recordNodes(t *testing.T, seed uint64) *traces.Trace {
	t.Helper()
	options := nodes.Options{
		Seed: seed, Replicas: 3, Groups: 1, Clients: 2, Only: []string{"leave_view", "partition", "kill"},
	}
	header, err := nodes.TraceHeader(options, "")
	require.NoError(t, err)
	path := filepath.Join(t.TempDir(), "run.jsonl")
	w, err := traces.Create(path, header)
	require.NoError(t, err)
	options.Trace = record.New(w, record.Options{})
	_, err = nodes.Run(options)
	require.NoError(t, multierr.Combine(err, w.Close()))
	trace, err := traces.ReadFile(t.Context(), path)
	require.NoError(t, err)
	return trace
}

// missedAt returns the index of the event that cannot follow without the one at an index, or -1.
// That is the next one that needs it, unless a boot or a repeat comes first and stands in for it.
func missedAt(events []traces.Event, at int) int {
	e := &events[at]
	for i := at + 1; i < len(events) && neededBy[e.Action] != nil; i++ {
		later := &events[i]
		samePrepare := later.Args.Checksum == e.Args.Checksum
		switch {
		case later.Replica != e.Replica || later.Group != e.Group || later.Action == traces.EventFault:
		case later.After.Incarnation != e.After.Incarnation:
			return -1
		case later.Action == e.Action && slices.Contains(neededBy[e.Action], e.Action):
			return i
		case !slices.Contains(neededBy[e.Action], later.Action):
			if later.Action == e.Action && samePrepare {
				return -1
			}
		case samePrepare || e.Args.Checksum == "":
			return i
		}
	}
	return -1
}

func rejects(c *corecheck.Checker, events ...traces.Event) bool {
	c = c.Clone()
	return slices.ContainsFunc(events, func(e traces.Event) bool { return c.Add(&e) != "" })
}

// alter requires that the checker rejects an event with another state, parameter or incarnation.
func alter(t *testing.T, c *corecheck.Checker, e traces.Event) {
	t.Helper()
	for _, field := range fields {
		altered := e
		field.change(&altered.After)
		assert.True(t, rejects(c, altered), "line %d, %s: %s changed", e.Line(), e.Action, field.name)
	}
	for _, p := range parameters {
		if slices.Contains(p.actions, e.Action) {
			altered := e
			altered.Choices = new(*e.Choices)
			p.change(&altered)
			assert.True(t, rejects(c, altered), "line %d, %s: %s changed", e.Line(), e.Action, p.name)
		}
	}
	if e.Action != traces.ActionRestart && e.Action != "Create" {
		e.After.Incarnation += "f"
		assert.True(t, rejects(c, e), "line %d, %s: incarnation changed", e.Line(), e.Action)
	}
}

func TestTheValidatorOfCoreRejectsLaterEventsThatAreAlteredOrDropped(t *testing.T) {
	t.Parallel()
	type inBoot struct {
		group, incarnation, action string
		replica                    int
	}
	type nth struct {
		action  string
		ordinal int
	}
	altered, dropped := map[nth]bool{}, map[nth]bool{}
	// A change of the simulator changes what a seed does, so further seeds supply what is missing.
	isCovered := func() bool {
		for action := range neededBy {
			if !dropped[nth{action, 2}] {
				return false
			}
		}
		return true
	}
	for seed := uint64(1); seed <= 2 || seed <= 20 && !isCovered(); seed++ {
		trace := recordNodes(t, seed)
		c, seen := corecheck.New(trace.Header.Replicas), map[inBoot]int{}
		for at, e := range trace.Events {
			key := inBoot{e.Group, e.After.Incarnation, e.Action, e.Replica}
			seen[key]++
			if n := (nth{e.Action, seen[key]}); n.ordinal <= ordinals && e.Action != traces.EventFault {
				if !altered[n] {
					altered[n] = true
					alter(t, c, e)
				}
				if end := missedAt(trace.Events, at); end >= 0 && !dropped[n] {
					dropped[n] = true
					assert.True(t, rejects(c, trace.Events[at+1:end+1]...),
						"seed %d, line %d: %s dropped", seed, e.Line(), e.Action)
				}
			}
			require.Empty(t, c.Add(&e), "seed %d, line %d", seed, e.Line())
		}
	}
	for action := range neededBy {
		assert.True(t, dropped[nth{action, 2}], "no boot has a second %s to drop", action)
	}
	for _, p := range parameters {
		for _, action := range p.actions {
			assert.True(t, altered[nth{action, 1}], "no boot has a %s to alter", action)
		}
	}
}
