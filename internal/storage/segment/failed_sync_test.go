package segment_test

import (
	"errors"
	"testing"

	"github.com/stretchr/testify/require"
	"go.uber.org/multierr"

	"github.com/viewstamp/viewstamp/internal/storage/memdisk"
	"github.com/viewstamp/viewstamp/internal/storage/segment"
)

// A failed sync can lose the file's size, while the page cache keeps it. The next process
// overwrites the same bytes, which does not change the size again.
func TestBatchesWrittenAgainAfterAFailedSyncSurviveAPowerLoss(t *testing.T) {
	t.Parallel()
	appendAndSync := func(l *segment.Log) error {
		b := batch(l, 3000)
		return multierr.Combine(l.Append(b), l.Sync())
	}
	for seed := range uint64(16) {
		disk := memdisk.New(seed)
		boot := func() *segment.Store {
			store := segment.NewStore(disk, config)
			store.Keep = true
			require.NoError(t, store.Open(segment.Layout{}))
			return store
		}
		first := boot()
		disk.Inject(func(op memdisk.Operation) *memdisk.Fault {
			if op.Kind == memdisk.OperationSync {
				return &memdisk.Fault{Err: errors.New("write-back failed")}
			}
			return nil
		})
		require.Error(t, first.Update(appendAndSync))
		disk.Inject(nil)
		disk.Kill()

		second := boot()
		require.NoError(t, second.Update(appendAndSync))
		disk.PowerLoss(memdisk.Nothing)
		require.NoError(t, segment.Check(disk, config, second.View().Mark()), "seed %d", seed)
	}
}
