package node

import (
	"syscall"
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestFreeSpaceIsCountedInFragments(t *testing.T) {
	t.Parallel()
	free, total := bytesOf(&syscall.Statfs_t{Bsize: 1 << 20, Frsize: 4096, Bavail: 1, Blocks: 2})
	assert.Equal(t, []int64{4096, 8192}, []int64{free, total})
}
