package wal_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/wire"
)

// The last batch holds a prepare and a state record that rots: its index is legible and says that
// the log went on. What it held is gone, so every group is in doubt, also after the next boot.
func TestALastBatchWhoseStateRecordRotsPutsAllInDoubt(t *testing.T) {
	t.Parallel()
	disk, l := fresh(t)
	store(t, l, prepare(1, 1, 317))
	store(t, l, state(2, 4, false), prepare(1, 2, 317))
	require.NoError(t, l.Close())
	flip(2*1024+260)(t, disk)
	for boot := range uint64(2) {
		l, report := open(t, disk, 2+boot)
		require.True(t, report.Untrusted(1, true), report)
		require.True(t, report.Untrusted(2, true), report)
		require.Equal(t, boot == 0, report.Damaged)
		require.NoError(t, l.Close())
	}
}

// R15: the older files went because one batch had the state records, and that batch is all that
// the log has. No batch before it says what its chain should be.
func TestALogThatLosesItsOnlyBatchIsInDoubt(t *testing.T) {
	t.Parallel()
	for name, lost := range map[string]struct{ offset, bytes int64 }{
		"its state record rots": {200, 1},
		"nothing is left of it": {0, 16 << 10},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			disk, l := fresh(t)
			store(t, l, prepare(1, 1, 14_900))
			store(t, l, state(1, 1, false))
			require.Equal(t, 1, release(t, l, map[wire.GroupID]wire.Op{1: 1}))
			require.NoError(t, l.Close())
			overwrite(t, disk, "wal/0000000000000003.wal", lost.offset, make([]byte, lost.bytes))
			for boot := range uint64(2) {
				l, report := open(t, disk, 2+boot)
				require.True(t, report.Untrusted(1, true), report)
				require.NoError(t, l.Close())
			}
		})
	}
}
