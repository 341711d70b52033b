package client

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"go.uber.org/multierr"

	"github.com/viewstamp/viewstamp/impl/protocol"
)

// A member of a consumer group must join, stay connected, follow each rebalance, and join again
// after a long absence. A GroupConsumer does all that around one Consumer for each partition.

// GroupOptions configures a [GroupConsumer]. A zero field means its default.
type GroupOptions struct {
	// Count is the most messages that Next returns. The default is 1,000.
	Count uint32
	// Interval is the pause after a failure, and between polls where the consumer cannot wait at a
	// node. The default is 100 ms.
	Interval time.Duration
	// OnError is told of each error that the consumer handles by itself, such as an outage or
	// [ErrAhead]. It runs within Next or Commit. It may be nil.
	OnError func(error)
}

// GroupConsumer is one member of a consumer group, and reads the partitions that are assigned to
// it. It is not safe for concurrent use. For a pool of workers, give each its own GroupConsumer.
// They may share a [Client].
//
// Delivery is at least once: call Next, process the messages, and call Commit. What a member has
// not committed when it loses a partition goes to the next owner. The work between two calls may
// take any time.
//
// If the group's name or its topic's name passes to a new one, the consumer moves to the new group.
// It commits nothing there that it has read for the old group.
type GroupConsumer struct {
	// client has the connections for waits.
	client *Client
	// member has the session that is the member.
	member *link
	// group names the group and its topic.
	group protocol.GroupRef
	// options has its defaults filled in.
	options GroupOptions
	// leave ends the member's pings. It is nil after Close.
	leave context.CancelFunc
	// mayHaveJoined reports that a join of the member's session may have taken effect.
	mayHaveJoined bool
	// groupID is the id of the group that the session has joined, or zero until it is known.
	groupID protocol.Identifier
	// returnedEnd has, for each partition, the offset after the last message that Next has returned.
	returnedEnd map[uint32]uint64

	// share is the assignment at the start of this round. A round polls each of its partitions once.
	share protocol.Assignment
	// consumers has one for each partition of the share, in that order.
	consumers []*Consumer
	// due are those that this round has still to poll.
	due []*Consumer
}

var errConsumerClosed = errors.New("the group consumer is closed")

// NewGroupConsumer joins a group that [Client.CreateGroup] has created. The context bounds only
// that step. The caller must close the consumer.
func (c *Client) NewGroupConsumer(
	ctx context.Context, group protocol.GroupRef, options GroupOptions,
) (*GroupConsumer, error) {
	orElse(&options.Interval, defaultInterval)
	g := &GroupConsumer{client: c, group: group, options: options, returnedEnd: map[uint32]uint64{}}
	g.beginSession()
	if err := g.join(ctx); err != nil {
		// The join may have taken effect. Without a logout, the member's absence undoes it.
		c.inBackground(func(ctx context.Context) { _ = g.Close(ctx) })
		return nil, err
	}
	return g, nil
}

// beginSession gives the consumer a session that is in no group.
func (g *GroupConsumer) beginSession() {
	present, leave := context.WithCancel(g.client.closing)
	g.member, g.leave, g.groupID = g.client.newLink(), leave, protocol.Identifier{}
	go g.member.stayPresent(present)
}

// join makes the consumer a member of the group that has the name now. After a rename of the topic,
// the session may still hold partitions in a group that it can no longer name. So each session
// joins only once, and a logout frees what the previous one holds.
func (g *GroupConsumer) join(ctx context.Context) error {
	if g.mayHaveJoined {
		previous := g.member
		g.leave()
		g.client.inBackground(func(ctx context.Context) {
			_ = previous.logOut(ctx) // Otherwise its absence ends the membership.
		})
		g.beginSession()
	}
	_, err := g.member.call(ctx, protocol.CodeJoinGroup, &g.group, nil)
	g.mayHaveJoined = verdictOf(err) != Failed
	return explainJoin(g.group, err)
}

// Close leaves the group, so that the other members get its partitions at once. It commits nothing.
// After an error they get them once the cluster has noticed the member's absence.
func (g *GroupConsumer) Close(ctx context.Context) error {
	if g.leave == nil {
		return nil
	}
	g.leave()
	g.leave = nil
	return g.member.logOut(ctx) // A logout needs no permission, unlike a request to leave.
}

// Next returns the next messages of one partition, and waits if there are none. The partitions take
// turns. The caller may keep the messages.
//
// Errors: the context has ended; an error that no retry can cure, such as a deleted group, a
// missing permission or a closed client.
func (g *GroupConsumer) Next(ctx context.Context) (partition uint32, _ []Message, _ error) {
	if g.leave == nil {
		return 0, nil, errConsumerClosed
	}
	for ctx.Err() == nil {
		isWholeRound := len(g.due) == 0
		partition, messages, err := g.pollRound(ctx)
		switch {
		case len(messages) > 0:
			g.returnedEnd[partition] = messages[len(messages)-1].Offset + 1
			return partition, messages, nil
		case err != nil:
			if err := g.overcome(ctx, partition, err); err != nil {
				return 0, nil, err
			}
		case isWholeRound:
			g.wait(ctx)
		}
	}
	return 0, nil, context.Cause(ctx)
}

// pollRound continues the round, or begins one. It stops at the first messages or error.
func (g *GroupConsumer) pollRound(ctx context.Context) (partition uint32, _ []Message, _ error) {
	// The caller's deadline may be far away, and one partition must not hold up the others until then.
	ctx, cancel := context.WithTimeout(ctx, g.client.options.Timeout)
	defer cancel()
	if len(g.due) == 0 {
		if err := g.rebalance(ctx); err != nil {
			return 0, nil, err
		}
	}
	for len(g.due) > 0 {
		consumer := g.due[0]
		g.due = g.due[1:]
		if messages, err := consumer.Poll(ctx); err != nil || len(messages) > 0 {
			return consumer.of.ID, messages, err
		}
	}
	return 0, nil, nil
}

func (g *GroupConsumer) assignment(ctx context.Context) (share protocol.Assignment, err error) {
	_, err = g.member.call(ctx, Linearizable.code(protocol.CodeSyncGroup), &g.group, &share)
	return share, err
}

// rebalance begins a round with the member's present partitions. It joins again if need be.
func (g *GroupConsumer) rebalance(ctx context.Context) error {
	share, err := g.assignment(ctx)
	if hasStatus(err, protocol.StatusMemberNotFound) {
		g.consumers = nil
		if err = g.join(ctx); err == nil {
			share, err = g.assignment(ctx)
		}
	}
	if err == nil && g.groupID == (protocol.Identifier{}) {
		err = g.learnGroupID(ctx)
	}
	if err != nil {
		return err
	}
	// In a generation that this member has not seen, another may have had any of its partitions.
	hasMissedOne := share.Generation > g.share.Generation+1
	previous := make(map[uint32]*Consumer, len(g.consumers))
	for _, consumer := range g.consumers {
		previous[consumer.of.ID] = consumer
	}
	g.share, g.consumers = share, nil
	for _, partition := range share.Partitions {
		consumer := previous[partition]
		if consumer == nil {
			consumer = g.newConsumer(partition)
		} else if hasMissedOne {
			consumer.yield()
		}
		g.consumers = append(g.consumers, consumer)
	}
	g.due = g.consumers
	return nil
}

// learnGroupID asks for the id that commits name. A commit by name could reach a later group of
// that name, because a group without members accepts anyone's commit.
func (g *GroupConsumer) learnGroupID(ctx context.Context) error {
	var details protocol.GroupDetails
	found, err := g.member.call(ctx, Linearizable.code(protocol.CodeGetGroup), &g.group, &details)
	if err != nil {
		return err
	}
	if !found { // It was deleted just now. The next round finds out whether another has its name.
		return Outcome{
			Verdict: Failed, Code: protocol.CodeGetGroup, Status: protocol.StatusMemberNotFound,
		}.Err()
	}
	g.groupID = protocol.ID(details.ID)
	return nil
}

func (g *GroupConsumer) newConsumer(partition uint32) *Consumer {
	of := Partition{Stream: g.group.Stream, Topic: g.group.Topic, ID: partition}
	consumer := g.client.NewConsumer(of, ConsumerOptions{
		ID:    protocol.Consumer{Kind: protocol.Group, ID: g.group.Group},
		Count: g.options.Count, Interval: g.options.Interval,
	})
	consumer.of.member, consumer.of.groupID = g.member, g.groupID
	return consumer
}

// wait returns when the share may have new messages, or has changed. A rebalance ends the wait at a
// node, but only if that wait has begun. So the member also looks at its assignment, ever more
// rarely.
func (g *GroupConsumer) wait(ctx context.Context) {
	if len(g.consumers) == 0 { // The group has more members than partitions.
		sleep(ctx, g.options.Interval)
		return
	}
	var watcher sync.WaitGroup
	defer watcher.Wait()
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	watcher.Go(func() {
		defer stop()
		for delay := presencePeriod; sleep(ctx, delay); delay *= 2 {
			share, err := g.assignment(ctx)
			if err != nil || !slices.Equal(share.Partitions, g.share.Partitions) {
				return
			}
		}
	})
	_ = g.client.Wait(ctx, g.consumers...) // The caller checks whether its context has ended.
}

// Commit stores the offsets of all messages that Next has returned. It retries until the context
// ends. It skips a partition that now belongs to another member, or that has lost those messages.
//
// Errors: as for [GroupConsumer.Next]. The messages may then be delivered again.
func (g *GroupConsumer) Commit(ctx context.Context) error {
	for _, consumer := range g.consumers {
		if consumer.uncommitted {
			if err := g.commit(ctx, consumer, consumer.trail.last().offset); err != nil {
				return err
			}
		}
	}
	return nil
}

// CommitThrough is [GroupConsumer.Commit] for one partition, whose messages from the last call of
// Next the application has processed only up to an offset. An offset below an earlier commit does
// not move the group back.
//
// Errors: also an offset beyond the last message that Next has returned for the partition.
func (g *GroupConsumer) CommitThrough(ctx context.Context, partition uint32, offset uint64) error {
	if offset >= g.returnedEnd[partition] {
		cause := fmt.Errorf("offset %d of partition %d was not delivered; pass the offset of the "+
			"last message that was processed", offset, partition)
		return Outcome{Verdict: Failed, Code: protocol.CodeStoreOffset, Cause: cause}.Err()
	}
	i := slices.IndexFunc(g.consumers, func(c *Consumer) bool { return c.of.ID == partition })
	if i < 0 || offset < g.consumers[i].resumedAt {
		return nil
	}
	// An earlier commit of a higher offset may have failed, so it is repeated and not skipped.
	return g.commit(ctx, g.consumers[i], max(offset, g.consumers[i].highestSent))
}

func (g *GroupConsumer) commit(ctx context.Context, consumer *Consumer, offset uint64) error {
	if g.leave == nil {
		return errConsumerClosed
	}
	var unknown error // An attempt that may have had an effect outweighs a later one that has failed.
	for {
		err := consumer.CommitThrough(ctx, offset)
		if hasStatus(err, protocol.StatusGroupIDNotFound) { // That is final unless it has a successor.
			_, byName := g.assignment(ctx)
			err = cmp.Or(byName, err)
		}
		if err == nil || isReassigned(err) {
			return nil
		}
		if final := g.overcome(ctx, consumer.of.ID, err); final != nil {
			return multierr.Combine(unknown, final)
		}
		if errors.Is(err, ErrUnknown) {
			unknown = err
		}
	}
}

// overcome prepares the next attempt after an error, or returns the error if it is final.
func (g *GroupConsumer) overcome(ctx context.Context, partition uint32, err error) error {
	switch {
	case errors.Is(err, ErrAhead):
		g.report(fmt.Errorf("partition %d: %w", partition, err))
	case hasStatus(err, protocol.StatusPartitionReplaced):
		g.report(replacedError{partition, err})
	case isReassigned(err):
		g.due = nil
		sleep(ctx, g.options.Interval)
	case g.client.stopCause(ctx) != nil || !isTransient(err):
		return err
	default:
		g.report(fmt.Errorf("%w; trying again", err))
		sleep(ctx, g.options.Interval)
	}
	return nil
}

func (g *GroupConsumer) report(err error) {
	if g.options.OnError != nil {
		g.options.OnError(err)
	}
}

// isReassigned reports whether a request has failed because the member's share has changed.
func isReassigned(err error) bool {
	return hasStatus(err, protocol.StatusNotAssigned, protocol.StatusMemberNotFound,
		protocol.StatusPartitionNotFound)
}

// isTransient reports whether a later attempt may succeed.
func isTransient(err error) bool {
	o, found := outcomeOf(err)
	return found && (retryable(o) || o.Verdict == Unknown || o.Status == protocol.StatusNotCommitted)
}

// replacedError names both causes, because a purge in the Iggy profile replaces the partition.
type replacedError struct {
	partition uint32
	cause     error
}

func (e replacedError) Error() string {
	return fmt.Sprintf("partition %d was purged or created again; reading it from the start",
		e.partition)
}

func (e replacedError) Unwrap() error { return e.cause }
