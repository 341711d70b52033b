package node_test

import (
	"net/http"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
)

// awaitUnready waits until /readyz fails with a reason, and returns all that it says.
func (p *processes) awaitUnready(i int, reason string) (body string) {
	p.t.Helper()
	p.eventually("/readyz says "+reason, func() bool {
		var code int
		code, body = p.get(i, "/readyz")
		return code == http.StatusServiceUnavailable && strings.Contains(body, reason)
	})
	return body
}

// If all nodes were ready, a rolling restart would stop the relay, and with it the cluster.
func TestNodesThatNeedOneRelayServeButAreNotReady(t *testing.T) {
	t.Parallel()
	network := newProxies(t)
	p := newProcessesAs(t, 3, layout{reach: network.reach, tick: "10ms"})
	p.startAll()
	s := p.newShop(t, 1)
	network.cutLink(0, 1, true)
	for i := range 2 {
		p.awaitUnready(i, "no quorum would be left without node 2")
		p.eventually("the node serves", func() bool { return p.status(i).Serving })
	}
	p.ready(2)
	s.put("relayed", 1, true)

	network.cutLink(0, 1, false)
	p.ready(0)
	p.ready(1)
}

func TestAPausingNodeIsNamedAsTheFaultAndNotItsGroups(t *testing.T) {
	t.Parallel()
	p := newProcessesAs(t, 3, layout{tick: "10ms"})
	p.startAll()
	p.newShop(t, 1)
	const pausing = 2
	p.eventually("the node is degraded", func() bool {
		p.signal(pausing, syscall.SIGSTOP)
		time.Sleep(800 * time.Millisecond)
		p.signal(pausing, syscall.SIGCONT)
		time.Sleep(300 * time.Millisecond)
		return p.status(pausing).Degraded
	})
	assert.NotZero(t, p.metric(pausing, "viewstamp_degraded"))
	assert.NotContains(t, p.awaitUnready(pausing, "keeps pausing"), "no primary")
	assert.Zero(t, p.metric(pausing, `viewstamp_normal{group="1"}`), "it must not mask the others")
	assert.Equal(t, "passed_over", p.group(pausing, 1).NotReady)

	p.eventually("a peer reports the node", func() bool {
		return p.metric(0, `viewstamp_mesh_unstable{replica="2"}`) == 1
	})
}
