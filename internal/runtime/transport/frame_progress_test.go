package transport

import (
	"bufio"
	"net"
	"os"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// A frame has a second. Its sender needs five, and writes a piece twice a second.
func TestOnlyLargePiecesExtendTheTimeOfAFrame(t *testing.T) {
	t.Parallel()
	const pieces = 10
	for size, want := range map[int]error{progressBytes: nil, 100: os.ErrDeadlineExceeded} {
		synctest.Test(t, func(t *testing.T) {
			near, far := net.Pipe()
			sent := make(chan struct{})
			go func() {
				defer close(sent)
				for range pieces {
					time.Sleep(time.Second / 2)
					if _, err := far.Write(make([]byte, size)); err != nil {
						return
					}
				}
			}()
			r := frameReader{
				conn: near, in: bufio.NewReader(near),
				pace: Pace{Frame: time.Second, BytesPerSecond: 1 << 30},
			}
			require.NoError(t, r.expect(pieces*size, r.pace.Frame))
			_, err := r.fill(make([]byte, pieces*size))
			assert.ErrorIs(t, err, want, "pieces of %d bytes", size)
			require.NoError(t, near.Close())
			<-sent
		})
	}
}
