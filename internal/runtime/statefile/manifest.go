package statefile

import (
	"encoding/binary"
	"errors"
	"fmt"

	"github.com/viewstamp/viewstamp/impl/wire"
)

const (
	magic   = "VSSF"
	version = 1
	// headerAt is the offset of the [Header], and sumsAt that of the checksums.
	headerAt, sumsAt = 8, 48
	sumBytes         = 16
)

// Header is the fixed part of a manifest.
type Header struct {
	BlockBytes int64
	Op         wire.Op
	Bytes      int64
	// LogBytes and Position let a restored replica take its snapshots at the same ops as the others.
	LogBytes, Position uint64
}

// Manifest describes a state file. The zero value describes an empty one.
type Manifest struct {
	Header
	sums []byte
}

// Encode returns the stored form.
func (m *Manifest) Encode() []byte {
	b := binary.LittleEndian.AppendUint32([]byte(magic), version)
	b, _ = binary.Append(b, binary.LittleEndian, m.Header) // Its size is fixed.
	return append(b, m.sums...)
}

// Decode reads the stored form. The manifest shares memory with b.
func Decode(b []byte) (m Manifest, err error) {
	if len(b) < sumsAt || string(b[:len(magic)]) != magic {
		return m, errors.New("the snapshot has no manifest of a state file")
	}
	if found := binary.LittleEndian.Uint32(b[len(magic):]); found != version {
		return m, fmt.Errorf("the state file has version %d, expected %d: run a newer release", found,
			version)
	}
	_, _ = binary.Decode(b[headerAt:], binary.LittleEndian, &m.Header) // b is long enough.
	m.sums = b[sumsAt:]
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

// prefixOf is how the names of an op's state file and of its snapshot begin.
func prefixOf(op wire.Op) string { return fmt.Sprintf("%0*d", opDigits, uint64(op)) }

func appendSum(sums, block []byte) []byte {
	sum := wire.ChecksumOf(block)
	return binary.LittleEndian.AppendUint64(binary.LittleEndian.AppendUint64(sums, sum.Lo), sum.Hi)
}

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
