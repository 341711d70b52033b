package vsr

import (
	"slices"

	"github.com/viewstamp/viewstamp/internal/models/scaffold"
)

// This file has normal operation, the spec's module Normal. See Viewstamped Replication Revisited
// (VRR), section 4.1, and the rules R1, R3, R8 and R23 of docs/internals/rules.md. Each action
// checks its guard, and yields a modified copy of the state. A replica's log is s.headers, and
// s.bodies has the entries whose requests it stores. A primary's pipeline is its queue of prepared
// ops. A branch on c.bug is a deliberate defect (a mutant).

// Yield receives one successor: the action and the state after it.
type Yield func(Action, State)

// ClientRequest is ClientRequest(p): primary p gives a client's request the next op and sends the
// prepare. Without EarlyPrepare it also stores the prepare. VRR 4.1, steps 1 to 3.
func ClientRequest(c *Config, s *State, p int, yield Yield) {
	if !clientRequestGuard(c, s, p).ok() {
		return
	}
	v := s.view[p]
	e := Entry{Op: s.headers[p].Head() + s.unstored(c, p).Head() + 1, View: v, Request: s.requests + 1}
	t := *s
	if !c.EarlyPrepare {
		t.storeOwn(p, e)
	}
	t.pipeline[p] = s.pipeline[p].with(e)
	m := t.editMessages(v)
	m.prepares = m.prepares.with(e)
	t.requests++
	yield(Action{Kind: ActionClientRequest, Replica: p}, t)
}

func clientRequestGuard(c *Config, s *State, p int) refusal {
	if because := s.wantPrimary(p); !because.ok() {
		return because
	}
	if int(s.requests) >= c.MaxRequest {
		return refuse("there were %d requests", "fewer than MaxRequest", uint32(s.requests))
	}
	return enabled
}

// PrimaryStore is PrimaryStore(p): primary p finishes writing the oldest prepare that it has sent,
// and the op enters its log. R23.
func PrimaryStore(c *Config, s *State, p int, yield Yield) {
	if primaryStoreGuard(c, s, p).ok() {
		t := *s
		t.storeOwn(p, s.unstored(c, p)[0])
		yield(Action{Kind: ActionPrimaryStore, Replica: p}, t)
	}
}

func primaryStoreGuard(c *Config, s *State, p int) refusal {
	if len(s.unstored(c, p)) == 0 {
		return refuse("r%d is writing no prepare of its own", "one that it has sent (EarlyPrepare)",
			uint32(p))
	}
	return enabled
}

// storeOwn is the spec's StoreOwn: primary p appends its own prepare to its log, and stores the
// body.
func (s *State) storeOwn(p int, e Entry) {
	s.headers[p], s.bodies[p] = s.headers[p].with(e), s.bodies[p].with(e)
}

// unstored is the spec's Unstored: the prepares that primary p has sent and is still writing.
func (s *State) unstored(c *Config, p int) Log {
	if !c.EarlyPrepare {
		return nil
	}
	return s.pipeline[p][EntrySet(s.pipeline[p]).after(s.headers[p].Head()):]
}

// committable is the spec's Committable: the ops that primary p may commit. Those are the ops of
// its log, which it has stored itself.
func (s *State) committable(c *Config, p int) Log {
	if c.bug(CommitBeforeStore) {
		return slices.Concat(s.headers[p], s.unstored(c, p))
	}
	return s.headers[p]
}

// ReceivePrepare is ReceivePrepare(r): backup r stores the next op of its view and acknowledges it.
// There is one successor for each prepare of that op; only a mutant can send more than one. VRR
// 4.1, step 4; R8, the case of a prepare for the next op.
func ReceivePrepare(c *Config, s *State, r int, yield Yield) {
	if !receivePrepareGuard(c, s, r).ok() {
		return
	}
	v := s.view[r]
	for _, e := range s.messages(v).prepares.at(s.headers[r].Head() + 1) {
		t := *s
		t.headers[r] = s.headers[r].with(e)
		if !s.stored(c, r, e) {
			t.bodies[r] = s.bodies[r].with(e)
		}
		t.sendPrepareOK(r, v, e)
		yield(Action{Kind: ActionReceivePrepare, Replica: r}, t)
	}
}

func receivePrepareGuard(c *Config, s *State, r int) refusal {
	if because := s.wantBackup(r); !because.ok() {
		return because
	}
	v, next := s.view[r], s.headers[r].Head()+1
	if len(s.messages(v).prepares.at(next)) == 0 {
		return refuse("no prepare of op %d was sent in view %d",
			"one of the op above the head of r%d", uint32(next), uint32(v), uint32(r))
	}
	if c.LazyLogView && !c.bug(AckOverHole) && s.hasHole(c, r) {
		return refuse("r%d lacks the body of op %d", "a log without holes (LazyLogView)",
			uint32(r), uint32(s.contiguous(c, r)+1))
	}
	return enabled
}

// PrimaryCommit is PrimaryCommit(p): a replication quorum has acknowledged the op above commit_max,
// so the op is committed and the primary may reply. With [WalkAndPipeline], Apache Iggy's design,
// the primary also executes the op in this step, if it heads the pipeline and all earlier ops are
// executed. VRR 4.1, step 5; R3, R5.
func PrimaryCommit(c *Config, s *State, p int, yield Yield) {
	if !primaryCommitGuard(c, s, p).ok() {
		return
	}
	op := s.commitMax[p] + 1
	heads := len(s.pipeline[p]) > 0 && s.pipeline[p][0].Op == op
	executes := !c.walk() && s.commitMin[p] == s.commitMax[p] && heads
	t := *s
	t.commitMax[p] = op
	if executes {
		t.commitMin[p] = op
	}
	// With Walk, an op leaves the pipeline when it commits. Otherwise it leaves when it is executed.
	if executes || c.walk() && heads {
		t.pipeline[p] = s.pipeline[p][1:]
	}
	// s.acknowledged has the ops that clients may have been told of. An earlier view may have added
	// this one already.
	if op > s.acknowledged.Head() {
		t.acknowledged = s.acknowledged.with(s.committable(c, p)[op-1])
	}
	if !c.bug(CommitNumberNotSent) {
		t.editMessages(s.view[p]).commit = op
	}
	yield(Action{Kind: ActionPrimaryCommit, Replica: p}, t)
}

func primaryCommitGuard(c *Config, s *State, p int) refusal {
	if because := s.wantPrimary(p); !because.ok() {
		return because
	}
	e, found := s.committable(c, p).At(s.commitMax[p] + 1)
	if !found {
		return refuse("commit_max of r%d is %d", "an op of its log above it",
			uint32(p), uint32(s.commitMax[p]))
	}
	if by := preparedBy(s, p, e).Len(); by < c.Quorums().Replication {
		return refuse("op %d was prepared by %d replicas", "a replication quorum",
			uint32(e.Op), uint32(by))
	}
	return enabled
}

// preparedBy returns primary p and the backups that have acknowledged entry e in p's view.
func preparedBy(s *State, p int, e Entry) ReplicaSet {
	oks := &s.messages(s.view[p]).prepareOKs
	return scaffold.Where[ReplicaSet](len(oks), func(r int) bool { return r == p || oks[r].Has(e) })
}

// ReceiveCommit is ReceiveCommit(r, k): backup r receives commit number k of its view. The message
// may be delayed, so k need not be the newest. VRR 4.1, steps 6 and 7.
func ReceiveCommit(c *Config, s *State, r int, k Op, yield Yield) {
	if !receiveCommitGuard(c, s, r, k).ok() {
		return
	}
	t := *s
	t.commitMax[r] = k
	yield(Action{Kind: ActionReceiveCommit, Replica: r, Arg: int(k)}, t)
}

func receiveCommitGuard(_ *Config, s *State, r int, k Op) refusal {
	if because := s.wantBackup(r); !because.ok() {
		return because
	}
	if k <= s.commitMax[r] {
		return refuse("commit_max of r%d is %d", "one below the commit number",
			uint32(r), uint32(s.commitMax[r]))
	}
	if sent := s.messages(s.view[r]).commit; k > sent {
		return refuse("the highest commit number sent in view %d is %d", "one not below %d",
			uint32(s.view[r]), uint32(sent), uint32(k))
	}
	return enabled
}
