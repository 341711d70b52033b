package nodes

import (
	"path"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/sim/nodes/walread"
	"github.com/viewstamp/viewstamp/internal/storage/datadir"
	"github.com/viewstamp/viewstamp/internal/storage/superblock"
	"github.com/viewstamp/viewstamp/internal/storage/wal"
	"github.com/viewstamp/viewstamp/internal/util/u128"
)

// write changes a file of a disk behind everybody's back, without a flush.
func write(t *testing.T, p *process, name string, offset int64, content []byte) {
	t.Helper()
	p.Disk.EvictOnClose(false)
	f, err := p.Disk.Open(name)
	require.NoError(t, err)
	_, err = f.WriteAt(content, offset)
	require.NoError(t, err)
	require.NoError(t, f.Close())
}

// unchain gives a batch another one before it, in both of its headers.
func unchain(t *testing.T, p *process, b walread.Batch) {
	t.Helper()
	h := append([]byte(nil), p.Disk.Contents(b.At.Path, false)[b.At.Offset:][:walread.HeaderBytes]...)
	h[32] ^= 1
	u128.Put(h[walread.CheckedBytes:], wire.ChecksumOf(h[:walread.CheckedBytes]))
	write(t, p, b.At.Path, b.At.Offset, h)
	write(t, p, b.At.Path, b.At.Offset+b.At.Bytes-walread.HeaderBytes, h)
}

// Every check of a log and of its superblock must be able to fail: each case spoils one thing of a
// sound run.
func TestEachCheckOfALogFails(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		want  string
		spoil func(*testing.T, *simulation, *process)
	}{
		"a batch does not follow the one before": {
			want: FailBoot,
			spoil: func(t *testing.T, s *simulation, p *process) {
				unchain(t, p, p.wal.newest)
				s.check.afterRecovery(p)
			},
		},
		"what was flushed last is gone": {
			want: FailPromise,
			spoil: func(_ *testing.T, s *simulation, p *process) {
				p.wal.syncedChecksum = "of no batch here"
				s.check.afterRecovery(p)
			},
		},
		"what was cut stays": {
			want: FailBoot,
			spoil: func(t *testing.T, s *simulation, p *process) {
				at := p.wal.next
				write(t, p, at.Path, at.Offset+1024, []byte("left over"))
				s.check.checkTailErased(p, []wal.Discard{
					{File: path.Base(at.Path), Offset: at.Offset, Bytes: 9, Reason: wal.Orphaned},
				})
			},
		},
		"the superblock has one copy": {
			want: FailDurableFirst,
			spoil: func(t *testing.T, s *simulation, p *process) {
				at := path.Join(datadir.Superblock, superblock.FileB)
				require.NoError(t, p.Disk.FlipBits(at, 40, 1))
				s.check.afterRecovery(p)
			},
		},
		"a copy of the superblock is not flushed": {
			want: FailDurableFirst,
			spoil: func(t *testing.T, s *simulation, p *process) {
				at := path.Join(datadir.Superblock, superblock.FileA)
				write(t, p, at, 0, p.Disk.Contents(at, false)[:1])
				s.check.afterRecovery(p)
			},
		},
		"the log goes on, and is not flushed": {
			want: FailPromise,
			spoil: func(t *testing.T, s *simulation, p *process) {
				write(t, p, p.wal.next.Path, p.wal.next.Offset+1024, []byte("more"))
				f, err := p.Disk.Create(walread.FileName(p.wal.newest.Sequence + 1))
				require.NoError(t, err)
				require.NoError(t, f.Allocate(1024))
				s.check.readNewBatches(p)
			},
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s, p := warmedUp(t)
			s.plan.faultLimits.victims[p.ID] = false
			s.check.afterRecovery(p)
			require.Nil(t, s.result.Failure)
			tc.spoil(t, s, p)
			require.NotNil(t, s.result.Failure)
			require.Equal(t, tc.want, s.result.Failure.Kind, s.result.Failure.Text)
		})
	}
}

// An unsynced rewrite of the named snapshot passes only if the disk already has the same bytes.
func TestASnapshotMayBeRewrittenWithTheSameBytes(t *testing.T) {
	t.Parallel()
	s, p := warmedUp(t)
	s.plan.faultLimits.victims[p.ID] = false
	for p.hostOf(0).Checkpoint().Op < 2 && s.result.Failure == nil {
		p.run(p.hostOf(0), func() { p.hostOf(0).Cover() })
		s.tick()
	}
	_, name, ok := p.onlySnapshot(0)
	require.True(t, ok)
	write(t, p, name, 0, p.Disk.Contents(name, false)[:1])
	require.False(t, p.Disk.Flushed(name))
	s.check.checkSnapshots(p)
	require.Nil(t, s.result.Failure)
	write(t, p, name, 0, []byte("other"))
	s.check.checkSnapshots(p)
	require.NotNil(t, s.result.Failure)
}

// A batch whose first index has rotted is read by the one at its end.
func TestABatchIsReadByEitherIndex(t *testing.T) {
	t.Parallel()
	s, p := warmedUp(t)
	for len(p.wal.live) <= 3 {
		s.tick()
	}
	before, broken := walread.Log(p.Disk)
	require.Empty(t, broken)
	require.Greater(t, len(before), 3)
	require.NoError(t, p.Disk.FlipBits(before[1].At.Path, before[1].At.Offset+40, 1))
	after, broken := walread.Log(p.Disk)
	require.Empty(t, broken)
	require.Equal(t, before, after)
}
