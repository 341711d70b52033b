package replica_test

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/runtime/replica"
	"github.com/viewstamp/viewstamp/internal/storage/disktest"
	"github.com/viewstamp/viewstamp/internal/storage/memdisk"
)

// A batch that somebody waits for the disk for goes there at once; one whose sync is skipped waits
// for the operating system only, and keeps the page cache.
func TestWhatIsFlushedNextGoesAroundThePageCache(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		groups []int // Odd ones are replicated.
		want   int
	}{
		"persisted":           {[]int{0}, 1},
		"replicated":          {[]int{1}, 0},
		"both are one batch":  {[]int{1, 0, 1}, 1},
		"many are one batch":  {[]int{0, 0, 2}, 1},
		"nobody, and nothing": {nil, 0},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			a := &appending{t: t, disk: memdisk.New(1), heads: make([]wire.Op, 3)}
			require.NoError(t, replica.Format(a.disk, clusterID))
			around := &disktest.Around{Disk: a.disk}
			a.open(around, 1)
			a.work()
			before := around.Writes
			for _, g := range test.groups {
				a.append(g, 10)
			}
			a.work()
			assert.Equal(t, test.want, around.Writes-before)
		})
	}
}
