package client

import (
	"context"
	"errors"
	"time"

	"github.com/viewstamp/viewstamp/impl/protocol"
)

// A poll only returns the messages at a position. A Consumer keeps that position between polls,
// resumes from the stored offset, and notices when the partition was replaced.

// ConsumerOptions configures a consumer. A zero field means its default.
type ConsumerOptions struct {
	// ID is the name under which the consumer's offset is stored. If it is zero, no offset is stored
	// and reading begins at the first message.
	ID protocol.Consumer
	// Count is how many messages a poll asks for. The default is 1,000.
	Count uint32
	// Interval is the pause between empty polls at a node that cannot wait for messages. The default
	// is 100 ms.
	Interval time.Duration
	// Level applies to polls and to reading the stored offset. The default is Linearizable.
	Level Level
	// From is where reading begins, in place of the stored offset.
	From PollFrom
}

const defaultInterval = 100 * time.Millisecond

// Consumer reads the messages of one partition in order, starting after the stored offset. It is
// not safe for concurrent use.
//
// Delivery is at least once. A poll stores no offset, so call Commit after processing the messages.
// A restarted consumer receives the uncommitted messages again.
//
// If the partition is deleted and created again, Poll or Commit fails with
// [protocol.StatusPartitionReplaced]. The next Poll then starts over in the new partition.
//
// A partition can lose its newest messages, as in a restore, and then gives their offsets to new
// ones. A linearizable Poll that finds this fails once with [ErrAhead].
type Consumer struct {
	client  *Client
	of      pinned
	options ConsumerOptions
	// from is where the next poll begins; zero until the stored offset is known.
	from PollFrom
	// attached is set once the consumer has asked for the partition's incarnation.
	attached    bool
	uncommitted bool // Messages were returned and are not committed.
	// last identifies the message before from if this consumer has read it, and is zero otherwise.
	last fingerprint
	// checked is the start of the last poll that found the position valid. warned is set once
	// ErrAhead has reported a position that the application chose.
	checked time.Time
	warned  bool
	// end is the offset after the partition's newest message, if the last poll was empty and
	// reported it. wokeInVain is set if the last wait ended at once, and no message has come since.
	end        uint64
	wokeInVain bool
}

// NewConsumer returns a consumer. It asks for the stored offset with the first poll.
func (c *Client) NewConsumer(of Partition, options ConsumerOptions) *Consumer {
	if options.Count == 0 {
		options.Count = 1000
	}
	if options.Interval <= 0 {
		options.Interval = defaultInterval
	}
	if options.Level == 0 {
		options.Level = Linearizable
	}
	return &Consumer{client: c, of: pinned{Partition: of}, options: options, from: options.From}
}

// storesOffset reports whether the consumer has a name to store an offset under.
func (c *Consumer) storesOffset() bool { return c.options.ID.Kind != 0 }

// Seek makes the next poll begin at an offset.
func (c *Consumer) Seek(offset uint64) {
	c.from, c.uncommitted = PollFrom{Strategy: protocol.FromOffset, Value: offset}, false
	c.last, c.warned, c.end = fingerprint{}, false, 0
}

// Rewind makes the next poll begin where a new consumer's would. Unlike a new consumer, this one
// still reports a partition that was replaced since its last poll.
func (c *Consumer) Rewind() { c.from, c.uncommitted, c.last = c.options.From, false, fingerprint{} }

// Poll returns the next messages, none if there are no new ones. The caller may keep them.
// [Consumer.Borrow] is faster for a caller that does not.
//
// Each reply needs new memory. In a program with a small heap, large replies therefore start the
// garbage collector every few polls. A higher GOGC makes such a program faster.
func (c *Consumer) Poll(ctx context.Context) ([]Message, error) {
	return c.poll(ctx, new(pollMemory))
}

func (c *Consumer) poll(ctx context.Context, memory *pollMemory) ([]Message, error) {
	if err := c.resume(ctx); err != nil {
		return nil, err
	}
	began := time.Now()
	polled, err := c.client.poll(ctx, c.of, c.options.ID, c.from, c.options.Count, false,
		c.options.Level, memory)
	if err == nil {
		err = c.checkPosition(ctx, polled, began)
	}
	if err != nil {
		return nil, c.failed(err)
	}
	if n := len(polled.Messages); n > 0 {
		c.Seek(polled.Messages[n-1].Offset + 1)
		c.uncommitted, c.last = true, fingerprintOf(&polled.Messages[n-1])
		c.wokeInVain = false
		return polled.Messages, nil
	}
	if c.from.Strategy == protocol.FromLast {
		c.Seek(0) // The partition is empty, so all that will come is new.
	}
	c.end = 0
	if polled.Current > 0 { // A partition that never had a message reports 0 too.
		c.end = polled.Current + 1
	}
	return polled.Messages, nil
}

// unseen returns the offset of the first message that the next poll could return.
func (c *Consumer) unseen() uint64 {
	if c.from.Strategy == protocol.FromOffset {
		return max(c.from.Value, c.end)
	}
	return c.end
}

// resume prepares the first poll. It learns the partition's incarnation, and then the position
// after the stored offset.
func (c *Consumer) resume(ctx context.Context) error {
	if !c.attached && !c.client.options.Unnumbered {
		attached, err := c.client.attach(ctx, c.of.Partition, c.options.Level)
		if err != nil && !errors.Is(err, errNoAttach) {
			return reportAs(protocol.CodePoll, err)
		}
		c.of.incarnation, c.attached = attached.Incarnation, true
	}
	if c.from.Strategy != 0 {
		return nil
	}
	next := uint64(0)
	if c.storesOffset() {
		stored, found, err := c.client.StoredOffset(ctx, c.of.Partition, c.options.ID, c.options.Level)
		if err != nil {
			return err
		}
		if found {
			next = stored.Stored + 1
		}
	}
	c.Seek(next)
	return nil
}

// reportAs attributes the failure of a preparatory request to the request that the caller made.
func reportAs(code protocol.Code, err error) error {
	outcome := outcomeOrFailure(err)
	outcome.Code = code
	return outcome.Err()
}

// failed forgets the position if it belongs to a partition that no longer exists.
func (c *Consumer) failed(err error) error {
	if errors.Is(err, StatusError(protocol.StatusPartitionReplaced)) {
		c.attached = false
		c.startOver()
	}
	return err
}

// startOver resets the position: to after the stored offset, or to the first message if the options
// chose the starting point.
func (c *Consumer) startOver() {
	c.from, c.uncommitted, c.last = PollFrom{}, false, fingerprint{}
	if c.options.From.Strategy != 0 {
		c.Seek(0)
	}
}

// Next returns the next messages. If there are none, it waits for them as [Client.Wait] does, until
// the context ends.
func (c *Consumer) Next(ctx context.Context) ([]Message, error) {
	for {
		messages, err := c.Poll(ctx)
		if err != nil || len(messages) > 0 {
			return messages, err
		}
		if err := c.client.Wait(ctx, c); err != nil {
			return nil, err
		}
	}
}

// Commit stores the offset of the last message that was returned, if there is a new one.
func (c *Consumer) Commit(ctx context.Context) error {
	if !c.uncommitted {
		return nil
	}
	return c.CommitThrough(ctx, c.from.Value-1)
}

// CommitThrough stores the offset of one of the messages that were returned, for an application
// that has processed only some of them.
func (c *Consumer) CommitThrough(ctx context.Context, offset uint64) error {
	if !c.uncommitted || !c.storesOffset() {
		return nil
	}
	err := c.client.storeOffset(ctx, c.of, c.options.ID, offset)
	if err == nil && offset == c.from.Value-1 {
		c.uncommitted = false
	}
	return c.failed(err)
}
