package transport

import (
	"bufio"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
	"slices"
	"time"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/util/buffers"
)

// firstBytes is how much memory a body gets before any of it has arrived, unless the connection has
// already delivered larger frames.
const firstBytes = 64 << 10

// errMemory means that the budget has no room for a frame's body. The connection remains usable if
// the caller skips the body.
var errMemory = errors.New("no memory left for the frame")

// SizeError reports a frame whose declared size is invalid, or exceeds the connection's limit. The
// reader has then lost its position in the stream.
type SizeError struct {
	// Header is the frame's header, as it came.
	Header []byte
	// Declared is the size in the header, and Limit the largest allowed size, both in bytes.
	Declared, Limit int
}

// Error names both sizes.
func (e *SizeError) Error() string {
	return fmt.Sprintf("read frame: %d bytes declared, expected %d to %d",
		e.Declared, wire.HeaderBytes, e.Limit)
}

// Pace bounds how slowly the other end may send.
type Pace struct {
	// Idle is how long the other end may be silent between two frames. Zero means no limit.
	Idle time.Duration
	// Frame and BytesPerSecond limit the time for a frame that has begun. The limit is the duration
	// Frame, plus the frame's size divided by BytesPerSecond. A slower frame gets more time as long as
	// it makes progress: after each 16 KiB that arrive, at least the duration Frame remains.
	Frame          time.Duration
	BytesPerSecond int
}

// limit is the time that a frame of the given size may take.
func (p Pace) limit(sizeBytes int) time.Duration {
	return p.Frame + time.Duration(float64(sizeBytes)/float64(p.BytesPerSecond)*float64(time.Second))
}

// frameReader reads the frames of one connection.
type frameReader struct {
	begun    bool // The first frame has begun.
	conn     net.Conn
	in       *bufio.Reader // Buffers conn, so that one read can get several small frames.
	pace     Pace
	maxBytes int
	budget   *Budget
	header   [wire.HeaderBytes]byte
	largest  int // The size of the largest whole frame so far.
	// deadline is the read deadline that expect or extend has set last, or zero.
	deadline time.Time
}

// next returns a whole frame in a new buffer, which is charged to the budget. The caller must
// release len(frame) bytes. Only the frame's size has been verified.
//
// Errors: io.EOF between two frames; *SizeError; errMemory; I/O errors. After *SizeError and
// errMemory the header is in r.header. If the declared size is valid, left is then the number of
// the frame's unread bytes.
func (r *frameReader) next() (frame []byte, left int, err error) {
	if err := r.begin(); err != nil {
		return nil, 0, err
	}
	return r.rest()
}

// rest reads the body of a frame, after [frameReader.begin] has read its header. Its results are
// those of next.
func (r *frameReader) rest() (frame []byte, left int, err error) {
	size, err := wire.FrameSize(r.header[:])
	if err != nil || size > r.maxBytes {
		if err != nil {
			size = int(binary.LittleEndian.Uint32(r.header[offsetSize:]))
		} else {
			left = size - wire.HeaderBytes
		}
		return nil, left, &SizeError{Header: r.header[:], Declared: size, Limit: r.maxBytes}
	}
	if err := r.expect(size-wire.HeaderBytes, r.pace.limit(size)); err != nil {
		return nil, 0, err
	}
	return r.body(size)
}

// expect sets the read deadline for the given number of bytes, unless that many are already
// buffered. A limit of 0 means no deadline.
func (r *frameReader) expect(bytes int, limit time.Duration) error {
	switch {
	case r.in.Buffered() >= bytes:
		return nil
	case limit <= 0:
		r.deadline = time.Time{}
		return r.conn.SetReadDeadline(r.deadline)
	}
	// Setting a deadline is a noticeable part of a small request's cost, so the deadline is set
	// slightly late, and kept while it is still within that slack.
	now, slack := time.Now(), min(limit/16, deadlineSlack)
	if left := r.deadline.Sub(now); limit <= left && left <= limit+slack {
		return nil
	}
	r.deadline = now.Add(limit + slack)
	return r.conn.SetReadDeadline(r.deadline)
}

// deadlineSlack is the most by which a read deadline is late. It is far below the usual limits.
const deadlineSlack = 250 * time.Millisecond

// await waits for the first byte of a frame. A limit of 0 means no deadline.
func (r *frameReader) await(limit time.Duration) error {
	if err := r.expect(1, limit); err != nil {
		return err
	}
	_, err := r.in.Peek(1)
	return err
}

var errOldIggy = errors.New("the client speaks a protocol of Apache Iggy before 0.11.0; upgrade it")

// isOldIggy recognizes the first request of a client of Apache Iggy before 0.11.0: a length, and
// the code of a ping, a login or the cluster's metadata. That request is shorter than a header.
// Without this check, the client would wait for a reply while the server waits for the rest of the
// header.
func isOldIggy(first []byte) bool {
	return len(first) >= 8 && binary.LittleEndian.Uint32(first) == uint32(len(first)-4) &&
		slices.Contains([]uint32{1, 12, 38, 44}, binary.LittleEndian.Uint32(first[4:]))
}

// begin reads a header. It waits up to Pace.Idle for the first byte, and up to Pace.Frame for the
// rest.
func (r *frameReader) begin() error {
	if err := r.await(r.pace.Idle); err != nil {
		return err
	}
	if first, _ := r.in.Peek(r.in.Buffered()); !r.begun && isOldIggy(first) {
		return errOldIggy
	}
	r.begun = true
	if err := r.expect(wire.HeaderBytes, r.pace.Frame); err != nil {
		return err
	}
	_, err := io.ReadFull(r.in, r.header[:])
	return unexpected(err)
}

// body reads what follows the header. It grows the buffer as the bytes arrive, so a sender cannot
// tie up memory just by declaring a large frame.
func (r *frameReader) body(size int) (frame []byte, left int, err error) {
	held := min(size, max(firstBytes, 2*r.largest))
	if !r.budget.Acquire(held) {
		return nil, size - wire.HeaderBytes, errMemory
	}
	frame = append(buffers.New(held), r.header[:]...)
	for {
		n, err := r.fill(frame[len(frame):cap(frame)])
		frame = frame[:len(frame)+n]
		if err != nil {
			r.budget.Release(held)
			return nil, 0, unexpected(err)
		}
		if len(frame) == size {
			r.largest = max(r.largest, size)
			return frame, 0, nil
		}
		more := min(size-held, held)
		if !r.budget.Acquire(more) {
			r.budget.Release(held)
			return nil, size - len(frame), errMemory
		}
		held += more
		frame = append(buffers.New(held), frame...)
	}
}

// progressBytes is how much of a frame must arrive to extend its time. If a single byte were
// enough, a sender could hold the frame's memory for years.
const progressBytes = 16 << 10

// fill is [io.ReadFull]. It extends the deadline while bytes arrive, because an honest sender can
// be slower than Pace.BytesPerSecond if many connections share one slow link.
func (r *frameReader) fill(p []byte) (filled int, err error) {
	for counted := 0; filled < len(p); {
		var n int
		n, err = r.in.Read(p[filled:])
		filled += n
		if filled == len(p) {
			break
		}
		if err == nil && filled-counted >= progressBytes {
			counted = filled
			err = r.extend()
		}
		if err != nil {
			return filled, err
		}
	}
	return filled, nil
}

// extend moves the read deadline, so that at least Pace.Frame remains for the rest of the frame.
func (r *frameReader) extend() error {
	if time.Until(r.deadline) >= r.pace.Frame {
		return nil
	}
	r.deadline = time.Now().Add(r.pace.limit(progressBytes))
	return r.conn.SetReadDeadline(r.deadline)
}

func (r *frameReader) skip(left int) error {
	if err := r.expect(left, r.pace.limit(left)); err != nil {
		return err
	}
	_, err := io.CopyN(io.Discard, r.in, int64(left))
	return unexpected(err)
}

func unexpected(err error) error {
	if errors.Is(err, io.EOF) {
		return io.ErrUnexpectedEOF
	}
	return err
}
