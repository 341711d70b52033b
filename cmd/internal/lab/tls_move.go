//go:build linux

package main

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/viewstamp/viewstamp/impl/client"
	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/internal/util/pemfile"
)

// tlsMove is an operator who follows the guide, and the workload that configures the nodes.
type tlsMove struct {
	changingBroker
	c *cluster
	// table is the table [clients] of each node's configuration.
	table string
	// variables has the commands of the guide that have set a variable.
	variables string
	// programs are the clients of the load.
	programs []*movingClient
}

// movingClient is a program that is restarted with other options between two requests.
type movingClient struct {
	// mu is held for a request, and for the restart.
	mu     sync.Mutex
	client *client.Client
}

// moveToTLS moves the clients to TLS one by one under load, and then renews the certificate.
func moveToTLS(c *cluster) {
	c.needsPrograms("bash", "curl", "install", "openssl")
	m := &tlsMove{c: c, table: "[clients]\ntls.off = true\n"}
	m.variables = fmt.Sprintf("a=%s b=%s c=%s\n", hostName(0), hostName(1), hostName(2))
	c.workload, c.Programs.Environment = m, nil
	c.boot()
	c.startLoad(4)
	began := time.Now()

	steps := c.blocksOf(moveSection, labFence, 3)
	restart, check, count := steps[0], steps[1], steps[2]
	m.follow(c.nodes[0], c.blocksOf(setUpSection, "console needs=openssl", 1)[0])
	m.table = c.blocksOf(moveSection, "toml", 1)[0]
	m.onEachMachine(restart)
	m.follow(c.nodes[0], check)
	authorities, _, err := pemfile.Authorities(filepath.Join(c.Scratch, "authority.crt"))
	c.must(err)
	c.clientTLS = &tls.Config{RootCAs: authorities, MinVersion: tls.VersionTLS13}
	for _, p := range m.programs {
		p.restart(c)
		c.awaitWrites()
	}
	m.onEachMachine(count)
	m.table = strings.Replace(m.table, "tls.off = true\n", "", 1)
	m.onEachMachine(restart)
	m.requireTLS()

	m.renew()
	longest := longestGap(c.load.successes(), began, time.Now())
	c.notef("the longest wait of a write was %.1f s", longest.Seconds())
	if longest > resumeMax {
		c.failf("a write has waited %.1f s, expected at most %s", longest.Seconds(), resumeMax)
	}
	c.finish()
}

// requireTLS fails if a node answers a client without TLS.
func (m *tlsMove) requireTLS() {
	options := client.Options{User: "root", Password: rootPassword}
	for _, n := range m.c.nodes {
		options.Addresses = append(options.Addresses, n.at(clientPort))
	}
	ctx, cancel := context.WithTimeout(m.c.ctx, 2*time.Second)
	defer cancel()
	if _, err := client.Open(ctx, options); err == nil {
		m.c.must(errors.New("a client without TLS has logged in after the move"))
	}
}

// renew replaces the certificate. Each node must then show the new one to new connections.
func (m *tlsMove) renew() {
	c, steps := m.c, m.c.blocksOf(renewSection, labFence, 2)
	m.follow(c.nodes[0], steps[0])
	m.onEachMachine(steps[1])
	renewed, err := pemfile.KeyPair(filepath.Join(c.Scratch, "node.crt"),
		filepath.Join(c.Scratch, "node.key"))
	c.must(err)
	for _, n := range c.nodes {
		c.await(n.name+" shows the new certificate", func() bool {
			dialer := tls.Dialer{Config: c.clientTLS}
			conn, err := dialer.DialContext(c.ctx, "tcp", fmt.Sprint(hostName(n.id), ":", clientPort))
			c.must(err)
			defer func() { _ = conn.Close() }() // Nothing was sent.
			return conn.(*tls.Conn).ConnectionState().PeerCertificates[0].Equal(renewed.Leaf)
		})
	}
	for _, p := range m.programs {
		p.restart(c)
	}
	c.awaitWrites()
}

func (p *movingClient) restart(c *cluster) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.client.Close()
	p.client = connect(c, nil)
}

// startLoad starts a program that changes the metadata, and one for each partition of a topic.
func (m *tlsMove) startLoad(c *cluster, groups int) load {
	ctx, stop := context.WithCancel(c.ctx)
	l := &brokerLoad{c: c, metadata: newLedger(), stop: stop}
	run := func(pause time.Duration, do func(context.Context, *client.Client, int)) {
		p := &movingClient{client: connect(c, nil)}
		m.programs = append(m.programs, p)
		l.repeat(ctx, pause, writeTimeout, func(ctx context.Context, i int) {
			p.mu.Lock()
			defer p.mu.Unlock()
			do(ctx, p.client, i)
		})
	}
	admin := createStream(c)
	defer admin.Close()
	for _, to := range createTopic(c, admin, "moved", groups) {
		p := &loadedPartition{to, newLedger(), fmt.Sprint("moved/", to.ID), true}
		l.partitions = append(l.partitions, p)
		run(writePause, func(ctx context.Context, producer *client.Client, i int) {
			p.produce(ctx, producer, fmt.Sprint(p.name, " message ", i))
		})
	}
	renamed, err := admin.CreateStream(ctx, "stream")
	c.must(err)
	run(metadataPause, func(ctx context.Context, admin *client.Client, i int) {
		if admin.UpdateStream(ctx, protocol.ID(renamed.ID), fmt.Sprint("stream", i)) == nil {
			l.metadata.wrote(write{outcome: acknowledged})
		}
	})
	return l
}

// folderOf returns what stands for /etc/viewstamp on the machine of a node.
func folderOf(n *node) string { return n.directory + ".etc" }

// arguments also writes the node's configuration with the present table.
func (m *tlsMove) arguments(c *cluster, n *node) []string {
	arguments := m.broker.arguments(c, n)
	base, err := os.ReadFile(arguments[2])
	c.must(err)
	c.must(os.MkdirAll(folderOf(n), 0o750))
	arguments[2] = filepath.Join(folderOf(n), "node.toml")
	c.must(os.WriteFile(arguments[2], append(base, m.adapt(n, m.table)...), 0o600))
	return arguments
}

// adapt fits the guide's text to the lab, which has host names and no user of the service.
func (m *tlsMove) adapt(n *node, text string) string {
	return strings.NewReplacer("/etc/viewstamp", folderOf(n), "IP:", "DNS:", "-g viewstamp ", "",
		"runuser -u viewstamp -- ", "").Replace(text)
}

// onEachMachine edits the configuration and follows a block, on one machine after the other.
func (m *tlsMove) onEachMachine(block string) {
	for _, n := range m.c.nodes {
		m.arguments(m.c, n)
		m.follow(n, block)
		m.c.awaitWrites()
	}
}

var assignment = regexp.MustCompile(`^(export )?\w+=`)

// follow runs the commands of a block on the machine of a node, and stands in for systemd. Each
// command must print the lines that the guide shows.
func (m *tlsMove) follow(n *node, block string) {
	var out string
	for line := range strings.Lines(m.adapt(n, block)) {
		command, isCommand := strings.CutPrefix(line, "$ ")
		switch {
		case !isCommand && !strings.Contains(out, line):
			m.c.must(fmt.Errorf("a command of the guide has printed %q, expected %q", out, line))
		case !isCommand:
		case assignment.MatchString(command):
			m.variables += command
		case command == "systemctl restart viewstamp\n":
			m.c.stop(n)
			m.c.start(n)
		case command == "systemctl reload viewstamp\n":
			m.c.signal(syscall.SIGHUP, n)
		default:
			out = m.shell(n, command)
		}
	}
}

func (m *tlsMove) shell(n *node, line string) string {
	c := m.c
	c.logf("%s$ %s", n.name, strings.TrimSpace(line))
	ctx, cancel := context.WithTimeout(c.ctx, patience)
	defer cancel()
	const program = `viewstamp() { "$program" "$@"; }` + "\n"
	words := n.machine.command("bash", "-c", program+m.variables+line)
	command := exec.CommandContext(ctx, words[0], words[1:]...)
	command.Dir, command.WaitDelay = c.Scratch, time.Second
	command.Env = []string{
		"PATH=" + os.Getenv("PATH"), "program=" + c.Programs.Server,
		"VIEWSTAMP_PASSWORD=" + rootPassword,
		fmt.Sprint("VIEWSTAMP_ADDRESS=", hostName(n.id), ":", clientPort),
	}
	out, err := command.CombinedOutput()
	c.logf("%s", out)
	if err != nil {
		c.must(fmt.Errorf("%s: %w: %s", strings.TrimSpace(line), err, out))
	}
	return string(out)
}
