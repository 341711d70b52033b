package node_test

import (
	"bytes"
	"log/slog"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/broker/inspect"
	"github.com/viewstamp/viewstamp/internal/broker/node"
)

func TestANodeSyncsEachSendUnlessItAndTheTopicAllowOtherwise(t *testing.T) {
	t.Parallel()
	const sends, flushes = 50, "viewstamp_wal_flushes_total"
	for _, skips := range []bool{false, true} {
		// With this tick, a node that skips syncs makes one of its own after a second.
		as := layout{storage: "wal_file = \"2 MiB\"\n", tick: "100ms"}
		if skips {
			as.storage += "skip_sync = true\n"
		}
		p := newProcessesAs(t, 1, as)
		p.startAll()
		assert.Equal(t, skips, p.status(0).SkipsSync)
		c := newTester(p.clients, rootPassword)
		for _, policy := range []string{"persisted", "replicated"} {
			require.NoError(t, c.createTopic(policy, 1, policy))
			require.NoError(t, c.sendOnce(policy, "first"))
			before := p.metric(0, flushes)
			for range sends {
				require.NoError(t, c.sendOnce(policy, "message"))
			}
			assert.Equal(t, !skips || policy == "persisted", p.metric(0, flushes)-before >= sends,
				"skip_sync is %t, and the topic %s", skips, policy)
		}
	}
}

// Release 0.10.0 would refuse the key in a file, and ignores the variable.
func TestAVariableSetsSkipSync(t *testing.T) {
	t.Parallel()
	config, err := node.LoadConfig(newProcessesAs(t, 1, layout{storage: "\n"}).configs[0],
		[]string{"VIEWSTAMP_STORAGE_SKIP_SYNC=true"}, nil)
	require.NoError(t, err)
	assert.True(t, config.Storage.SkipSync)
}

func TestASingleNodeRefusesALostWritesOfItsLogAndInspectAgrees(t *testing.T) {
	t.Parallel()
	p := newProcesses(t, 1)
	c := p.startWithTopic("s", "persisted")
	for _, message := range []string{"kept message", "gone message", "later message"} {
		require.NoError(t, c.sendOnce("s", message))
	}
	p.kill(0)
	report, err := inspect.Directory(p.dirs[0], wire.ClusterID{})
	require.NoError(t, err)
	require.False(t, report.Refused(), "a kill loses nothing")

	name := filepath.Join(p.dirs[0], "wal", "0000000000000001.wal")
	content, err := os.ReadFile(name)
	require.NoError(t, err)
	clear(content[bytes.Index(content, []byte("gone message"))&^511:])
	require.NoError(t, os.WriteFile(name, content, 0o600))
	config, err := node.LoadConfig(p.configs[0], nil, nil)
	require.NoError(t, err)
	for range 2 { // A refusal keeps the evidence.
		_, err = node.Start(config, slog.New(slog.DiscardHandler))
		require.ErrorContains(t, err, "has lost synced writes")
		require.ErrorContains(t, err, "'viewstamp rebuild', which may keep everything")
		report, err = inspect.Directory(p.dirs[0], wire.ClusterID{})
		require.NoError(t, err)
		assert.True(t, report.Refused())
		assert.Contains(t, report.Log.Refused, "has lost synced writes")
	}
}
