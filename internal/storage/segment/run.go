package segment

import (
	"github.com/viewstamp/viewstamp/internal/storage"
)

// A write through the page cache costs a new page and a copy for each 4 KiB, which pays off only if
// a consumer reads the data soon. If no consumer reads this replica, a large run of consecutive
// batches is written with direct I/O. Batches are not aligned to pages, so the partial pages at
// both ends of the run still go through the cache.
const (
	// pageBytes is the alignment of direct writes.
	pageBytes = 4096
	// cachedRunBytes limits a run of several batches through the page cache, which keeps pooled
	// buffers small.
	cachedRunBytes = 128 << 10
	// directRunBytes limits a run that is written directly. It is larger, because each such write
	// waits for the disk.
	directRunBytes = 4 << 20
	// directMinBytes is the size from which a run is worth waiting for the disk.
	directMinBytes = 512 << 10
)

// directMemory keeps the memory of a direct run for the next run. A sync.Pool would lose it too
// often.
var directMemory = make(chan []byte, 1)

// run is one write of batches to a segment.
type run struct {
	// memory is the empty buffer into which the batches are encoded.
	memory []byte
	// limit is the size at which the run ends, unless its first batch is larger.
	limit int
	// pooled owns the memory of a run through the page cache, and is nil otherwise.
	pooled *[]byte
	// direct owns the memory of a direct run, and is nil otherwise.
	direct []byte
}

// newRun prepares the write of the first of these batches at a position.
func (l *Log) newRun(batches []Batch, at int64) run {
	bytes := int64(0)
	for i := 0; l.unread && i < len(batches) && bytes < directMinBytes; i++ {
		bytes += batches[i].diskBytes()
	}
	if bytes < directMinBytes {
		window := takeBuffer()
		return run{memory: (*window)[:0], limit: cachedRunBytes, pooled: window}
	}
	r := run{limit: directRunBytes - pageBytes}
	select {
	case r.direct = <-directMemory:
	default:
		r.direct = storage.Aligned(directRunBytes)
	}
	r.memory = r.direct[at%pageBytes:][:0] // Give the buffer the same page alignment as the file.
	return r
}

// write writes the encoded batches at a position. For example, a direct run for bytes 4,000 to
// 13,000 writes 4,096 to 12,288 directly, and the two ends through the page cache.
func (r *run) write(f storage.File, content []byte, at int64) (err error) {
	head := int(-at & (pageBytes - 1))
	if r.direct == nil {
		*r.pooled = content
	} else if len(content) >= head+pageBytes {
		end := head + (len(content)-head)&^(pageBytes-1)
		if _, err = f.WriteAt(content[:head], at); err == nil {
			_, err = f.WriteAround(content[head:end], at+int64(head))
		}
		content, at = content[end:], at+int64(end)
	}
	if err == nil {
		_, err = f.WriteAt(content, at)
	}
	return err
}

func (r *run) release() {
	if r.direct == nil {
		bufferPool.Put(r.pooled)
		return
	}
	select {
	case directMemory <- r.direct:
	default:
	}
}
