package conform

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/viewstamp/viewstamp/internal/util/lists"
	"github.com/viewstamp/viewstamp/model/vsr"
	"github.com/viewstamp/viewstamp/traces"
)

// Mismatch describes an event of a trace that no step of the model explains.
type Mismatch struct {
	Path string // The trace's file.
	Step int    // The event's number, from 1.
	Line int    // The event's line in the file.
	// Event is the event in words.
	Event string
	// Last describes the states that the replica may have been in before the event. There are several
	// only if the trace so far fits several states of the model.
	Last []string
	// Nearest are steps of the model and how each differs from the event, the nearest first.
	Nearest []string
}

const nearestMax = 4

// String describes the mismatch in a few lines of text.
func (m *Mismatch) String() string {
	var b strings.Builder
	place := fmt.Sprintf("line %d", m.Line)
	if m.Path != "" {
		place = fmt.Sprintf("%s:%d", m.Path, m.Line)
	}
	fmt.Fprintf(&b, "%s: no step of the model explains event %d: %s\n", place, m.Step, m.Event)
	fmt.Fprintf(&b, "  last explained state: %s", strings.Join(m.Last, "\n                    or: "))
	for _, n := range m.Nearest {
		fmt.Fprintf(&b, "\n  %s", n)
	}
	return b.String()
}

// lastMax bounds the states that a mismatch lists, and those from which it looks for near steps.
const lastMax = 4

// mismatch builds the report for an event that no step explains, with the model's closest steps.
// boot says what is wrong with the event's incarnation (the identifier of the replica's boot), or
// is empty.
func (c *checker) mismatch(e traces.Event, boot string) *Mismatch {
	m := &Mismatch{Step: e.Step, Line: e.Line(), Event: traces.Describe(e)}
	for _, x := range c.now {
		last := traces.Describe(traces.Event{
			Step: e.Step, Group: e.Group, Replica: e.Replica, Action: "state", Stutter: true,
			After: vsr.Project(x.state, e.Replica),
		})
		if !slices.Contains(m.Last, last) && len(m.Last) < lastMax {
			m.Last = append(m.Last, last)
		}
	}
	if boot != "" {
		m.Nearest = append(m.Nearest, boot)
		return m
	}
	for _, x := range c.now[:min(len(c.now), lastMax)] {
		own := ""
		if ofCheckpoints(e) {
			_, own = c.checkpoint(x, e)
		} else if e.Stutter {
			own = "a stutter changes nothing, but: " + texts(x.diff(e))
		} else if kind, err := vsr.ParseActionKind(e.Action); err == nil {
			own = c.why(x, kind, e)
		}
		if own != "" && !slices.Contains(m.Nearest, own) {
			m.Nearest = append(m.Nearest, own)
		}
	}
	m.Nearest = append(m.Nearest, c.nearest(e)...)
	return m
}

// wrongParametersWeight helps to rank the model's steps by their distance from an event. Each field
// of the state that differs counts 1, and parameters that differ count this much.
const wrongParametersWeight = 6

// why says why the event's own action does not explain it: either the action is not enabled, or its
// closest step differs from the event.
func (c *checker) why(x explanation, kind vsr.ActionKind, e traces.Event) string {
	best := ""
	fewest := -1
	vsr.Step(c.config, x.state, kind, e.Replica, func(a vsr.Action, s vsr.State) {
		after, agrees := x.at(s).agrees(a, e)
		diffs := after.diff(e)
		text := fmt.Sprintf("%v is enabled, but differs: %s", a, texts(diffs))
		n := len(diffs)
		if !agrees {
			text = fmt.Sprintf("%v is enabled, but with other parameters than the event's", a)
			n += wrongParametersWeight
		}
		if fewest < 0 || n < fewest {
			best, fewest = text, n
		}
	})
	if best != "" {
		return best
	}
	a := vsr.Action{Kind: kind, Replica: e.Replica, Arg: argument(kind, e.Args)}
	return fmt.Sprintf("%v is not enabled: %s", a, vsr.Refuse(c.config, x.state, a))
}

// argument returns vsr.Action.Arg, the action's parameter besides the replica, from the event's
// arguments. For MergeVotes it is the set of voters as a bit mask.
func argument(kind vsr.ActionKind, args traces.Args) int {
	switch kind { //nolint:exhaustive // The others have no second parameter.
	case vsr.ActionReceiveCommit:
		return int(args.Commit)
	case vsr.ActionRepairPrepare:
		return int(args.Op)
	case vsr.ActionReceiveStartViewChange, vsr.ActionReceiveStartView, vsr.ActionRecover:
		return int(args.View)
	case vsr.ActionAnswerProbe:
		if args.To != nil {
			return *args.To
		}
	case vsr.ActionMergeVotes:
		set := vsr.ReplicaSet(0)
		for _, r := range args.Quorum {
			set |= 1 << r
		}
		return int(set)
	}
	return 0
}

// near describes a step of the model, with the number of fields in which it differs from an event.
type near struct {
	text  string
	diffs int
}

// nearest lists the replica's enabled steps of other actions than the event's, from the first few
// states that explain the trace so far. The steps with the fewest differing fields come first.
func (c *checker) nearest(e traces.Event) []string {
	var all []near
	for _, x := range c.now[:min(len(c.now), lastMax)] {
		for _, kind := range vsr.ActionKinds() {
			if kind.String() == e.Action {
				continue
			}
			vsr.Step(c.config, x.state, kind, e.Replica, func(a vsr.Action, s vsr.State) {
				diffs := x.at(s).diff(e)
				n := near{fmt.Sprintf("%v would differ: %s", a, texts(diffs)), len(diffs)}
				all = append(all, n)
			})
		}
	}
	all = lists.Unique(all)
	slices.SortStableFunc(all, func(a, b near) int { return cmp.Compare(a.diffs, b.diffs) })
	return lists.Map(all[:min(len(all), nearestMax)], func(n near) string { return n.text })
}

func texts(diffs []traces.FieldDiff) string {
	return lists.Join(diffs, ", ", traces.FieldDiff.String)
}
