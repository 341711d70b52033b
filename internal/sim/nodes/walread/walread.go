package walread

import (
	"encoding/binary"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/storage/datadir"
	"github.com/viewstamp/viewstamp/internal/storage/memdisk"
	"github.com/viewstamp/viewstamp/internal/storage/wal"
)

// Place is a range of bytes in a file.
type Place struct {
	// Path is the path of the file.
	Path string
	// Offset is where the range begins.
	Offset int64
	// Bytes is its length.
	Bytes int64
}

// Batch is the header and the index of a batch.
type Batch struct {
	// At is where the batch lies.
	At Place
	// Sequence is its number.
	Sequence uint64
	// Synced is the newest batch that was synced when this one was written.
	Synced uint64
	// Boot identifies the boot of the process that wrote it.
	Boot uint64
	// Vouches is set if it has one checksum over all its bodies.
	Vouches bool
	// Checksum is the checksum of its header, as bytes.
	Checksum string
	// Chain is the checksum of the previous batch's header.
	Chain string
	// Records is its index.
	Records []Record
}

// Record is one entry of an index. Its body is not verified.
type Record struct {
	// Kind tells a prepare from a state record.
	Kind wal.Kind
	// Group is the group that wrote it.
	Group wire.GroupID
	// Op is a prepare's op, or the head of a state record's log.
	Op wire.Op
	// View is the group's log view at the write.
	View wire.View
	// Fill is set in a prepare that only supplies a body.
	Fill bool
	// Identity is a prepare's checksum.
	Identity wire.Checksum
	// Offset is where in the file the body begins.
	Offset int64
	// Bytes is the size of the body.
	Bytes int64
	// Sum is 64 bits of the body's checksum.
	Sum uint64
}

// The format, as package wal documents it.
const (
	Magic        = "VSJ3"
	HeaderBytes  = 128
	indexBytes   = 64
	indexSum     = 96  // The offset of the index's checksum in a header.
	CheckedBytes = 112 // The bytes of a header that its checksum covers.
	Suffix       = ".wal"
)

// ReadBatch reads the batch that begins at an offset of a file, by its front index. It returns
// false if no intact batch belongs there.
func ReadBatch(name string, content []byte, offset int64) (Batch, bool) {
	if offset+HeaderBytes > int64(len(content)) {
		return Batch{}, false
	}
	h := content[offset:][:HeaderBytes]
	b, ok := readHeader(h, name, offset)
	index := offset + HeaderBytes
	if !ok || index+indexBytes*recordsOf(h) > int64(len(content)) {
		return Batch{}, false
	}
	return b, b.read(h, content[index:][:indexBytes*recordsOf(h)])
}

// ReadEither is ReadBatch, but uses the back index if the front index is unreadable.
func ReadEither(name string, content []byte, offset int64) (Batch, bool) {
	if b, ok := ReadBatch(name, content, offset); ok {
		return b, true
	}
	for end := offset + 2*memdisk.SectorBytes; end <= int64(len(content)); end += memdisk.SectorBytes {
		h := content[end-HeaderBytes : end]
		if binary.LittleEndian.Uint64(h[88:]) != uint64(offset) {
			continue // Nearly all sectors end here.
		}
		if b, ok := ReadEnd(name, content, offset, end); ok {
			return b, true
		}
	}
	return Batch{}, false
}

// ReadEnd reads the batch between two offsets of a file by the index at its end.
func ReadEnd(name string, content []byte, offset, end int64) (Batch, bool) {
	h := content[end-HeaderBytes : end]
	b, ok := readHeader(h, name, offset)
	index := indexBytes * recordsOf(h)
	ok = ok && b.At.Bytes == end-offset && index < b.At.Bytes &&
		b.read(h, content[end-HeaderBytes-index:][:index])
	return b, ok
}

// HasBothIndexes reports whether the batch at a place can be read from either end.
func HasBothIndexes(d *memdisk.Disk, at Place) bool {
	content, end := d.Contents(at.Path, false), at.Offset+at.Bytes
	if end > int64(len(content)) {
		return false
	}
	_, front := ReadBatch(at.Path, content, at.Offset)
	_, back := ReadEnd(at.Path, content, at.Offset, end)
	return front && back
}

func recordsOf(header []byte) int64 { return int64(binary.LittleEndian.Uint32(header[4:])) }

// readHeader reads the header of a batch that begins at an offset of a file.
func readHeader(h []byte, name string, offset int64) (Batch, bool) {
	if string(h[:len(Magic)]) != Magic {
		return Batch{}, false
	}
	u64 := binary.LittleEndian.Uint64
	file, named := FileNumber(name)
	if !named || u64(h[80:]) != file || u64(h[88:]) != uint64(offset) {
		return Batch{}, false // These tests are cheaper than the checksum.
	}
	sum := wire.ChecksumOf(h[:CheckedBytes])
	if u64(h[CheckedBytes:]) != sum.Lo || u64(h[CheckedBytes+8:]) != sum.Hi {
		return Batch{}, false
	}
	return Batch{
		At:       Place{name, offset, int64(binary.LittleEndian.Uint32(h[24:]))},
		Sequence: u64(h[8:]), Synced: u64(h[16:]), Boot: u64(h[48:]),
		Checksum: string(h[CheckedBytes:]), Chain: string(h[32:48]), Vouches: u64(h[104:]) != 0,
	}, true
}

// read decodes the index of a batch. It returns false if the index is corrupt.
func (b *Batch) read(header, index []byte) bool {
	if binary.LittleEndian.Uint64(header[indexSum:]) != wire.ChecksumOf(index).Lo {
		return false
	}
	u64, u32 := binary.LittleEndian.Uint64, binary.LittleEndian.Uint32
	body := b.At.Offset + HeaderBytes + int64(len(index))
	b.Records = make([]Record, 0, len(index)/indexBytes)
	for x := index; len(x) > 0; x = x[indexBytes:] {
		size := int64(u32(x[52:]))
		b.Records = append(b.Records, Record{
			Kind: wal.Kind(x[56]), Group: wire.GroupID(u64(x)), Op: wire.Op(u64(x[8:])),
			View: wire.View(u32(x[48:])), Offset: body, Bytes: size,
			Sum: u64(x[32:]), Identity: wire.Checksum{Lo: u64(x[16:]), Hi: u64(x[24:])},
			Fill: x[57]&1 != 0,
		})
		body += size
	}
	return true
}

// FileNumber returns the sequence number in the name of a live file.
func FileNumber(name string) (uint64, bool) {
	digits, live := strings.CutSuffix(name[strings.LastIndexByte(name, '/')+1:], Suffix)
	if !live {
		return 0, false
	}
	n, err := strconv.ParseUint(digits, 16, 64)
	return n, err == nil
}

// FileName returns the path of the live file that begins with a sequence number.
func FileName(sequence uint64) string {
	const zeros = "0000000000000000"
	digits := strconv.FormatUint(sequence, 16)
	return datadir.Log + "/" + zeros[len(digits):] + digits + Suffix
}

// LiveFiles returns the paths of the live files, oldest first. It omits those below the recorded
// first batch, whose release a crash has interrupted.
func LiveFiles(d *memdisk.Disk) []string {
	names, err := d.List(datadir.Log)
	if err != nil {
		return nil
	}
	names = slices.DeleteFunc(names, func(name string) bool {
		return !strings.HasSuffix(name, Suffix)
	})
	for i := range names {
		names[i] = datadir.Log + "/" + names[i]
	}
	const magic, recordBytes = "VSF1", 28
	record := d.Contents(datadir.Incoming(0)+"/wal-first", false)
	if len(record) == recordBytes && string(record[:len(magic)]) == magic {
		first := binary.LittleEndian.Uint64(record[len(magic):])
		names = names[max(0, slices.Index(names, fmt.Sprintf("%s/%016x%s", datadir.Log, first, Suffix))):]
	}
	return names
}

// OldestFile returns the first of LiveFiles, or "" if there is none.
func OldestFile(d *memdisk.Disk) string {
	names, _ := d.List(datadir.Log) // After an error the list is empty.
	for _, name := range names {
		if strings.HasSuffix(name, Suffix) {
			return datadir.Log + "/" + name
		}
	}
	return ""
}

// Log returns the batches of a WAL in order. It skips a batch that is missing or has no readable
// index. broken has the batches whose Chain is not the checksum of their predecessor.
func Log(d *memdisk.Disk) (all, broken []Batch) {
	names := LiveFiles(d)
	next, before := uint64(0), ""
	for i, name := range names {
		content := d.Contents(name, false)
		if first, _ := FileNumber(name); first != next {
			next, before = first, ""
		}
		following, goesOn := uint64(0), false
		if i+1 < len(names) {
			following, goesOn = FileNumber(names[i+1])
		}
		for offset := int64(0); offset < int64(len(content)); {
			b, ok := ReadEither(name, content, offset)
			ended := goesOn && following == next
			follows := before == "" || b.Chain == before
			switch {
			case ok && b.Sequence == next && (follows || !ended):
				if !follows {
					broken = append(broken, b)
				}
			case ended:
				offset = int64(len(content))
				continue
			case !ok || b.Sequence < next:
				offset, before = offset+memdisk.SectorBytes, ""
				continue
			}
			all = append(all, b)
			next, before = b.Sequence+1, b.Checksum
			offset += b.At.Bytes
		}
	}
	return all, broken
}

// HasState reports whether the batch has a state record of a group with at least the given log
// view.
func (b *Batch) HasState(group wire.GroupID, view wire.View) bool {
	return slices.ContainsFunc(b.Records, func(x Record) bool {
		return x.Kind == wal.KindState && x.Group == group && x.View >= view
	})
}

// IsIn reports whether a batch has a record of the same prepare.
func (x Record) IsIn(b *Batch) bool {
	return slices.ContainsFunc(b.Records, func(y Record) bool { return y.Identity == x.Identity })
}
