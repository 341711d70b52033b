package walread

import (
	"encoding/binary"
	"slices"
	"strconv"
	"strings"

	"github.com/viewstamp/viewstamp/impl/datadir"
	"github.com/viewstamp/viewstamp/impl/storage/memdisk"
	"github.com/viewstamp/viewstamp/impl/wal"
	"github.com/viewstamp/viewstamp/impl/wire"
)

// Place is where a batch lies.
type Place struct {
	Path          string
	Offset, Bytes int64
}

// Batch is what a batch says of itself.
type Batch struct {
	At       Place
	Sequence uint64
	Synced   uint64 // the newest batch that it knows to be flushed
	Boot     uint64 // which of its process wrote it
	Marked   bool   // with the mark of doubt
	Vouches  bool   // by one checksum for all its bodies
	// Checksum is that of its header, Chain that of the batch before, as bytes.
	Checksum, Chain string
	Records         []Record
}

// Record is what an index says of a record, whose body may have rotted.
type Record struct {
	Kind          wal.Kind
	Group         wire.GroupID
	Op            wire.Op
	View          wire.View
	InDoubt, Fill bool
	Identity      uint64 // half of a prepare's checksum
	// Offset is where in the file its body begins.
	Offset, Bytes int64
	Sum           uint64 // half of its checksum
}

// The format.
const (
	Magic        = "VSJ3"
	HeaderBytes  = 128
	indexBytes   = 64
	indexSum     = 96  // where in a header half of the index's checksum lies
	CheckedBytes = 112 // so many bytes of a header does its checksum cover
	Suffix       = ".wal"
)

// ReadBatch reads the batch that begins at an offset of a file, by its first index. It reports
// false if there is none that belongs there.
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

// ReadEither is ReadBatch, by the index at the end of the batch if the first is illegible.
func ReadEither(name string, content []byte, offset int64) (Batch, bool) {
	if b, ok := ReadBatch(name, content, offset); ok {
		return b, true
	}
	for end := offset + 2*memdisk.SectorBytes; end <= int64(len(content)); end += memdisk.SectorBytes {
		h := content[end-HeaderBytes : end]
		if binary.LittleEndian.Uint64(h[88:]) != uint64(offset) {
			continue // as nearly all sectors do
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

func recordsOf(header []byte) int64 { return int64(binary.LittleEndian.Uint32(header[4:])) }

// readHeader reads the header of a batch that begins at an offset of a file.
func readHeader(h []byte, name string, offset int64) (Batch, bool) {
	if string(h[:len(Magic)]) != Magic {
		return Batch{}, false
	}
	u64 := binary.LittleEndian.Uint64
	file, named := FileNumber(name)
	if !named || u64(h[80:]) != file || u64(h[88:]) != uint64(offset) {
		return Batch{}, false // before the checksum, which costs more
	}
	sum := wire.ChecksumOf(h[:CheckedBytes])
	if u64(h[CheckedBytes:]) != sum.Lo || u64(h[CheckedBytes+8:]) != sum.Hi {
		return Batch{}, false
	}
	return Batch{
		At:       Place{name, offset, int64(binary.LittleEndian.Uint32(h[24:]))},
		Sequence: u64(h[8:]), Synced: u64(h[16:]), Boot: u64(h[48:]), Marked: h[28]&1 != 0,
		Checksum: string(h[CheckedBytes:]), Chain: string(h[32:48]), Vouches: u64(h[104:]) != 0,
	}, true
}

// read takes the index of a batch. It reports false if the index has rotted.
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
			View: wire.View(u32(x[48:])), InDoubt: x[57]&2 != 0, Offset: body, Bytes: size,
			Sum: u64(x[32:]), Identity: u64(x[16:]), Fill: x[57]&1 != 0,
		})
		body += size
	}
	return true
}

// FileNumber is the sequence that the name of a live file stands for.
func FileNumber(name string) (uint64, bool) {
	digits, live := strings.CutSuffix(name[strings.LastIndexByte(name, '/')+1:], Suffix)
	if !live {
		return 0, false
	}
	n, err := strconv.ParseUint(digits, 16, 64)
	return n, err == nil
}

// FileName is the path of the live file that begins with a sequence.
func FileName(sequence uint64) string {
	const zeros = "0000000000000000"
	digits := strconv.FormatUint(sequence, 16)
	return datadir.Log + "/" + zeros[len(digits):] + digits + Suffix
}

// LiveFiles are the paths of the files of a log that have batches, oldest first.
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
	return names
}

// OldestFile is the first of LiveFiles; empty if there is none.
func OldestFile(d *memdisk.Disk) string {
	names, _ := d.List(datadir.Log) // with an error there are none
	for _, name := range names {
		if strings.HasSuffix(name, Suffix) {
			return datadir.Log + "/" + name
		}
	}
	return ""
}

// Log walks over the batches of a log in their order. Where one has no index that is legible,
// or is missing, it goes on with the next that is. What it returns as broken are batches
// that follow the one before them with another chain than its checksum.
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

// HasState says whether the batch has a state record of a group, of that log view at least, that
// ends its doubt if trusted.
func (b *Batch) HasState(group wire.GroupID, view wire.View, trusted bool) bool {
	return slices.ContainsFunc(b.Records, func(x Record) bool {
		return x.Kind == wal.KindState && x.Group == group && x.View >= view &&
			!(trusted && x.InDoubt)
	})
}

// IsIn says that a batch has a record of the same prepare.
func (x Record) IsIn(b *Batch) bool {
	return slices.ContainsFunc(b.Records, func(y Record) bool { return y.Identity == x.Identity })
}
