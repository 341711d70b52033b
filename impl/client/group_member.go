package client

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/internal/broker/heartbeat"
)

// When the cluster reassigns a partition, the new member cannot read it until the old member
// releases it, that is, reports that it has finished. So a GroupConsumer reads its assignment once
// per heartbeat period, also while the application works.
//
// For example, the application works on offsets 10 to 19 of a partition, and the consumer has
// fetched 20 to 29. The partition is assigned to another member. The consumer drops 20 to 29 at
// once, and releases the partition after the application has committed 19.

// membership is a GroupConsumer's state as a member of its group. Only the fetching goroutine
// replaces member.
type membership struct {
	// member sends the requests of the session that has joined the group.
	member *link
	// leave ends the pings of that session.
	leave context.CancelFunc
	// mayHaveJoined reports that a join of the session may have taken effect.
	mayHaveJoined bool
	// groupID is the id of the group that the session has joined, or zero until it is known.
	groupID protocol.Identifier
	// generation numbers the last assignment that the member has read.
	generation uint64
	// partitions has the partitions of that assignment, and the revoked partitions that have
	// uncommitted messages.
	partitions []*ownPartition
	// syncDue is when to read the assignment again.
	syncDue time.Time
	// logins is how often the member's session had logged in when the assignment was last read.
	logins uint64
}

// ownPartition is a member's state for one of its partitions.
type ownPartition struct {
	*Consumer
	// revoked reports that the partition is assigned to another member, which waits for this member's
	// commit.
	revoked bool
	// quiet reports that the last poll has reached the partition's end, and that no node has reported
	// a change since.
	quiet bool
	// polledAt is the value of Consumer.jumps at that poll. If the two differ, the position has been
	// reset since.
	polledAt uint64
	// polledIn is the partition's history in the reply to that poll: a number that changes with every
	// event that could lose messages (R35).
	polledIn uint64
	// delivery has the uncommitted messages that Work has taken, or is nil.
	delivery *delivery
}

// isDue reports whether a poll may find messages.
func (p *ownPartition) isDue() bool {
	return !p.revoked && !p.delivery.isDraining() && (!p.quiet || p.polledAt != p.jumps)
}

// noteProcessed records that the application commits an offset. If Next has returned later messages
// too, their processing normally counts as failed, and p.unfinished is set. They must then be
// delivered again, because the next commit would skip them. The exception is an offset that lies
// before the last batch and above all earlier commits. Such a commit shows only that the
// application reads ahead of its work.
func (p *ownPartition) noteProcessed(offset uint64) {
	advances := offset >= p.resumedAt && offset+1 > p.processedEnd
	p.unfinished = offset < p.trail.last().offset && (offset >= p.batchStart || !advances)
	p.processedEnd = max(p.processedEnd, offset+1)
}

// retryUnfinished moves the position back to the stored offset if the application has left messages
// unfinished.
func (p *ownPartition) retryUnfinished() {
	if p.unfinished {
		p.moveTo(afterStored)
	}
}

// errTooLate must hold for each cause of the loss, because a member learns of a deleted topic only
// after it has joined again.
var errTooLate = errors.New("the member has lost the partition, and cannot commit its messages; " +
	"the group gets them again unless the partition was deleted")

// beginSession gives the consumer a session that is in no group.
func (g *GroupConsumer) beginSession() {
	pinging, leave := context.WithCancel(g.running)
	g.membership = membership{member: g.client.newLink(), leave: leave}
	g.member.session.releases = true
	go g.member.stayPresent(pinging)
}

// join makes the consumer a member of the group that has the name now. After a rename of the topic,
// the session may still hold partitions in a group that it can no longer name, and so cannot leave.
// Each session therefore joins only once. A further join uses a new session, and logs the previous
// one out, which frees its partitions.
func (g *GroupConsumer) join(ctx context.Context) error {
	if g.mayHaveJoined {
		previous := g.member
		g.leave()
		g.client.inBackground(func(ctx context.Context) {
			_ = previous.logOut(ctx) // If this fails, the cluster removes the silent member later.
		})
		g.beginSession()
	}
	_, err := g.member.call(ctx, protocol.CodeJoinGroup, &g.group, nil)
	g.mayHaveJoined = verdictOf(err) != Failed
	return explainJoin(g.group, err)
}

func (g *GroupConsumer) assignment(ctx context.Context) (share protocol.Assignment, err error) {
	_, err = g.member.call(ctx, Linearizable.code(protocol.CodeSyncGroup), &g.group, &share)
	return share, err
}

// sync adopts the member's present assignment, and joins again if need be. It unlocks the consumer
// (g.turn) while it first asks for the assignment, so that a call of Next need not wait for the
// reply. Afterwards it checks whether the member has lost a partition whose jobs still run
// (checkHandovers).
func (g *GroupConsumer) sync(ctx context.Context) error {
	g.syncDue = time.Now().Add(heartbeat.Period)
	g.turn <- struct{}{}
	share, err := g.assignment(ctx)
	<-g.turn
	if hasStatus(err, protocol.StatusMemberNotFound) && ctx.Err() == nil {
		g.loseAll()
		if err = g.join(ctx); err == nil {
			share, err = g.assignment(ctx)
		}
	}
	if err == nil && g.groupID == (protocol.Identifier{}) {
		err = g.learnGroupID(ctx)
	}
	if err != nil {
		g.syncDue = time.Time{}
		return err
	}
	g.adopt(share)
	g.checkHandovers(ctx)
	if len(share.Partitions) == 0 { // No request waits at a node, so only a sync shows a rebalance.
		g.syncDue = time.Now().Add(min(g.options.Interval, heartbeat.Period))
	}
	return nil
}

// loseAll drops the partitions of a session that is no longer a member.
func (g *GroupConsumer) loseAll() {
	for _, p := range g.partitions {
		if !p.trail.isEmpty() && p.isRestored(p.history) {
			_ = p.leaveOldCluster(true) // With true, it only calls OnError.
		}
		if p.attached {
			g.lostIncarnations[p.of.ID] = p.of.incarnation
		}
		g.giveUp(p)
	}
	g.partitions, g.ahead = nil, nil
}

// noteReplacement reports a partition that was replaced while the consumer joined again.
func (g *GroupConsumer) noteReplacement(p *ownPartition) {
	former, known := g.lostIncarnations[p.of.ID]
	if !known || !p.attached {
		return
	}
	delete(g.lostIncarnations, p.of.ID)
	if former != p.of.incarnation {
		g.queueNotice(replacedError{p.of.ID, StatusError(protocol.StatusPartitionReplaced)})
	}
}

// giveUp drops the position in a partition that another member may have read.
func (g *GroupConsumer) giveUp(p *ownPartition) {
	if p.uncommitted {
		p.notify(errTooLate)
	}
	p.moveTo(afterStored)
	p.settleDelivery()
}

// learnGroupID asks for the group's id. The polls and commits of all partitions then name the group
// by that id.
func (g *GroupConsumer) learnGroupID(ctx context.Context) error {
	var details protocol.GroupDetails
	found, err := g.member.call(ctx, Linearizable.code(protocol.CodeGetGroup), &g.group, &details)
	if err != nil {
		return err
	}
	if !found { // It was deleted just now. The next sync looks for a new group of that name.
		return Outcome{
			Verdict: Failed, Code: protocol.CodeGetGroup, Status: protocol.StatusMemberNotFound,
		}.Err()
	}
	g.groupID = protocol.ID(details.ID)
	return nil
}

// adopt takes over an assignment. A partition that the member keeps also keeps its position.
func (g *GroupConsumer) adopt(share protocol.Assignment) {
	// A quiet partition is not polled; the consumer relies on a request that waits at a node for
	// changes. That request shows only the changes that happen while it waits, so it can miss two
	// kinds of earlier event. One is a replacement of partitions, which shows as a new generation. The
	// other is a node's power loss, which shows as a new login. After either, every partition is
	// polled again.
	logins := g.member.logins.Load()
	inDoubt := share.Generation != g.generation || logins != g.logins
	g.generation, g.logins = share.Generation, logins

	known := make(map[uint32]*ownPartition, len(g.partitions))
	for _, p := range g.partitions {
		known[p.of.ID], p.revoked, p.quiet = p, true, p.quiet && !inDoubt
	}
	for _, id := range share.Partitions {
		if p := known[id]; p != nil {
			p.revoked = false
		} else {
			g.partitions = append(g.partitions, g.newPartition(id))
		}
	}
}

func (g *GroupConsumer) newPartition(id uint32) *ownPartition {
	of := Partition{Stream: g.group.Stream, Topic: g.group.Topic, ID: id}
	consumer := g.client.NewConsumer(of, ConsumerOptions{
		ID: protocol.Consumer{Kind: protocol.Group, ID: g.group.Group}, Count: g.options.Count,
	})
	consumer.of.member, consumer.of.groupID = g.member, g.groupID
	if g.options.OnError != nil {
		consumer.OnError(func(notice error) { g.queueNotice(fmt.Errorf("partition %d: %w", id, notice)) })
	}
	return &ownPartition{Consumer: consumer}
}

// settle drops the prefetched batch if its partition is revoked or its position was reset. It also
// releases each revoked partition that has no uncommitted messages, and updates the partitions'
// deliveries and g.hasUncommitted.
func (g *GroupConsumer) settle() {
	for _, p := range g.partitions {
		p.settleDelivery()
	}
	if a := g.ahead; a != nil && (a.partition.revoked || a.partition.jumps != a.jumps) {
		g.dropAhead()
	}
	g.partitions = slices.DeleteFunc(g.partitions, func(p *ownPartition) bool {
		return p.revoked && !p.uncommitted
	})
	// Release all partitions that were taken away up to this generation, except the revoked ones that
	// still have uncommitted messages.
	release := heartbeat.Release{Generation: g.generation}
	for _, p := range g.partitions {
		if p.revoked {
			release.Except = append(release.Except, p.of.incarnation)
		}
	}
	g.member.setRelease(release)
	g.hasUncommitted.Store(slices.ContainsFunc(g.partitions, func(p *ownPartition) bool {
		return p.uncommitted
	}))
}
