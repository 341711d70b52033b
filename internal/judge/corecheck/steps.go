package corecheck

import (
	"fmt"
	"math"
	"slices"

	"github.com/viewstamp/viewstamp/model/core"
	"github.com/viewstamp/viewstamp/traces"
)

// This file translates an event into a step of Core. An action of the specification leaves choices
// open, and the event has the ones that the code has made. For example, Commit(r) needs some quorum
// that has acknowledged the op. The event PrimaryCommit lists the replicas that the primary has
// counted, and those become the step's Quorum.
//
// The translation does not believe these choices. The guard of the step checks them against the
// specification's own state, so a replica in that list that never acknowledged the op gets the
// event rejected.
//
// Some events have no action, such as a refused message. They become a stuttering step, which every
// specification allows, and the replica's state must then be unchanged.

// kinds has the action of each event. The events that VSR.tla has too keep its names. An event with
// the action 0 must change nothing.
var kinds = map[string]core.Kind{
	traces.ActionClientRequest:          core.Request,
	traces.ActionPrimaryStore:           core.StoreAppend,
	traces.ActionReceivePrepare:         core.StoreAppend,
	traces.ActionPrimaryCommit:          core.Commit,
	traces.ActionReceiveCommit:          core.LearnCommit,
	traces.ActionWalkExecute:            core.Execute,
	traces.ActionRepairPrepare:          core.StoreFill,
	traces.ActionStartViewChange:        core.EnterViewChange,
	traces.ActionReceiveStartViewChange: core.EnterViewChange,
	traces.ActionSendDoViewChange:       core.SendVote,
	traces.ActionMergeVotes:             core.Merge,
	traces.ActionBecomePrimary:          core.Lead,
	traces.ActionReceiveStartView:       core.Adopt,
	traces.ActionRecover:                core.Adopt,
	traces.ActionRestart:                core.Restart,
	traces.ActionAnswerProbe:            0, // The adoption of the answer is checked.
	traces.EventRaiseHead:               core.Adopt,
	traces.EventRepairHeader:            core.RepairHeaders,
	traces.EventTakeCheckpoint:          core.TakeCheckpoint,
	traces.EventStartTransfer:           core.StartTransfer,
	traces.EventResumeTransfer:          core.StartTransfer,
	traces.EventAbandonTransfer:         core.AbandonTransfer,
	traces.EventInstall:                 core.Install,

	"Create":           core.Create,
	"BeginAppend":      core.BeginAppend,
	"DropAppends":      core.DropAppends,
	"Acknowledge":      core.Acknowledge,
	"BeginExecute":     core.BeginExecute,
	"BeginFill":        core.BeginFill,
	"RefuseFill":       core.RefuseFill,
	"LoseBody":         core.LoseBody,
	"ReceiveRead":      core.ReceiveRead,
	"ConfirmView":      core.ConfirmReads,
	"Read":             core.AnswerRead,
	"ReceiveProbe":     core.ReceiveProbe,
	"BeginViewChange":  core.BeginViewChange,
	"Abstain":          core.Abstain,
	"BeginAdoptMerged": core.BeginAdoptMerged,
	"AdoptMerged":      core.AdoptMerged,
	"BeginLead":        core.BeginLead,
	"BeginAdopt":       core.BeginAdopt,
	"BeginEpoch":       core.BeginEpoch,
	"EnterEpoch":       core.EnterEpoch,
	"BeginInstall":     core.BeginInstall,
	"BeginSeal":        core.BeginSeal,
	"ConfirmSeal":      core.ConfirmSeal,
	"Seal":             core.Seal,
	"StoreView":        0,
	"BeginRound":       0,
	"Admit":            0,
	"Refuse":           0,
}

// stepOf translates an event into a step, whose Kind is 0 if the event must change nothing.
func (g *group) stepOf(e *traces.Event) (step core.Step, wrong string) {
	kind, known := kinds[e.Action]
	if !known {
		return step, "the specification has no such action"
	}
	r, a, c := &g.Replicas[e.Replica], &e.Args, e.Choices
	step = core.Step{Kind: kind, Replica: e.Replica, View: a.View, Commit: a.Commit, Base: c.Base}
	switch kind { //nolint:exhaustive // The others have no further choice.
	case core.Request:
		step.View = c.Change
		wrong = g.checkNewPrepare(e)
	case core.BeginAppend, core.Acknowledge, core.BeginFill, core.StoreFill,
		core.RefuseFill, core.LoseBody, core.TakeCheckpoint:
		step.Entry = g.entry(a.Checksum)
	case core.StartTransfer:
		step.Entry = g.entry(a.Checksum)
		if e.Action == traces.EventResumeTransfer && r.Fetching == step.Entry && r.Fetching != nil {
			step.Kind = 0 // Only the sender changes.
		}
	case core.Commit:
		step.Quorum = replicasOf(c.Quorum)
	case core.RepairHeaders:
		step.Base = a.Op - 1
	case core.EnterViewChange:
		if r.Pending.Kind == core.EnterEpoch {
			step.Kind = core.EnterEpoch // A voter announces the view change as it enters.
		}
	case core.SendVote:
		step.Base, step.Sealed = c.LogBase, g.boots[e.Replica].sealRound > 0
	case core.Abstain:
		step.Sealed = a.Incarnation != ""
	case core.BeginSeal:
		wrong = g.checkQuestion(e)
	case core.ConfirmSeal:
		wrong = g.answerQuestion(e, &step)
	case core.Merge:
		step.Entry, step.Base = g.entry(c.Head), c.LogBase
		step.Quorum, step.Blank, step.Abstention = replicasOf(a.Quorum), replicasOf(c.Blank), c.Abstention
	case core.Lead:
		step.Commit = e.After.CommitMax
	case core.BeginAdopt, core.BeginEpoch:
		step.Entry = g.entry(c.Head)
	case core.Restart:
		step.Report = g.reportOf(e)
	case core.ReceiveProbe, core.ConfirmReads:
		wrong = g.answer(e, &step)
	case core.AnswerRead:
		if !c.Linearizable {
			step.Kind = 0
		}
	}
	return step, wrong
}

// checkNewPrepare ties a new checksum to the prepare that Request creates. The specification
// identifies a prepare by its place in a chain, and the trace by a checksum. Each checksum must
// name one prepare, with the same parent in both.
func (g *group) checkNewPrepare(e *traces.Event) string {
	switch checksum := e.Args.Checksum; {
	case checksum == "" || g.entries[checksum] != nil:
		return "the new prepare has no checksum, or that of an earlier prepare"
	case g.entry(e.Choices.Parent) != g.Replicas[e.Replica].Tip:
		return "the parent of the new prepare is not the primary's last prepare"
	}
	return ""
}

// reportOf returns what a replica claims to have found on its disk at a boot. The guard of Restart
// compares that with what it had stored, and with the faults since.
func (g *group) reportOf(e *traces.Event) *core.Report {
	c := e.Choices
	return &core.Report{
		View: e.After.View, LogView: e.After.LogView, Log: g.entry(e.After.HeadChecksum), Base: c.Base,
		Checkpoint: g.entry(c.Snapshot), Stored: g.set(c.Stored), Faulty: g.set(c.Faulty),
		Doubtful: g.set(c.Doubtful), Detached: g.set(c.Detached), Untrusted: e.After.InDoubt,
		Wiped: c.Wiped,
	}
}

// These rounds mark a ConfirmView that no read waits for.
const (
	// hostRound is used by a host that asks whether its view is current.
	hostRound = math.MaxUint64
	// readinessRound is used by a node's readiness probe. It names no boot of a replica.
	readinessRound = math.MaxUint64 - 1
)

// answer completes a step that answers a probe or a ConfirmView. A request of an earlier boot of
// its sender has no effect, so the step is then addressed to the replica itself.
func (g *group) answer(e *traces.Event, step *core.Step) string {
	peer, view := e.Args.From, g.Replicas[e.Replica].View
	if step.Kind == core.ConfirmReads {
		peer = e.Args.To
	}
	switch {
	case peer == nil || e.Args.Incarnation == "":
		return "the event does not name the replica and the boot that have asked"
	case e.Args.View != view:
		return fmt.Sprintf("the replica answers for view %d, and is in view %d", e.Args.View, view)
	case e.Choices.Round == readinessRound,
		slices.Contains(g.boots[*peer].earlier, e.Args.Incarnation):
		step.Peer = e.Replica
		return ""
	case e.Args.Incarnation != g.boots[*peer].incarnation:
		return "no boot of the replica that has asked has that incarnation"
	}
	step.Peer = *peer
	if step.Kind == core.ConfirmReads && e.Choices.Round != hostRound {
		return g.confirm(e, step)
	}
	return ""
}

// confirm completes a step that confirms a view to the present boot of step.Peer.
//
// Suppose that read A arrives, the primary begins round 4, and read B arrives. A backup's answer to
// round 4 may be older than B, so it confirms only A. The step says how many of the waiting reads
// are confirmed, and Core then allows no answer to B yet.
func (g *group) confirm(e *traces.Event, step *core.Step) string {
	asker, b, view := &g.Replicas[step.Peer], &g.boots[step.Peer], e.Args.View
	leads := g.Primary(view) == step.Peer
	switch round := e.Choices.Round; {
	case leads && round > b.round:
		return "the primary has not begun that round"
	case leads && asker.View == view && slices.Contains(b.waiting, round):
		// A round confirms the reads that arrived before it began.
		step.Reads, _ = slices.BinarySearch(b.waiting, round+1)
	case leads:
	case !b.wiped:
		return "only the primary of the view or a wiped replica asks for a confirmation"
	case asker.Status == core.Recovering && !asker.HasAnswer(view):
		return "the wiped replica was not offered that view"
	default:
		step.Kind = core.ConfirmToWiped
	}
	return ""
}
