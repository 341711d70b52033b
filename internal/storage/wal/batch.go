package wal

import (
	"encoding/binary"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/util/u128"
)

// Recovery must learn which ops a batch held even if part of it is damaged. Each batch therefore
// has its header and its index, the list of its records, at both ends and in different sectors.
// This file encodes and decodes batches; doc.go has the layout.

const (
	// SectorBytes is the unit that a disk writes atomically. Batches consist of whole sectors.
	SectorBytes = 512

	// magic begins every header. Its last character is the version of the format.
	magic = "VSJ3"
	// magic2 begins a header of version 2. In that version the index always has a checksum of each
	// body. Version 3 can rely on the checksums within a body instead (see verifies).
	magic2      = "VSJ2"
	headerBytes = 128
	indexBytes  = 64

	// offsetChecksum is where a header has its own checksum.
	offsetChecksum = 112

	// flagUntrusted, in a header, says that the log before this batch is untrusted: it may lack
	// records that were acknowledged.
	flagUntrusted = 1

	// flagFill, in an index entry, is Head.Fill.
	flagFill = 1
	// flagStateUntrusted, in an index entry, is Head.InDoubt.
	flagStateUntrusted = 2
)

// header is the header of a batch. Its layout is in doc.go.
type header struct {
	// records is the number of records. Some batches have none, such as a sync marker, the batch that
	// records a clean shutdown, and the first batch of a boot.
	records uint32
	// sequence is the number of the batch.
	sequence Sequence
	// syncedThrough is the newest batch that was synced when this batch was written.
	syncedThrough Sequence
	// size is the length of the whole batch in bytes.
	size uint32
	// flags is flagUntrusted or zero.
	flags uint32
	// chain is the checksum of the previous batch's header.
	chain wire.Checksum
	// incarnation identifies the boot that wrote the batch.
	incarnation wire.Uint128
	// kernel identifies the page cache that the batch was written through, or is kernelShutDown in the
	// batch that records a clean shutdown.
	kernel wire.Uint128
	// fileFirst names the file that the batch was written to, by that file's first sequence number.
	fileFirst Sequence
	// offset is the position in that file that the batch was written to.
	offset int64
	// checksumIndex is a 64-bit checksum of the index.
	checksumIndex uint64
	// checksumWhole is a 64-bit checksum of the index and all bodies, or zero if encode omitted it.
	// One pass over many small records is much faster than one pass for each, so recovery checks
	// single bodies only if this checksum fails or is zero.
	checksumWhole uint64
	// checksum covers the preceding bytes of the header.
	checksum wire.Checksum
	// version2 is set if the batch has version 2 of the format.
	version2 bool
}

// indexEntry describes one record in the index of a batch.
type indexEntry struct {
	Head
	// checksumBody is normally the checksum of the body. It equals Head.Checksum if the body carries
	// its own checksums (see verifies). It is checksumLost for a record that stands for a lost body.
	checksumBody wire.Checksum
	// size is the length of the body in bytes.
	size uint32
}

// indexSize returns how many bytes the header and index take at each end of a batch.
func indexSize(records int) int { return headerBytes + records*indexBytes }

// batchSize returns the size of a batch with the given number of records and bytes of bodies. The
// size is a whole number of sectors, and large enough that the two indexes share no sector.
func batchSize(records, bodies int) int {
	end := indexSize(records)
	size := roundUp(end+bodies+end, SectorBytes)
	if (end-1)/SectorBytes >= (size-end)/SectorBytes {
		size += SectorBytes
	}
	return size
}

func roundUp(n, unit int) int { return (n + unit - 1) / unit * unit }

// smallRecordBytes is the mean size of records up to which a batch gets header.checksumWhole.
// Larger records verify as quickly one by one.
const smallRecordBytes = 16 << 10

// verifies reports whether a body matches the checksum that an index has for it. identity is the
// record's Head.Checksum. If checksum equals identity, the body may be a prepare in its network
// encoding (a frame), which carries its own checksums. wire.Sealed verifies those.
func verifies(body []byte, checksum, identity wire.Checksum) bool {
	return checksum == identity && wire.Sealed(body, identity) || wire.ChecksumOf(body) == checksum
}

// encode writes a batch into memory, and zeroes the rest of memory. It returns h with its size and
// checksums set, and the bytes of the batch.
func encode(h header, records []Record, memory []byte) (header, []byte) {
	bodies, lost := 0, false
	for _, r := range records {
		bodies += r.Bytes()
		lost = lost || r.ChecksumBody == checksumLost
	}
	h.records, h.size = uint32(len(records)), uint32(batchSize(len(records), bodies))
	b := memory[:h.size]
	end := indexSize(len(records))
	clear(b[:end])
	clear(memory[end+bodies:])
	at := end
	for i, r := range records {
		body := append(append(b[at:at], r.Body...), r.Rest...)
		// Hash the body if the caller has given no checksum. Version 2 also needs that hash for a body
		// that carries its own checksums.
		if r.ChecksumBody.IsZero() || h.version2 && r.ChecksumBody == r.Checksum {
			r.ChecksumBody = wire.ChecksumOf(body)
		}
		putIndexEntry(b[headerBytes+i*indexBytes:], indexEntry{r.Head, r.ChecksumBody, uint32(len(body))})
		at += len(body)
	}
	h.checksumIndex = checksum64(b[headerBytes:end])
	// Omit checksumWhole if a record stands for a lost body. Such a record has no bytes, so
	// checksumWhole would match, and recovery would take the body for intact. Also omit it for a
	// single record or for large records, where it saves no time.
	if len(records) != 1 && !lost && bodies <= len(records)*smallRecordBytes {
		h.checksumWhole = checksum64(b[headerBytes:at])
	}
	putHeader(b, h)
	h.checksum = wire.ChecksumOf(b[:offsetChecksum])
	u128.Put(b[offsetChecksum:], h.checksum)
	copy(b[len(b)-end:], b[headerBytes:end])
	copy(b[len(b)-headerBytes:], b[:headerBytes])
	return h, b
}

// checksum64 returns 64 bits of a checksum. They suffice to detect damage, and the header has no
// space for more.
func checksum64(b []byte) uint64 { return wire.ChecksumOf(b).Lo }

// putHeader encodes all of a header but its checksum.
func putHeader(b []byte, h header) {
	if copy(b, magic); h.version2 {
		copy(b, magic2)
	}
	binary.LittleEndian.PutUint32(b[4:], h.records)
	binary.LittleEndian.PutUint64(b[8:], uint64(h.sequence))
	binary.LittleEndian.PutUint64(b[16:], uint64(h.syncedThrough))
	binary.LittleEndian.PutUint32(b[24:], h.size)
	binary.LittleEndian.PutUint32(b[28:], h.flags)
	u128.Put(b[32:], h.chain)
	u128.Put(b[48:], h.incarnation)
	u128.Put(b[64:], h.kernel)
	binary.LittleEndian.PutUint64(b[80:], uint64(h.fileFirst))
	binary.LittleEndian.PutUint64(b[88:], uint64(h.offset))
	binary.LittleEndian.PutUint64(b[96:], h.checksumIndex)
	binary.LittleEndian.PutUint64(b[104:], h.checksumWhole)
}

// getHeader decodes a header without verifying it.
func getHeader(b []byte) header {
	return header{
		records:       binary.LittleEndian.Uint32(b[4:]),
		sequence:      Sequence(binary.LittleEndian.Uint64(b[8:])),
		syncedThrough: Sequence(binary.LittleEndian.Uint64(b[16:])),
		size:          binary.LittleEndian.Uint32(b[24:]),
		flags:         binary.LittleEndian.Uint32(b[28:]),
		chain:         u128.Get[wire.Checksum](b[32:]),
		incarnation:   u128.Get[wire.Uint128](b[48:]),
		kernel:        u128.Get[wire.Uint128](b[64:]),
		fileFirst:     Sequence(binary.LittleEndian.Uint64(b[80:])),
		offset:        int64(binary.LittleEndian.Uint64(b[88:])),
		checksumIndex: binary.LittleEndian.Uint64(b[96:]),
		checksumWhole: binary.LittleEndian.Uint64(b[104:]),
		checksum:      u128.Get[wire.Checksum](b[offsetChecksum:]),
		version2:      string(b[:len(magic)]) == magic2,
	}
}

func putIndexEntry(b []byte, x indexEntry) {
	binary.LittleEndian.PutUint64(b, uint64(x.Group))
	binary.LittleEndian.PutUint64(b[8:], uint64(x.Op))
	u128.Put(b[16:], x.Checksum)
	u128.Put(b[32:], x.checksumBody)
	binary.LittleEndian.PutUint32(b[48:], uint32(x.LogView))
	binary.LittleEndian.PutUint32(b[52:], x.size)
	b[56] = byte(x.Kind)
	if x.Fill {
		b[57] |= flagFill
	}
	if x.InDoubt {
		b[57] |= flagStateUntrusted
	}
}

func getIndexEntry(b []byte) indexEntry {
	return indexEntry{
		Head: Head{
			Kind:     Kind(b[56]),
			Group:    wire.GroupID(binary.LittleEndian.Uint64(b)),
			Op:       wire.Op(binary.LittleEndian.Uint64(b[8:])),
			Checksum: u128.Get[wire.Checksum](b[16:]),
			LogView:  wire.View(binary.LittleEndian.Uint32(b[48:])),
			Fill:     b[57]&flagFill != 0,
			InDoubt:  b[57]&flagStateUntrusted != 0,
		},
		checksumBody: u128.Get[wire.Checksum](b[32:]),
		size:         binary.LittleEndian.Uint32(b[52:]),
	}
}

// hasMagic reports whether b may begin with a header. It is cheap enough to call for each sector.
func hasMagic(b []byte) bool {
	return len(b) >= headerBytes &&
		(string(b[:len(magic)]) == magic || string(b[:len(magic)]) == magic2)
}

// decodeHeader reads a header at the start of b. It reports false unless the header verifies and
// its batch has at most maxBytes.
func decodeHeader(b []byte, maxBytes int) (header, bool) {
	if !hasMagic(b) {
		return header{}, false
	}
	h := getHeader(b)
	if !h.plausible(maxBytes) || h.checksum != wire.ChecksumOf(b[:offsetChecksum]) {
		return header{}, false
	}
	return h, true
}

// decodeFront reads the header and index at the start of b. It reports false unless both verify and
// the whole batch fits into b.
func decodeFront(b []byte) (header, []indexEntry, bool) {
	h, ok := decodeHeader(b, len(b))
	if !ok {
		return header{}, nil, false
	}
	return decodeIndex(h, b[headerBytes:indexSize(int(h.records))])
}

// decodeBack is decodeFront for the copy at the end of b.
func decodeBack(b []byte) (header, []indexEntry, bool) {
	if len(b) < headerBytes {
		return header{}, nil, false
	}
	h, ok := decodeHeader(b[len(b)-headerBytes:], len(b))
	if !ok {
		return header{}, nil, false
	}
	return decodeIndex(h, b[len(b)-indexSize(int(h.records)):len(b)-headerBytes])
}

// plausible checks the size fields of a header, so that they are safe to use as bounds.
func (h header) plausible(maxBytes int) bool {
	return h.size%SectorBytes == 0 && int64(h.size) <= int64(maxBytes) &&
		2*(headerBytes+int64(h.records)*indexBytes) <= int64(h.size)
}

func decodeIndex(h header, index []byte) (header, []indexEntry, bool) {
	if h.checksumIndex != checksum64(index) {
		return header{}, nil, false
	}
	all, _, ok := parseIndex(h, index)
	return h, all, ok
}

// parseIndex reads an index that the caller has verified. It also returns the size of all
// bodies.
func parseIndex(h header, index []byte) (all []indexEntry, bodies int, ok bool) {
	all = make([]indexEntry, h.records)
	for i := range all {
		all[i] = getIndexEntry(index[i*indexBytes:])
		if (Record{Head: all[i].Head}).check() != nil || all[i].size > h.size {
			return nil, 0, false
		}
		bodies += int(all[i].size)
	}
	return all, bodies, h.sequence > 0 && batchSize(len(all), bodies) == int(h.size)
}

// isCorruptBatchEnd reports whether a sector is the first or last sector of a corrupt batch of the
// given file. The caller has found no valid index there. The sector must have a header that names
// this file, because a header that names another file is a leftover from before the file was
// recycled. A torn write is not corruption. It writes each sector completely or not at all, so it
// can leave a valid header whose index continues in an unwritten sector. But it cannot leave an
// invalid header, or an invalid index that fits into the header's sector.
func isCorruptBatchEnd(sector []byte, file Sequence) bool {
	for _, b := range [...][]byte{sector, sector[max(0, len(sector)-headerBytes):]} {
		if hasMagic(b) && getHeader(b).fileFirst == file {
			h, valid := decodeHeader(b, fileBytesMax)
			return !valid || indexSize(int(h.records)) <= SectorBytes
		}
	}
	return false
}
