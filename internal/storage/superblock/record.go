package superblock

import (
	"cmp"
	"encoding/binary"
	"slices"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/util/u128"
)

const (
	// Version is the format version of a record that holds all its groups.
	Version = 1
	// versionBased is the format version of a record that refers to a base file for its unchanged
	// groups (base.go).
	versionBased = 2
	// GroupsMax limits the groups of a record, so that reading a record takes at most 4.5 MiB.
	GroupsMax = 1 << 16

	// The layout of a record, as drawn in doc.go.
	magic          = "VSSB"
	headerBytes    = 64
	groupBytes     = 72
	recordBytesMax = headerBytes + GroupsMax*groupBytes

	offsetVersion  = 4
	offsetSequence = 8
	offsetCluster  = 16
	offsetGroups   = 32
	offsetReserved = 36
	offsetBase     = 40
	offsetChecksum = 48
	offsetState    = 8 // From the start of a group.
)

// GroupState is the state of the replica of one group.
type GroupState struct {
	// Group identifies the group.
	Group wire.GroupID
	VsrState
}

// Record is the content of a superblock: one update.
type Record struct {
	// Sequence counts the updates from 1.
	Sequence uint64
	// Cluster is the cluster that all the groups belong to.
	Cluster wire.ClusterID
	// Groups is sorted by Group, without duplicates.
	Groups []GroupState
}

// Find returns the state of a group, and whether the record has that group.
func (r Record) Find(group wire.GroupID) (VsrState, bool) {
	i, found := slices.BinarySearchFunc(r.Groups, group, compareGroup)
	if !found {
		return VsrState{}, false
	}
	return r.Groups[i].VsrState, true
}

func compareGroup(s GroupState, group wire.GroupID) int { return cmp.Compare(s.Group, group) }

// encode returns the bytes of a record without a base.
func (r Record) encode() []byte { return head{Record: r}.encode() }

// encode returns the bytes of one of the two copies. A head is a record with the ID of its base
// file, or 0 (base.go).
func (r head) encode() []byte {
	b := make([]byte, headerBytes, headerBytes+len(r.Groups)*groupBytes)
	copy(b, magic)
	binary.LittleEndian.PutUint16(b[offsetVersion:], versionOf(r.base))
	binary.LittleEndian.PutUint64(b[offsetBase:], r.base)
	binary.LittleEndian.PutUint64(b[offsetSequence:], r.Sequence)
	u128.Append(b[:offsetCluster], r.Cluster) // This writes in place, as does the Append below.
	binary.LittleEndian.PutUint32(b[offsetGroups:], uint32(len(r.Groups)))
	for _, g := range r.Groups {
		b = binary.LittleEndian.AppendUint64(b, uint64(g.Group))
		b = append(g.append(b), make([]byte, groupBytes-offsetState-StateBytes)...)
	}
	u128.Append(b[:offsetChecksum], wire.Uint128(checksum(b)))
	return b
}

func versionOf(base uint64) uint16 {
	if base != 0 {
		return versionBased
	}
	return Version
}

// checksum covers all of a record but the checksum itself.
func checksum(b []byte) wire.Checksum {
	covered := slices.Concat(b[:offsetChecksum], b[headerBytes:])
	return wire.ChecksumOf(covered)
}

// decode verifies and decodes a record. If the bytes are unusable, why gives the reason, and r is
// empty. version is the format version in the bytes, or 0 if they have none.
func decode(b []byte) (r Record, version uint16, why Why) {
	if len(b) == 0 {
		return Record{}, 0, WhyEmptyFile
	}
	if len(b) < headerBytes {
		version, why := classifyShortFile(b)
		return Record{}, version, why
	}
	if string(b[:len(magic)]) != magic {
		return Record{}, 0, WhyForeign
	}
	version = binary.LittleEndian.Uint16(b[offsetVersion:])
	if why := checkBytes(b, version); why != 0 {
		return Record{}, version, why
	}
	r = Record{
		Sequence: binary.LittleEndian.Uint64(b[offsetSequence:]),
		Cluster:  u128.Get[wire.ClusterID](b[offsetCluster:]),
	}
	r.Groups = slices.Grow(r.Groups, (len(b)-headerBytes)/groupBytes)
	for at := headerBytes; at < len(b); at += groupBytes {
		g := GroupState{Group: wire.GroupID(binary.LittleEndian.Uint64(b[at:]))}
		state := b[at+offsetState:][:StateBytes]
		if g.UnmarshalBinary(state) != nil || g.Cluster != r.Cluster ||
			len(r.Groups) > 0 && r.Groups[len(r.Groups)-1].Group >= g.Group ||
			!allZero(b[at+offsetState+StateBytes:at+groupBytes]) {
			return Record{}, version, WhyInvalid
		}
		r.Groups = append(r.Groups, g)
	}
	return r, version, 0
}

// classifyShortFile says what is wrong with a file that is shorter than a header. It is either a
// truncated superblock or a foreign file. An unknown version is reported even here, because a newer
// build may have made further updates (R16).
func classifyShortFile(b []byte) (version uint16, why Why) {
	if n := min(len(b), len(magic)); string(b[:n]) != magic[:n] {
		return 0, WhyForeign
	}
	if len(b) < offsetVersion+2 {
		return 0, WhyDamaged
	}
	version = binary.LittleEndian.Uint16(b[offsetVersion:])
	if version != Version && version != versionBased {
		return version, WhyOtherVersion
	}
	return version, WhyDamaged
}

// checkBytes verifies the version, checksum, length and header of a record, but not its groups.
func checkBytes(b []byte, version uint16) Why {
	if expected := versionOf(binary.LittleEndian.Uint64(b[offsetBase:])); version != expected {
		// The version may be unknown, or the field may be corrupt. It is corrupt if it holds a known
		// version, or if the checksum matches once the expected version is put back.
		ours := slices.Clone(b)
		binary.LittleEndian.PutUint16(ours[offsetVersion:], expected)
		if version == Version || version == versionBased || checkBytes(ours, expected) != WhyDamaged {
			return WhyDamaged
		}
		return WhyOtherVersion
	}
	groups := binary.LittleEndian.Uint32(b[offsetGroups:])
	switch {
	case u128.Get[wire.Checksum](b[offsetChecksum:]) != checksum(b):
		return WhyDamaged
	case groups > GroupsMax || len(b) != headerBytes+int(groups)*groupBytes:
		return WhyInvalid
	case !allZero(b[offsetVersion+2 : offsetSequence]), !allZero(b[offsetReserved:offsetBase]):
		return WhyInvalid
	case binary.LittleEndian.Uint64(b[offsetSequence:]) == 0:
		return WhyInvalid
	}
	return 0
}

func allZero(b []byte) bool {
	return !slices.ContainsFunc(b, func(c byte) bool { return c != 0 })
}
