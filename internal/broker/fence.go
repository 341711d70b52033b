package broker

import (
	"context"
	"encoding/binary"
	"slices"

	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/broker/metadata"
	"github.com/viewstamp/viewstamp/internal/members"
	"github.com/viewstamp/viewstamp/internal/runtime/groups"
	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// A revision is a metadata op that can make earlier routing wrong, such as a deletion or a revoked
// permission. A primary that has not heard of it would still accept requests under the old
// metadata. So a client learns of a revision only after a fence: a round of messages that ensures
// that no request routed with older metadata can still be accepted and succeed (R22). Each request
// carries a stamp, which is the revision that it was routed with. A primary's floor is the lowest
// stamp that it accepts (gate.go).
//
// For example, metadata op 40 revokes a user's right to send, and node 2 has executed only op 39.
// If the administrator got the reply now, the user could still send through node 2. So the reply
// waits until node 2 has heard of revision 40, or until node 2 can no longer commit that user's
// requests.
//
// Usually every node confirms the revision, in one round. A node that does not answer may still be
// the primary of a partition, so the fence then goes partition by partition:
//   - For a partition that exists, its current primary raises its floor and commits an op in its
//     own view.
//   - A deleted partition must be stopped on so many nodes that the rest are no replication quorum.
//     A node counts only after it has checkpointed the deletion, or a restart would start the
//     partition again.

const (
	// codeFence sends a [fence] to one node. The answer is one byte, which is 1 if the partitions that
	// were deleted up to fence.Removal will never run on that node again.
	codeFence protocol.Code = 0x4000_0103
	// codeRevision asks the metadata's primary for its latest revision, 8 bytes.
	codeRevision protocol.Code = 0x4000_0104
	// fenceTicks is how long the first round of a fence waits for all nodes before it goes partition
	// by partition. It is 100 ms by default: far more than a round trip, and a short delay if a node
	// hangs.
	fenceTicks = 10
	// fenceDoublingsMax is how often that timeout doubles in later rounds. It reaches 3.2 s by
	// default, which is enough for a network with a round trip of 2 s.
	fenceDoublingsMax = 5
	// fenceWindow is how many partitions are fenced at once. It keeps their requests and ops well
	// within the queues of a shard and a link.
	fenceWindow = 256
)

// fence is the body of [codeFence].
type fence struct {
	// Revision is the latest revision that the sender has executed.
	Revision wire.Op
	// Removal is the latest revision that deleted a partition.
	Removal wire.Op
	// Urgent asks the receiver to take a checkpoint of the metadata that covers Removal. It is set
	// from the second round on, because no checkpoint is needed if all nodes answer.
	Urgent bool
}

// fenceOp runs the fence that must precede the reply to a metadata op. The fence covers every
// change that the client can learn of from that reply: the op's own revisions, and every earlier
// deletion. It reports false if the context ends first.
func (s *Session) fenceOp(ctx context.Context, op wire.Op) bool {
	c := s.broker.meta
	if c.waitFor(ctx, op) != nil {
		return false
	}
	// If neither the op nor any later one is a revision, only earlier deletions need a fence.
	if c.revisions.latest.get() < op {
		return s.fence(ctx, nil)
	}
	return s.fence(ctx, func() ([]wire.GroupID, error) {
		var ids []wire.GroupID
		var partitions []metadata.Group
		if err := c.do(ctx, func() { partitions = c.machine.Groups() }); err != nil {
			return nil, err
		}
		for _, g := range partitions {
			if c.revisions.lastOf(g.ID) >= op {
				ids = append(ids, g.ID)
			}
		}
		return ids, nil
	})
}

// fenceRefusal runs the fence that must precede the refusal of a request to a partition. A refusal
// such as "unauthorized" tells the client of a revision, so no later request may succeed under the
// older metadata. It reports false if the context ends first. The id is 0 if the partition does not
// exist.
func (s *Session) fenceRefusal(ctx context.Context, id wire.GroupID) bool {
	g := s.broker.Group(id)
	if id == 0 || g != nil && g.gate.fencedThrough.get() >= s.broker.meta.revisions.lastOf(id) {
		return s.fence(ctx, nil)
	}
	return s.fence(ctx, func() ([]wire.GroupID, error) { return []wire.GroupID{id}, nil })
}

// fence fences the deletions that this node has executed. If live is not nil, it also fences the
// revisions of the existing partitions that live returns. It reports false if the context ends
// first.
func (s *Session) fence(ctx context.Context, live func() ([]wire.GroupID, error)) bool {
	b, r := s.broker, &s.broker.meta.revisions
	latest := r.latest.get()
	removal := r.latestRemoval.get()
	for round := 0; ctx.Err() == nil; round++ {
		if round > 0 {
			s.pause(ctx)
		}
		if latest <= r.fencedThrough.get() || live == nil && removal <= r.removalsFencedThrough.get() {
			return true
		}
		list := b.executedMembers()
		answered, stopped := s.announceFence(ctx, list.Needed(), fence{latest, removal, round > 0}, round)
		if answered == list.Needed() {
			r.fencedThrough.raise(latest)
			return true
		}
		if leavesNoQuorum(stopped, list) {
			r.removalsFencedThrough.raise(removal)
		}
		if removal > r.removalsFencedThrough.get() {
			continue
		}
		if live == nil {
			return true
		}
		ids, err := live()
		if err == nil && s.fencePartitions(ctx, ids) && r.latestRemoval.get() == removal {
			return true
		}
		// A group may have been deleted meanwhile.
		latest, removal = r.latest.get(), r.latestRemoval.get()
	}
	return false
}

// leavesNoQuorum reports whether the voters outside stopped are too few for a replication quorum,
// so that a deleted group can commit nothing. While the cluster's members change, groups can be in
// different epochs, each with its own voters. So that must hold for every epoch (R30).
func leavesNoQuorum(stopped members.Nodes, list *members.List) bool {
	return !slices.ContainsFunc(list.Epochs, func(e members.Epoch) bool {
		return (e.Voters &^ stopped).Count() >= vsr.QuorumsOf(e.Voters.Count()).Replication
	})
}

// executedMembers returns a member list that is at least as new as the executed metadata. That list
// may be newer than the one that the runtime has stored on the disk.
func (b *Broker) executedMembers() *members.List {
	stored := b.runtime.Members()
	if executed := b.meta.members.Load(); executed != nil && executed.Supersedes(stored) {
		return executed
	}
	return stored
}

func (s *Session) pause(ctx context.Context) {
	s.broker.env.Clock.Wait(ctx, nil, s.broker.config.Tick)
}

// announceFence sends a fence to the voters. It returns those that have answered in time, and the
// subset that have stopped the deleted groups.
func (s *Session) announceFence(ctx context.Context, voters members.Nodes, f fence, round int) (
	answered, stopped members.Nodes,
) {
	b, g := s.broker, s.broker.meta.group
	limit := fenceTicks * b.config.Tick << min(round, fenceDoublingsMax)
	ctx, cancel := b.env.Clock.WithTimeout(ctx, limit)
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
	r.announced.raise(f.Revision)
	// A restart begins at the metadata's checkpoint, and starts every group that the checkpoint lists.
	// So a deleted group is stopped permanently only if the checkpoint covers its deletion.
	covered := g.Host().Checkpoint().Op >= min(f.Removal, r.latestRemoval.get())
	if !covered && f.Urgent {
		g.Host().Cover()
	}
	reply := g.refusal(m, protocol.StatusOK)
	reply.Body = []byte{0}
	if covered && r.reconciledThrough.get() >= f.Removal {
		reply.Body[0] = 1
	}
	g.runtime.Answer(call, reply)
}

// fencePartitions makes the primary of each partition raise its floor and commit an op in its own
// view. It skips partitions that are fenced already, and reports whether all are fenced now.
func (s *Session) fencePartitions(ctx context.Context, ids []wire.GroupID) bool {
	var unfenced []*Group
	revisions := map[*Group]wire.Op{}
	for _, id := range ids {
		g := s.broker.Group(id)
		if g == nil {
			return false // It is being started, or has been deleted.
		}
		if revision := s.broker.meta.revisions.lastOf(id); g.gate.fencedThrough.get() < revision {
			unfenced, revisions[g] = append(unfenced, g), revision
		}
	}
	for window := range slices.Chunk(unfenced, fenceWindow) {
		fenced := s.requireOfPrimaries(ctx, window, requirement{Anchor: true})
		for _, g := range fenced {
			g.gate.fencedThrough.raise(revisions[g])
		}
		if len(fenced) < len(window) {
			return false
		}
	}
	return true
}

// requireOfPrimary asks a partition's primary to meet a [requirement], such as a committed op in
// its own view, and reports whether it has.
func (s *Session) requireOfPrimary(ctx context.Context, g *Group, need requirement) bool {
	return len(s.requireOfPrimaries(ctx, []*Group{g}, need)) == 1
}

// stamped tracks a request to a partition's primary across its attempts.
type stamped struct {
	// group is the partition.
	group *Group
	// stamp is the revision that the last attempt carried.
	stamp wire.Op
	// reply is the primary's answer to the last attempt.
	reply *wire.Reply
	// challenge is the number that a new primary has asked the next attempt to send back (gate.go), or
	// 0.
	challenge uint64
}

// requireOfPrimaries asks the primaries of some partitions, all at once, to meet a requirement. It
// returns the partitions that have met the requirement.
func (s *Session) requireOfPrimaries(
	ctx context.Context, partitions []*Group, need requirement,
) []*Group {
	var met []*Group
	open := lists.Map(partitions, func(g *Group) *stamped {
		return &stamped{group: g, challenge: need.Challenge}
	})
	for len(open) > 0 && ctx.Err() == nil {
		asked := lists.Map(open, func(r *stamped) *groups.Asked {
			r.stamp, need.Challenge = r.group.floor(), r.challenge
			return r.group.runtime.Begin(ctx, s.newStampedRead(r.stamp, codeRequire, need.encode()))
		})
		for i, r := range open {
			r.reply = asked[i].Wait(ctx)
			if r.reply.Status == 0 {
				met = append(met, r.group)
			}
		}
		open = slices.DeleteFunc(open, func(r *stamped) bool {
			return r.reply.Status != uint32(statusStale)
		})
		if len(open) > 0 && !s.handleStale(ctx, open...) {
			break
		}
	}
	return met
}

// handleStale prepares the next attempts after primaries have refused stamps as stale. It raises
// this node's floors to the primaries', and pauses for a tick if that changes nothing.
//
// If a reply has a challenge, handleStale reads the latest revision from the metadata's primary.
// One read serves all challenges, because it begins after they were issued. handleStale then copies
// each challenge into stamped.challenge, for the next attempt to send back. It reports false if
// that read has failed because this node is cut off from the metadata.
func (s *Session) handleStale(ctx context.Context, stale ...*stamped) (possible bool) {
	meta := s.broker.meta.group
	var challenged []*stamped
	for _, r := range stale {
		// A stale reply has the primary's floor in Commit, and its challenge, if any, in Timestamp.
		r.group.gate.highestSeen.raise(r.reply.Commit)
		r.challenge = 0
		if r.reply.Timestamp != 0 {
			challenged = append(challenged, r)
		}
	}
	if len(challenged) > 0 {
		reply := s.readLinearizably(ctx, meta, codeRevision, nil)
		if reply.Status == 0 && len(reply.Body) == 8 {
			for _, r := range challenged {
				r.group.gate.highestSeen.raise(wire.Op(binary.LittleEndian.Uint64(reply.Body)))
				r.challenge = r.reply.Timestamp
			}
			return true
		}
		if meta.runtime.CutOff() {
			return false
		}
	}
	if !slices.ContainsFunc(stale, func(r *stamped) bool { return r.group.floor() > r.stamp }) {
		s.pause(ctx)
	}
	return true
}
