package recoverycmd_test

import (
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/harness/spawn"
	"github.com/viewstamp/viewstamp/internal/runtime/ages"
	"github.com/viewstamp/viewstamp/internal/util/ports"
)

// These tests do only what "viewstamp status" says. The drills of a lost op, of lost WAL files and
// of two histories check its verdict beside their own steps.

type step struct {
	Action        string
	Nodes, Others []int
}

type verdict struct {
	Next   step
	IfGone step `json:"if_gone"`
}

// awaitVerdict returns the first verdict with an action. Until then, status may only ask to wait
// for nodes, or to start those that are booting.
func (c *cluster) awaitVerdict(action string) (v verdict) {
	c.t.Helper()
	spawn.Eventually(c.t, "status says "+action, func() bool {
		out, _ := c.run(append([]string{"status", "--json"}, c.admins...)...)
		var report struct{ Verdict verdict }
		require.NoError(c.t, json.NewDecoder(strings.NewReader(out)).Decode(&report), out)
		v = report.Verdict
		// A node of a busy computer may be degraded for a while, which calls for "resolve".
		require.Contains(c.t, []string{action, "wait", "start", "ask", "resolve"}, v.Next.Action, out)
		return v.Next.Action == action
	})
	return v
}

// rebuildFrom stops the nodes, and returns a new cluster from the directories of some.
func (c *cluster) rebuildFrom(nodes []int) (rebuilt *cluster, report string) {
	c.t.Helper()
	c.killAll()
	rebuilt = newCluster(c.t, c.program, "second")
	args := append([]string{"rebuild", "--yes"}, rebuilt.dirs...)
	for _, i := range nodes {
		args = append(args, "--from", c.dirs[i])
	}
	report = rebuilt.must(args...)
	rebuilt.adopt(report)
	return rebuilt, report
}

func (c *cluster) replaceDirectory(i int) {
	c.t.Helper()
	c.nodes[i].Kill()
	require.NoError(c.t, os.Rename(c.dirs[i], c.t.TempDir()+"/old"))
	c.format(i, "--replace")
	c.start(i, c.program)
}

func TestStatusLeadsFromOneLostDiskToAReadyCluster(t *testing.T) {
	c := startCluster(t, drill(t))
	load := c.startLoad()
	load.stop()
	c.nodes[1].Kill()
	v := c.awaitVerdict("start")
	assert.Equal(t, verdict{step{"start", []int{1}, nil}, step{"replace", []int{1}, nil}}, v)

	require.NoError(t, os.RemoveAll(c.dirs[1]))
	c.format(1) // The operator forgets --replace.
	c.start(1, c.program)
	assert.Equal(t, []int{1}, c.awaitVerdict("replace").Next.Nodes)

	c.replaceDirectory(1)
	c.awaitVerdict("nothing")
	c.holds(load.acknowledged())
}

func TestStatusLeadsFromTwoReplacedDisksToARebuild(t *testing.T) {
	c := startCluster(t, drill(t))
	c.nodes[1].Stop() // So node 2 is in every quorum, and has all that is acknowledged.
	load := c.startLoad()
	load.stop()
	c.nodes[2].Stop()
	c.replaceDirectory(0)
	c.replaceDirectory(1)
	spawn.Eventually(t, "the replaced nodes answer", func() bool {
		return slices.Equal([]int{2}, c.awaitVerdict("start").Next.Nodes)
	})
	c.start(2, c.program)
	v := c.awaitVerdict("rebuild")
	require.Equal(t, []int{2}, v.Next.Nodes)

	rebuilt, report := c.rebuildFrom(v.Next.Nodes)
	assert.Contains(t, report, "MAY BE LOST")
	rebuilt.awaitVerdict("nothing")
	rebuilt.holds(load.acknowledged())
}

func TestStatusLeadsToTheMoveOfANodeAtANewAddress(t *testing.T) {
	c := startCluster(t, drill(t))
	load := c.startLoad()
	load.stop()
	c.nodes[2].Stop()
	free, err := ports.Free(1)
	require.NoError(t, err)
	c.mesh = append(slices.Clone(c.mesh[:2]), free[0])
	assert.Contains(t, c.must("serve", "--check", "--config", c.config(2)), "viewstamp member address")
	c.start(2, c.program)
	assert.Equal(t, []int{2}, c.awaitVerdict("move").Next.Nodes)

	c.must("member", "address", "2", "--mesh", free[0], "--address", c.clients[0])
	spawn.AwaitReady(t, c.admins[2])
	c.awaitVerdict("nothing")
	c.holds(load.acknowledged())
}

// Two undeclared copies go on, and no node has evidence against them. Node 2 has executed an op
// that they have lost.
func TestStatusLeadsFromAHaltedNodeToAReadyClusterAndReportsTheLoss(t *testing.T) {
	c := startCluster(t, drill(t))
	volumes := c.snapshotVolumes()
	c.must("client", "stream", "create", "lost", "--address", c.clients[2])
	c.must("client", "stream", "list", "--address", c.clients[2]) // Node 2 has then executed the op.
	c.nodes[2].Stop()
	c.killAll()
	require.NoError(t, os.RemoveAll(filepath.Join(c.dirs[2], ages.Path)))
	c.dirs[0], c.dirs[1] = dataOn(volumes, 0), dataOn(volumes, 1)
	for range 3 { // The copies pass the view of node 2.
		c.killAll()
		c.start(0, c.program)
		c.start(1, c.program)
		c.ready()
	}
	load := c.startLoad()
	load.stop()
	c.start(2, c.program)
	assert.Equal(t, []int{2}, c.awaitVerdict("replace").Next.Nodes)
	c.refused("acknowledged writes were lost", append([]string{"status"}, c.admins...)...)

	c.replaceDirectory(2)
	c.awaitVerdict("nothing")
	c.holds(load.acknowledged())
}

func TestStatusLeadsFromTheLossOfAllDisksToARestore(t *testing.T) {
	c := startCluster(t, drill(t))
	load := c.startLoad()
	load.stop()
	c.must("backup", "create", "monday.backup")
	c.killAll()
	assert.Equal(t, "restore", c.awaitVerdict("start").IfGone.Action)
	for i := range 3 {
		c.replaceDirectory(i)
	}
	c.awaitVerdict("restore")

	c.killAll()
	restored := newCluster(t, c.program, "second")
	restored.adopt(c.must(append([]string{"backup", "restore", "--from", "monday.backup"},
		restored.dirs...)...))
	restored.awaitVerdict("nothing")
	restored.holds(load.acknowledged())
}
