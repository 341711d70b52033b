package node_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/node"
)

// syncs returns how often a process has synced its WAL.
func (p *processes) syncs(i int) (count int) {
	p.t.Helper()
	_, page := p.get(i, "/metrics")
	_, rest, _ := strings.Cut(page, "\nviewstamp_wal_flushes_total ")
	_, err := fmt.Sscan(rest, &count)
	require.NoError(p.t, err)
	return count
}

func TestANodeSyncsEachSendUnlessItAndTheTopicAllowOtherwise(t *testing.T) {
	t.Parallel()
	const sends = 50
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
			before := p.syncs(0)
			for range sends {
				require.NoError(t, c.sendOnce(policy, "message"))
			}
			assert.Equal(t, !skips || policy == "persisted", p.syncs(0)-before >= sends,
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
