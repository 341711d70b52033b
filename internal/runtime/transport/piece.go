package transport

import (
	"encoding/binary"
	"fmt"
	"io"
	"sync/atomic"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/util/buffers"
)

// A mesh sends a large frame in pieces, so that small frames can go between them (outbox.go). The
// pieces of one frame are in order, and no other frame's pieces come between. A piece has no
// checksum, because the whole frame has one.

const (
	// pieceLevel is the feature level that introduces pieces.
	pieceLevel = 2
	// commandPiece marks a piece. Like commandPing, it never leaves this package.
	commandPiece = 2
	// offsetWhole is where a piece's header has the size of the whole frame.
	offsetWhole = 128
)

// pieceHeader returns the header of a piece. bytes is the size of the piece's data, and whole the
// size of the complete frame.
func pieceHeader(bytes, whole int) []byte {
	header := make([]byte, wire.HeaderBytes)
	binary.LittleEndian.PutUint32(header[offsetSize:], uint32(wire.HeaderBytes+bytes))
	binary.LittleEndian.PutUint32(header[offsetWhole:], uint32(whole))
	header[offsetCommand] = commandPiece
	return header
}

// meshReader reads the frames of a peer, and joins those that come in pieces.
type meshReader struct {
	frameReader
	// partial is the start of a frame whose further pieces are yet to come.
	partial []byte
	// receiving, unless it is nil, gets a preview of each large message while its body is arriving. A
	// preview is a summary of the header, with which a replica knows to wait for the message.
	receiving *atomic.Pointer[wire.Preview]
}

// beginPreview publishes a summary of a frame's header in r.receiving, unless the frame is small or
// has already arrived.
func (r *meshReader) beginPreview(header []byte) (published bool) {
	size, err := wire.FrameSize(header)
	if err != nil || size <= max(confirmedBytes, r.in.Buffered()) || r.receiving == nil {
		return false
	}
	preview, _ := wire.PreviewOf(header)
	r.receiving.Store(&preview)
	return true
}

func (r *meshReader) endPreview() {
	if r.receiving != nil {
		r.receiving.Store(nil)
	}
}

// next returns the next whole frame. Its errors are those of [frameReader.next].
func (r *meshReader) next() ([]byte, error) {
	for {
		if err := r.begin(); err != nil {
			return nil, err
		}
		if r.header[offsetCommand] != commandPiece {
			previewed := r.partial == nil && r.beginPreview(r.header[:])
			frame, _, err := r.rest()
			if previewed {
				r.endPreview()
			}
			return frame, err
		}
		if frame, err := r.readPiece(); frame != nil || err != nil {
			return frame, err
		}
	}
}

// readPiece reads the bytes of a piece. It returns the frame if they were its last.
func (r *meshReader) readPiece() ([]byte, error) {
	bytes := int(binary.LittleEndian.Uint32(r.header[offsetSize:])) - wire.HeaderBytes
	whole, have := int(binary.LittleEndian.Uint32(r.header[offsetWhole:])), len(r.partial)
	if whole < wire.HeaderBytes || whole > r.maxBytes {
		return nil, &SizeError{Header: r.header[:], Declared: whole, Limit: r.maxBytes}
	}
	if most := min(sliceBytes, whole-have); bytes < 1 || bytes > most {
		return nil, fmt.Errorf("read frame: a piece of %d bytes, expected 1 to %d", bytes, most)
	}
	if err := r.expect(bytes, r.pace.limit(bytes)); err != nil {
		return nil, err
	}
	if have == 0 {
		header, _ := r.in.Peek(min(bytes, wire.HeaderBytes)) // The read below reports an error.
		r.beginPreview(header)
	}
	if have+bytes > cap(r.partial) {
		r.partial = append(buffers.New(min(whole, max(have+bytes, 2*have, 2*r.largest))), r.partial...)
	}
	r.partial = r.partial[:have+bytes]
	if _, err := io.ReadFull(r.in, r.partial[have:]); err != nil {
		return nil, unexpected(err)
	}
	if len(r.partial) < whole {
		return nil, nil
	}
	r.endPreview()
	frame := r.partial
	r.partial, r.largest = nil, max(r.largest, whole)
	return frame, nil
}

type arrivals struct {
	io.Reader
	report func(bytes int)
}

func (a arrivals) Read(p []byte) (int, error) {
	n, err := a.Reader.Read(p)
	a.report(n)
	return n, err
}
