package conform

import (
	"slices"

	"github.com/viewstamp/viewstamp/internal/util/lists"
	"github.com/viewstamp/viewstamp/model/vsr"
	"github.com/viewstamp/viewstamp/traces"
)

// A replica may adopt a log whose sender has discarded the lower part after a checkpoint. It then
// has a hole (R11): it lacks the headers between its last executed op and the first op that it
// received. The trace shows those ops as hollow (without a body), even if their bodies are stored.
// In the model, the replica knows the whole log. So within the hole, the checker must accept an
// event that shows an op as hollow although the model has its body. Only an adoption or a RaiseHead
// event can open or widen a hole, but a restart can reopen one.

func opens(e traces.Event) bool {
	return e.Action == traces.ActionReceiveStartView || e.Action == traces.ActionRecover ||
		e.Action == traces.EventRaiseHead
}

// holeOf returns the highest op of a possible hole in s, or 0 if there is none. That is the end of
// the run of hollow ops that starts at commit_min+1.
func holeOf(s traces.ReplicaState) vsr.Op {
	top := s.CommitMin
	for _, op := range s.Hollow {
		if op != top+1 {
			break
		}
		top++
	}
	if top == s.CommitMin {
		return 0
	}
	return vsr.Op(top)
}

// overHole adjusts the model's state want for a hole that may reach up to the op hole. The ops of
// the hole that are hollow in the event's state got become hollow in want too.
func overHole(want *traces.ReplicaState, got traces.ReplicaState, hole vsr.Op) {
	run := min(holeOf(got), hole)
	if run == 0 || want.CommitMin != got.CommitMin {
		return
	}
	var hollow []uint64
	for op := got.CommitMin + 1; op <= uint64(run); op++ {
		hollow = append(hollow, op)
	}
	beyond := func(op uint64) bool { return op > uint64(run) }
	hollow = append(hollow, lists.Filter(want.Hollow, beyond)...)
	want.Hollow, want.Contiguous = slices.Clip(hollow), got.CommitMin
	if got.Stop == traces.StopMissingHeader && want.Stop != traces.StopNotNormal &&
		want.Stop != traces.StopCaughtUp {
		want.Stop = got.Stop
	}
}

// wider updates the replica's hole. An adoption opens the hole that the event shows. A restart may
// reopen a hole, because the log's record on disk lacks the headers that were repaired after the
// adoption. The hole may even be that of an earlier adoption, because a later log may build on
// headers that were repaired in the earlier one. So a restart sets the hole to the highest op that
// any adoption's hole has reached. A restart also ends a transfer of a checkpoint.
func (c *checker) wider(x explanation, e traces.Event) explanation {
	switch r := e.Replica; {
	case !c.compact:
	case e.Action == traces.ActionRestart:
		x.hole[r], x.transfers[r] = c.lower(x.adopted[r]), false
	case opens(e):
		x.hole[r] = holeOf(e.After)
		x.adopted[r] = max(x.adopted[r], c.raise(x.hole[r]))
	}
	return x
}
