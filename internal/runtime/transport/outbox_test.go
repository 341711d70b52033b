package transport

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"io"
	"net"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/wire"
)

// frameOfSize returns a frame whose body has so many bytes, and differs with the mark.
func frameOfSize(bodyBytes int, mark byte) outgoing {
	body := make([]byte, bodyBytes)
	for i := range body {
		body[i] = byte(i/7) + mark
	}
	frame := wire.Encode(&wire.Reply{Number: wire.RequestNumber(mark), Body: body})
	return outgoing{frame[:wire.HeaderBytes], frame[wire.HeaderBytes:]}
}

// undated is a connection on which only deadlines can be set.
type undated struct{ net.Conn }

func (undated) SetReadDeadline(time.Time) error { return nil }

func readerOf(stream []byte) *meshReader {
	return &meshReader{frameReader: frameReader{
		conn: undated{}, in: bufio.NewReader(bytes.NewReader(stream)), maxBytes: 8 << 20,
		pace: Pace{BytesPerSecond: 1},
	}}
}

func TestSmallFramesOvertakeOnlyOnACongestedLink(t *testing.T) {
	t.Parallel()
	large, second, small := frameOfSize(3<<20+5, 1), frameOfSize(1<<20, 2), frameOfSize(0, 3)
	for name, tc := range map[string]struct {
		backlog time.Duration
		mayCut  bool
		want    []outgoing
	}{
		"a fast link":        {-time.Hour, true, []outgoing{large, second, small}},
		"a congested link":   {time.Hour, true, []outgoing{small, large, second}},
		"at feature level 1": {time.Hour, false, []outgoing{large, small, second}},
	} {
		var o outbox
		o.push(large)
		o.push(second)
		parts, ended := o.take(nil, tc.mayCut)
		o.push(small)
		for len(o.frames) > 0 {
			o.backlogSince = time.Now().Add(-tc.backlog)
			var more amount
			parts, more = o.take(parts, tc.mayCut)
			ended.add(more.frames, more.bytes)
		}
		assert.Equal(t, amount{3, int64(large.size() + second.size() + small.size())}, ended, name)
		assert.Zero(t, o.waiting, name)
		reader := readerOf(slices.Concat(parts...))
		for _, want := range tc.want {
			frame, err := reader.next()
			require.NoError(t, err, name)
			assert.True(t, bytes.Equal(slices.Concat(want.head, want.body), frame), name)
		}
		_, err := reader.next()
		assert.Equal(t, io.EOF, err, name)
	}
}

func TestACongestedLinkWritesShortSlices(t *testing.T) {
	t.Parallel()
	var o outbox
	o.push(frameOfSize(1<<20, 1))
	parts, _ := o.take(nil, true)
	assert.Len(t, slices.Concat(parts...), wire.HeaderBytes+sliceBytes)
	o.backlogSince = time.Now().Add(-time.Hour)
	parts, _ = o.take(nil, true)
	assert.Len(t, slices.Concat(parts...), wire.HeaderBytes+congestedBytes)
}

func TestALargeFrameThatStillWaitsIsNotQueuedAgain(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) { // On a busy machine the first copy would become overdue.
		var o outbox
		o.push(frameOfSize(1<<20, 1))
		o.take(nil, true)
		assert.True(t, o.repeats(frameOfSize(1<<20, 1)))
		assert.False(t, o.repeats(frameOfSize(1<<20, 2)))
		for len(o.frames) > 0 {
			o.take(nil, true)
		}
		assert.False(t, o.repeats(frameOfSize(1<<20, 1)), "the first copy may have been dropped")
	})
}

func TestImpossiblePiecesAreRefused(t *testing.T) {
	t.Parallel()
	negative := pieceHeader(0, 1000)
	binary.LittleEndian.PutUint32(negative[offsetSize:], 1)
	for name, header := range map[string][]byte{
		"of a frame above the limit": pieceHeader(10, 9<<20),
		"of less than a header":      pieceHeader(10, 10),
		"longer than its frame":      pieceHeader(2000, 1000),
		"longer than a slice":        pieceHeader(sliceBytes+1, 1<<20),
		"empty":                      pieceHeader(0, 1000),
		"of a negative size":         negative,
	} {
		_, err := readerOf(append(header, make([]byte, 1<<20)...)).next()
		require.ErrorContains(t, err, "expected", name)
	}
}
