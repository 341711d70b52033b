//go:build linux

package membercmd_test

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/cmd/internal/cli/clitest"
	"github.com/viewstamp/viewstamp/impl/client"
	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/internal/harness/spawn"
	"github.com/viewstamp/viewstamp/internal/util/longtest"
)

// These tests make the ordinary mistakes of an operator, on real processes.

// grown returns a cluster that has grown from one node to three.
func grown(t *testing.T) *cluster {
	t.Helper()
	c := newCluster(t).format()
	c.add()
	c.add()
	c.ready()
	return c
}

// wipe kills a node and empties its directory.
func (c *cluster) wipe(p *process) {
	p.Kill()
	require.NoError(c.t, os.RemoveAll(p.dir))
}

func TestAMachineOfAnEarlierClusterDisturbsNoNode(t *testing.T) {
	t.Parallel()
	c := newCluster(t).formatAll(3)
	founders, leftover := slices.Clone(c.nodes), c.replace(c.nodes[0])
	former := c.list().ClusterID

	// The leftover machine runs before the new cluster is founded, and restarts afterwards.
	c.nodes = founders
	for i, p := range founders {
		c.wipe(p)
		c.formatAs(i, 3, p.dir)
	}
	c.start(founders[1])
	founders[1].AwaitLog("the peer is not of this node's cluster")
	c.start(founders[0])
	c.start(founders[2])
	load := c.startLoad(2)
	leftover.AwaitLog("it has the identity " + c.list().ClusterID)
	for _, p := range founders { // The restart asks one of them.
		p.AwaitLog("cluster_id=" + c.list().ClusterID)
	}
	c.restart(leftover)
	leftover.AwaitLog("belongs to another cluster: it has the identity " + former)
	assert.Equal(t, 1, leftover.Wait())
	for _, p := range founders {
		c.restart(p)
	}
	load.advance()
	load.verify()
	report := c.list()
	assert.Zero(t, report.Version)
	assert.NotEqual(t, former, report.ClusterID)
}

func TestAFounderThatIsFormattedAgainFoundsNoSecondCluster(t *testing.T) {
	t.Parallel()
	c := grown(t)
	founder, id := c.nodes[0], c.list().ClusterID
	c.wipe(founder)
	c.formatAs(0, 1, founder.dir)
	for range 2 { // A supervisor restarts it.
		founder.ClearLog()
		c.start(founder)
		assert.Equal(t, 1, founder.Wait())
		assert.Contains(t, founder.Log(), "expects a member at this node's address")
		assert.NotContains(t, founder.Log(), "msg=serving")
	}

	c.wipe(founder) // The remedy of that error.
	founder.identity = fmt.Sprintf("address = %q\njoin = %q\n", founder.Mesh, c.nodes[1].Mesh)
	c.start(founder)
	c.ready()
	assert.Equal(t, id, c.list().ClusterID)
}

func TestACopyOfAMembersConfigurationTakesNoPlace(t *testing.T) {
	longtest.Skip(t)
	c := grown(t)
	load, member := c.startLoad(2), c.nodes[2]
	elsewhere := c.freeAddresses(1)
	copied := c.newProcess()
	c.forget(copied)
	copied.identity = member.identity
	copied.settings = []string{"listen.mesh=" + elsewhere[0], "listen.client=" + copied.Client}
	c.start(copied)
	copied.AwaitLog("keeps its place")

	// While the member is down, the copy formats its directory. No peer finds it at the address.
	member.Kill()
	copied.AwaitLog("msg=serving")
	copied.AwaitLog("is admitted only once it has answered")
	c.start(member)
	c.ready()
	c.nodes[0].AwaitLog("another process answers at this replica's address")
	copied.Kill()
	for _, p := range c.nodes {
		c.restart(p)
	}
	c.ready()
	load.verify()
}

func TestTheCopyThatAMoveLeavesBehindTakesNoPlace(t *testing.T) {
	t.Parallel()
	c := newCluster(t).formatAll(3)
	c.awaitIdentity()
	old, moved := c.nodes[2], c.newProcess()
	c.must("member", "address", "2", "--mesh", moved.Mesh, "--client", moved.Client)
	old.Kill()
	require.NoError(t, os.CopyFS(moved.dir, os.DirFS(old.dir)))
	moved.identity = fmt.Sprintf("address = %q\njoin = %q\n", moved.Mesh, c.nodes[0].Mesh)
	c.start(moved)
	for _, p := range c.nodes[:2] {
		p.AwaitLog("version=2") // A peer has reached it there.
	}
	moved.Kill()
	c.start(old)
	old.AwaitLog("is admitted only once it has answered")
	assert.False(t, c.list().Members[2].Reachable)

	c.start(moved)
	c.forget(old)
	c.ready()
}

// Release 0.3.0 lets replicas with different capacities diverge, so one halts after the upgrade.
func TestAHaltedVoterDoesNotCountAsHealthy(t *testing.T) {
	longtest.Skip(t)
	c := newCluster(t)
	c.program = clitest.BuildRelease(t, "101d85c7")
	c.found(3, func(replica int, dir string) {
		c.formatAs(replica, 3, dir)
		c.nodes[2].settings = []string{"clients.sessions_max=2"}
	})
	c.ready()
	for i := range 6 {
		c.must("client", "stream", "create", fmt.Sprint("stream", i))
	}
	for _, p := range c.nodes {
		p.Stop() // The two builds do not connect.
	}
	for i, p := range c.nodes {
		if i == 2 { // It must not lead, or all nodes would adopt its capacity, and agree again.
			c.must("client", "stream", "create", "between")
		}
		p.program = ""
		c.start(p)
	}
	c.nodes[2].AwaitLog("this replica differs") // A group is compared once no client logs in.
	spawn.Eventually(c.t, "node 2 has halted", func() bool {
		return strings.Contains(c.list().Members[2].Problem, "halted")
	})
	assert.Contains(t, c.must("member", "list"), "survives the loss of only 0")
	c.refused("repair or remove node 2", "member", "remove", "1")
	c.must("member", "remove", "2")
	c.must("client", "stream", "create", "later")
}

func TestAClientSendsNothingToANodeOfAnotherCluster(t *testing.T) {
	t.Parallel()
	c, other := newCluster(t).format(), newCluster(t).format()
	for _, each := range []*cluster{c, other} {
		each.must("client", "stream", "create", "load")
		each.must("client", "topic", "create", "load", "t")
	}
	c.must("member", "address", "0", "--client", other.nodes[0].Client)
	_, err := send(t.Context(), c.open(client.Options{}), partition("t", 0), "astray")
	require.NoError(t, err)
	assert.NotContains(t, other.must("client", "poll", "load", "t"), "astray")
	assert.Contains(t, c.must("client", "poll", "load", "t"), "astray")
}

func TestAClientFollowsAClusterThatIsRestoredAtItsAddresses(t *testing.T) {
	t.Parallel()
	c := newCluster(t).format()
	c.must("client", "stream", "create", "load")
	c.must("client", "topic", "create", "load", "t")
	producer, p, before := c.open(client.Options{}), c.nodes[0], c.list().ClusterID
	_, err := send(t.Context(), producer, partition("t", 0), "first")
	require.NoError(t, err)
	c.must("backup", "create", p.dir+".backup")
	c.wipe(p)
	out := c.offline("backup", "restore", "--from", p.dir+".backup", p.dir)
	p.settings = append(p.settings, "cluster.name="+restoredName(out))
	c.start(p)
	c.awaitIdentity()
	assert.NotEqual(t, before, c.list().ClusterID)
	offset, err := send(t.Context(), producer, partition("t", 0), "second")
	require.NoError(t, err)
	assert.EqualValues(t, 1, offset)
}

func TestARemovedNodeEndsWithoutAFailureAtEachStart(t *testing.T) {
	t.Parallel()
	c := newCluster(t).format()
	removed := c.nodes[0]
	c.replace(removed)
	c.start(removed)
	assert.Zero(t, removed.Wait())
}

// changeKey makes the three rounds of restarts that change the key, and calls between after each
// restart.
func (c *cluster) changeKey(to string, between func()) {
	for _, keys := range [][2]string{{c.key, to}, {to, c.key}, {to, ""}} {
		for _, p := range c.nodes {
			p.settings = append(p.settings, "cluster.key="+keys[0], "cluster.accepted_key="+keys[1])
			c.restart(p)
			between()
		}
	}
	c.key = to
}

func TestTheKeyChangesNodeByNode(t *testing.T) {
	t.Parallel()
	c := newCluster(t).formatAll(2) // Neither node can serve without the other.
	c.ready()
	c.changeKey("second", c.ready)
	p := c.nodes[1]
	p.settings = append(p.settings, "cluster.key=key")
	c.restart(p)
	p.AwaitLog("another key")
}

func TestANewNodeInheritsTheCapacityOfTheClientTable(t *testing.T) {
	t.Parallel()
	c := newCluster(t)
	c.settings = []string{"clients.sessions_max=4"}
	c.format().must("client", "stream", "create", "load")
	c.must("client", "topic", "create", "load", "t", "--option", "durability=persisted")
	c.settings = nil
	founder, joined := c.nodes[0], c.add()
	joined.AwaitLog("clients.sessions_max")

	// The fifth producer evicts the first, whose next send is executed only after a new Register.
	var producers []*client.Client
	acknowledged := 0
	for round := range 2 {
		for i := range 6 {
			if round == 0 {
				producers = append(producers, c.open(client.Options{}))
			}
			if _, err := send(t.Context(), producers[i], partition("t", 0), "x"); err == nil {
				acknowledged++
			}
		}
	}
	poll := func(p *process) int {
		reader, err := client.Open(t.Context(), client.Options{
			Addresses: []string{p.Client}, User: "root", Password: c.password,
		})
		require.NoError(t, err)
		defer reader.Close()
		polled, err := reader.Poll(t.Context(), partition("t", 0), protocol.Consumer{},
			client.PollFrom{Strategy: protocol.FromOffset}, 100, false, client.Linearizable)
		require.NoError(t, err)
		return len(polled.Messages)
	}
	stored := poll(founder)
	assert.GreaterOrEqual(t, stored, acknowledged)
	c.must("member", "remove", founder.Mesh)
	c.forget(founder)
	assert.Equal(t, stored, poll(joined))
	assert.Equal(t, 4, c.list().SessionsMax)
}

func TestANodeJoinsThroughTLSWithAPrivateAuthority(t *testing.T) {
	t.Parallel()
	for _, key := range []string{"key", ""} {
		t.Run("key="+key, func(t *testing.T) {
			t.Parallel()
			c := newCluster(t)
			c.key = key
			c.useTLS()
			c.format().add()
			c.restart(c.nodes[1])
			c.ready()
			// Only a key or verified certificates allow a member that is not on loopback. The name is
			// never dialed, because the request is refused for its client address.
			c.refused("node 0 has the address", "member", "add", "--mesh", "far.invalid:1", "--client",
				c.nodes[0].Client)
		})
	}
}

func TestANodeBehindAProxyReturnsAfterItsMachineHasVanished(t *testing.T) {
	t.Parallel()
	c := newCluster(t)
	c.proxies = true
	c.settings = []string{"mesh.keepalive=1h"} // No timeout of a silent connection may help.
	c.formatAll(3).ready()
	p := c.nodes[2]
	p.proxy.Vanish()
	p.Kill()
	began := time.Now()
	c.start(p)
	c.ready()
	t.Log("ready after", time.Since(began))
}
