package coredrive

import (
	"fmt"
	"slices"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/judge/corerun"
	"github.com/viewstamp/viewstamp/internal/members"
	"github.com/viewstamp/viewstamp/internal/util/lists"
	"github.com/viewstamp/viewstamp/model/core"
)

// Name identifies a prepare by its op and the view that numbered it. It identifies a log by its
// last prepare, so the zero value is the empty log.
type Name struct {
	// Op is the prepare's position in the log.
	Op core.Op
	// View is the view of the primary that prepared it.
	View core.View
}

// String writes op 2 of view 1 as 2@1.
func (n Name) String() string {
	if n.Op == 0 {
		return "none"
	}
	return fmt.Sprintf("%d@%s", n.Op, viewText(n.View))
}

// viewText writes view 1 of epoch 2 as 2.1.
func viewText(v core.View) string {
	if epoch := members.EpochOf(wire.View(v)); epoch > 0 {
		return fmt.Sprintf("%d.%d", epoch, members.Used(wire.View(v)))
	}
	return fmt.Sprint(v)
}

// Choice is an action of Core, with those of its choices that a host must make too. It leaves out
// how many headers a message carries, and which commit number comes with a log. Its views have the
// numbers that the code gives them.
type Choice struct {
	// Kind is the action.
	Kind core.Kind
	// Replica takes the step.
	Replica int
	// Peer is the replica that the step answers.
	Peer int
	// View is the view that the step is about. In a Request it is the view in which new voters
	// begin, or 0 for a client's write.
	View core.View
	// Op is the prepare, the log or the checkpoint that the step is about.
	Op Name
	// Votes are the replicas whose votes a Merge counts.
	Votes core.Replicas
}

// Step is what the hosts are asked to do next.
type Step struct {
	Choice

	// Crash is what happens to the disk before a Restart.
	Crash Crash
}

// Taken is a step that a host or the model has taken.
type Taken struct {
	Choice

	// Outcome has what no input can choose: the log that a Merge yields, what a boot finds, or the
	// kind of a fault.
	Outcome string
}

// String returns the step as a line of a stored run, followed by its outcome.
func (t Taken) String() string {
	if t.Outcome == "" {
		return Step{Choice: t.Choice}.String()
	}
	return fmt.Sprintf("%s: %s", Step{Choice: t.Choice}, t.Outcome)
}

// minorKinds are the steps that hosts take on the way to another. They only spread or apply what is
// already decided, so they leave a run's later choices open.
var minorKinds = []core.Kind{
	core.Acknowledge, core.LearnCommit, core.BeginExecute, core.Execute, core.ReceiveProbe,
	core.ConfirmReads, core.ConfirmToWiped, core.BeginSeal, core.ConfirmSeal, core.Seal,
	core.RepairHeaders, core.Damage,
}

func (c Choice) isMinor() bool { return slices.Contains(minorKinds, c.Kind) }

// numbering translates the views of a model into those of the code. The epochs of a search are a
// few views long, and those of the code millions.
type numbering struct{ *core.Config }

func (n numbering) view(v core.View) core.View {
	if v < n.FirstSpan {
		return v
	}
	epoch := members.EpochNumber(1 + (v-n.FirstSpan)/n.Span)
	return core.View(epoch.First()) + v - n.First(v)
}

func (n numbering) name(e *core.Entry) Name {
	if e == nil {
		return Name{}
	}
	return Name{e.Op, n.view(e.View)}
}

// taken describes a step of the model.
func (n numbering) taken(s *core.Step) Taken {
	t := Taken{Choice: Choice{Kind: s.Kind, Replica: s.Replica}}
	uses := choicesOf(s.Kind)
	if slices.Contains(uses, choicePeer) {
		t.Peer = s.Peer
	}
	if slices.Contains(uses, choiceView) {
		t.View = n.view(s.View)
	}
	if slices.Contains(uses, choiceOp) {
		t.Op = n.name(s.Entry)
	}
	switch s.Kind { //nolint:exhaustive // The others have no outcome.
	case core.Merge:
		t.Votes, t.Outcome = s.Quorum, fmt.Sprint("head=", n.name(s.Entry))
	case core.Restart:
		t.Outcome = n.report(s.Report)
	case core.Damage:
		t.Outcome = corerun.FaultName(s.Fault)
	}
	return t
}

// report describes what a boot finds.
func (n numbering) report(b *core.Report) string {
	text := fmt.Sprintf("view=%s log_view=%s head=%s", viewText(n.view(b.View)),
		viewText(n.view(b.LogView)), n.name(b.Log))
	if b.Checkpoint != nil {
		text += fmt.Sprint(" checkpoint=", n.name(b.Checkpoint))
	}
	if len(b.Stored) > 0 {
		text += " stored=" + lists.Join(lists.Map(b.Stored, n.name), ",", Name.String)
	}
	if b.Untrusted {
		text += " untrusted"
	}
	if b.Wiped {
		text += " wiped"
	}
	return text
}

// The choices of a step, by their names in a stored run.
const (
	choicePeer  = "peer"
	choiceView  = "view"
	choiceOp    = "op"
	choiceVotes = "votes"
)

// choicesOf lists the choices of an action that a run prescribes.
func choicesOf(kind core.Kind) []string {
	switch kind { //nolint:exhaustive // The hosts may choose freely in the others.
	case core.Request, core.BeginViewChange, core.Abstain:
		return []string{choiceView}
	case core.BeginAppend, core.Acknowledge, core.BeginFill, core.StoreFill, core.RefuseFill,
		core.LoseBody, core.TakeCheckpoint, core.StartTransfer:
		return []string{choiceOp}
	case core.BeginAdopt, core.BeginEpoch:
		return []string{choiceView, choiceOp}
	case core.Merge:
		return []string{choiceVotes}
	case core.ReceiveProbe, core.ConfirmToWiped, core.ConfirmSeal:
		return []string{choicePeer}
	}
	return nil
}
