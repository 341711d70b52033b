package nodes

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/members"
)

// runWithLastingFault runs three nodes, of which node 0 keeps a fault. It leads the metadata.
func runWithLastingFault(t *testing.T, kind lastingKind, level upgrade) *Failure {
	t.Helper()
	s := unstarted(t, Options{Seed: 1, Replicas: 3, Groups: 3, Clients: 3, Calm: true})
	s.plan.upgrade = level
	s.lastingFaults = lastingFaults{hub: 1, linkFault: lastingFault{on: 1}, unnoticed: true}
	s.lastingFaults.nodes[0] = lastingFault{kind: kind, on: 160, off: 100}
	s.lastingFaults.cutLinksOf(0, members.Below(3), s.random.lasting)
	require.NoError(t, s.start())
	s.healAndWait()
	require.Nil(t, s.result.Failure)
	s.runLastingPhase()
	return s.result.Failure
}

func TestAHealthyQuorumServesUnderEachLastingFault(t *testing.T) {
	t.Parallel()
	for _, kind := range lastingKinds {
		assert.Nil(t, runWithLastingFault(t, kind, upgradeDone), kind)
	}
}

// The negative control: feature level 1 has neither the pre-vote nor the heartbeats that report
// whom a node hears.
func TestADeafNodeStopsAClusterAtLevelOne(t *testing.T) {
	t.Parallel()
	failure := runWithLastingFault(t, lastingDeaf, upgradeNone)
	require.NotNil(t, failure)
	assert.Equal(t, FailStalled, failure.Kind, failure.String())
}
