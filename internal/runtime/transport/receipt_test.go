package transport

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/viewstamp/viewstamp/impl/wire"
)

func chunkAt(offset uint64) outgoing {
	head, body := wire.EncodeParts(&wire.CheckpointChunk{Offset: offset, Data: make([]byte, 2000)})
	return outgoing{head, body}
}

func TestAFrameIsNotQueuedAgainBeforeItsReceipt(t *testing.T) {
	t.Parallel()
	o := outbox{}
	o.push(chunkAt(1))
	o.push(frameOfSize(0, 1)) // It is too small for a receipt.
	o.push(chunkAt(2))
	o.take(nil, true)
	assert.True(t, o.repeats(chunkAt(1)))
	assert.False(t, o.repeats(chunkAt(3)))
	o.unconfirmed.confirm(1)
	assert.False(t, o.repeats(chunkAt(1)), "the peer may have dropped it")
	assert.True(t, o.repeats(chunkAt(2)))
	o.unconfirmed.confirm(200)
	assert.False(t, o.repeats(chunkAt(2)))
}

func TestAReplyThatHasJustLeftIsQueuedAgain(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		o := outbox{}
		o.push(frameOfSize(2000, 1))
		o.take(nil, true)
		assert.False(t, o.repeats(frameOfSize(2000, 1)))
		time.Sleep(3 * receiptPause)
		assert.True(t, o.repeats(frameOfSize(2000, 1)))
	})
}

func TestOnlyManyLateBytesAreABacklog(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		for frames, lags := range map[int]bool{0: false, 1: false, 3: false, 5: true, 100: true} {
			o := outbox{}
			for range frames {
				o.push(frameOfSize(2000, 1))
				o.take(nil, true)
			}
			assert.False(t, o.unconfirmed.lags(), "%d frames have just left", frames)
			time.Sleep(3 * receiptPause)
			assert.Equal(t, lags, o.unconfirmed.lags(), "%d frames", frames)
		}
	})
}

func TestPulsesCountEveryFrameThatNeedsAReceipt(t *testing.T) {
	t.Parallel()
	for _, frames := range []int{0, 1, 254, 255, 256, 1000} {
		var p pulses
		for range frames {
			p.count(confirmedBytes)
			p.count(confirmedBytes + 1)
		}
		sum := 0
		for _, pulse := range p.next() {
			sum += int(pulse)
		}
		assert.Equal(t, frames, sum)
		assert.Equal(t, []byte{0}, p.next())
	}
}
