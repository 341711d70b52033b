package recoverycmd_test

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/viewstamp/viewstamp/cmd/internal/cli/clitest"
	"github.com/viewstamp/viewstamp/internal/harness/meshtest"
)

// The last release and this build serve together under load, up and back down. No send fails.
func TestRollingUpgradeAndDowngrade(t *testing.T) {
	next := drill(t)
	old := clitest.BuildRelease(t, meshtest.LastRelease)
	c := startCluster(t, old)
	load := c.startLoad()
	roll := func(program string, nodes ...int) {
		for _, i := range nodes {
			c.nodes[i].Stop()
			load.advance(5)
			c.start(i, program)
			c.ready()
			load.advance(5)
		}
	}
	roll(next, 0, 1)
	c.must("client", "stream", "create", "mixed", "--address", c.clients[0])
	roll(next, 2)
	c.must("client", "stream", "create", "upgraded", "--address", c.clients[1])
	roll(old, 2, 1, 0)
	roll(next, 0, 1, 2)
	for _, address := range c.clients {
		list := c.must("client", "stream", "list", "--address", address)
		assert.Contains(t, list, "mixed")
		assert.Contains(t, list, "upgraded")
	}
	c.refused("cannot be lowered", "level", "--enable", "1")
	load.stop()
	c.holds(load.acknowledged())
}

// Node 0 has the last release. A copy of either release heals from the reports of the other.
func TestACopyHealsWhileTheClusterHasTwoReleases(t *testing.T) {
	next := drill(t)
	old := clitest.BuildRelease(t, meshtest.LastRelease)
	c := startCluster(t, old)
	volumes := c.snapshotVolumes()
	for _, i := range []int{1, 2} {
		c.nodes[i].Stop()
		c.start(i, next)
		c.ready()
	}
	load := c.startLoad()
	for i, program := range []string{old, next} {
		load.advance(5)
		c.nodes[i].Stop()
		c.dirs[i] = dataOn(volumes, i)
		c.must("declare-copy", c.dirs[i])
		c.start(i, program)
		c.awaitLog(i, "the old copy is repaired")
		c.ready()
	}
	load.stop()
	c.holds(load.acknowledged())
}
