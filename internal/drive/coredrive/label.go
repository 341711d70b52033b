package coredrive

import (
	"fmt"
	"slices"
	"strings"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/judge/corerun"
	"github.com/viewstamp/viewstamp/internal/members"
	"github.com/viewstamp/viewstamp/model/core"
)

// label is a step with those of its choices that the cores must make too. It leaves out how many
// headers a message carries, and which commit number comes with a log.
type label struct {
	// kind is the action.
	kind core.Kind
	// replica takes the step.
	replica int
	// view is the view that the step is about, as the cores number it, or 0.
	view core.View
	// choices has the other choices as text.
	choices string
}

func (l label) String() string {
	text := fmt.Sprintf("%s(%d)", l.kind, l.replica)
	if l.view != 0 {
		text += " view=" + viewText(l.view)
	}
	return strings.TrimSpace(text + " " + l.choices)
}

// viewText writes view 1 of epoch 2 as 2.1.
func viewText(v core.View) string {
	if epoch := members.EpochOf(wire.View(v)); epoch > 0 {
		return fmt.Sprintf("%d.%d", epoch, members.Used(wire.View(v)))
	}
	return fmt.Sprint(v)
}

// codeView returns the number that the cores give a view of a state with these constants. The
// epochs of a search are a few views long, and those of the code millions.
func codeView(c *core.Config, v core.View) core.View {
	if v < c.FirstSpan {
		return v
	}
	epoch := members.EpochNumber(1 + (v-c.FirstSpan)/c.Span)
	return core.View(epoch.First()) + v - c.First(v)
}

// labelOf returns the label of a step of a state with these constants.
func labelOf(c *core.Config, s *core.Step) label {
	name := func(e *core.Entry) string {
		if e == nil {
			return "none"
		}
		return fmt.Sprintf("%d@%s", e.Op, viewText(codeView(c, e.View)))
	}
	l := label{kind: s.Kind, replica: s.Replica}
	switch s.Kind { //nolint:exhaustive // The cores may choose freely in the others.
	case core.Request, core.BeginViewChange, core.Abstain:
		l.view = codeView(c, s.View)
	case core.BeginAppend, core.Acknowledge, core.BeginFill, core.StoreFill,
		core.RefuseFill, core.LoseBody, core.TakeCheckpoint, core.StartTransfer:
		l.choices = "op=" + name(s.Entry)
	case core.BeginAdopt, core.BeginEpoch:
		l.view, l.choices = codeView(c, s.View), "head="+name(s.Entry)
	case core.Merge:
		l.choices = fmt.Sprintf("votes=%v head=%s", s.Quorum.Members(), name(s.Entry))
	case core.ReceiveProbe, core.ConfirmToWiped, core.ConfirmSeal:
		l.choices = fmt.Sprintf("for=r%d", s.Peer)
	case core.Damage:
		l.choices = corerun.FaultName(s.Fault)
	case core.Restart:
		l.view, l.choices = codeView(c, s.Report.View), reportText(c, s.Report, name)
	}
	return l
}

// reportText has what a boot finds, except its view.
func reportText(
	c *core.Config, b *core.Report, name func(*core.Entry) string,
) string {
	text := fmt.Sprintf("log_view=%s head=%s", viewText(codeView(c, b.LogView)), name(b.Log))
	if b.Checkpoint != nil {
		text += " checkpoint=" + name(b.Checkpoint)
	}
	for _, e := range b.Stored {
		text += " stored=" + name(e)
	}
	for _, e := range b.Faulty {
		text += " faulty=" + name(e)
	}
	if b.Untrusted {
		text += " untrusted"
	}
	if b.Wiped {
		text += " wiped"
	}
	return text
}

// minorKinds are the steps that the cores may take on the way to another. They only spread what is
// already decided, so they leave the run's later choices open.
var minorKinds = []core.Kind{
	core.Acknowledge, core.LearnCommit, core.BeginExecute, core.ReceiveProbe,
	core.ConfirmReads, core.ConfirmToWiped, core.BeginSeal, core.ConfirmSeal,
	core.Seal, core.RepairHeaders,
}

func (l label) isMinor() bool { return slices.Contains(minorKinds, l.kind) }
