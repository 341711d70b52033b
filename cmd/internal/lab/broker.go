//go:build linux

package main

import (
	"context"
	"encoding/json"
	"fmt"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"time"

	"github.com/viewstamp/viewstamp/impl/batch"
	"github.com/viewstamp/viewstamp/impl/client"
	"github.com/viewstamp/viewstamp/impl/protocol"
	server "github.com/viewstamp/viewstamp/internal/broker/node"
)

// broker is the workload of the message broker, with its default timers and a small WAL.
type broker struct{}

const (
	rootPassword = "lab-password"
	streamName   = "lab"
)

// withoutClientTLS lets the lab's clients connect without TLS. It is a variable, because a server
// that has no such key ignores it.
var withoutClientTLS = []string{"VIEWSTAMP_CLIENTS_TLS_OFF=true"}

func (broker) build(ctx context.Context, folder, given string) (programs, error) {
	if given != "" {
		program, err := exec.LookPath(given)
		if err == nil {
			program, err = filepath.Abs(program)
		}
		return programs{Server: program, Environment: withoutClientTLS}, err
	}
	p := programs{
		Server: filepath.Join(folder, "viewstamp"), ClockAhead: filepath.Join(folder, "viewstamp-ahead"),
		Environment: withoutClientTLS,
	}
	for program, tags := range map[string]string{p.Server: "", p.ClockAhead: "clockahead"} {
		if err := buildServer(ctx, program, tags); err != nil {
			return p, err
		}
	}
	return p, nil
}

func buildServer(ctx context.Context, program, tags string, environment ...string) error {
	build := exec.CommandContext(ctx, "go", "build", "-tags="+tags, "-o", program,
		"github.com/viewstamp/viewstamp/cmd/viewstamp")
	build.Env = append(os.Environ(), environment...)
	if out, err := build.CombinedOutput(); err != nil {
		return fmt.Errorf("build the server, which needs the source tree: %w: %s", err, out)
	}
	return nil
}

func (broker) format(c *cluster, n *node, replaces bool) {
	c.run(c.Programs.Server, "format", "--cluster=lab", fmt.Sprint("--replica=", n.id),
		fmt.Sprint("--replicas=", len(c.nodes)), fmt.Sprint("--replace=", replaces), n.directory)
}

func (broker) arguments(c *cluster, n *node) []string {
	text := fmt.Sprintf(`data_dir = %q
cluster = {name = "lab", replica = %d, key = "lab-key"}
listen = {mesh = "0.0.0.0:%d", client = "0.0.0.0:%d", admin = "0.0.0.0:%d"}
users = {root_password = %q}
storage = {wal_file = "4 MiB", wal_max = "128 MiB"}
`, n.directory, n.id, meshPort, clientPort, adminPort, rootPassword)
	for id := range c.nodes {
		text += fmt.Sprintf("[[replicas]]\nmesh = \"%s:%d\"\nclient = \"%[1]s:%[3]d\"\n", hostName(id),
			meshPort, clientPort)
	}
	arguments := []string{"serve", "--config", n.directory + ".toml"}
	c.must(os.WriteFile(arguments[2], []byte(text), 0o600))
	for _, setting := range c.settings {
		arguments = append(arguments, "--set", setting)
	}
	return append(arguments, traceArguments(c, n)...)
}

// traceArguments returns the arguments that let the server record a node's steps.
func traceArguments(c *cluster, n *node) []string {
	if c.traceOf(n) == "" {
		return nil
	}
	return []string{"--trace", c.traceOf(n)}
}

var adminClient = http.Client{
	Timeout: 4 * time.Second, Transport: &http.Transport{DisableKeepAlives: true},
}

// adminStatus is the zero value if the node does not answer.
func adminStatus(n *node) (s server.Status) {
	response, err := adminClient.Get("http://" + n.at(adminPort) + "/status")
	if err != nil {
		return s
	}
	defer func() { _ = response.Body.Close() }() // It was only read.
	if json.NewDecoder(response.Body).Decode(&s) != nil {
		return server.Status{}
	}
	return s
}

func (broker) status(_ *cluster, n *node) status {
	answer := adminStatus(n)
	s := status{ready: answer.Ready}
	for _, g := range answer.Groups {
		s.views += int(g.View)
		if int(g.Primary) == n.id {
			s.leads++
		}
	}
	return s
}

// connect opens a client with the default options. With a node, it uses only that one.
func connect(c *cluster, only *node) *client.Client {
	options := client.Options{User: "root", Password: rootPassword, TLS: c.clientTLS}
	for id := range c.nodes {
		options.Addresses = append(options.Addresses,
			net.JoinHostPort(hostName(id), strconv.Itoa(clientPort)))
	}
	if only != nil {
		address, dialer := options.Addresses[only.id], net.Dialer{Timeout: 2 * time.Second}
		options.Dial = func(ctx context.Context, _ string) (net.Conn, error) {
			return dialer.DialContext(ctx, "tcp", address)
		}
	}
	opened, err := client.Open(c.ctx, options)
	c.must(err)
	return opened
}

// createStream creates the lab's stream, and returns the client that has done so.
func createStream(c *cluster) *client.Client {
	admin := connect(c, nil)
	_, err := admin.CreateStream(c.ctx, streamName)
	c.must(err)
	return admin
}

// createTopic takes its options as pairs of name and value, and returns the topic's partitions.
func createTopic(
	c *cluster, admin *client.Client, name string, count int, pairs ...string,
) (partitions []client.Partition) {
	var options []protocol.Option
	for i := 0; i < len(pairs); i += 2 {
		options = append(options, protocol.TextOption(pairs[i], pairs[i+1]))
	}
	stream := protocol.Named(streamName)
	_, err := admin.CreateTopic(c.ctx, stream, name, uint32(count), options...)
	c.must(err)
	for id := range uint32(count) {
		partitions = append(partitions,
			client.Partition{Stream: stream, Topic: protocol.Named(name), ID: id})
	}
	return partitions
}

func send(ctx context.Context, c *client.Client, to client.Partition, text string) (uint64, error) {
	var b batch.Builder
	if err := b.Append(batch.Message{Payload: []byte(text)}); err != nil {
		return 0, err
	}
	return c.Send(ctx, to, b.Bytes(), false)
}

// readAll returns the messages that a partition retains, and refuses a gap between their offsets.
func readAll(ctx context.Context, c *client.Client, of client.Partition) ([]string, error) {
	var texts []string
	for from := (client.PollFrom{Strategy: protocol.FromFirst}); ; {
		polled, err := c.Poll(ctx, of, protocol.Consumer{}, from, 2000, false, client.Linearizable)
		if err != nil || len(polled.Messages) == 0 {
			return texts, err
		}
		for _, m := range polled.Messages {
			if len(texts) > 0 && m.Offset != from.Value {
				return texts, fmt.Errorf("a poll returned offset %d, expected %d", m.Offset, from.Value)
			}
			texts = append(texts, string(m.Payload))
			from = client.PollFrom{Strategy: protocol.FromOffset, Value: m.Offset + 1}
		}
	}
}
