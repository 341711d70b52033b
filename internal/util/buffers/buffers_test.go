package buffers_test

import (
	"bytes"
	"runtime"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/viewstamp/viewstamp/internal/util/buffers"
)

func TestABufferIsEmptyAndNeitherTooSmallNorFarTooLarge(t *testing.T) {
	t.Parallel()
	for _, n := range []int{0, 100, 1 << 20, 40 << 10, 41 << 10, 4 << 20, 3 << 20, 100} {
		b := buffers.Get(n)
		assert.Empty(t, b)
		assert.GreaterOrEqual(t, cap(b), n)
		assert.LessOrEqual(t, cap(b), 2*n)
		buffers.Put(b[:n])
	}
}

func TestNewMemoryIsEmptyAndItsOwn(t *testing.T) {
	t.Parallel()
	for _, n := range []int{0, 100, 32 << 10, 250_001} {
		first, second := buffers.New(n), buffers.New(n)
		assert.Empty(t, first)
		assert.Equal(t, n, cap(first))
		first = append(first, bytes.Repeat([]byte{1}, n)...)
		second = append(second, bytes.Repeat([]byte{2}, n)...)
		runtime.GC()
		assert.Equal(t, n, bytes.Count(first, []byte{1}))
		assert.Equal(t, n, bytes.Count(second, []byte{2}))
	}
}
