//go:build linux

package membercmd_test

import (
	"fmt"
	"os"
	"slices"
	"syscall"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/harness/spawn"
)

// These tests let ordinary events happen to the machines and volumes of real processes.

// snapshot copies the directory of a running node, as a hypervisor would.
func (c *cluster) snapshot(p *process) string {
	copied := c.t.TempDir()
	p.Signal(syscall.SIGSTOP)
	spawn.Eventually(c.t, "the directory holds still", func() bool {
		return os.RemoveAll(copied) == nil && os.CopyFS(copied, os.DirFS(p.dir)) == nil
	})
	p.Signal(syscall.SIGCONT)
	return copied
}

// revert starts a node on a copy of a snapshot.
func (c *cluster) revert(p *process, snapshot string) {
	c.wipe(p)
	require.NoError(c.t, os.CopyFS(p.dir, os.DirFS(snapshot)))
	c.start(p)
}

func TestANodeThatIsRevertedToItsTimeAloneCatchesUp(t *testing.T) {
	t.Parallel()
	c := newCluster(t).format()
	founder := c.nodes[0]
	load := c.startLoad(2)
	load.advance()
	alone := c.snapshot(founder)
	c.add()
	c.add()
	c.ready()
	load.advance()

	c.revert(founder, alone)
	load.advance()
	c.ready()
	c.nodes[1].Kill() // The reverted node is now needed for each quorum.
	load.advance()
	c.start(c.nodes[1])
	c.ready()
	load.verify()
}

func TestARemovedMachineThatIsFormattedAsAFounderStops(t *testing.T) {
	t.Parallel()
	c := newCluster(t).formatAll(3)
	c.ready()
	removed := c.nodes[0]
	c.must("member", "remove", removed.Mesh)
	require.Zero(t, removed.Wait())
	c.forget(removed)

	c.wipe(removed)
	removed.ClearLog()
	c.formatAs(0, 3, removed.dir)
	c.start(removed)
	assert.Zero(t, removed.Wait())
	assert.Contains(t, removed.Log(), "has been removed from the cluster")
	c.ready()
}

func TestJoinedNodesRefuseEachOthersVolumes(t *testing.T) {
	t.Parallel()
	c := grown(t)
	joined := slices.Clone(c.nodes[1:])
	swap := func() {
		for _, p := range joined {
			p.Kill()
		}
		joined[0].dir, joined[1].dir = joined[1].dir, joined[0].dir
		for _, p := range joined {
			c.start(p)
		}
	}
	swap()
	for i, p := range joined {
		assert.Equal(t, 1, p.Wait())
		assert.Contains(t, p.Log(), fmt.Sprintf("belongs to node %d at %s", 2-i, joined[1-i].Mesh))
	}
	swap()
	c.ready()
}
