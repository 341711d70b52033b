package broker

import (
	"context"
	"encoding/binary"
	"slices"

	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/statemachine/metadata"
	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/members"
	"github.com/viewstamp/viewstamp/internal/runtime/groups"
)

// A revision is a metadata op that can make earlier routing wrong, such as a deletion or a revoked
// permission. A primary that has not heard of it would still accept requests under the old
// metadata. So a client learns of a revision only after a fence, from which on no request with an
// older stamp can be accepted and succeed (R22; gate.go explains stamps).
//
// Usually every node confirms the revision, in one round. A node that does not answer may still be
// the primary of a partition, so the fence then goes group by group:
//   - For a partition that exists, its current primary raises its floor and commits an op in its
//     own view.
//   - A deleted partition must be stopped on so many nodes that the rest are no replication quorum.
//     A node counts only after it has checkpointed the deletion, or a restart would start the
//     partition again.

const (
	// codeFence sends a [fence] to one node. The answer is one byte: 1 if the groups that were
	// deleted up to its removal will never run there again.
	codeFence protocol.Code = 0x4000_0103
	// codeRevision asks the metadata's primary for its latest revision, 8 bytes.
	codeRevision protocol.Code = 0x4000_0104
	// fenceTicks is how long a fence waits for all nodes before it goes group by group.
	fenceTicks = 10
)

// fence is the body of [codeFence].
type fence struct {
	Revision, Removal wire.Op
	// Urgent asks for a checkpoint of the metadata that covers the removal.
	Urgent bool
}

// fenceOp fences everything that the reply to a metadata op can reveal: the op's own revisions, and
// every earlier deletion. It reports false if the context ends first.
func (s *Session) fenceOp(ctx context.Context, op wire.Op) bool {
	c := s.broker.meta
	if c.reach(ctx, op) != nil {
		return false
	}
	if c.revisions.latest.get() < op {
		return s.fence(ctx, nil)
	}
	return s.fence(ctx, func() ([]wire.GroupID, error) {
		var ids []wire.GroupID
		var groups []metadata.Group
		if err := c.do(ctx, func() { groups = c.machine.Groups() }); err != nil {
			return nil, err
		}
		for _, g := range groups {
			if c.revisions.of(g.ID) >= op {
				ids = append(ids, g.ID)
			}
		}
		return ids, nil
	})
}

// fenceRefusal fences everything that the refusal of a request to a partition can reveal. The id is
// 0 if the partition does not exist.
func (s *Session) fenceRefusal(ctx context.Context, id wire.GroupID) bool {
	g := s.broker.Group(id)
	if id == 0 || g != nil && g.gate.fenced.get() >= s.broker.meta.revisions.of(id) {
		return s.fence(ctx, nil)
	}
	return s.fence(ctx, func() ([]wire.GroupID, error) { return []wire.GroupID{id}, nil })
}

// fence fences the deletions that this node has executed. If live is not nil, it also fences the
// revisions of the groups that live returns. It reports false if the context ends first.
func (s *Session) fence(ctx context.Context, live func() ([]wire.GroupID, error)) bool {
	b, r := s.broker, &s.broker.meta.revisions
	latest := r.latest.get()
	removal := r.removal.get()
	for round := 0; ctx.Err() == nil; round++ {
		if round > 0 {
			s.pause(ctx)
		}
		if latest <= r.fenced.get() || live == nil && removal <= r.removalFenced.get() {
			return true
		}
		list := b.executedMembers()
		answered, stopped := s.announceFence(ctx, list.Needed(), fence{latest, removal, round > 0}, round)
		if answered == list.Needed() {
			r.fenced.raise(latest)
			return true
		}
		if blocks(stopped, list) {
			r.removalFenced.raise(removal)
		}
		if removal > r.removalFenced.get() {
			continue
		}
		if live == nil {
			return true
		}
		ids, err := live()
		unfenced := func(id wire.GroupID) bool { return !s.anchor(ctx, id) }
		if err == nil && !slices.ContainsFunc(ids, unfenced) && r.removal.get() == removal {
			return true
		}
		latest, removal = r.latest.get(), r.removal.get() // A group may have been deleted meanwhile.
	}
	return false
}

// blocks reports whether the nodes that have stopped a group leave it no replication quorum, in any
// epoch that it may be in (R30).
func blocks(stopped members.Nodes, list *members.List) bool {
	return !slices.ContainsFunc(list.Epochs, func(e members.Epoch) bool {
		return (e.Voters &^ stopped).Count() >= vsr.QuorumsOf(e.Voters.Count()).Replication
	})
}

// executedMembers returns a member list that is at least as new as the executed metadata. The node
// may not have stored that list yet.
func (b *Broker) executedMembers() *members.List {
	stored := b.runtime.Members()
	if executed := b.meta.members.Load(); executed != nil && executed.Version > stored.Version {
		return executed
	}
	return stored
}

// pause waits for one tick.
func (s *Session) pause(ctx context.Context) {
	s.broker.env.Clock.Wait(ctx, nil, s.broker.config.Tick)
}

// announceFence sends a fence to the voters. It returns those that have answered in time, and those
// of them that have stopped the deleted groups. Later rounds wait longer, for a slow network.
func (s *Session) announceFence(ctx context.Context, voters members.Nodes, f fence, round int) (
	answered, stopped members.Nodes,
) {
	b, g := s.broker, s.broker.meta.group
	ctx, cancel := b.env.Clock.WithTimeout(ctx, fenceTicks*b.config.Tick<<min(round, 3))
	defer cancel()
	body, _ := binary.Append(nil, binary.LittleEndian, f)
	var asked members.Nodes
	var waiters [members.NodesMax]*groups.Waiter
	for to := range voters.All {
		if b.runtime.Reaches(to) {
			request := s.newRead(codeFence, body)
			request.Cluster, request.Group = b.cluster, g.id
			waiters[to] = groups.NewWaiter()
			asked.AddIf(g.runtime.OfferTo(to, request, waiters[to]), to)
		}
	}
	for node := range asked.All {
		if reply := waiters[node].Wait(ctx, b.env.Clock); reply != nil && len(reply.Body) == 1 {
			answered |= members.Only(node)
			stopped.AddIf(reply.Body[0] == 1, node)
		}
	}
	return answered, stopped
}

// onFence answers a [codeFence] that is for this node.
func (g *Group) onFence(call groups.Call) {
	m, r := call.Request(), &g.broker.meta.revisions
	var f fence
	if _, err := binary.Decode(m.Body, binary.LittleEndian, &f); err != nil {
		g.runtime.Refuse(call)
		return
	}
	r.heard.raise(f.Revision)
	// A boot begins at the metadata's checkpoint, and runs each group that the checkpoint has.
	covered := g.Host().Checkpoint().Op >= min(f.Removal, r.removal.get())
	if !covered && f.Urgent {
		g.Host().Cover()
	}
	reply := g.refusal(m, protocol.StatusOK)
	reply.Body = []byte{0}
	if covered && r.followed.get() >= f.Removal {
		reply.Body[0] = 1
	}
	g.runtime.Answer(call, reply)
}

// anchor fences one partition through its present primary.
func (s *Session) anchor(ctx context.Context, id wire.GroupID) bool {
	g := s.broker.Group(id)
	if g == nil {
		return false // It is being started, or has been deleted.
	}
	revision := s.broker.meta.revisions.of(id)
	if g.gate.fenced.get() < revision && s.settle(ctx, g, requirement{Anchor: true}) {
		g.gate.fenced.raise(revision)
	}
	return g.gate.fenced.get() >= revision
}

// settle asks a partition's primary to meet a requirement, and reports whether it has.
func (s *Session) settle(ctx context.Context, g *Group, d requirement) bool {
	for ctx.Err() == nil {
		stamp := g.floor()
		reply := s.readStamped(ctx, g, stamp, codeSettle, d.encode())
		if reply.Status != uint32(statusStale) {
			return reply.Status == 0
		}
		challenge, possible := s.catchUp(ctx, g, stamp, reply)
		if !possible {
			break
		}
		d.Challenge = challenge
	}
	return false
}

// catchUp raises the floor after a primary has refused a stamp as stale, or pauses if the reply has
// nothing new. If the reply has a challenge, catchUp reads the latest revision and returns the
// challenge, for the caller to answer. Otherwise it returns 0. It reports false if it has learned
// nothing, and cannot because this node is cut off from the metadata.
func (s *Session) catchUp(ctx context.Context, g *Group, stamp wire.Op, stale *wire.Reply) (
	challenge uint64, possible bool,
) {
	meta := s.broker.meta.group
	g.gate.raised.raise(stale.Commit)
	if stale.Timestamp != 0 {
		reply := s.readStrictly(ctx, meta, codeRevision, nil)
		if reply.Status == 0 && len(reply.Body) == 8 {
			g.gate.raised.raise(wire.Op(binary.LittleEndian.Uint64(reply.Body)))
			return stale.Timestamp, true
		}
		if meta.runtime.CutOff() {
			return 0, false
		}
	}
	if g.floor() <= stamp {
		s.pause(ctx)
	}
	return 0, true
}
