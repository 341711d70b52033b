package traces

import (
	"bufio"
	"cmp"
	"fmt"
	"io"
	"slices"

	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// AllReplicas as Filter.Replica shows the events of every replica.
const AllReplicas = -1

// Filter chooses events of a trace. [Everything] keeps all.
type Filter struct {
	// Op, unless 0, keeps the events that concern this op. These have the op as their argument, or
	// change whether it is in the log, hollow (without a body), in the pipeline, committed or
	// executed. An event that changes the op's checksum at the head of the log is kept too.
	Op uint64
	// Replica, unless [AllReplicas], keeps the events of this replica.
	Replica int
	// View, unless nil, keeps the events that have this view as their argument, and those whose
	// replica is in this view before or after the event.
	View *uint32
	// Group, unless nil, keeps the events of the group with this ID.
	Group *string
}

// Everything is the filter that keeps all events.
func Everything() Filter { return Filter{Replica: AllReplicas} }

// Show prints a trace for reading: the header, then for each event what it changed
// in the state of its replica since that replica's previous event:
//
//	12 r1 BecomePrimary quorum={1,2}   status view_change -> normal, log_view 0 -> 1
//
// The first event of a replica shows a summary of its state instead. In a counterexample, the event
// that a correct system must refuse (Header.RefusedAt) is marked. The [EpochFields] are appended to
// a line when they have changed. Show fails only if writing to w fails.
func Show(w io.Writer, t *Trace, filter Filter) error {
	out := bufio.NewWriter(w)
	showHeader(out, t)
	shown := 0
	EachChange(t, filter, func(e Event, change string) {
		shown++
		mark := ""
		if e.Step == t.Header.RefusedAt {
			mark = "   <- must be refused"
		}
		fmt.Fprintf(out, "%4d %s   %s%s\n", e.Step, describeStep(e), change, mark)
	})
	if shown < len(t.Events) {
		fmt.Fprintf(out, "%d of %d events\n", shown, len(t.Events))
	}
	if err := out.Flush(); err != nil {
		return fmt.Errorf("write listing: %w", err)
	}
	return nil
}

// EachChange calls visit for each event that the filter keeps, in order. change describes how the
// event changed its replica's state, as [Show] prints it.
func EachChange(t *Trace, filter Filter, visit func(e Event, change string)) {
	type place struct {
		group   string
		replica int
	}
	before := make(map[place]ReplicaState)
	shownEpoch := make(map[place]string)
	for _, e := range t.Events {
		at := place{e.Group, e.Replica}
		previous, known := before[at]
		before[at] = e.After
		viewBefore := previous.View
		if !known {
			viewBefore = e.After.View
		}
		if !filter.keeps(e, previous, viewBefore) {
			continue
		}
		change := "-> " + describeState(e.After)
		if known {
			change = describeChange(previous, e.After)
		}
		if epoch := describeEpoch(e); epoch != "" && epoch != shownEpoch[at] {
			shownEpoch[at] = epoch
			change += ";" + epoch
		}
		visit(e, change)
	}
}

func showHeader(out io.Writer, t *Trace) {
	h := t.Header
	fmt.Fprintf(out, "%s: source=%s seed=%d", cmp.Or(t.Path, "trace"), token(h.Source), h.Seed)
	if h.CommitDrivers != "" {
		fmt.Fprintf(out, " commit_drivers=%s", token(h.CommitDrivers))
	}
	fmt.Fprintf(out, " events=%d\nreplicas=%d replication=%d view_change=%d nack=%d\n",
		len(t.Events), h.Replicas, h.Quorum.Replication, h.Quorum.ViewChange, h.Quorum.Nack)
	showEpochs(out, t)
	if h.Mutant == "" && h.Violates == "" {
		return
	}
	fmt.Fprint(out, "counterexample:")
	if h.Mutant != "" {
		fmt.Fprintf(out, " mutant=%s", token(h.Mutant))
	}
	if h.Violates != "" {
		fmt.Fprintf(out, " violates=%s", token(h.Violates))
	}
	fmt.Fprintln(out)
}

func showEpochs(out io.Writer, t *Trace) {
	shown := map[uint32]bool{}
	for i := range t.Events {
		if e := t.Events[i].Epoch; e != nil && len(e.Voters) > 0 && !shown[e.Number] {
			shown[e.Number] = true
			fmt.Fprintf(out, "epoch=%d first_view=%d voters=%s\n", e.Number, e.FirstView,
				list(e.Voters, "{", "}"))
		}
	}
}

func describeChange(previous, after ReplicaState) string {
	change := func(d FieldDiff) string { return d.Field + " " + d.Want + " -> " + d.Got }
	return cmp.Or(lists.Join(Diff(previous, after), ", ", change), "no change")
}

// keeps reports whether the filter keeps e. previous and viewBefore are the state and the view of
// its replica before e.
func (f Filter) keeps(e Event, previous ReplicaState, viewBefore uint32) bool {
	switch {
	case f.Replica != AllReplicas && f.Replica != e.Replica,
		f.Group != nil && *f.Group != e.Group,
		f.View != nil && *f.View != e.After.View && *f.View != viewBefore &&
			(e.Args.View == 0 || *f.View != e.Args.View):
		return false
	}
	return f.Op == 0 || f.Op == e.Args.Op || concerns(f.Op, previous, e.After)
}

func concerns(op uint64, a, b ReplicaState) bool {
	atHead := op == a.OpHead && op == b.OpHead
	return (op <= a.OpHead) != (op <= b.OpHead) ||
		atHead && a.HeadChecksum != b.HeadChecksum ||
		slices.Contains(a.Hollow, op) != slices.Contains(b.Hollow, op) ||
		inPipeline(op, a) != inPipeline(op, b) ||
		(op <= a.CommitMin) != (op <= b.CommitMin) ||
		(op <= a.CommitMax) != (op <= b.CommitMax)
}

func inPipeline(op uint64, s ReplicaState) bool {
	return len(s.Pipeline) == 2 && s.Pipeline[0] <= op && op <= s.Pipeline[1]
}
