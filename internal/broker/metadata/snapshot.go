package metadata

import (
	"encoding/binary"
	"slices"

	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/broker/credentials"
	"github.com/viewstamp/viewstamp/internal/broker/topicconfig"
	"github.com/viewstamp/viewstamp/internal/util/u128"
)

// The package comment describes the snapshot format. These constants are part of it, and must not
// change.
const (
	snapshotMagic = "VMD2"
	// extendedMagic marks a state that version 2 of the format cannot express, such as that of a
	// cluster that imitates Apache Iggy, or one with a handover: a partition that is passing between
	// two members of a consumer group.
	extendedMagic = "VMD3"
	// ownersMagic marks a state in which a consumer group records its owners.
	ownersMagic = "VMD4"
	// absencesMagic marks a state in which a member of a consumer group is absent (no node hears from
	// it), or a topic's options have version 2.
	absencesMagic = "VMD5"

	snapshotHeaderBytes   = 4 + 4*len(limitNames) + 8 + 4 + 4 + 4 + 4
	snapshotChecksumBytes = 16

	// The smallest encoded size of each item. Restore checks counts against these before it allocates.
	userBytesMin      = 4 + 8 + 1 + 2 + 1 + 4
	tokenBytesMin     = 8 + 8 + credentials.DigestBytes + 2
	streamBytesMin    = 4 + 8 + 2 + 4 + 4
	topicBytesMin     = 4 + 8 + 2 + optionsBytes + 4 + 4 + 4 + 4
	partitionBytes    = 8 + 8 + 8 + 8
	consumersBytesMin = 4 + 8 + 2 + 4 + 8 + 4
	memberBytes       = 4 + 16
	ownerBytes        = 4

	// optionBytesBesides is the encoded size of an option without its key and value.
	optionBytesBesides = 3

	// optionsBytes is the encoded size of a topic's effective options.
	optionsBytes = 1 + 8 + 8 + 8 + 1 + 1 + 4 + 8 + 1 + 1
)

// Checksum returns a checksum of the whole state. It equals the checksum at the end of the
// snapshot.
func (m *Machine) Checksum() wire.Checksum {
	return wire.ChecksumOf(m.appendState(nil))
}

// AppendSnapshot appends the snapshot of the state and returns it. Equal states have byte-identical
// snapshots.
//
// Source: R17, R21.
func (m *Machine) AppendSnapshot(dst []byte) []byte {
	start := len(dst)
	dst = m.appendState(dst)
	sum := wire.ChecksumOf(dst[start:])
	return u128.Append(dst, sum)
}

var (
	u32 = binary.LittleEndian.AppendUint32
	u64 = binary.LittleEndian.AppendUint64
)

func appendName(dst []byte, name string) []byte {
	return append(append(dst, byte(len(name))), name...)
}

func appendLabel(dst []byte, l *label) []byte {
	return appendName(u64(u32(dst, l.id), l.created), l.name)
}

// appendState appends the snapshot without its checksum. It uses the oldest version of the format
// that can express the state.
func (m *Machine) appendState(dst []byte) []byte {
	if l := m.levels; l.Proposed > 1 {
		dst = append(append(dst, levelsMagic...), l.Enabled, l.Proposed, l.Holders)
	}
	extension := m.appendExtension(nil)
	switch {
	case m.needsVersion5():
		dst = append(append(dst, absencesMagic...), flagByte(m.iggy))
		extension = append(m.appendOwners(m.appendAbsences(nil)), extension...)
	case m.recordsOwners():
		dst = append(append(dst, ownersMagic...), flagByte(m.iggy))
		extension = append(m.appendOwners(nil), extension...)
	case m.iggy || slices.ContainsFunc(extension, func(b byte) bool { return b != 0 }):
		dst = append(append(dst, extendedMagic...), flagByte(m.iggy))
	default:
		dst, extension = append(dst, snapshotMagic...), nil
	}
	for _, limit := range m.limits.fields() {
		dst = u32(dst, *limit)
	}
	dst = u64(dst, uint64(m.nextGroup))
	dst = u32(u32(dst, m.users.next), uint32(len(m.users.items)))
	dst = u32(u32(dst, m.streams.next), uint32(len(m.streams.items)))
	for _, u := range m.users.items {
		dst = appendUser(dst, u)
	}
	for _, s := range m.streams.items {
		dst = appendStream(dst, s)
	}
	return append(dst, extension...)
}

// appendExtension appends the part that version 3 of the format added. If all its bytes are zero,
// version 2 can express the same.
func (m *Machine) appendExtension(dst []byte) []byte {
	for _, s := range m.streams.items {
		for _, t := range s.topics.items {
			dst = append(dst, t.options.Version)
		}
	}
	for _, g := range m.consumerGroups {
		for _, member := range g.members {
			dst = append(dst, flagByte(member.handsOver))
		}
	}
	return append(dst, HandoversBody(m.handovers)...)
}

func appendUser(dst []byte, u *user) []byte {
	dst = appendLabel(dst, &u.label)
	dst = append(dst, byte(u.status))
	dst = appendName(dst, u.hash)
	if u.permissions == nil {
		dst = append(dst, 0)
	} else {
		permissions := protocol.MustAppend(nil, u.permissions)
		dst = append(u32(append(dst, 1), uint32(len(permissions))), permissions...)
	}
	dst = u32(dst, uint32(len(u.tokens)))
	for _, t := range u.tokens {
		dst = u64(u64(dst, t.created), t.expires)
		dst = append(dst, t.digest[:]...)
		dst = appendName(dst, t.name)
	}
	return dst
}

func appendStream(dst []byte, s *stream) []byte {
	dst = appendLabel(dst, &s.label)
	dst = u32(u32(dst, s.topics.next), uint32(len(s.topics.items)))
	for _, t := range s.topics.items {
		dst = appendTopic(dst, t)
	}
	return dst
}

func appendTopic(dst []byte, t *topic) []byte {
	dst = appendLabel(dst, &t.label)
	dst = appendTopicOptions(dst, &t.options)
	dst = u32(dst, uint32(len(t.given)))
	for _, o := range t.given {
		dst = append(appendName(dst, o.Key), byte(o.Kind))
		dst = appendName(dst, string(o.Value))
	}
	dst = u32(dst, uint32(len(t.partitions)))
	dst = u32(u32(dst, t.consumers.next), uint32(len(t.consumers.items)))
	for _, p := range t.partitions {
		dst = u64(u64(u64(u64(dst, uint64(p.group)), p.created), p.purges), p.below)
	}
	for _, g := range t.consumers.items {
		dst = g.appendMembers(appendLabel(dst, &g.label))
	}
	return dst
}

func appendTopicOptions(dst []byte, o *topicconfig.TopicOptions) []byte {
	dst = append(dst, o.Compression)
	dst = u64(u64(u64(dst, o.Expiry), o.MaxBytes), o.SegmentBytes)
	dst = append(dst, byte(o.Durability), byte(o.OffsetDurability))
	dst = u64(u32(dst, o.FlushMessages), o.FlushBytes)
	return append(dst, flagByte(o.EnforceFsync), flagByte(o.Preallocate))
}

func flagByte(b bool) byte {
	if b {
		return 1
	}
	return 0
}
