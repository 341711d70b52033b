package replica_test

import (
	"path"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/runtime/replica"
	"github.com/viewstamp/viewstamp/internal/storage"
	"github.com/viewstamp/viewstamp/internal/storage/memdisk"
)

// Replicas 0 and 1 commit five writes while replica 2 is down. Replica 1 is put back to before
// them, and starts a view with replica 2. Then replica 0 returns.
func TestCommittedOpsThatTheGroupHasLostAreKeptAndReported(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		later, checkpointOps int // The group writes later ops before replica 0 returns.
		executed             bool
	}{
		"the new log is shorter":                  {},
		"the new log has other ops there":         {later: 8},
		"the new log begins above them":           {later: 80},
		"the others have released them":           {later: 80, checkpointOps: 16},
		"they are executed":                       {executed: true},
		"they are executed, and lie below":        {executed: true, later: 80},
		"they are executed, and released by both": {executed: true, later: 80, checkpointOps: 16},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c := newCluster(t, vsr.PolicyPersisted, 1)
			c.config = func(config *replica.Config) { config.CheckpointOps = tc.checkpointOps }
			log := c.logged()
			c.boot()
			witness, restored := c.processes[0], c.processes[1]
			session := c.register(0)
			c.processes[2].kill(false)
			older := copyOf(t, restored.disk)
			for i := 1; i <= 5; i++ {
				require.Zero(t, c.request(write(0, session, i, 1, uint64(i))).Status)
			}
			for tc.executed && !witness.hosts[0].Cover() {
				c.ticks(1)
			}
			c.ticks(1)
			witness.kill(false)
			restored.kill(false)
			restored.disk, c.sent = older, nil
			restored.boot()
			c.processes[2].boot()
			c.primary(0)
			for i := 1; i <= tc.later; i++ {
				require.Zero(t, c.request(write(0, session, i, 1, uint64(1000+i))).Status)
			}
			require.NotContains(t, log.String(), "ERROR")

			for range 2 { // The record of the loss outlives a restart.
				witness.boot()
				c.ticks(300)
				require.Contains(t, log.String(), "acknowledged writes are lost")
				require.Equal(t, tc.executed, witness.hosts[0].Progress().Halted)
				if tc.executed {
					require.Contains(t, witness.storage.SetAside(), "set-aside/group-0.halted")
					require.Equal(t, uint64(5), witness.value(1))
					require.Contains(t, log.String(), "may have the only copy of those writes, so keep it")
					require.NotContains(t, log.String(), "--replace")
				} else {
					require.Equal(t, []string{"set-aside/group-0-view-0-op-5.prepares"},
						witness.storage.SetAside())
					requireFrames(t, witness.disk.Contents(witness.storage.SetAside()[0], true), session)
					require.Equal(t, restored.value(1), witness.value(1), "it follows the group")
				}
				witness.kill(true)
			}
		})
	}
}

// A backup has executed a write. The primary of a later view then offers it the empty log.
func TestAWorkingReplicaHaltsOnlyIfAViewWithoutItsOpsKeepsRunning(t *testing.T) {
	t.Parallel()
	for _, running := range []bool{false, true} {
		c := newCluster(t, vsr.PolicyPersisted, 1)
		c.logged()
		request := write(0, c.start(), 1, 1, 1)
		require.Zero(t, c.request(request).Status)
		c.ticks(100)
		backup := c.processes[2].hosts[0]
		for offers := range 10 {
			if running {
				backup.Receive(&wire.Commit{Cluster: clusterID, View: 1, Replica: 1})
			}
			backup.Receive(&wire.StartView{Cluster: clusterID, View: 1, Replica: 1})
			c.ticks(10)
			require.Equal(t, running && offers >= 3, backup.Progress().Halted, "offer %d", offers)
		}
	}
}

// requireFrames checks that a file ends with the prepares of the five writes.
func requireFrames(t *testing.T, content []byte, session wire.SessionNumber) {
	t.Helper()
	for i := 5; i >= 1; i-- {
		body := write(0, session, i, 1, uint64(i)).Body
		at := len(content) - wire.HeaderBytes - len(body)
		require.GreaterOrEqual(t, at, 0)
		m, err := wire.Decode(content[at:])
		require.NoError(t, err)
		require.Equal(t, body, m.(*wire.Prepare).Body)
		content = content[:at]
	}
}

// copyOf returns a backup of a disk that has a superblock and a log.
func copyOf(t *testing.T, disk *memdisk.Disk) *memdisk.Disk {
	t.Helper()
	backup := memdisk.New(99)
	for _, directory := range []string{".", "wal"} {
		for _, name := range must(disk.List(directory)) {
			name = path.Join(directory, name)
			require.NoError(t, storage.WriteFile(backup, name, disk.Contents(name, false)))
			require.NoError(t, backup.SyncDir(directory))
		}
	}
	return backup
}
