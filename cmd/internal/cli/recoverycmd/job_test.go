package recoverycmd_test

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// kubectlStub runs the command of "kubectl exec" in the local folder of the pod's volume. Every
// other command succeeds.
const kubectlStub = `#!/bin/sh
case $1 in
exec) cd "$VOLUMES_ROOT/${3##*-}" && shift 4 && exec "$@" ;;
apply) cat >/dev/null ;;
esac
`

// stoppedOnVolumes returns a cluster with the stream s whose nodes have stopped, and the folder
// that has their volumes.
func stoppedOnVolumes(t *testing.T) (c *cluster, volumes string) {
	t.Helper()
	c = startCluster(t, drill(t))
	volumes = c.snapshotVolumes()
	c.killAll()
	return c, volumes
}

func glob(t *testing.T, parts ...string) []string {
	t.Helper()
	found, err := filepath.Glob(filepath.Join(parts...))
	require.NoError(t, err)
	return found
}

func TestTheJobThatRebuildsMayBeRunAgainAfterEachFailure(t *testing.T) {
	c, volumes := stoppedOnVolumes(t)
	first := filepath.Join(volumes, "0")
	require.NoError(t, os.MkdirAll(filepath.Join(first, "rebuilt.partial", "wal"), 0o700))
	for _, file := range glob(t, dataOn(volumes, 2), "superblock*") {
		require.NoError(t, os.WriteFile(file, []byte("corrupt"), 0o600))
	}
	log, status := c.tryJob("rebuild.yaml", "/volumes", volumes)
	require.NotZero(t, status, log)
	assert.Len(t, glob(t, volumes, "*", "data"), 3, "a failed run moves nothing")

	report := c.runJob("rebuild.yaml", "/volumes", volumes, "VOLUMES=0 1")
	require.Contains(t, report, "cluster.name")
	output := digest(t, dataOn(volumes, 0))
	assert.Equal(t, report, c.runJob("rebuild.yaml", "/volumes", volumes), "after a finished run")

	// The run has ended between two moves.
	require.NoError(t, os.Rename(dataOn(volumes, 0), filepath.Join(first, "rebuilt")))
	require.NoError(t, os.Rename(glob(t, volumes, "1", "data-before-*")[0], dataOn(volumes, 1)))
	assert.Equal(t, report, c.runJob("rebuild.yaml", "/volumes", volumes))
	assert.Equal(t, output, digest(t, dataOn(volumes, 0)))
	assert.Len(t, glob(t, volumes, "*", "data"), 1)
	assert.Len(t, glob(t, volumes, "*", "data-before-*"), 3)
}

func TestTheJobRebuildsFromVolumesThatWereGathered(t *testing.T) {
	c, volumes := stoppedOnVolumes(t)
	mounted := t.TempDir()
	require.NoError(t, os.Symlink(filepath.Join(volumes, "0"), filepath.Join(mounted, "0")))
	log, status := c.tryJob("rebuild.yaml", "/volumes", mounted)
	require.NotZero(t, status)
	assert.Contains(t, log, "volume 1 is not mounted")

	bin := t.TempDir()
	require.NoError(t, os.WriteFile(filepath.Join(bin, "kubectl"), []byte(kubectlStub), 0o700))
	script, err := filepath.Abs(filepath.Join(root, "examples/deploy/kubernetes/gather.sh"))
	require.NoError(t, err)
	env := []string{"PATH=" + bin + ":" + os.Getenv("PATH"), "VOLUMES_ROOT=" + volumes}
	for range 2 {
		log, status = c.runAs(env, script, "1", "2")
		require.Zero(t, status, log)
	}
	assert.Contains(t, c.runJob("rebuild.yaml", "/volumes", mounted), "0/gathered/2/data")
	assert.Len(t, glob(t, volumes, "*", "data"), 1)
	assert.Len(t, glob(t, volumes, "*", "data-before-*"), 3)
}
