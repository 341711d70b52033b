//go:build linux

package main

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"github.com/viewstamp/viewstamp/internal/harness/meshtest"
	"github.com/viewstamp/viewstamp/internal/harness/release"
	"github.com/viewstamp/viewstamp/internal/members"
)

// proxyHost is the lab's own address on the bridge. The proxy of node N listens at proxyPort+N.
const proxyHost, proxyPort = "10.77.0.254", 7200

// changingBroker is the broker for scenarios that change its members. It builds no program with a
// wrong clock. With withRelease it builds the last release too.
type changingBroker struct {
	broker
	withRelease bool
}

func (w changingBroker) build(ctx context.Context, folder, given string) (p programs, err error) {
	if given != "" {
		p, err = w.broker.build(ctx, folder, given)
	} else {
		p.Server, p.Environment = filepath.Join(folder, "viewstamp"), withoutClientTLS
		err = buildServer(ctx, p.Server, "")
	}
	if err != nil || !w.withRelease {
		return p, err
	}
	tree, err := os.MkdirTemp(folder, "release")
	if err == nil {
		p.Release, err = release.Build(ctx, meshtest.LastRelease, tree)
	}
	return p, err
}

// operator runs the commands of an operator, and is the workload that configures the nodes for
// them.
type operator struct {
	changingBroker
	*cluster
	features meshtest.Features
	// name is the cluster's name, and founders the number of nodes that it was formatted with.
	name     string
	founders int
	// tls has the settings for TLS, if the features ask for it.
	tls []string
}

// newOperator makes a trial's nodes the founders of a cluster with some features.
func newOperator(c *cluster, features meshtest.Features) *operator {
	o := &operator{cluster: c, features: features, name: "lab", founders: len(c.nodes)}
	c.workload = o
	c.must(os.WriteFile(o.passwordFile(), []byte(rootPassword), 0o600))
	if features.TLS {
		hosts := []string{proxyHost}
		for id := range members.NodesMax {
			hosts = append(hosts, hostName(id))
		}
		files, err := meshtest.NewAuthority(c.Scratch, hosts...)
		c.must(err)
		o.tls = files.Settings()
	}
	for _, n := range c.nodes {
		o.addProxy(n)
	}
	return o
}

// status and startLoad choose the workload's methods over those of the cluster.
func (o *operator) status(c *cluster, n *node) status     { return o.broker.status(c, n) }
func (o *operator) startLoad(c *cluster, groups int) load { return o.broker.startLoad(c, groups) }

func (o *operator) passwordFile() string { return filepath.Join(o.Scratch, "password") }

func (o *operator) addProxy(n *node) {
	if o.features.Proxies {
		proxy, err := meshtest.NewProxy(o.address(n.id).Mesh, n.at(meshPort))
		o.must(err)
		o.cleanups = append(o.cleanups, proxy.Close)
	}
}

// address returns the addresses of the machine with a number. Its member may have another number.
func (o *operator) address(id int) members.Address {
	a := members.Address{
		Mesh:   fmt.Sprint(hostName(id), ":", meshPort),
		Client: fmt.Sprint(hostName(id), ":", clientPort),
	}
	if o.features.Proxies {
		a.Mesh = fmt.Sprint(proxyHost, ":", proxyPort+id)
	}
	return a
}

func (o *operator) arguments(_ *cluster, n *node) []string {
	text := fmt.Sprintf(`data_dir = %q
listen = {mesh = "0.0.0.0:%d", client = "0.0.0.0:%d", admin = "0.0.0.0:%d"}
users = {root_password = %q}
storage = {wal_file = "4 MiB", wal_max = "128 MiB"}
`, n.directory, meshPort, clientPort, adminPort, rootPassword)
	settings := slices.Clone(o.tls)
	if o.features.HasKey() {
		settings = append(settings, "cluster.key=lab-key")
	}
	var via []string
	for id := range o.founders {
		a := o.address(id)
		via = append(via, a.Mesh)
		if n.id < o.founders {
			text += fmt.Sprintf("[[replicas]]\nmesh = %q\nclient = %q\n", a.Mesh, a.Client)
		}
	}
	if n.id < o.founders {
		settings = append(settings, "cluster.name="+o.name, fmt.Sprint("cluster.replica=", n.id))
		settings = append(settings, o.features.FounderSettings()...)
	} else {
		settings = append(settings, "cluster.address="+o.address(n.id).Mesh,
			"cluster.join="+strings.Join(via, ","))
		settings = append(settings, o.features.JoinerSettings()...)
	}
	arguments := []string{"serve", "--config", n.directory + ".toml"}
	o.must(os.WriteFile(arguments[2], []byte(text), 0o600))
	for _, setting := range settings {
		arguments = append(arguments, "--set", setting)
	}
	return append(arguments, traceArguments(o.cluster, n)...)
}

// addNode adds a machine whose node will join when it is started.
func (o *operator) addNode() *node {
	n := o.newNode(len(o.nodes), fmt.Sprint("node", len(o.nodes)))
	o.nodes = append(o.nodes, n)
	o.publishNames()
	o.addProxy(n)
	return n
}

// flagsOf returns the flags that name the addresses of the machine with a number.
func (o *operator) flagsOf(id int) []string {
	return []string{"--mesh", o.address(id).Mesh, "--client", o.address(id).Client}
}

// offline runs a command of this build, and returns all that it has printed.
func (o *operator) offline(words ...string) (string, error) {
	o.logf("$ viewstamp %s", strings.Join(words, " "))
	ctx, cancel := context.WithTimeout(o.ctx, 2*patience)
	defer cancel()
	out, err := exec.CommandContext(ctx, o.Programs.Server, words...).CombinedOutput()
	o.logf("%s", out)
	if err != nil {
		err = fmt.Errorf("viewstamp %s: %w: %s", strings.Join(words, " "), err, out)
	}
	return string(out), err
}

// online is offline with a login at the nodes that run.
func (o *operator) online(words ...string) (string, error) {
	var addresses []string
	for _, n := range o.running() {
		addresses = append(addresses, o.address(n.id).Client)
	}
	return o.offline(append(words, "--address", strings.Join(addresses, ","), "--password-file",
		o.passwordFile())...)
}

// do runs a command that must succeed.
func (o *operator) do(words ...string) string {
	out, err := o.online(words...)
	o.must(err)
	return out
}

// refused runs a command that must fail, and say why.
func (o *operator) refused(why string, words ...string) {
	if out, err := o.online(words...); err == nil || !strings.Contains(out, why) {
		o.must(fmt.Errorf("%v gave %q, expected a refusal with %q", words, out, why))
	}
}

// awaitListed waits until the table of the members has a text.
func (o *operator) awaitListed(text string) {
	o.await("member list says "+text, func() bool {
		out, _ := o.online("member", "list")
		return strings.Contains(out, text)
	})
}

func (o *operator) report() (report members.Report) {
	o.must(json.Unmarshal([]byte(o.do("member", "list", "--json")), &report))
	return report
}

func (o *operator) running() []*node {
	return slices.DeleteFunc(slices.Clone(o.nodes), func(n *node) bool { return !n.running() })
}

// finishChange waits for the nodes that remain, and verifies every write.
func (o *operator) finishChange() {
	o.awaitReady(o.running()...)
	o.verify(false)
}
