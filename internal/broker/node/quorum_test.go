package node_test

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

// A replica without a quorum stays in status normal. The alert on viewstamp_normal must fire even
// so.
func TestANodeWithoutAQuorumSaysSoInItsMetricsAndItsLog(t *testing.T) {
	t.Parallel()
	p := started(t, 3)
	p.newShop(t, 1)
	survivor := int(p.group(0, 0).Primary)
	p.kill((survivor + 1) % 3)
	p.kill((survivor + 2) % 3)
	p.awaitLog(survivor, "this node reaches no quorum")
	assert.Zero(t, p.metric(survivor, `viewstamp_normal{group="0"}`))
	assert.Zero(t, p.metric(survivor, `viewstamp_primary{group="0"}`))

	p.start((survivor + 1) % 3)
	p.awaitLog(survivor, "this node reaches a quorum again")
	p.stop(survivor)
	assert.NotContains(t, p.logOf(survivor), "a peer has shut down")
}

// Two of five nodes are cut off together. The backup still reaches its primary.
func TestANodeBesideAPrimaryWithoutAQuorumIsNotReady(t *testing.T) {
	t.Parallel()
	network := newProxies(t)
	p := newProcessesAs(t, 5, layout{reach: network.reach, tick: "10ms"})
	p.startAll()
	primary := int(p.group(0, 0).Primary)
	backup := (primary + 1) % 5
	split := func(apart bool) {
		for i := 2; i < 5; i++ {
			network.cutLink(primary, (primary+i)%5, apart)
			network.cutLink(backup, (primary+i)%5, apart)
		}
	}
	split(true)
	p.awaitUnready(backup, "no primary with a quorum")
	p.eventually("it does not serve", func() bool { return !p.status(backup).Serving })
	split(false)
	p.ready(backup)
}
