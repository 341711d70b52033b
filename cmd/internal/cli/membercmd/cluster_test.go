//go:build linux

package membercmd_test

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"os/signal"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/spf13/cobra"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/cmd/internal/cli"
	"github.com/viewstamp/viewstamp/cmd/internal/cli/clientcmd"
	"github.com/viewstamp/viewstamp/cmd/internal/cli/clitest"
	"github.com/viewstamp/viewstamp/cmd/internal/cli/membercmd"
	"github.com/viewstamp/viewstamp/cmd/internal/cli/recoverycmd"
	"github.com/viewstamp/viewstamp/cmd/internal/cli/servercmd"
	"github.com/viewstamp/viewstamp/cmd/internal/cli/statuscmd"
	"github.com/viewstamp/viewstamp/impl/client"
	"github.com/viewstamp/viewstamp/internal/broker/node"
	"github.com/viewstamp/viewstamp/internal/harness/meshtest"
	"github.com/viewstamp/viewstamp/internal/harness/spawn"
	"github.com/viewstamp/viewstamp/internal/members"
	"github.com/viewstamp/viewstamp/internal/runtime/groups"
	"github.com/viewstamp/viewstamp/internal/util/ports"
)

// serveVariable makes the test binary run as viewstamp.
const serveVariable = "MEMBER_TEST_SERVE"

var viewstamp = clitest.WithGroup(func(env *cli.Env) []*cobra.Command {
	return slices.Concat(servercmd.Commands(env), recoverycmd.Commands(env))
}, membercmd.Command, clientcmd.Command, statuscmd.Command)

func TestMain(m *testing.M) {
	if os.Getenv(serveVariable) != "" {
		ctx, _ := signal.NotifyContext(context.Background(), syscall.SIGTERM) // It ends with the process.
		os.Exit(viewstamp.Run(ctx, os.Args[1:], os.Stdout, os.Stderr))
	}
	os.Exit(m.Run())
}

// process is one node on loopback.
type process struct {
	*spawn.Process
	members.Address
	admin, dir string
	// identity is the part of its configuration that says which node it is.
	identity string
	// settings are further keys, as key=value. program replaces this build, if it is set.
	settings []string
	program  string
	// proxy stands at the mesh address, if the cluster has proxies.
	proxy *meshtest.Proxy
}

// cluster is the processes that are members, or about to be, from the oldest to the newest.
type cluster struct {
	t                         testing.TB
	home, name, key, password string
	walFile                   string
	nodes                     []*process
	// settings and program are those of each process that is made from now on.
	settings []string
	program  string
	// proxies puts each such process behind a proxy.
	proxies bool
}

func newCluster(tb testing.TB) *cluster {
	tb.Helper()
	return &cluster{
		t: tb, home: tb.TempDir(), name: "test", key: "key", password: "secret", walFile: "2 MiB",
	}
}

func (c *cluster) freeAddresses(n int) []string {
	free, err := ports.Free(n)
	require.NoError(c.t, err)
	return free
}

func (c *cluster) newProcess() *process {
	free := c.freeAddresses(4)
	dir, err := os.MkdirTemp(c.home, "node")
	require.NoError(c.t, err)
	p := &process{Address: members.Address{Mesh: free[0], Client: free[1]}, admin: free[2], dir: dir}
	p.settings, p.program = slices.Clone(c.settings), c.program
	if c.proxies {
		p.proxy, err = meshtest.NewProxy(p.Mesh, free[3])
		require.NoError(c.t, err)
		c.t.Cleanup(p.proxy.Close)
		p.settings = append(p.settings, "listen.mesh="+free[3])
	}
	p.Process = spawn.New(c.t, "the node at "+p.Mesh)
	c.nodes = append(c.nodes, p)
	return p
}

// found starts a cluster of n nodes. prepare fills the directory of each.
func (c *cluster) found(n int, prepare func(replica int, dir string)) {
	replicas := ""
	for range n {
		p := c.newProcess()
		replicas += fmt.Sprintf("[[replicas]]\nmesh = %q\nclient = %q\n", p.Mesh, p.Client)
	}
	for i, p := range c.nodes {
		prepare(i, p.dir)
		p.identity = fmt.Sprintf("name = %q\nreplica = %d\n%s", c.name, i, replicas)
		c.start(p)
	}
}

// format starts a new cluster of one node.
func (c *cluster) format() *cluster { return c.formatAll(1) }

// formatAll starts a new cluster of n nodes.
func (c *cluster) formatAll(n int) *cluster {
	c.found(n, func(replica int, dir string) { c.formatAs(replica, n, dir) })
	for _, p := range c.nodes { // A node is ready before its new cluster has enabled a feature level.
		if p.program == "" { // An earlier release may not log this.
			p.AwaitLog("the cluster has its identity")
			c.awaitLevel(p)
		}
	}
	return c
}

// awaitLevel waits until a node knows of a feature level that allows changes of members. The level
// needs each founder, so it can come after the cluster's identity.
func (c *cluster) awaitLevel(p *process) {
	spawn.Eventually(c.t, "the node has enabled a feature level", func() bool {
		return c.status(p).FeatureLevel >= groups.MembersLevel
	})
}

func (c *cluster) awaitIdentity() {
	spawn.Eventually(c.t, "the cluster has an identity", func() bool {
		return c.list().ClusterID != ""
	})
}

// status asks a node's admin port.
func (c *cluster) status(p *process) (status node.Status) {
	request, err := http.NewRequestWithContext(c.t.Context(), http.MethodGet,
		"http://"+p.admin+"/status", nil)
	require.NoError(c.t, err)
	response, err := http.DefaultClient.Do(request)
	require.NoError(c.t, err)
	require.NoError(c.t, json.NewDecoder(response.Body).Decode(&status))
	require.NoError(c.t, response.Body.Close())
	return status
}

func (c *cluster) formatAs(replica, replicas int, dir string) {
	c.offline("format", "--cluster", c.name, "--replica", fmt.Sprint(replica), "--replicas",
		fmt.Sprint(replicas), dir)
}

// add starts a node, and waits until it is a voter.
func (c *cluster) add() *process {
	p := c.joiner()
	c.must("member", "add", "--mesh", p.Mesh, "--client", p.Client)
	return p
}

// replace starts a node in place of another, and waits until that has stopped.
func (c *cluster) replace(old *process) *process {
	p := c.joiner()
	c.must("member", "replace", old.Mesh, "--mesh", p.Mesh, "--client", p.Client)
	require.Zero(c.t, old.Wait())
	c.forget(old)
	return p
}

// useTLS gives all later processes a certificate of one private authority.
func (c *cluster) useTLS() {
	files, err := meshtest.NewAuthority(c.t.TempDir(), "127.0.0.1")
	require.NoError(c.t, err)
	c.settings = append(c.settings, files.Settings()...)
}

// joiner starts a node that knows only the key and the address of the newest member.
func (c *cluster) joiner() *process {
	via := c.nodes[len(c.nodes)-1]
	p := c.newProcess()
	p.identity = fmt.Sprintf("address = %q\njoin = %q\n", p.Mesh, via.Mesh)
	c.start(p)
	return p
}

func (c *cluster) start(p *process) {
	config := fmt.Sprintf("data_dir = %q\n[listen]\nadmin = %q\n[storage]\nwal_file = %q\n"+
		"wal_max = \"256 MiB\"\n[users]\nroot_password = %q\n[cluster]\nkey = %q\n%s",
		p.dir, p.admin, c.walFile, c.password, c.key, p.identity)
	require.NoError(c.t, os.WriteFile(p.dir+".toml", []byte(config), 0o600))
	args := []string{"serve", "--config", p.dir + ".toml"}
	for _, setting := range p.settings {
		args = append(args, "--set", setting)
	}
	if p.program == "" {
		p.Start(spawn.Self(serveVariable+"=1", args...))
	} else {
		p.Start(spawn.Command(p.program, args...))
	}
}

// restart stops a node gracefully, and starts it again.
func (c *cluster) restart(p *process) {
	p.Stop()
	c.start(p)
}

func (c *cluster) killAll() {
	for _, p := range c.nodes {
		p.Kill()
	}
}

func (c *cluster) forget(p *process) {
	c.nodes = slices.DeleteFunc(c.nodes, func(other *process) bool { return other == p })
}

func (c *cluster) addresses() (clients, admins []string) {
	for _, p := range c.nodes {
		clients, admins = append(clients, p.Client), append(admins, p.admin)
	}
	return clients, admins
}

func (c *cluster) execute(args ...string) (exit int, stdout, stderr string) {
	return c.executeWithin(spawn.Patience, args...)
}

func (c *cluster) executeWithin(limit time.Duration, args ...string) (int, string, string) {
	ctx, cancel := context.WithTimeout(c.t.Context(), limit)
	defer cancel()
	var out, diagnostics bytes.Buffer
	exit := viewstamp.Run(ctx, args, &out, &diagnostics)
	return exit, out.String(), diagnostics.String()
}

// offline runs a command that needs no login, and must succeed.
func (c *cluster) offline(args ...string) string {
	exit, stdout, stderr := c.execute(args...)
	require.Zero(c.t, exit, "%v: %s%s", args, stdout, stderr)
	return stdout
}

// asRoot adds the flags with which a command logs in.
func (c *cluster) asRoot(args ...string) []string {
	file := filepath.Join(c.home, "password")
	if _, err := os.Stat(file); err != nil {
		require.NoError(c.t, os.WriteFile(file, []byte(c.password), 0o600))
	}
	clients, _ := c.addresses()
	return append(args, "--address", strings.Join(clients, ","), "--password-file", file)
}

func (c *cluster) must(args ...string) string { return c.offline(c.asRoot(args...)...) }

// refused requires that a command fails with exit status 1, and says why.
func (c *cluster) refused(why string, args ...string) {
	exit, stdout, stderr := c.execute(c.asRoot(args...)...)
	require.Equal(c.t, 1, exit, "%v: %s%s", args, stdout, stderr)
	require.Contains(c.t, stderr, why)
}

func (c *cluster) list() (report members.Report) {
	require.NoError(c.t, json.Unmarshal([]byte(c.must("member", "list", "--json")), &report))
	return report
}

// number returns a member's number as text.
func (c *cluster) number(p *process) string {
	report := c.list()
	require.NotNil(c.t, report.At(p.Mesh), "%+v", report)
	return fmt.Sprint(report.At(p.Mesh).Node)
}

// ready waits until "viewstamp status" finds all members ready.
func (c *cluster) ready() {
	spawn.Eventually(c.t, "all nodes are ready", func() bool {
		_, admins := c.addresses()
		exit, _, _ := c.execute(append([]string{"status"}, admins...)...)
		return exit == 0
	})
}

func (c *cluster) open(options client.Options) *client.Client {
	options.Addresses, _ = c.addresses()
	options.Timeout = spawn.Patience
	if options.Token == "" && options.User == "" {
		options.User, options.Password = "root", c.password
	}
	opened, err := client.Open(c.t.Context(), options)
	require.NoError(c.t, err)
	c.t.Cleanup(opened.Close)
	return opened
}
