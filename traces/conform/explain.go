package conform

import (
	"fmt"
	"slices"

	"github.com/viewstamp/viewstamp/internal/verdict/candidates"
	"github.com/viewstamp/viewstamp/model/vsr"
	"github.com/viewstamp/viewstamp/traces"
)

// explanation is one state of the model that is consistent with the trace so far. The checker keeps
// a set of them, and advances each by the model steps that match the next event.
type explanation struct {
	state vsr.State
	// bound maps the trace's checksums to the entries of the state.
	bound *binding
	// perhaps has the entries whose bodies each replica may have stored just before a crash, too late
	// for the trace to record it (unseen.go).
	perhaps [vsr.NMax][]vsr.Entry
	// hole is the op up to which each replica may lack headers, because it has adopted a log whose
	// sender had discarded a prefix (hole.go). A hole shrinks as the replica fetches headers. The
	// field adopted keeps the highest op up to which any adopted log of the replica had a hole.
	// adopted uses the op numbers of the trace. hole uses those of the model state, which omits a
	// prefix of the log and renumbers the rest (history.go).
	hole, adopted [vsr.NMax]vsr.Op
	// transfers is true for a replica that is fetching a checkpoint, and so executes no ops.
	transfers [vsr.NMax]bool
}

func (x explanation) at(s vsr.State) *explanation {
	x.state = s
	return &x
}

// matches reports whether the replica's state in the model equals the state that the event records.
// It also returns the explanation with the event's head checksum bound to the model's entry.
func (x explanation) matches(e traces.Event) (explanation, bool) {
	log := x.state.Log(e.Replica)
	if head, ok := log.At(log.Head()); ok &&
		(e.After.OpHead == uint64(log.Head()) || !e.Says("op_head")) {
		bound, ok := x.bound.with(e.After.HeadChecksum, head)
		if !ok {
			return x, false
		}
		x.bound = bound
	}
	ok := len(x.diff(e)) == 0
	x.hole[e.Replica] = min(x.hole[e.Replica], holeOf(e.After)) // A hole only shrinks.
	return x, ok
}

// diff returns the fields in which the replica's state in the model (want) differs from the state
// that the event records (got).
func (x explanation) diff(e traces.Event) []traces.FieldDiff {
	want, got := vsr.Project(x.state, e.Replica), e.After
	log := x.state.Log(e.Replica)
	if head, ok := log.At(log.Head()); ok {
		want.HeadChecksum = x.bound.name(head)
	}
	// Ignore the fields that the model lacks, or that the trace does not record.
	want.Incarnation, want.InDoubt = got.Incarnation, got.InDoubt
	if got.HeadChecksum == "" && (got.OpHead > 0 || len(e.Open) > 0) {
		want.HeadChecksum = ""
	}
	if got.Stop == "" || got.Stop == traces.StopTransferring && x.transfers[e.Replica] {
		want.Stop = got.Stop
	}
	if got.Stop == traces.StopChecksumMismatch && want.Stop == traces.StopMissingBody {
		want.Stop = got.Stop // The model has one reason for both.
	}
	overHole(&want, got, x.hole[e.Replica])
	return slices.DeleteFunc(traces.Diff(want, got), func(d traces.FieldDiff) bool {
		return !e.Says(d.Field)
	})
}

// agrees reports whether the parameters of a model step equal the event's. It returns the
// explanation with the event's checksum bound to the entry that the step concerns. A parameter that
// the event omits matches any value.
func (x explanation) agrees(a vsr.Action, e traces.Event) (explanation, bool) {
	args := e.Args
	after := x.state
	switch a.Kind { //nolint:exhaustive // The others have no parameters but the replica.
	case vsr.ActionClientRequest: // Its op is in the pipeline, but perhaps not in the log yet.
		pipeline := after.Pipeline(a.Replica)
		return x.names(pipeline[len(pipeline)-1], args)
	case vsr.ActionPrimaryStore, vsr.ActionReceivePrepare:
		log := after.Log(a.Replica)
		return x.concerns(log.Head(), log, args)
	case vsr.ActionPrimaryCommit:
		return x.concerns(after.CommitMax(a.Replica), after.Log(a.Replica), args)
	case vsr.ActionWalkExecute:
		return x.concerns(after.CommitMin(a.Replica), after.Log(a.Replica), args)
	case vsr.ActionRepairPrepare:
		log := after.Log(a.Replica)
		if m := after.Merged(a.Replica); m != nil {
			log = m.Log
		}
		return x.concerns(vsr.Op(a.Arg), log, args)
	case vsr.ActionReceiveCommit:
		return x, args.Commit == 0 || args.Commit == uint64(a.Arg)
	case vsr.ActionReceiveStartViewChange, vsr.ActionReceiveStartView, vsr.ActionRecover:
		return x, args.View == 0 || args.View == uint32(a.Arg)
	case vsr.ActionAnswerProbe:
		return x, args.To == nil || *args.To == a.Arg
	case vsr.ActionMergeVotes:
		m := after.Merged(a.Replica)
		quorum := vsr.ReplicaSet(a.Arg).Members()
		return x, args.Quorum == nil || slices.Equal(args.Quorum, quorum) &&
			(args.Op == uint64(m.Log.Head()) || !e.Says("args.op")) &&
			(args.Commit == uint64(m.Commit) || !e.Says("args.commit"))
	}
	return x, true
}

func (x explanation) concerns(op vsr.Op, log vsr.Log, args traces.Args) (explanation, bool) {
	if entry, ok := log.At(op); ok {
		return x.names(entry, args)
	}
	return x, false
}

func (x explanation) names(entry vsr.Entry, args traces.Args) (explanation, bool) {
	if args.Op != 0 && args.Op != uint64(entry.Op) {
		return x, false
	}
	bound, ok := x.bound.with(args.Checksum, entry)
	x.bound = bound
	return x, ok
}

// explain returns the explanations after an event, or none if the model does not allow the event.
// Besides the model's own step, it tries the ways in which a real replica may differ from the
// model: writes that a crash has kept out of the trace (unseen.go), and the effects of checkpoints
// (checkpoint.go and hole.go). c.compact is set if the trace has checkpoints.
func (c *checker) explain(e traces.Event) []explanation {
	if e.Stutter {
		return c.stutter(e)
	}
	kind, err := vsr.ParseActionKind(e.Action)
	if err != nil {
		return nil // The reader refuses unknown actions.
	}
	return candidates.Advance(c.now, func(x explanation) (next []explanation) {
		switch kind { //nolint:exhaustive // The others are steps of the model, and no more.
		case vsr.ActionRestart:
			// Try the restart from each state that unrecorded writes may have left on the disk.
			x = c.forgotten(x.electedUnseen(e), e.Replica)
			for _, unseen := range c.unseen(x, e) {
				next = append(next, c.step(c.wider(unseen, e), kind, e)...)
			}
		case vsr.ActionReceiveCommit:
			next = append(next, c.heard(x, e)...)
		}
		// With checkpoints, first adjust the state to what the event shows: a new primary's durable log
		// (parked), missing headers (wider), and the commit numbers of the votes (voted).
		x = c.voted(c.wider(c.parked(x, e), e), e)
		next = append(next, c.step(c.settle(x, kind, e), kind, e)...)
		if kind == vsr.ActionMergeVotes && c.compact {
			next = append(next, c.mergeOfMore(x, e)...)
		}
		// Two kinds of event need no step: a body that is stored after a checkpoint has covered its op
		// (late), and a message that its receiver would ignore (useless).
		if after, ok := c.late(x, e); ok {
			next = after.keep(next, e)
		}
		if c.useless(x, kind, e) {
			next = x.keep(next, e)
		}
		return next
	}, c.identity)
}

// mergeOfMore explains a MergeVotes event in which a new primary chooses its log from more votes
// than a quorum, without an earlier merge. Traces with checkpoints have such events when the first
// quorum does not decide whether to keep an op. The model needs up to two steps for the event: it
// merges a quorum, and merges again if the further votes decide something else.
func (c *checker) mergeOfMore(x explanation, e traces.Event) []explanation {
	if x.state.Merged(e.Replica) != nil || len(e.Args.Quorum) <= c.config.Quorums().ViewChange {
		return nil
	}
	all := argument(vsr.ActionMergeVotes, e.Args)
	var next []explanation
	vsr.Step(c.config, x.state, vsr.ActionMergeVotes, e.Replica, func(a vsr.Action, s vsr.State) {
		if a.Arg&^all != 0 {
			return
		}
		next = append(next, c.step(*x.at(s), vsr.ActionMergeVotes, e)...)
		first := e
		first.Args.Quorum = vsr.ReplicaSet(a.Arg).Members()
		if after, ok := x.at(s).agrees(a, first); ok {
			next = after.keep(next, e)
		}
	})
	return next
}

// stutter returns the explanations after an event that is not a step of the model, which includes
// the checkpoint events.
func (c *checker) stutter(e traces.Event) []explanation {
	var next []explanation
	for _, x := range c.now {
		x = c.wider(c.parked(x, e), e)
		switch e.Action {
		case traces.EventStartTransfer, traces.EventResumeTransfer:
			x.transfers[e.Replica] = c.compact
		case traces.EventAbandonTransfer, traces.EventInstall:
			x.transfers[e.Replica] = false
		}
		if c.compact && e.Action == traces.EventAbandonTransfer {
			// This event is recorded in the middle of a state change, so its state is not compared. The next
			// event has the resulting state.
			next = append(next, x)
		} else if !ofCheckpoints(e) {
			if e.Action == traces.EventRepairHeader {
				x = x.recall(x.state.Log(e.Replica), e)
			}
			next = x.keep(next, e)
		} else if after, because := c.checkpoint(x, e); because == "" {
			next = append(next, after)
		}
	}
	return next
}

func (x explanation) keep(next []explanation, e traces.Event) []explanation {
	if matched, ok := x.matches(e); ok {
		return append(next, matched)
	}
	return next
}

// settle decides which bodies of x.perhaps the replica has stored. It can decide that only if the
// event's step gives the replica a new log with those entries, because the event then lists the
// missing bodies of that log. For any other event, settle returns x.
func (c *checker) settle(x explanation, kind vsr.ActionKind, e traces.Event) explanation {
	if len(x.perhaps[e.Replica]) == 0 {
		return x
	}
	switch kind { //nolint:exhaustive // The others take no log over.
	case vsr.ActionBecomePrimary:
		if m := x.state.Merged(e.Replica); m != nil {
			return x.recall(m.Log, e)
		}
	case vsr.ActionReceiveStartView, vsr.ActionRecover:
		settled := x
		vsr.Step(c.config, x.state, kind, e.Replica, func(_ vsr.Action, s vsr.State) {
			log := s.Log(e.Replica)
			if uint64(log.Head()) == e.After.OpHead && uint32(s.View(e.Replica)) == e.After.View {
				settled = x.recall(log, e)
			}
		})
		return settled
	}
	return x
}

// step takes the model's steps of one kind that agree with the event, and returns the resulting
// explanations. With checkpoints, it first corrects the commit numbers of a replica that has
// adopted a log (told) or has restarted (based).
func (c *checker) step(x explanation, kind vsr.ActionKind, e traces.Event) []explanation {
	var next []explanation
	vsr.Step(c.config, x.state, kind, e.Replica, func(a vsr.Action, s vsr.State) {
		switch kind { //nolint:exhaustive // The others are steps of the model, and no more.
		case vsr.ActionReceiveStartView, vsr.ActionRecover:
			s = c.told(s, e)
		case vsr.ActionRestart:
			var ok bool
			if s, ok = c.based(x, s, e); !ok {
				return
			}
		}
		if after, ok := x.at(s).agrees(a, e); ok {
			next = after.keep(next, e)
		}
	})
	return next
}

// useless reports whether the event sends a message that its receiver would ignore. The model omits
// such messages, so the event needs no step.
func (c *checker) useless(x explanation, kind vsr.ActionKind, e traces.Event) bool {
	a := vsr.Action{Kind: kind, Replica: e.Replica}
	if kind == vsr.ActionAnswerProbe {
		if e.Args.To == nil {
			return false
		}
		a.Arg = *e.Args.To
	}
	return vsr.Useless(c.config, x.state, a)
}

// identity returns a key for removing duplicates: of the explanations with equal keys, the checker
// keeps only one. If an event omits its op, two explanations may differ only in x.bound. The key
// omits x.transfers, which the events set alike in all explanations.
func (c *checker) identity(x explanation) string {
	return string(c.key(nil, x.state)) + fmt.Sprint(x.perhaps, x.hole, x.adopted, x.bound.digest())
}
