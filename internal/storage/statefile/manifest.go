package statefile

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/util/u128"
)

const (
	magic = "VSSF"
	// versionIndexed has Manifest.Index and flags after the header. versionPlain lacks them, and is
	// written whenever both are zero.
	versionPlain, versionIndexed = 1, 2
	// versionFirst adds the field Manifest.First, and needs feature level 5.
	versionFirst = 3
	// flagOmitted marks a manifest without a file.
	flagOmitted = 1
	sumBytes    = 16
)

// Header is the fixed part of a manifest.
type Header struct {
	// BlockBytes is the size of the blocks that have one checksum each. Op is the op of the
	// checkpoint, and Bytes the size of the state file.
	BlockBytes int64
	Op         wire.Op
	Bytes      int64
	// LogBytes is the total size of the bodies of all ops up to Op. Position is the place of Op in the
	// schedule of snapshots. They let a restored replica take its snapshots at the same ops as the
	// others.
	LogBytes, Position uint64
}

// Manifest describes a state file, which holds the bytes of a state machine's snapshot. It has the
// file's size, and a checksum for each block. The zero value describes an empty file.
type Manifest struct {
	Header
	// Index is the index of the last command in the state. That command may belong to a later op than
	// Header.Op. Index is 0 if the state machine records no index, in which case the state ends at
	// Header.Op. It is also 0 before the first command.
	Index uint64
	// Omitted reports that there is no state file, because the state machine has the state on disk.
	Omitted bool
	// First identifies the state with which the cluster began.
	First FirstState

	// sums has the checksums of the blocks, concatenated.
	sums []byte
}

// extension follows the header in versionIndexed.
type extension struct{ Index, Flags uint64 }

// Encode returns the stored form.
func (m *Manifest) Encode() []byte {
	more := extension{Index: m.Index}
	if m.Omitted {
		more.Flags = flagOmitted
	}
	version, parts := uint32(versionIndexed), []any{m.Header, more}
	if m.First.Basis != BasisNone {
		version, parts = versionFirst, append(parts, m.First)
	} else if more == (extension{}) {
		version, parts = versionPlain, parts[:1]
	}
	b := binary.LittleEndian.AppendUint32([]byte(magic), version)
	for _, part := range parts {
		b, _ = binary.Append(b, binary.LittleEndian, part) // Its size is fixed.
	}
	return append(b, m.sums...)
}

// IsManifest reports whether b begins like a manifest of any version.
func IsManifest(b []byte) bool { return bytes.HasPrefix(b, []byte(magic)) }

// Decode reads the stored form. The manifest shares memory with b.
func Decode(b []byte) (m Manifest, err error) {
	errNone := errors.New("the snapshot has no manifest of a state file")
	const versionAt, headerAt = len(magic), len(magic) + 4
	if len(b) < headerAt || !IsManifest(b) {
		return m, errNone
	}
	var more extension
	parts := []any{&m.Header, &more}
	switch version := binary.LittleEndian.Uint32(b[versionAt:]); version {
	case versionPlain:
		parts = parts[:1]
	case versionIndexed:
	case versionFirst:
		parts = append(parts, &m.First)
	default:
		return m, fmt.Errorf("the state file has version %d, expected %d to %d: run a newer release",
			version, versionPlain, versionFirst)
	}
	m.sums = b[headerAt:]
	for _, part := range parts {
		n, err := binary.Decode(m.sums, binary.LittleEndian, part)
		if err != nil {
			return Manifest{}, errNone
		}
		m.sums = m.sums[n:]
	}
	m.Index, m.Omitted = more.Index, more.Flags&flagOmitted != 0
	sane := m.BlockBytes > 0 && m.BlockBytes <= wire.MaxBodyBytes && m.Bytes >= 0 && m.Bytes < 1<<56
	if !sane || (m.Bytes+m.BlockBytes-1)/m.BlockBytes*sumBytes != int64(len(m.sums)) {
		return Manifest{}, fmt.Errorf("the manifest has %d bytes of checksums for %d bytes in blocks "+
			"of %d, expected one checksum for each block", len(m.sums), m.Bytes, m.BlockBytes)
	}
	return m, nil
}

// Digest identifies the contents of the file.
func (m *Manifest) Digest() wire.Checksum { return wire.ChecksumOf(m.sums) }

func (m *Manifest) name() string {
	digest := m.Digest()
	return fmt.Sprintf("%s-%016x%016x%s", prefixOf(m.Op), digest.Hi, digest.Lo, suffix)
}

// prefixOf returns the prefix that the names of an op's state file and of its checkpoint file
// share.
func prefixOf(op wire.Op) string { return fmt.Sprintf("%0*d", opDigits, uint64(op)) }

func appendSum(sums, block []byte) []byte { return u128.Append(sums, wire.ChecksumOf(block)) }

// blockBytes returns the size of the block at an offset, or 0 if none begins there.
func (m *Manifest) blockBytes(at int64) int64 {
	if at < 0 || at >= m.Bytes || at%m.BlockBytes != 0 {
		return 0
	}
	return min(m.BlockBytes, m.Bytes-at)
}

// matches reports whether data is the block at an offset.
func (m *Manifest) matches(at int64, data []byte) bool {
	if len(data) == 0 || int64(len(data)) != m.blockBytes(at) {
		return false
	}
	return string(appendSum(nil, data)) == string(m.sums[at/m.BlockBytes*sumBytes:][:sumBytes])
}
