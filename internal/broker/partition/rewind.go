package partition

import (
	"encoding/binary"
	"errors"
	"slices"
)

// A backup copies partitions one after another. A worker may meanwhile read a job from one
// partition, write the result to another that has already been copied, and commit. The backup would
// have the commit without the result. So a backup rewinds the consumers' offsets to those that were
// stored before any message was copied.

// Progress holds the stored offsets of a partition's consumers at one time. The zero value has no
// consumer.
type Progress struct {
	offsets offsets
	// generation is the number of the last purge before that time.
	generation uint64
	// start is the offset of the oldest message at that time.
	start uint64
}

// ProgressOf returns the stored offsets of a snapshot.
func ProgressOf(snapshot []byte) (Progress, error) {
	m, _, err := splitSnapshot(snapshot)
	if err != nil {
		return Progress{}, err
	}
	return Progress{m.offsets, m.generation, m.start}, nil
}

// HasConsumers reports whether any offset was stored.
func (p Progress) HasConsumers() bool { return len(p.offsets) > 0 }

// Rewind takes a later snapshot of the partition, and returns a copy in which no consumer's offset
// is higher than in p. overtaken reports that a consumer has committed a message since p was taken,
// and that the partition has deleted that message. Although its offset is rewound, that consumer
// cannot receive the message again.
func (p Progress) Rewind(snapshot []byte) (rewound []byte, overtaken bool, err error) {
	m, rest, err := splitSnapshot(snapshot)
	if err != nil {
		return nil, false, err
	}
	var kept offsets
	for _, now := range m.offsets {
		unread := uint64(0) // The first offset that the consumer had not committed.
		if before, found := p.offsets.get(now.consumer); found {
			unread = min(before, now.offset) + 1
		}
		if m.generation != p.generation { // After a purge, no retained message counts as read.
			unread = min(unread, m.start)
		}
		overtaken = overtaken || p.lacks(m, unread, now.offset)
		if unread > 0 {
			kept = append(kept, stored{now.consumer, unread - 1})
		}
	}
	m.offsets = kept
	return append(m.appendState(slices.Clone(snapshot[:headBytes])), rest...), overtaken, nil
}

// lacks reports whether the later state has deleted any message with an offset from first to last.
// Messages that were already deleted when p was taken do not count.
func (p Progress) lacks(later *Machine, first, last uint64) bool {
	first = max(first, p.start)
	return first <= last && first < later.start
}

// splitSnapshot decodes the part of a snapshot that [Machine.appendState] has written, which
// includes the stored offsets. It returns that part as a machine, and the remaining bytes.
func splitSnapshot(snapshot []byte) (m *Machine, rest []byte, err error) {
	if len(snapshot) < headBytes+8 || !known(snapshot) {
		return nil, nil, errors.New("not a partition snapshot of version 1 or 2")
	}
	r := &reader{rest: snapshot[headBytes:]}
	m = &Machine{config: Config{Partition: binary.LittleEndian.Uint32(r.rest)}}
	m.decodeState(r)
	return m, r.rest, r.err
}
