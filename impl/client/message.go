package client

import (
	"context"
	"fmt"
	"slices"

	"github.com/viewstamp/viewstamp/impl/batch"
	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/wire"
	lin "github.com/viewstamp/viewstamp/linearizability/history"
)

// This file has the requests that go to a partition: sends, polls and consumer offsets. route.go
// finds the partition's primary for them.

// Partition names one partition of a topic.
type Partition struct {
	Stream, Topic protocol.Identifier
	ID            uint32
}

func (p Partition) route() route { return route{p.Stream, p.Topic, p.ID} }

// Send appends a batch, as [batch.Builder] makes it, to a partition, and returns the offset of
// its first message. After a lost connection or a failover it resends the batch until the context
// ends, and the partition appends it once. It may take 50 ms to notice a cancelled context.
//
// Concurrent calls to one partition share requests, so goroutines should share a Client. Each call
// gets its own offset, and its messages stay together. If the context ends while the call waits for
// a request, the call has failed. Once a shared request has left, the outcome is unknown.
//
// Repeat matters only where the cluster cannot deduplicate: it has no producer sessions, or the
// session was evicted during the retry. With repeat the batch is then sent again and may be in the
// log twice. Without, the outcome is unknown.
//
// Errors: see [Client]; an unknown outcome also if the reply cannot be read.
func (c *Client) Send(
	ctx context.Context, to Partition, messages []byte, repeat bool,
) (offset uint64, err error) {
	b, err := batch.Decode(messages)
	if err != nil {
		return 0, Outcome{Verdict: Failed, Code: protocol.CodeSend, Cause: err}.Err()
	}
	err = c.options.Recorder.appends(to, b, func() (uint64, error) {
		offset, err = c.send(ctx, to, b, repeat)
		return offset, err
	})
	return offset, err
}

// Message is one message of a partition. Its slices belong to the poll that returned it.
type Message = batch.Message

// Polled is the result of a poll.
type Polled struct {
	// Messages are in order of offset.
	Messages []Message
	// Current is the offset of the partition's newest message as the node knows it; 0 also if
	// there is none.
	Current uint64
}

// PollFrom is the position at which a poll begins.
type PollFrom struct {
	Strategy protocol.Strategy
	// Value is the offset or the timestamp in microseconds, where the strategy has one.
	Value uint64
}

// Poll reads up to count messages, and verifies their checksums. The consumer matters only for the
// strategy next, and for autoCommit, which stores the offset of the last message.
//
// With autoCommit the node stores the offset before the application has the messages, so delivery
// is at most once. If the reply is lost the poll is not repeated: the error matches [ErrUnknown],
// and the stored offset may be past messages that the application has not seen. A [Consumer]
// delivers at least once.
func (c *Client) Poll(
	ctx context.Context, of Partition, consumer protocol.Consumer, from PollFrom, count uint32,
	autoCommit bool, level Level,
) (Polled, error) {
	return c.poll(ctx, pinned{Partition: of}, consumer, from, count, autoCommit, level,
		new(pollMemory))
}

// pinned is one incarnation of a partition, or any if incarnation is 0.
type pinned struct {
	Partition
	incarnation wire.GroupID
}

// consume sends a consumer's request. A group's request goes over the main link, because that
// link's session is the member.
func (c *Client) consume(ctx context.Context, of pinned, who protocol.Consumer, r Request) Outcome {
	r.Incarnation = of.incarnation
	if who.Kind != protocol.Group {
		return c.partition(ctx, of.route(), r)
	}
	ctx, cancel := c.withDefaultTimeout(ctx)
	defer cancel()
	return c.main.do(ctx, r)
}

func (c *Client) poll(
	ctx context.Context, of pinned, consumer protocol.Consumer, from PollFrom, count uint32,
	autoCommit bool, level Level, memory *pollMemory,
) (Polled, error) {
	if consumer.ID == (protocol.Identifier{}) {
		consumer = protocol.Consumer{Kind: protocol.Single, ID: protocol.ID(0)}
	}
	r, err := request(level.code(protocol.CodePoll), &protocol.Poll{
		Consumer: consumer, Stream: of.Stream, Topic: of.Topic,
		Partition: protocol.InPartition(of.ID), Strategy: from.Strategy, Value: from.Value,
		Count: count, AutoCommit: autoCommit,
	})
	if err != nil {
		return Polled{}, err
	}
	r.reply = &memory.reply
	return c.options.Recorder.poll(of.Partition, from, count, level, func() (Polled, error) {
		return readPoll(c.consume(ctx, of, consumer, r), memory)
	})
}

func readPoll(outcome Outcome, memory *pollMemory) (Polled, error) {
	var reply protocol.PollReply
	found, err := decodeReply(outcome, &reply)
	if err != nil || !found {
		return Polled{}, err
	}
	p := Polled{Current: reply.Current}
	count := min(int(reply.Count), len(reply.Batches)/batch.FrameBytes)
	memory.messages = slices.Grow(memory.messages[:0], count)
	p.Messages = memory.messages
	for rest := reply.Batches; len(rest) > 0; {
		var b batch.Batch
		if b, rest, err = batch.DecodeFirst(rest); err != nil {
			return Polled{}, fmt.Errorf("%s: read reply: %w", outcome.Code, err)
		}
		for m := range b.Messages() {
			p.Messages = append(p.Messages, m)
		}
	}
	if len(p.Messages) != int(reply.Count) {
		return Polled{}, fmt.Errorf("%s: read reply: %d messages, expected %d", outcome.Code,
			len(p.Messages), reply.Count)
	}
	return p, nil
}

// StoreOffset stores a consumer's offset, also a lower one than before, and waits until a
// quorum has it. Only the member that the partition is assigned to may store a group's offset.
// Outside the Iggy profile, any client may while the group has no members.
func (c *Client) StoreOffset(
	ctx context.Context, of Partition, consumer protocol.Consumer, offset uint64,
) error {
	return c.storeOffset(ctx, pinned{Partition: of}, consumer, offset)
}

func (c *Client) storeOffset(
	ctx context.Context, of pinned, consumer protocol.Consumer, offset uint64,
) error {
	r, err := request(protocol.CodeStoreOffset, &protocol.StoreOffset{
		GetOffset: offsetOf(of.Partition, consumer), Offset: offset, Quorum: true,
	})
	if err != nil {
		return err
	}
	o := lin.Operation{Kind: lin.StoreOffset, Input: lin.Input{Number: number(offset)}}
	return c.options.Recorder.offset(of.Partition, consumer, o, func(*lin.Output) error {
		return c.consume(ctx, of, consumer, r).Err()
	})
}

// StoredOffset returns a consumer's stored offset; found is false if there is none.
func (c *Client) StoredOffset(
	ctx context.Context, of Partition, consumer protocol.Consumer, level Level,
) (reply protocol.OffsetReply, found bool, err error) {
	asked := offsetOf(of, consumer)
	r, err := request(level.code(protocol.CodeGetOffset), &asked)
	if err != nil {
		return reply, false, err
	}
	recorder := c.options.Recorder
	if level == Local { // The checker's model of offsets has no local reads.
		recorder = nil
	}
	o := lin.Operation{Kind: lin.GetOffset}
	err = recorder.offset(of, consumer, o, func(out *lin.Output) error {
		found, err = decodeReply(c.partition(ctx, of.route(), r), &reply)
		if err == nil && found {
			out.Number = number(reply.Stored)
		}
		return err
	})
	return reply, found, err
}

// DeleteOffset removes a consumer's stored offset.
func (c *Client) DeleteOffset(
	ctx context.Context, of Partition, consumer protocol.Consumer,
) error {
	r, err := request(protocol.CodeDeleteOffset, &protocol.DeleteOffset{
		GetOffset: offsetOf(of, consumer), Quorum: true,
	})
	if err != nil {
		return err
	}
	o := lin.Operation{Kind: lin.DeleteOffset}
	return c.options.Recorder.offset(of, consumer, o, func(out *lin.Output) error {
		err := c.consume(ctx, pinned{Partition: of}, consumer, r).Err()
		out.OK = err == nil
		return err
	})
}

func offsetOf(of Partition, consumer protocol.Consumer) protocol.GetOffset {
	return protocol.GetOffset{
		Consumer: consumer, Stream: of.Stream, Topic: of.Topic,
		Partition: protocol.InPartition(of.ID),
	}
}
