package replicate_test

import (
	"os"
	"path/filepath"
	"slices"
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/replicate"
)

// named returns a cluster that is not formatted, and whose Config.Peers have the given names.
func named(t *testing.T, names ...string) *cluster[*counter] {
	t.Helper()
	c := formatted[*counter](t, len(names))
	peers := slices.Clone(c.configs[0].Peers)
	for i, name := range names {
		peers[i] = name + "=" + peers[i]
		c.configs[i].Peers = peers
		require.NoError(t, os.RemoveAll(c.configs[i].Dir))
	}
	return c
}

func namesAt(node *replicate.Node[*counter]) (names []string) {
	for _, m := range node.Members() {
		names = append(names, m.Name)
	}
	return names
}

func TestNamesSurviveARestartAMoveAndALostDisk(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := named(t, "a", "b", "c")
		peers := slices.Clone(c.configs[0].Peers)
		for _, config := range c.configs {
			require.NoError(t, replicate.Format(config, replicate.NewCluster))
		}
		c.openAll(newCounter)
		require.Equal(t, peers, c.configs[0].Peers, "the caller's slice is unchanged")
		require.Equal(t, []string{"a", "b", "c"}, namesAt(c.nodes[0]))
		require.Equal(t, peers[1], "b="+c.self(1).Address)
		require.Equal(t, 8, c.nodes[0].Status().FeatureLevel)
		c.submit(0, "x")
		c.awaitLog(1, "the cluster has its identity")

		plain := []string{c.self(0).Address, c.self(1).Address, c.self(2).Address}
		require.NoError(t, c.nodes[1].Close())
		c.configs[1].Peers = plain
		c.open(1, newCounter)
		require.Equal(t, []string{"a", "b", "c"}, namesAt(c.nodes[1]))

		const moved = "moved.invalid:1"
		c.at[2] = moved
		require.NoError(t, c.nodes[0].MoveMember(c.ctx, 2, moved))
		require.NoError(t, c.nodes[2].Close())
		require.NoError(t, os.RemoveAll(c.configs[2].Dir))
		c.configs[2].Peers = nil
		err := replicate.Join(c.ctx, c.configs[2], "b="+moved, peers[0])
		require.ErrorContains(t, err, `has the name "c"`)
		require.NoError(t, replicate.Join(c.ctx, c.configs[2], "c="+moved, peers[0]))
		c.open(2, newCounter)
		require.Equal(t, 1, countAt(c, 2))
		require.Equal(t, []string{"a", "b", "c"}, namesAt(c.nodes[2]))
	})
}

func TestALostDiskTakesItsNameAndItsLevelFromThePeers(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := named(t, "a", "b", "c")
		for _, config := range c.configs {
			require.NoError(t, replicate.Format(config, replicate.NewCluster))
		}
		c.openAll(newCounter)
		c.submit(0, "x")
		c.awaitReady()
		require.NoError(t, c.nodes[2].Close())
		require.NoError(t, os.RemoveAll(c.configs[2].Dir))
		require.NoError(t, replicate.Format(c.configs[2], replicate.LostDisk))
		require.NoFileExists(t, c.pin(2, 8), "the peers of an unnamed cluster would adopt that level")
		c.open(2, newCounter)
		require.Equal(t, 1, countAt(c, 2))
		c.eventually(func() bool { return slices.Equal([]string{"a", "b", "c"}, namesAt(c.nodes[2])) })
	})
}

func TestARunningClusterGetsNames(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := started(t, 1, newCounter)
		node, own := c.nodes[0], c.self(0).Address
		require.ErrorIs(t, node.AddMember(c.ctx, "a b="+own), replicate.ErrRefused)
		require.Equal(t, 5, node.Status().FeatureLevel)
		require.NoError(t, node.AddMember(c.ctx, "a="+own))
		added := c.join(0, newCounter, func(a string) error { return node.AddReader(c.ctx, "b="+a) })
		require.Equal(t, []string{"a", "b"}, namesAt(c.nodes[added]))

		err := node.AddMember(c.ctx, "b=127.0.0.1:1")
		require.ErrorIs(t, err, replicate.ErrRefused)
		require.ErrorContains(t, err, "use MoveMember")
		require.ErrorIs(t, node.AddMember(c.ctx, "c="+own), replicate.ErrRefused)
	})
}

func TestRestoreGivesNewNames(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		file := filepath.Join(t.TempDir(), "backup")
		require.NoError(t, replicate.Import(&counter{Count: 7}, file))
		c := named(t, "a")
		require.NoError(t, replicate.Restore(c.configs[0], file))
		require.FileExists(t, c.pin(0, 8))
		c.open(0, newCounter)
		require.Equal(t, "8", c.submit(0, "x"))
		require.Equal(t, []string{"a"}, namesAt(c.nodes[0]))
		c.closeAll()
		_, err := replicate.Recover(c.configs[0], newCounter, file+"2")
		require.NoError(t, err)
	})
}

func TestWrongNamesInPeersAreRefused(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		err := replicate.Format(named(t, "a", "a").configs[0], replicate.NewCluster)
		require.ErrorContains(t, err, `Config.Peers[0] and [1] both have the name "a"`)
		err = replicate.Format(named(t, "a", "").configs[0], replicate.NewCluster)
		require.ErrorContains(t, err, "Config.Peers[1]: the name in")

		config := named(t, "a", "b").configs[0]
		require.NoError(t, replicate.Format(config, replicate.NewCluster))
		slices.Reverse(config.Peers)
		_, err = replicate.Open(config, newCounter)
		require.ErrorContains(t, err, `Config.Peers[0] has the name "b", but node 0 has the name "a"`)

		config = formatted[*counter](t, 1).configs[0]
		config.Peers[0] = "a=" + config.Peers[0]
		_, err = replicate.Open(config, newCounter)
		require.ErrorContains(t, err, "node 0 has no name")
	})
}

// A pod that is called c gets the volume of b, and an address that no member has.
func TestJoinRefusesTheDirectoryOfAnotherName(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := named(t, "a", "b")
		require.NoError(t, replicate.Format(c.configs[1], replicate.NewCluster))
		join := func(own string) error {
			return replicate.Join(c.ctx, c.configs[1], own, c.configs[1].Peers[0])
		}
		require.ErrorContains(t, join("c=fresh.invalid:1"), `member "b", but this node has the name "c"`)
		require.NoError(t, join("b=fresh.invalid:1"))
		require.NoError(t, join("fresh.invalid:1"))

		c = formatted[*counter](t, 2)
		require.NoError(t, join("c=fresh.invalid:1"), "the member has no name yet")
	})
}
