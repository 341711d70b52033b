package coredrive

import (
	"fmt"
	"slices"
	"strings"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/check/coremodel"
	"github.com/viewstamp/viewstamp/internal/check/corerun"
	"github.com/viewstamp/viewstamp/internal/runtime/members"
)

// label is a step with those of its choices that the cores must make too. It leaves out how many
// headers a message carries, and which commit number comes with a log.
type label struct {
	// kind is the action.
	kind coremodel.Kind
	// replica takes the step.
	replica int
	// view is the view that the step is about, as the cores number it, or 0.
	view coremodel.View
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
func viewText(v coremodel.View) string {
	if epoch := members.EpochOf(wire.View(v)); epoch > 0 {
		return fmt.Sprintf("%d.%d", epoch, members.Used(wire.View(v)))
	}
	return fmt.Sprint(v)
}

// codeView returns the number that the cores give a view of a state with these constants. The
// epochs of a search are a few views long, and those of the code millions.
func codeView(c *coremodel.Config, v coremodel.View) coremodel.View {
	if v < c.FirstSpan {
		return v
	}
	epoch := members.EpochNumber(1 + (v-c.FirstSpan)/c.Span)
	return coremodel.View(epoch.First()) + v - c.First(v)
}

// labelOf returns the label of a step of a state with these constants.
func labelOf(c *coremodel.Config, s *coremodel.Step) label {
	name := func(e *coremodel.Entry) string {
		if e == nil {
			return "none"
		}
		return fmt.Sprintf("%d@%s", e.Op, viewText(codeView(c, e.View)))
	}
	l := label{kind: s.Kind, replica: s.Replica}
	switch s.Kind { //nolint:exhaustive // The cores may choose freely in the others.
	case coremodel.Request, coremodel.BeginViewChange, coremodel.Abstain:
		l.view = codeView(c, s.View)
	case coremodel.BeginAppend, coremodel.Acknowledge, coremodel.BeginFill, coremodel.StoreFill,
		coremodel.RefuseFill, coremodel.LoseBody, coremodel.TakeCheckpoint, coremodel.StartTransfer:
		l.choices = "op=" + name(s.Entry)
	case coremodel.BeginAdopt, coremodel.BeginEpoch:
		l.view, l.choices = codeView(c, s.View), "head="+name(s.Entry)
	case coremodel.Merge:
		l.choices = fmt.Sprintf("votes=%v head=%s", s.Quorum.Members(), name(s.Entry))
	case coremodel.ReceiveProbe, coremodel.ConfirmToWiped, coremodel.ConfirmSeal:
		l.choices = fmt.Sprintf("for=r%d", s.Peer)
	case coremodel.Damage:
		l.choices = corerun.FaultName(s.Fault)
	case coremodel.Restart:
		l.view, l.choices = codeView(c, s.Report.View), reportText(c, s.Report, name)
	}
	return l
}

// reportText has what a boot finds, except its view.
func reportText(
	c *coremodel.Config, b *coremodel.Report, name func(*coremodel.Entry) string,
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
var minorKinds = []coremodel.Kind{
	coremodel.Acknowledge, coremodel.LearnCommit, coremodel.BeginExecute, coremodel.ReceiveProbe,
	coremodel.ConfirmReads, coremodel.ConfirmToWiped, coremodel.BeginSeal, coremodel.ConfirmSeal,
	coremodel.Seal, coremodel.RepairHeaders,
}

func (l label) isMinor() bool { return slices.Contains(minorKinds, l.kind) }
