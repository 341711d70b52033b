//go:build linux

package member_test

import (
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/cmd/internal/cli/clitest"
	"github.com/viewstamp/viewstamp/internal/ports"
)

// Features that work alone have failed together: no node could join a cluster with TLS. So one test
// takes a cluster through all operations, and its seed chooses the features.

// featuresVariable names one seed to run in place of the usual ones.
const featuresVariable = "VIEWSTAMP_FEATURES"

// lastRelease is the commit with which a cluster begins if it is to be upgraded.
const lastRelease = "101d85c7"

// features are the choices of one run.
type features struct {
	// tls uses a private authority. The nodes then have no key, unless the last release needs one.
	tls bool
	// settings gives the nodes other settings than the default, and than each other.
	settings bool
	proxies  bool
	// learner keeps a member that has not started.
	learner bool
	// release begins with the last release, and keeps one of its nodes until the upgrade.
	release bool
}

// pairwise has one bit for each feature. Any two bits take all four pairs of values in these runs.
var pairwise = []uint{0b11111, 0b00000, 0b00111, 0b11001, 0b01010, 0b10100}

// featuresOf returns one of the pairwise runs for the first seeds, and a random choice after them.
func featuresOf(seed int) features {
	bits := rand.New(rand.NewPCG(uint64(seed), 0)).Uint()
	if seed >= 1 && seed <= len(pairwise) {
		bits = pairwise[seed-1]
	}
	return features{bits&1 != 0, bits&2 != 0, bits&4 != 0, bits&8 != 0, bits&16 != 0}
}

func TestTheUsualSeedsHaveEveryPairOfFeatures(t *testing.T) {
	t.Parallel()
	for a := range 5 {
		for b := range a {
			seen := map[[2]uint]bool{}
			for _, bits := range pairwise {
				seen[[2]uint{bits >> a & 1, bits >> b & 1}] = true
			}
			assert.Len(t, seen, 4, "features %d and %d", a, b)
		}
	}
}

func TestEveryPairOfFeaturesMeetsEachOperation(t *testing.T) {
	long(t)
	seeds := []int{1, 2, 3, 4, 5, 6}
	if seed, err := strconv.Atoi(os.Getenv(featuresVariable)); err == nil {
		seeds = []int{seed}
	}
	release := clitest.BuildRelease(t, lastRelease)
	for _, seed := range seeds {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			t.Parallel()
			f := featuresOf(seed)
			t.Logf("%+v", f)
			f.run(t, release)
		})
	}
}

// newCluster returns a cluster without nodes that has the features which a configuration sets.
func (f features) newCluster(t *testing.T) *cluster {
	t.Helper()
	c := newCluster(t)
	c.proxies = f.proxies
	if f.tls {
		c.useTLS()
	}
	if f.tls && !f.release {
		c.key = ""
	}
	if f.settings {
		c.settings = append(c.settings, "clients.sessions_max=16", "batches.pipeline=2",
			"mesh.keepalive=2s", "run.shards=3")
	}
	return c
}

// addLearner adds a member that never starts, and returns its mesh address.
func (c *cluster) addLearner() string {
	absent, err := ports.Free(2)
	require.NoError(c.t, err)
	c.must("member", "add", "--mesh", absent[0], "--client", absent[1], "--no-wait")
	return absent[0]
}

func (f features) run(t *testing.T, release string) {
	t.Helper()
	c := f.newCluster(t)
	if f.release {
		c.program = release
	}
	load := c.formatAll(3).startLoad(2)
	c.program = ""
	upgrade := func(nodes ...*process) {
		for _, p := range nodes {
			p.program = ""
			c.restart(p)
			load.advance()
			c.awaitReady(p)
		}
	}
	learner := ""
	if f.learner {
		learner = c.addLearner()
	}
	upgrade(c.nodes[1:]...)

	if f.settings && !f.release { // Below level 3, all nodes need the same capacity.
		c.settings = append(c.settings, "clients.sessions_max=8192")
	}
	if f.settings {
		c.settings = append(c.settings, "batches.pipeline=8", "run.shards=1", "run.tick=15ms")
	}
	c.add()
	c.replace(c.nodes[1])
	load.advance()

	upgrade(c.nodes[0])
	if f.learner && f.release { // A level needs all members.
		c.refused("start node", "level", "--enable", "3")
		c.must("member", "remove", learner)
	}
	c.eventually("level 3 is enabled", func() bool {
		exit, _, _ := c.execute(c.asRoot("level", "--enable", "3")...)
		return exit == 0
	})
	c.eventually("the cluster has an identity", func() bool { return c.list().ClusterID != "" })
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
		p.kill()
		rebuild = append(rebuild, "--from", p.dir)
	}
	for _, args := range [][]string{{"backup", "restore", "--from", backup}, rebuild} {
		next, dirs := f.newCluster(t), []string{t.TempDir(), t.TempDir()}
		next.name = restoredName(c.offline(slices.Concat(args, dirs)...))
		next.found(2, func(replica int, dir string) {
			require.NoError(t, os.CopyFS(dir, os.DirFS(dirs[replica])))
		})
		next.eventually("the cluster has an identity", func() bool { return next.list().ClusterID != "" })
		assert.NotContains(t, ids, next.list().ClusterID)
		ids = append(ids, next.list().ClusterID)
		next.add()
		load.cluster = next
		load.verify()
		for _, p := range next.nodes {
			p.kill()
		}
	}
}
