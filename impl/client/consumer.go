package client

import (
	"cmp"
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
// A partition can lose its newest messages, in a restore or a power loss, and then gives their
// offsets to new ones. At the level Linearizable, Poll or Commit then fails once with [ErrAhead].
//
// The polls of a group's member are empty while the partition is another member's. Afterwards they
// continue after the group's offset. A [GroupConsumer] manages such consumers. Without one, name
// the group by its id, or a late commit can reach a group that was created again under its name.
type Consumer struct {
	client  *Client
	of      pinned
	options ConsumerOptions
	// from is where the next poll begins.
	from PollFrom
	// chosen reports that the application has set the position, and has not committed since.
	chosen bool
	// attached is set once the consumer has asked for the partition's incarnation.
	attached bool
	// uncommitted reports that the messages up to the end of the trail are not all committed.
	uncommitted bool
	// highestSent is the highest offset that a commit has named since the position last jumped.
	highestSent uint64
	// resumedAt is the first offset that was returned since the partition last chose the position.
	resumedAt uint64
	// trail identifies the messages that the consumer has read in a row.
	trail *trail
	// history is the last one that was known to have those messages, or 0 if the cluster names none.
	history uint64
	// checked is when that was last known.
	checked time.Time
	// warned is set once ErrAhead has reported a position that the application chose.
	warned bool
	// end is the offset after the partition's newest message, if the last poll was empty and
	// reported it. wokeInVain is set if the last wait ended at once, and no message has come since.
	end        uint64
	wokeInVain bool
}

// NewConsumer returns a consumer. It sends no request before its first poll.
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
	consumer := &Consumer{client: c, of: pinned{Partition: of}, options: options, trail: new(trail)}
	consumer.Rewind()
	return consumer
}

// storesOffset reports whether the consumer has a name to store an offset under.
func (c *Consumer) storesOffset() bool { return c.options.ID.Kind != 0 }

// afterStored lets the partition look up the stored offset within each poll. A copy of that offset
// in the consumer could be outdated by a power loss, or by another member's commit.
var afterStored = PollFrom{Strategy: protocol.FromNext}

// moveTo makes the position jump.
func (c *Consumer) moveTo(from PollFrom) {
	c.from, c.end = from, 0
	c.uncommitted, c.highestSent = false, 0
}

// Seek makes the next poll begin at an offset.
func (c *Consumer) Seek(offset uint64) {
	c.moveTo(PollFrom{Strategy: protocol.FromOffset, Value: offset})
	c.trail.keep(0)
	c.chosen, c.warned = true, false
}

// Rewind makes the next poll begin where a new consumer's would. Unlike a new consumer, this one
// still reports a partition that was replaced since its last poll.
func (c *Consumer) Rewind() {
	c.startOver()
	if from := c.options.From; from.Strategy != 0 {
		c.from, c.chosen = from, from.Strategy != protocol.FromNext
	}
}

// startOver resets the position: to after the stored offset, or to the first message if the options
// chose the starting point.
func (c *Consumer) startOver() {
	c.Seek(0)
	if c.options.From.Strategy == 0 && c.storesOffset() {
		c.from, c.chosen = afterStored, false
	}
}

// yield notes that another member may have read the partition since this one did.
func (c *Consumer) yield() {
	if !c.trail.isEmpty() {
		c.from, c.chosen = afterStored, false
	}
}

// Poll returns the next messages, none if there are no new ones. The caller may keep them.
// [Consumer.Borrow] is faster for a caller that does not.
//
// Each reply needs new memory. In a program with a small heap, large replies therefore start the
// garbage collector every few polls. A higher GOGC makes such a program faster.
func (c *Consumer) Poll(ctx context.Context) ([]Message, error) {
	return c.poll(ctx, new(pollMemory))
}

func (c *Consumer) poll(ctx context.Context, memory *pollMemory) ([]Message, error) {
	if err := c.attach(ctx); err != nil {
		return nil, err
	}
	from, began := c.from, time.Now()
	polled, err := c.client.poll(ctx, c.of, c.options.ID, from, c.options.Count, false,
		c.options.Level, memory)
	if err == nil && polled.reassigned {
		c.yield()
		return nil, nil
	}
	if err == nil {
		err = c.checkPosition(ctx, polled)
	}
	if err != nil || c.from != from {
		return nil, c.failed(err)
	}
	if from.Strategy == protocol.FromOffset || len(polled.Messages) > 0 {
		c.history, c.checked = cmp.Or(polled.history, c.history), began
	}
	if len(polled.Messages) == 0 {
		return polled.Messages, c.noteEnd(ctx, polled.Current)
	}
	if from.Strategy != protocol.FromOffset {
		c.trail.keep(0)
		c.highestSent, c.resumedAt = 0, polled.Messages[0].Offset
	}
	c.trail.extend(polled.marks)
	c.from, c.end = PollFrom{protocol.FromOffset, c.trail.last().offset + 1}, 0
	c.uncommitted, c.wokeInVain = true, false
	return polled.Messages, nil
}

// noteEnd records where the partition ends, after an empty poll that has reported its newest
// offset. A partition that never had a message reports 0 too, but it has no stored offset.
func (c *Consumer) noteEnd(ctx context.Context, newest uint64) (err error) {
	if c.from.Strategy == protocol.FromLast {
		c.Seek(0) // The partition is empty, so all that will come is new.
	}
	hadMessages := newest > 0
	if !hadMessages && c.from == afterStored && c.storesOffset() {
		_, hadMessages, err = c.client.StoredOffset(ctx, c.of.Partition, c.options.ID, c.options.Level)
	}
	c.end = 0
	if hadMessages {
		c.end = newest + 1
	}
	return err
}

// unseen returns the offset of the first message that the next poll could return.
func (c *Consumer) unseen() uint64 {
	if c.from.Strategy == protocol.FromOffset {
		return max(c.from.Value, c.end)
	}
	return c.end
}

// attach prepares the first poll. It learns the partition's incarnation.
func (c *Consumer) attach(ctx context.Context) error {
	if !c.attached && !c.client.options.Unnumbered {
		attached, err := c.client.attach(ctx, c.of.Partition, c.options.Level)
		if err != nil && !errors.Is(err, errNoAttach) {
			return reportAs(protocol.CodePoll, err)
		}
		c.of.incarnation, c.attached = attached.Incarnation, true
	}
	return nil
}

// reportAs attributes the failure of a preparatory request to the request that the caller made.
func reportAs(code protocol.Code, err error) error {
	outcome := outcomeOrFailure(err)
	outcome.Code = code
	return outcome.Err()
}

// failed forgets the position if its partition no longer exists, or is another member's.
func (c *Consumer) failed(err error) error {
	if hasStatus(err, protocol.StatusPartitionReplaced) {
		c.attached = false
		c.startOver()
	} else if isReassigned(err) && c.options.ID.Kind == protocol.Group {
		c.yield()
	}
	return err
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
