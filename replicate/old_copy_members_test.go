package replicate_test

import (
	"crypto/tls"
	"os"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/harness/meshtest"
	"github.com/viewstamp/viewstamp/internal/util/ports"
	"github.com/viewstamp/viewstamp/replicate"
)

// The copies may be from before the cluster grew, and the later nodes dial them only every 2 s. A
// cluster without a key has no such pause at an ordinary start.
func TestADeclaredCopyListensForLaterPeersBeforeItServes(t *testing.T) {
	t.Parallel()
	for size := 1; size <= 2; size++ {
		c := started(t, size, newCounter)
		c.submit(0, "")
		require.NoError(t, c.nodes[0].Close())
		require.NoError(t, replicate.DeclareCopy(c.configs[0]))
		begun := time.Now() //nolint:forbidigo // A busy computer only makes the pause longer.
		c.open(0, newCounter)
		assert.Greater(t, time.Since(begun), 2*time.Second) //nolint:forbidigo // The same.
		assert.Equal(t, "2", c.submit(0, ""))
	}
}

// startedWithCertificates returns a cluster whose nodes have certificates, and no key.
func startedWithCertificates(t *testing.T, size int) *cluster[*counter] {
	t.Helper()
	expiry := time.Now().Add(time.Hour) //nolint:forbidigo // Real nodes use the wall clock.
	root := meshtest.Sign(nil, expiry)
	c := formatted[*counter](t, size)
	for i := range size {
		c.configs[i].TLS = &tls.Config{
			Certificates: []tls.Certificate{*meshtest.Sign(root, expiry, "127.0.0.1")},
			RootCAs:      meshtest.Trusting(root), ClientCAs: meshtest.Trusting(root),
			ClientAuth: tls.RequireAndVerifyClientCert,
		}
	}
	c.openAll(newCounter)
	return c
}

// Such a copy adopts no member list from its later peers, and has no peer to dial.
func TestAFormerSoleVoterThatCannotVerifyItsPeersStopsAndJoinsAgain(t *testing.T) {
	t.Parallel()
	c := startedWithCertificates(t, 1)
	putBack := save(c, 0)
	c.add(newCounter)
	c.submit(c.add(newCounter), "")
	putBack(1)
	require.NoError(t, replicate.DeclareCopy(c.configs[0]))
	node, err := replicate.Open(c.configs[0], newCounter)
	if err == nil { // On a busy computer, the first dial may come after the pause.
		c.nodes[0] = node
		err = c.await(0, stopped).Err
		_ = node.Close() // It returns the same error.
	}
	require.ErrorContains(t, err, "let this node join on an empty directory")

	require.NoError(t, os.RemoveAll(c.configs[0].Dir))
	require.NoError(t, replicate.Join(c.ctx, c.configs[0], c.configs[0].Peers[0], c.self(1).Address))
	c.open(0, newCounter)
	assert.Equal(t, "2", c.submit(0, ""))
}

func TestACopyFromBeforeAReplacementAndItsOwnMoveHeals(t *testing.T) {
	t.Parallel()
	c := startedWithCertificates(t, 3)
	c.awaitReady()
	putBack := save(c, 1)
	added := c.join(0, newCounter, func(address string) error {
		return c.nodes[0].ReplaceMember(c.ctx, 2, address)
	})
	moved, err := ports.Free(1)
	require.NoError(t, err)
	require.NoError(t, c.nodes[0].MoveMember(c.ctx, 1, moved[0]))
	c.submit(added, "")
	putBack(0)
	c.configs[1].Peers = slices.Clone(c.configs[1].Peers)
	c.configs[1].Peers[1] = moved[0]
	c.open(1, newCounter)
	c.awaitLog(1, "the old copy is repaired")
	assert.Equal(t, "2", c.submit(1, ""))
}
