package applications

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/viewstamp/viewstamp/impl/client"
	"github.com/viewstamp/viewstamp/impl/protocol"
)

// These are the applications of a run. Each goes on until its context ends.

// send makes one call of Client.Send.
func (r *run) send(ctx context.Context, c *client.Client, to client.Partition) error {
	payload := r.ledger.begin(to)
	messages := pack(payload)
	offset, err := c.Send(ctx, to, messages, false)
	clear(messages) // The caller owns its memory again.
	r.ledger.noteResult(payload, client.Sent{Offset: offset, Err: err})
	return err
}

// serve is a service whose handlers share a client. They come in bursts, so that their calls share
// requests. Each has a deadline or is cancelled, some before a round trip is over.
func (r *run) serve(ctx context.Context, c *client.Client) {
	var handlers sync.WaitGroup
	defer handlers.Wait()
	for sleep(ctx, r.upTo(2*time.Second)) {
		to := partitions[r.draw(len(partitions))]
		for range 1 + r.draw(24) {
			handlers.Go(func() {
				call, cancel := context.WithTimeout(ctx, r.upTo(8*time.Second))
				defer cancel()
				if r.draw(3) == 0 {
					defer time.AfterFunc(r.upTo(150*time.Millisecond), cancel).Stop()
				}
				_ = r.send(call, c, to) // The ledger has the result.
			})
		}
	}
}

// produce feeds a Producer.
func (r *run) produce(ctx context.Context, c *client.Client, to client.Partition) {
	producer := c.NewProducer(to, client.ProducerOptions{})
	var results sync.WaitGroup
	for sleep(ctx, r.upTo(600*time.Millisecond)) {
		payload := r.ledger.begin(to)
		if result, err := producer.Send([]byte(payload)); assert.NoError(r.t, err) {
			results.Go(func() { r.ledger.noteResult(payload, <-result) })
		}
	}
	assert.NoError(r.t, producer.Close(context.WithoutCancel(ctx)))
	results.Wait()
}

// process stands for the work on some messages, which sometimes outlasts a rebalance. If the
// blackout is waiting for a busy worker, the work outlasts that.
func (r *run) process(
	ctx context.Context, group protocol.GroupRef, messages []client.Message,
) (outlasted bool) {
	r.ledger.noteReceived(group.Group.Name, messages)
	// In the other groups, a second member would get the messages that a wrong commit skips.
	last := messages[len(messages)-1]
	if group == groupOf(replicated, "alone") && r.ledger.isRecent(last) {
		select {
		case r.busy <- string(last.Payload):
			return sleep(ctx, faultTime+settlingTime)
		default:
		}
	}
	if r.draw(20) == 0 {
		sleep(ctx, r.upTo(3*time.Second))
	}
	return false
}

// work is a member that uses a GroupConsumer. It ends without a last commit.
func (r *run) work(ctx context.Context, c *client.Client, group protocol.GroupRef) {
	consumer, err := c.NewGroupConsumer(ctx, group, client.GroupOptions{Count: 50})
	for err == nil {
		var messages []client.Message
		if _, messages, err = consumer.Next(ctx); err == nil {
			outlasted := r.process(ctx, group, messages)
			err = consumer.Commit(ctx)
			if outlasted { // The observers get a look at that commit before the next poll.
				sleep(ctx, time.Second)
			}
		}
	}
	assert.Error(r.t, ctx.Err(), "a worker has stopped: %v", err)
	if consumer != nil {
		_ = consumer.Close(context.WithoutCancel(ctx)) // Else its absence ends the membership.
	}
}

// comeAndGo causes rebalances, as a rolling deployment does.
func (r *run) comeAndGo(ctx context.Context, c *client.Client, group protocol.GroupRef) {
	for sleep(ctx, r.upTo(6*time.Second)) {
		shift, cancel := context.WithTimeout(ctx, r.upTo(6*time.Second))
		r.work(shift, c, group)
		cancel()
	}
}

// workByHand is a member that keeps a Consumer for each partition, and ignores rebalances.
func (r *run) workByHand(ctx context.Context, c *client.Client, group protocol.GroupRef) {
	assert.NoError(r.t, c.JoinGroup(ctx, group))
	var consumers []*client.Consumer
	for id := range uint32(partitionsPerTopic) {
		consumers = append(consumers, c.NewConsumer(partitionOf(group.Topic, id),
			client.ConsumerOptions{ID: memberOf(group.Group.Name), Count: 10}))
	}
	for sleep(ctx, 300*time.Millisecond) {
		for _, consumer := range consumers {
			messages, err := consumer.Poll(ctx)
			if len(messages) > 0 {
				r.process(ctx, group, messages)
				_ = consumer.Commit(ctx) // The next one makes up for it.
			} else if ctx.Err() == nil && !errors.Is(err, client.ErrAhead) {
				assert.NoError(r.t, err)
			}
		}
	}
}

// observe reads the groups' offsets.
func (r *run) observe(ctx context.Context, c *client.Client, at cursor) {
	for sleep(ctx, 250*time.Millisecond) {
		asked := time.Now()
		reply, found, err := c.StoredOffset(ctx, at.partition, memberOf(at.group), client.Linearizable)
		if found && err == nil {
			r.ledger.noteOffset(at, asked, reply.Stored)
		}
	}
}
