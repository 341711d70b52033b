//go:build linux

package membercmd_test

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/cmd/internal/cli/clitest"
	"github.com/viewstamp/viewstamp/internal/broker/metadata"
	"github.com/viewstamp/viewstamp/internal/harness/meshtest"
	"github.com/viewstamp/viewstamp/internal/harness/spawn"
	"github.com/viewstamp/viewstamp/internal/util/longtest"
)

// featuresVariable names one seed to run in place of the usual ones.
const featuresVariable = "VIEWSTAMP_FEATURES"

// features takes a cluster with some features through all operations.
type features struct{ meshtest.Features }

func TestEveryPairOfFeaturesMeetsEachOperation(t *testing.T) {
	longtest.Skip(t)
	first, last := 1, meshtest.PairwiseSeeds
	if seed, err := strconv.Atoi(os.Getenv(featuresVariable)); err == nil {
		first, last = seed, seed
	}
	release := clitest.BuildRelease(t, meshtest.LastRelease)
	for seed := first; seed <= last; seed++ {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			t.Parallel()
			f := features{meshtest.FeaturesOf(seed)}
			t.Logf("%+v", f)
			f.run(t, release)
		})
	}
}

// newCluster returns a cluster without nodes that has the features which a configuration sets.
func (f features) newCluster(t *testing.T) *cluster {
	t.Helper()
	c := newCluster(t)
	c.proxies = f.Proxies
	if f.TLS {
		c.useTLS()
	}
	if !f.HasKey() {
		c.key = ""
	}
	c.settings = append(c.settings, f.FounderSettings()...)
	return c
}

// addLearner adds a member that never starts, and returns its mesh address.
func (c *cluster) addLearner() string {
	absent := c.freeAddresses(2)
	c.must("member", "add", "--mesh", absent[0], "--client", absent[1], "--no-wait")
	return absent[0]
}

func (f features) run(t *testing.T, release string) {
	t.Helper()
	c := f.newCluster(t)
	if f.Release {
		c.program = release
	}
	load := c.formatAll(3).startLoad(2)
	c.program = ""
	upgrade := func(nodes ...*process) {
		for _, p := range nodes {
			p.program = ""
			c.restart(p)
			load.advance()
			spawn.AwaitReady(c.t, p.admin)
		}
	}
	learner := ""
	if f.Learner {
		learner = c.addLearner()
	}
	upgrade(c.nodes[1:]...)

	c.settings = append(c.settings[:len(c.settings)-len(f.FounderSettings())], f.JoinerSettings()...)
	c.add()
	c.replace(c.nodes[1])
	load.advance()

	upgrade(c.nodes[0])
	highest := fmt.Sprint(metadata.LevelMax())
	raisesLevel := f.Release && metadata.LevelMax() > meshtest.LastLevel
	if f.Learner && raisesLevel { // A level needs all members.
		c.refused("start node", "level", "--enable", highest)
		c.must("member", "remove", learner)
	}
	spawn.Eventually(c.t, "the highest level is enabled", func() bool {
		exit, _, _ := c.execute(c.asRoot("level", "--enable", highest)...)
		return exit == 0
	})
	c.awaitIdentity()
	load.advance()
	load.verify()
	f.recover(t, c, load)
}

// recover makes a new cluster from a backup, and another from the stopped directories.
func (f features) recover(t *testing.T, c *cluster, load *load) {
	t.Helper()
	backup, ids := filepath.Join(c.home, "backup"), []string{c.list().ClusterID}
	c.must("backup", "create", backup)
	assert.Contains(t, c.offline("backup", "verify", backup), ids[0])
	rebuild := []string{"rebuild", "--yes"}
	for _, p := range c.nodes {
		p.Kill()
		rebuild = append(rebuild, "--from", p.dir)
	}
	for _, args := range [][]string{{"backup", "restore", "--from", backup}, rebuild} {
		next, dirs := f.newCluster(t), []string{t.TempDir(), t.TempDir()}
		next.name = restoredName(c.offline(slices.Concat(args, dirs)...))
		next.found(2, func(replica int, dir string) {
			require.NoError(t, os.CopyFS(dir, os.DirFS(dirs[replica])))
		})
		next.awaitIdentity()
		assert.NotContains(t, ids, next.list().ClusterID)
		ids = append(ids, next.list().ClusterID)
		next.add()
		load.cluster = next
		load.verify()
		next.killAll()
	}
}
