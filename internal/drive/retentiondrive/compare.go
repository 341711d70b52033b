package retentiondrive

import (
	"fmt"

	"github.com/viewstamp/viewstamp/impl/batch"
	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/internal/broker/partition"
	"github.com/viewstamp/viewstamp/internal/drive"
	model "github.com/viewstamp/viewstamp/internal/models/retention"
)

// compare looks for a difference between the machines and a state.
func (g *Group) compare(s *model.State) error {
	for r, m := range g.machines {
		want, at := &s.Machine[r], fmt.Sprintf("replica %d, ", r)
		counted := partition.Stats{
			Start: uint64(want.Start), Next: uint64(want.Next),
			Messages: uint64(want.Next - want.Start), Segments: int(want.Count),
			Bytes: int64(g.bytes) * int64(want.Next-want.Start),
		}
		for c := range uint8(g.config.Consumers) {
			next := uint64(want.Stored[c])
			if next > 0 {
				counted.Consumers++
			}
			if stored := storedBy(m, c+1); stored != next {
				return drive.Differ(fmt.Sprint(at, "offset of consumer ", c+1), next, stored)
			}
		}
		if got := m.Stats(); got != counted {
			return drive.Differ(at+"statistics", counted, got)
		}
		if m.Generation() != uint64(want.Generation) {
			return drive.Differ(at+"generation", want.Generation, m.Generation())
		}
		for from := range want.Next + 1 {
			g.Counts.Polls++
			if err := comparePoll(m, uint64(from), want, fmt.Sprint(at, "poll from ", from)); err != nil {
				return err
			}
		}
		for q, other := range g.machines[:r] {
			if s.CommitMin[q] != s.CommitMin[r] {
				continue
			}
			g.Counts.Checksums++
			if other.Checksum() != m.Checksum() {
				return drive.Differ(at+"checksum", fmt.Sprint("that of replica ", q), m.Checksum())
			}
		}
	}
	return nil
}

// storedBy is the offset that a consumer reads next, 0 if it has stored none.
func storedBy(m *partition.Machine, consumer uint8) uint64 {
	ask := offsetOf(consumer)
	answer := m.Query(uint32(protocol.CodeGetOffset), protocol.MustAppend(nil, &ask))
	var reply protocol.OffsetReply
	if answer == nil || protocol.Decode(answer, &reply) != nil {
		return 0
	}
	return reply.Stored + 1
}

// comparePoll polls all messages from an offset. what names that poll in a mismatch.
func comparePoll(m *partition.Machine, from uint64, want *model.Machine, what string) error {
	ask := offsetOf(1)
	answer := m.Query(uint32(protocol.CodePoll), protocol.MustAppend(nil, &protocol.Poll{
		Consumer: ask.Consumer, Stream: ask.Stream, Topic: ask.Topic, Partition: ask.Partition,
		Strategy: protocol.FromOffset, Value: from, Count: 100,
	}))
	var reply protocol.PollReply
	if err := protocol.Decode(answer, &reply); err != nil {
		return drive.Differ(what, "an answer", err)
	}
	at := max(from, uint64(want.Start))
	for rest := reply.Batches; len(rest) > 0; {
		b, behind, err := batch.DecodeFirst(rest)
		if err != nil {
			return drive.Differ(what, "an answer", err)
		}
		if b.First() != at {
			return drive.Differ(what+", next offset", at, b.First())
		}
		at, rest = b.Next(), behind
	}
	if at < uint64(want.Next) {
		return drive.Differ(what+", end", want.Next, at)
	}
	return nil
}
