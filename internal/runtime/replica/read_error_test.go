package replica_test

import (
	"strings"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/runtime/replica"
	"github.com/viewstamp/viewstamp/internal/runtime/statemachine"
	"github.com/viewstamp/viewstamp/internal/storage/memdisk"
)

func TestAReadErrorStopsABootWithItsRemedy(t *testing.T) {
	t.Parallel()
	for _, file := range []string{
		"superblock.a", "superblock.b", "wal-synced", "wal-first", ".wal", ".snap",
	} {
		c := checkpointing(t, 1)
		c.writes(c.start(), 1, 2*every)
		p := c.processes[0]
		p.kill(false)
		p.fail(syscall.EIO, func(op memdisk.Operation) bool {
			return op.Kind == memdisk.OperationRead && strings.Contains(op.Path, file)
		})
		p.boots++
		storage, err := replica.Open(p.disk, p.storageOptions())
		if err == nil {
			config := replica.Config{GroupConfig: replica.GroupConfig{ReplicaCount: 3}}
			_, err = replica.NewHost(config, storage, statemachine.NewRegister(), c, p)
		}
		require.ErrorIs(t, err, syscall.EIO, file)
		require.ErrorContains(t, err, file)
		require.ErrorContains(t, err, "replace the disk")

		p.disk.Inject(nil) // If the error ends, nothing is lost.
		p.kill(false)
		p.boot()
		require.False(t, p.hosts[0].Doubts(), file)
	}
}
