package corecheck

import (
	"fmt"
	"slices"
	"strings"

	"github.com/viewstamp/viewstamp/model/core"
	"github.com/viewstamp/viewstamp/traces"
)

// An enabled step does not show that the code has done what the step does. A backup might be
// allowed to learn commit number 7, and set its own to 8. This file therefore compares each event
// with the result of its step. It would reject that one with "commit_max want 7, got 8".
//
// A log is compared by its last prepare alone. That is enough, because each checksum covers that of
// its parent, and so names the whole log up to it.
//
// The state does not show what a replica has sent. So the prepare, vote or merged log that an event
// reports is compared too. A vote that wrongly nacks an op is then rejected when it is sent, even
// if no merge ever uses it.

// differences collects the fields in which an event differs from the specification.
type differences []string

// compare notes a field whose value in the event, got, is not that of the specification, want.
func compare[T comparable](d *differences, field string, want, got T) {
	if want != got {
		*d = append(*d, fmt.Sprintf("%s want %v, got %v", field, want, got))
	}
}

func (d *differences) compareOps(field string, want, got []core.Op) {
	if !slices.Equal(want, got) {
		*d = append(*d, fmt.Sprintf("%s want %v, got %v", field, want, got))
	}
}

func (d *differences) compareEntries(field string, want, got *core.Entry) {
	if want != got {
		*d = append(*d, fmt.Sprintf("%s want %s, got %s", field, describe(want), describe(got)))
	}
}

func (d *differences) compareSets(field string, want, got core.Set) {
	if !slices.Equal(want, got) {
		*d = append(*d, fmt.Sprintf("%s want {%s}, got {%s}", field, describe(want...), describe(got...)))
	}
}

func (d differences) String() string {
	if len(d) == 0 {
		return ""
	}
	return "differs: " + strings.Join(d, "; ")
}

// describe names prepares by op and view, which tell a reader more than their checksums.
func describe(entries ...*core.Entry) string {
	texts := make([]string, len(entries))
	for i, e := range entries {
		texts[i] = "no prepare"
		if e != nil {
			texts[i] = fmt.Sprintf("op %d of view %d", e.Op, e.View)
		}
	}
	return strings.Join(texts, ", ")
}

// listedHoleMax is the longest hole whose ops an event lists. Of a longer one it has the first op.
const listedHoleMax = 1 << 22

// Project returns a replica's state as a trace shows it, without checksums and without the reason
// why its walk stopped.
func Project(g *core.State, replica int) traces.ReplicaState {
	r := &g.Replicas[replica]
	s := traces.ReplicaState{
		Status: string(r.Status), View: r.View, LogView: r.LogView, ViewDurable: r.View,
		LogViewDurable: r.LogView, OpHead: r.Log.Len(), Contiguous: r.Log.Len(), InDoubt: r.Untrusted,
		CommitMin: r.CommitMin, CommitMax: r.CommitMax,
	}
	s.Hollow = r.Stored.Lacking(r.Log, max(r.Base, r.CommitMin))
	if hole := max(r.Base, r.CommitMin) - r.CommitMin; hole > 0 {
		if hole > listedHoleMax {
			hole = 1
		}
		headless := make([]uint64, hole, int(hole)+len(s.Hollow))
		for i := range hole {
			headless[i] = r.CommitMin + 1 + i
		}
		s.Hollow = append(headless, s.Hollow...)
	}
	if len(s.Hollow) > 0 {
		s.Contiguous = s.Hollow[0] - 1
	}
	if g.IsPrimary(replica) {
		// The pipeline keeps the prepares that the primary has sent and dropped.
		if last := g.In(r.View).Tip.Len(); last > r.CommitMax {
			s.Pipeline = []uint64{r.CommitMax + 1, last}
		}
	}
	return s
}

// compareState returns how the state in an event differs from the specification's, or "".
func (g *group) compareState(e *traces.Event) string {
	r, want, got := &g.Replicas[e.Replica], Project(g.State, e.Replica), &e.After
	var d differences
	compare(&d, "status", want.Status, got.Status)
	compare(&d, "view", want.View, got.View)
	compare(&d, "log_view", want.LogView, got.LogView)
	compare(&d, "view_durable", want.ViewDurable, got.ViewDurable)
	compare(&d, "log_view_durable", want.LogViewDurable, got.LogViewDurable)
	compare(&d, "op_head", want.OpHead, got.OpHead)
	compare(&d, "contiguous", want.Contiguous, got.Contiguous)
	compare(&d, "in_doubt", want.InDoubt, got.InDoubt)
	compare(&d, "commit_min", want.CommitMin, got.CommitMin)
	compare(&d, "commit_max", want.CommitMax, got.CommitMax)
	compare(&d, "base", r.Base, e.Choices.Base)
	compare(&d, "checkpoint", r.Checkpoint, e.Choices.Checkpoint)
	compare(&d, "wiped", r.Wiped, e.Choices.Wiped)
	d.compareOps("hollow", want.Hollow, got.Hollow)
	d.compareOps("pipeline", want.Pipeline, got.Pipeline)
	d.compareEntries("head_checksum", r.Log, g.entry(got.HeadChecksum))
	if g.unknown != "" {
		return g.describeUnknown()
	}
	return d.String()
}

// compareOutcome returns how the prepare, vote or log that an event reports differs from the one
// that its step has produced, or "". It also gives the step's results the names of the trace.
func (g *group) compareOutcome(e *traces.Event, step *core.Step) string {
	r, b, a, c := &g.Replicas[e.Replica], &g.boots[e.Replica], &e.Args, e.Choices
	var d differences
	isAbout := func(want *core.Entry) {
		compare(&d, "op", want.Len(), a.Op)
		d.compareEntries("checksum", want, g.entry(a.Checksum))
	}
	switch step.Kind { //nolint:exhaustive // The state shows the whole outcome of the others.
	case core.Request:
		g.entries[a.Checksum] = r.Tip
		isAbout(r.Tip)
		compare(&d, "args.view", r.View, a.View)
	case core.BeginAppend, core.Acknowledge, core.BeginFill, core.StoreFill,
		core.RefuseFill, core.LoseBody, core.TakeCheckpoint, core.StartTransfer:
		isAbout(step.Entry)
	case core.StoreAppend:
		isAbout(r.Log)
	case core.Commit:
		isAbout(r.Log.Prefix(r.CommitMax))
	case core.BeginExecute:
		isAbout(r.Executing)
	case core.Execute, core.Install:
		isAbout(g.Committed.Prefix(r.CommitMin))
	case core.BeginInstall:
		isAbout(r.Installing)
	case core.SendVote:
		g.compareVote(&d, e)
	case core.Merge:
		compare(&d, "op", r.Merged.Log.Len(), a.Op)
		compare(&d, "commit", r.Merged.Commit, a.Commit)
		d.compareOps("open", r.Merged.Open, c.Open)
	case core.BeginAdoptMerged, core.BeginLead, core.BeginAdopt, core.BeginEpoch:
		compare(&d, "args.view", r.Pending.View, a.View)
		compare(&d, "op", r.Pending.Log.Len(), a.Op)
		compare(&d, "commit", r.Pending.Commit, a.Commit)
		d.compareEntries("head", r.Pending.Log, g.entry(c.Head))
	case core.Lead:
		b.waiting = nil
	case core.ReceiveRead:
		b.waiting = append(b.waiting, b.round+1)
	case core.AnswerRead:
		b.waiting = b.waiting[min(1, len(b.waiting)):]
		compare(&d, "op", r.CommitMin, a.Op)
	}
	return d.String()
}

// compareVote compares the vote in an event with the one that SendVote has just added to the view's
// messages.
func (g *group) compareVote(d *differences, e *traces.Event) {
	c, self := e.Choices, core.Only(e.Replica)
	view := g.Replicas[e.Replica].View
	want := append(g.Ballot(view, self, 0), g.Ballot(view, self, self)...)[0]
	compare(d, "the vote's log_view", want.LogView, c.LogView)
	compare(d, "the vote's commit", want.Commit, c.Commit)
	compare(d, "the vote's untrusted", want.Untrusted, c.Untrusted)
	d.compareEntries("the vote's head", want.Log, g.entry(c.Head))
	d.compareSets("the vote's stored", want.Stored, g.set(c.Stored))
	d.compareSets("the vote's faulty", want.Faulty, g.set(c.Faulty))
	d.compareSets("the vote's nacked", want.Nacked, g.set(c.Nacked))
	d.compareSets("the vote's detached", want.Detached, g.set(c.Detached))
}

// checkAdmission rejects two ways to drop a prepare that the replica needs (R8). To the
// specification that is only a lost message, but the replica would drop every copy.
func (g *group) checkAdmission(e *traces.Event) string {
	switch r := &g.Replicas[e.Replica]; {
	case e.Action != "Admit":
	case e.Args.Class == "gap" && e.Args.Op <= r.Tip.Len()+1:
		return "the prepare is refused as a gap, and no op before it is missing from the log"
	case e.Args.Class == "duplicate" && !r.Stored.Has(g.entries[e.Args.Checksum]):
		return "the prepare is refused as a duplicate, and its body is not stored"
	}
	return ""
}
