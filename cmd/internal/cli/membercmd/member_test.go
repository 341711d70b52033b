//go:build linux

package membercmd_test

import (
	"context"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/cmd/internal/cli/clitest"
	"github.com/viewstamp/viewstamp/impl/client"
	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/internal/harness/spawn"
)

func TestWrongUsageIsRefusedBeforeAnyConnection(t *testing.T) {
	t.Parallel()
	for line, why := range map[string]string{
		"member add":                               "expected --mesh and --client",
		"member add 3 --mesh a:1 --client a:2":     "expected none",
		"member add --mesh a --client a:2":         `--mesh: the address is "a", expected HOST:PORT`,
		"member remove":                            "expected one: a node's number",
		"member remove 7":                          `NODE is "7"`,
		"member replace 9 --mesh a:1 --client a:2": `NODE is "9"`,
		"member address 1":                         "expected --mesh, --client or both",
	} {
		viewstamp.Expect(t, line, 2, why)
	}
}

func TestChangeIsRefusedOrTakenBack(t *testing.T) {
	t.Parallel()
	c := newCluster(t).format()
	first := c.nodes[0]
	c.refused("node 0 is the only voter", "member", "remove", "0")
	c.refused("node 4 is no member", "member", "remove", "4")
	c.refused("node 0 has the address", "member", "add", "--mesh", first.Client, "--client", "a:1")

	_, err := c.open(client.Options{}).CreateUser(t.Context(), protocol.CreateUser{
		Name: "guest", Password: c.password, Status: protocol.UserActive,
	})
	require.NoError(t, err)
	c.refused("manage_servers", "member", "remove", "0", "--user", "guest")
	c.refused("read_servers", "member", "list", "--user", "guest")

	// A node that never starts stays a learner, and the cluster serves without it.
	absent := c.freeAddresses(2)
	out := c.must("member", "add", "--mesh", absent[0], "--client", absent[1], "--no-wait")
	assert.Regexp(t, `1 +learner .* no `, out)
	assert.Contains(t, out, "waiting for node 1; start it")
	c.must("client", "stream", "create", "s")
	out = c.must("member", "replace", "0", "--mesh", absent[0], "--client", absent[1], "--no-wait")
	assert.Contains(t, out, "learner, replaces 0")
	c.refused(`"127.0.0.1" names 2 members`, "member", "remove", "127.0.0.1")
	assert.NotContains(t, c.must("member", "remove", absent[0]), "learner")
	c.refused("is no member", "member", "remove", absent[0])
	c.refused("is no member", "member", "replace", "5", "--mesh", first.Mesh, "--client", first.Client)
}

func TestOtherCommandsKnowTheMembers(t *testing.T) {
	t.Parallel()
	c := newCluster(t).format()
	load := c.startLoad(2)
	old, added := c.nodes[0], c.joiner()
	c.must("member", "replace", "0", "--mesh", added.Mesh, "--client", added.Client)
	assert.Zero(t, old.Wait())
	c.forget(old)
	load.advance()
	load.verify()
	c.ready()
	assert.Contains(t, c.must("level"), "node 1    up to level")
	response, err := http.Get("http://" + added.admin + "/metrics")
	require.NoError(t, err)
	metrics, err := io.ReadAll(response.Body)
	require.NoError(t, err)
	require.NoError(t, response.Body.Close())
	assert.Contains(t, string(metrics), `viewstamp_member{replica="1",role="voter"} 1`)

	backup := filepath.Join(c.home, "backup")
	c.must("backup", "create", backup)
	added.Kill()
	assert.Contains(t, c.offline("inspect", old.dir), "replica 0, which has been removed")
	assert.Contains(t, c.offline("inspect", added.dir), "replica 1 of the members [1]")
	assert.Contains(t, c.offline("rebuild", "--yes", "--from", old.dir, t.TempDir()), "was removed")
	for _, args := range [][]string{
		{"backup", "restore", "--from", backup}, {"rebuild", "--yes", "--from", added.dir},
	} {
		next, dirs := newCluster(t), []string{t.TempDir(), t.TempDir()}
		out := c.offline(append(args, dirs...)...)
		assert.NotContains(t, out, "only other nodes")
		next.name = restoredName(out)
		next.found(2, func(replica int, dir string) {
			require.NoError(t, os.CopyFS(dir, os.DirFS(dirs[replica])))
		})
		load.cluster = next
		load.verify()
		require.Len(t, next.list().Members, 2)
		next.must("member", "remove", "0")
	}
}

// restoredName returns the cluster's name from the output of a restore or a rebuild.
func restoredName(out string) string {
	return regexp.MustCompile(`cluster.name = "(.*)"`).FindStringSubmatch(out)[1]
}

func TestNodeMovesToAnotherAddress(t *testing.T) {
	t.Parallel()
	c := newCluster(t).format()
	p := c.add()
	free := c.freeAddresses(2)
	out := c.must("member", "address", "1", "--mesh", free[0], "--client", free[1])
	assert.Contains(t, out, free[1])
	p.Kill()
	p.identity = strings.Replace(p.identity, p.Mesh, free[0], 1)
	p.Mesh, p.Client = free[0], free[1]
	c.start(p)
	c.ready()
	password := clitest.Write(t, "password", c.password)
	c.offline("client", "stream", "create", "s", "--address", p.Client, "--password-file", password)
	assert.EqualValues(t, 1, c.list().Epoch, "an address is no change of members")
}

// The founder's list of replicas keeps its first address, at which nothing listens any more.
func TestTheConfigurationDoesNotUndoAFoundersSecondMove(t *testing.T) {
	t.Parallel()
	c := newCluster(t).formatAll(3)
	p, moves := c.nodes[0], c.freeAddresses(2)
	for _, address := range moves {
		c.must("member", "address", "0", "--mesh", address)
		spawn.Eventually(c.t, "the node has stored its new address", func() bool {
			_, out, _ := c.execute("status", "--json", p.admin)
			return strings.Contains(out, address)
		})
		p.Kill()
		p.settings = []string{"listen.mesh=" + address}
		c.start(p)
		p.AwaitLog("listed=" + address + " configured=" + p.Mesh)
		c.ready()
	}
	assert.Equal(t, moves[1], c.list().Members[0].Mesh)
}

func TestNodeLearnsOfAMoveThatWasAnnouncedWhileItWasDown(t *testing.T) {
	t.Parallel()
	c := newCluster(t).format()
	c.add()
	p := c.add()
	p.Kill()
	free := c.freeAddresses(2)
	c.must("member", "address", "2", "--mesh", free[0], "--client", free[1])
	spawn.Eventually(c.t, "the node in cluster.join has stored the new address", func() bool {
		_, out, _ := c.execute("status", "--json", c.nodes[1].admin)
		return strings.Contains(out, free[0])
	})
	p.identity = strings.Replace(p.identity, p.Mesh, free[0], 1)
	p.Mesh, p.Client = free[0], free[1]
	c.start(p)
	c.ready()
	assert.Contains(t, p.Log(), "client="+p.Client)
	assert.NotContains(t, p.Log(), "another address for this node")
}

// With two voters, a node that no peer can dial would leave no quorum for the correction.
func TestAMistypedAddressCanBeCorrected(t *testing.T) {
	t.Parallel()
	c := newCluster(t).format()
	p := c.add()
	wrong := c.freeAddresses(1)
	assert.Contains(t, c.must("member", "address", p.Mesh, "--mesh", wrong[0]), "restart node 1")
	spawn.Eventually(c.t, "the node has stored its new address", func() bool {
		_, out, _ := c.execute("status", "--json", p.admin)
		return strings.Contains(out, wrong[0])
	})
	p.Kill()
	spawn.Eventually(c.t, "status lists the members without a quorum", func() bool {
		_, out, _ := c.execute("status", c.nodes[0].admin)
		return strings.Contains(out, wrong[0]) && strings.Contains(out, "1 of the 2 voters")
	})
	c.start(p)
	c.must("member", "address", "1", "--mesh", p.Mesh)
	assert.Contains(t, p.Log(), "the member list has another address for this node")
}

func TestAClientSendsThroughAnotherNodeIfItCannotReachThePrimary(t *testing.T) {
	t.Parallel()
	c := newCluster(t).format()
	wrong := c.freeAddresses(1)
	c.must("member", "address", "0", "--client", wrong[0])
	c.must("client", "stream", "create", "load")
	c.must("client", "topic", "create", "load", "t")
	ctx, cancel := context.WithTimeout(t.Context(), spawn.Patience)
	defer cancel()
	_, err := send(ctx, c.open(client.Options{}), partition("t", 0), "x")
	require.NoError(t, err)
}
