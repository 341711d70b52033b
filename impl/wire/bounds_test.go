package wire

import (
	"math"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// A body that fits a prepare must fit the repair of it, or the op could be lost for good.
func TestLargestPrepareCanBeRepaired(t *testing.T) {
	t.Parallel()
	p := samplePrepare(21, "")
	p.Body = make([]byte, MaxBodyBytes)
	p.Seal()
	frame := Encode(&RepairPrepare{
		Cluster: sampleCluster, Group: sampleGroup, View: 6, Replica: 2, Prepare: p,
	})
	require.Len(t, frame, MaxFrameBytes)
	m, err := Decode(frame)
	require.NoError(t, err)
	assert.Equal(t, p.Header.ID(), m.(*RepairPrepare).Prepare.Header.ID())

	over := append(frame[HeaderBytes:], 0) // the prepare alone, a byte longer
	putU32(over, offsetSize, uint32(len(over)))
	seal(over)
	_, err = Decode(over)
	assert.Equal(t, ReasonSize, requireRefused(t, err).Reason)

	copy(over, sampleFrame(CommandRequest)[:HeaderBytes])
	putU32(over, offsetSize, uint32(len(over)))
	clear(over[:offsetCluster])
	_, err = Decode(over)
	assert.Equal(t, ReasonSize, requireRefused(t, err).Reason)
}

// A stream must know where a frame ends before it can have read it, and must not be talked
// into waiting for 4 GiB.
func TestFrameSizeIsBounded(t *testing.T) {
	t.Parallel()
	header := sampleFrame(CommandCommit)
	for size, want := range map[uint32]Reason{
		255: ReasonSize, MaxFrameBytes + 1: ReasonSize, math.MaxUint32: ReasonSize,
	} {
		putU32(header, offsetSize, size)
		got, err := FrameSize(header)
		assert.Equal(t, want, requireRefused(t, err).Reason, size)
		assert.Zero(t, got)
	}
	for _, size := range []uint32{256, 257, MaxFrameBytes} {
		putU32(header, offsetSize, size)
		got, err := FrameSize(header)
		require.NoError(t, err)
		assert.Equal(t, int(size), got)
	}
	_, err := FrameSize(header[:HeaderBytes-1])
	assert.Equal(t, ReasonShort, requireRefused(t, err).Reason)
}

func TestEncodePanicsOnWhatHasNoFrame(t *testing.T) {
	t.Parallel()
	huge := make([]byte, MaxBodyBytes+1)
	unsealed := samplePrepare(21, "hello")
	unsealed.Body = nil
	headers := sampleHeaders(20, 21)
	for name, tc := range map[string]struct {
		run  func()
		want string
	}{
		"a request beyond the limit": {
			func() { Encode(&Request{Body: huge}) }, "encode request: body of 67108353 bytes",
		},
		"a reply beyond the limit": {
			func() { Encode(&Reply{Body: make([]byte, MaxFrameBytes)}) }, "encode reply: frame of",
		},
		"a prepare beyond the limit": {
			func() { (&Prepare{Body: huge}).Seal() }, "seal prepare 0: body of 67108353 bytes",
		},
		"a prepare that was changed": {
			func() { Encode(&unsealed) }, "prepare 21: not sealed: size 261, body of 0 bytes",
		},
		"a repair of an unsealed prepare": {
			func() { Encode(&RepairPrepare{}) }, "encode prepare 0: not sealed",
		},
		"a vote without bits": {
			func() { Encode(&DoViewChange{Headers: headers}) }, "2 headers, 0 present bits",
		},
		"a vote with bits of another log": {
			func() {
				Encode(&DoViewChange{Headers: headers, Present: NewBits(2), Nack: NewBits(3)})
			}, "2 headers, 2 present bits, 3 nack bits, 0 faulty bits",
		},
		"a question without checksums": {
			func() { Encode(&RequestPrepares{FromOp: 1, ToOp: 2}) }, "ops 1 to 2, 0 wanted",
		},
		"a question about no op": {
			func() { Encode(&RequestPrepares{}) }, "ops 0 to 0, 0 wanted",
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			defer func() {
				text, ok := recover().(string)
				require.True(t, ok, "no panic")
				assert.Contains(t, text, tc.want)
			}()
			tc.run()
		})
	}
}
