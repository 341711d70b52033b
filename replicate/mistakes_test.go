package replicate_test

import (
	"context"
	"crypto/tls"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/harness/meshtest"
	"github.com/viewstamp/viewstamp/internal/members"
	"github.com/viewstamp/viewstamp/internal/runtime/process"
	"github.com/viewstamp/viewstamp/internal/util/longtest"
	"github.com/viewstamp/viewstamp/internal/util/ports"
	"github.com/viewstamp/viewstamp/replicate"
)

// These tests make the ordinary mistakes of an operator.

// formatAgain stops a node and formats its directory as at the installation.
func formatAgain(c *cluster[*counter], i int) {
	c.t.Helper()
	_ = c.nodes[i].Close() // It may have been removed.
	require.NoError(c.t, os.RemoveAll(c.configs[i].Dir))
	require.NoError(c.t, replicate.Format(c.configs[i], replicate.NewCluster))
}

// refusedJoin returns the error with which Join refuses the directory of node 0. It asks again
// while Join accepts, because Join takes a peer that answers late for one that is down.
func refusedJoin(c *cluster[*counter], via string) (err error) {
	c.t.Helper()
	require.Eventually(c.t, func() bool {
		err = replicate.Join(c.ctx, c.configs[0], c.configs[0].Peers[0], via)
		return err != nil
	}, patience, 20*time.Millisecond, "Join accepts the directory")
	return err
}

func TestAMachineOfAnEarlierClusterDisturbsNoNode(t *testing.T) {
	t.Parallel()
	longtest.Skip(t)
	synctest.Test(t, func(t *testing.T) {
		c := started(t, 3, newCounter)
		c.submit(0, "old")
		c.join(1, newCounter, func(a string) error { return c.nodes[1].ReplaceMember(c.ctx, 0, a) })
		for i := range 3 {
			formatAgain(c, i)
		}
		c.open(1, newCounter)
		c.awaitLog(1, "the peer is not of this node's cluster")
		c.open(0, newCounter)
		c.open(2, newCounter)
		for i := range 3 {
			c.submit(i, "new")
			assert.Len(t, c.nodes[i].Members(), 3)
		}
		assert.Equal(t, 3, countAt(c, 0))
	})
}

func TestAFounderThatIsFormattedAgainFoundsNoSecondCluster(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := formatted[*counter](t, 1)
		c.configs[0].Key = []byte("key")
		c.open(0, newCounter)
		c.add(newCounter)
		formatAgain(c, 0)
		for range 2 {
			_, err := replicate.Open(c.listening(0), newCounter)
			require.ErrorContains(t, err, "expects a member at this node's address")
		}
	})
}

func TestJoinWaitsWhileTheMemberAtItsAddressRuns(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := started(t, 3, newCounter)
		c.awaitReady()
		c.submit(2, "")
		copied, peers := c.configs[0], c.configs[0].Peers
		copied.Dir = t.TempDir()
		ctx, cancel := context.WithCancel(c.ctx)
		go func() { c.awaitLog(0, "keeps its place"); cancel() }()
		require.ErrorIs(t, replicate.Join(ctx, copied, peers[2], peers...), context.Canceled)
		assert.NoFileExists(t, filepath.Join(copied.Dir, "superblock.a"))
	})
}

// A node was first tried out as a cluster of one, under the same name.
func TestJoinRefusesTheDirectoryOfAnotherClusterOnSockets(t *testing.T) {
	t.Parallel()
	actual, trial := startedOnSockets(t, 1, newCounter), startedOnSockets(t, 1, newCounter)
	for _, c := range []*cluster[*counter]{actual, trial} {
		c.awaitLog(0, "the cluster has its identity")
	}
	config, own := trial.configs[0], trial.configs[0].Peers[0]
	via := actual.configs[0].Peers[0]
	require.NoError(t, replicate.Join(trial.ctx, config, own, via, own), "one answer is its own")
	trial.closeAll()
	require.ErrorContains(t, refusedJoin(trial, via), "belongs to another cluster")
	actual.closeAll()
	require.NoError(t, replicate.Join(trial.ctx, config, own, via), "all peers are down")
}

// The sole node could be the founder of the larger cluster, formatted again after a lost disk.
func TestASmallerClusterOfTheSameNameRefusesNobodyOnSockets(t *testing.T) {
	t.Parallel()
	sole, larger := startedOnSockets(t, 1, newCounter), startedOnSockets(t, 2, newCounter)
	for _, c := range []*cluster[*counter]{sole, larger} {
		c.awaitLog(0, "the cluster has its identity")
	}
	soleAt, largerAt := sole.configs[0].Peers[0], larger.configs[0].Peers[0]
	for !strings.Contains(larger.log.String(), "other_identity") { // An answer may come too late.
		require.NoError(t, larger.ctx.Err(), "Join does not warn of the smaller cluster")
		require.NoError(t, replicate.Join(larger.ctx, larger.configs[0], largerAt, soleAt))
	}
	require.ErrorContains(t, refusedJoin(sole, largerAt), "belongs to another cluster")
}

func TestTheKeyChangesNodeByNode(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := formatted[*counter](t, 2) // Neither node can serve without the other.
		for i := range 2 {
			c.configs[i].Key = []byte("old")
			c.open(i, newCounter)
		}
		for _, keys := range [][2]string{{"old", "new"}, {"new", "old"}, {"new", ""}} {
			for i := range 2 {
				require.NoError(t, c.nodes[i].Close())
				c.configs[i].Key, c.configs[i].AcceptedKey = []byte(keys[0]), []byte(keys[1])
				c.open(i, newCounter)
				c.submit(i, "")
			}
		}
	})
}

func TestGetConfigForClientCannotDropTheVerificationOfPeersOnSockets(t *testing.T) {
	t.Parallel()
	files, err := meshtest.NewAuthority(t.TempDir(), "127.0.0.1")
	require.NoError(t, err)
	verifying, err := files.Config()
	require.NoError(t, err)
	c, careless := formattedOnSockets[*counter](t, 2), verifying.Clone()
	careless.GetConfigForClient = func(*tls.ClientHelloInfo) (*tls.Config, error) {
		return &tls.Config{Certificates: verifying.Certificates, MinVersion: tls.VersionTLS13}, nil
	}
	c.configs[0].TLS = careless
	c.open(0, newCounter)

	anonymous := verifying.Clone()
	anonymous.GetClientCertificate = func(*tls.CertificateRequestInfo) (*tls.Certificate, error) {
		return &tls.Certificate{}, nil
	}
	c.configs[1].TLS = anonymous
	c.open(1, newCounter)
	c.awaitLog(0, "didn't provide a certificate")
	assert.False(t, c.nodes[0].Status().Ready)

	require.NoError(t, c.nodes[1].Close())
	c.configs[1].TLS = careless
	c.open(1, newCounter)
	c.submit(1, "")
	c.add(newCounter)
}

// rejoin gives a founder an empty directory by Join, with a configuration.
func rejoin(c *cluster[*counter], i int, config replicate.Config) {
	c.t.Helper()
	require.NoError(c.t, c.nodes[i].Close())
	require.NoError(c.t, os.RemoveAll(config.Dir))
	peers := c.configs[i].Peers
	require.NoError(c.t, replicate.Join(c.ctx, config, peers[i], peers[0]))
}

// Open has no Peers to check here, so it must check the stored list. No node runs, and Open fails
// before it dials the other machine.
func TestAFounderThatHasJoinedNeedsAKeyBeyondLoopback(t *testing.T) {
	t.Parallel()
	own, err := ports.Free(1)
	require.NoError(t, err)
	dir := t.TempDir()
	addresses := []members.Address{{Mesh: own[0]}, {Mesh: "far.invalid:1"}}
	list := members.Founders("replicate/test", addresses)
	require.NoError(t, process.FormatMember(dir, list, own[0]))
	_, err = replicate.Open(replicate.Config{Dir: dir}, newCounter)
	require.ErrorContains(t, err, "other machines can reach far.invalid:1")
}

func TestAFounderJoinsAfterALostDiskAndKeepsItsPeers(t *testing.T) {
	t.Parallel()
	longtest.Skip(t)
	synctest.Test(t, func(t *testing.T) {
		c := started(t, 3, newCounter)
		c.add(newCounter)
		rejoin(c, 1, c.configs[1])
		c.open(1, newCounter)
		c.submit(1, "")
	})
}

func TestTheFoundersMayMoveAfterANodeHasJoined(t *testing.T) {
	t.Parallel()
	longtest.Skip(t)
	synctest.Test(t, func(t *testing.T) {
		c := started(t, 3, newCounter)
		joined := c.add(newCounter)
		c.closeAll()
		moved := []string{"a.invalid:1", "b.invalid:1", "c.invalid:1"}
		for i := range 3 {
			c.configs[i].Peers, c.at[i] = moved, moved[i]
			c.open(i, newCounter)
		}
		c.open(joined, newCounter)
		c.submit(joined, "")
		c.eventually(func() bool { return c.nodes[joined].Members()[2].Address == moved[2] })
	})
}

func TestNodesThatAreRestoredFromTwoBackupsRefuseEachOther(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		old, c := started(t, 1, newCounter), formatted[*counter](t, 2)
		for i := range c.configs {
			old.submit(0, "")
			file := filepath.Join(t.TempDir(), "backup")
			require.NoError(t, old.nodes[0].Backup(old.ctx, file))
			require.NoError(t, os.RemoveAll(c.configs[i].Dir))
			c.configs[i].Cluster = "restored"
			require.NoError(t, replicate.Restore(c.configs[i], file))
			c.open(i, newCounter)
		}
		c.awaitLog(0, "the data of backup")
		assert.False(t, c.nodes[0].Status().Ready)
	})
}
