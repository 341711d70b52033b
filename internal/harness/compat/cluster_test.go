package compat

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/klauspost/compress/zstd"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/harness/spawn"
	"github.com/viewstamp/viewstamp/internal/util/ports"
)

// ledger is cluster.json: what the release acknowledged before its nodes were killed.
type ledger struct {
	Cluster      string
	ClusterKey   string `json:"cluster_key"`
	RootPassword string `json:"root_password"`
	WALFile      string `json:"wal_file"`
	WALMax       string `json:"wal_max"`
	// MembersChanged reports that the directories have a member list, with the release's ports.
	MembersChanged bool `json:"members_changed"`
	User           struct{ Name, Password, Token string }
	Topics         []struct {
		Stream, Name string
		Messages     []int // By partition.
		First        []int // The oldest offsets that a size limit has left, if it has deleted any.
		Options      []string
		Padding      int
	}
	Offsets []struct {
		Stream, Topic, Consumer string
		Stored                  []*int
	}
	Group struct {
		Stream, Topic, Name string
		Stored              []int
	}
}

// cluster is three running nodes on the data directories that a release stored.
type cluster struct {
	program
	ledger ledger
	admin  string // The admin address of node 0.
}

func decompress(t *testing.T, file string) []byte {
	t.Helper()
	packed, err := os.ReadFile(file)
	require.NoError(t, err)
	decoder, err := zstd.NewReader(nil)
	require.NoError(t, err)
	defer decoder.Close()
	content, err := decoder.DecodeAll(packed, nil)
	require.NoError(t, err)
	return content
}

// unpackNode extracts the stored data directory of a node.
func (p program) unpackNode(release string, node int) {
	name := fmt.Sprint("d", node)
	archive := decompress(p.t, filepath.Join("testdata", release, name+".tar.zst"))
	untar(p.t, bytes.NewReader(archive), p.dir)
}

// newCluster reads the ledger of a release. It starts no node.
func newCluster(t *testing.T, release string) cluster {
	t.Helper()
	c := cluster{program: newProgram(t)}
	text, err := os.ReadFile(filepath.Join("testdata", release, "cluster.json"))
	require.NoError(t, err)
	require.NoError(t, json.Unmarshal(text, &c.ledger))
	return c
}

// startCluster serves the stored directories of a release.
func startCluster(t *testing.T, release string) cluster {
	t.Helper()
	c := newCluster(t, release)
	for node := range 3 {
		c.unpackNode(release, node)
	}
	return c.serve()
}

// serve starts nodes on the directories d0 to d2. The root password comes from the data alone.
func (c cluster) serve() cluster {
	t := c.t
	t.Helper()
	free, err := ports.Free(9)
	require.NoError(t, err)
	mesh, clients, admin := free[:3], free[3:6], free[6:]
	for i := range 3 {
		config := fmt.Sprintf("data_dir = %q\n[cluster]\nname = %q\nreplica = %d\nkey = %q\n"+
			"[listen]\nadmin = %q\n[storage]\nwal_file = %q\nwal_max = %q\n",
			filepath.Join(c.dir, fmt.Sprint("d", i)), c.ledger.Cluster, i,
			c.ledger.ClusterKey, admin[i], c.ledger.WALFile, c.ledger.WALMax)
		for j := range 3 {
			config += fmt.Sprintf("[[replicas]]\nmesh = %q\nclient = %q\n", mesh[j], clients[j])
		}
		file := filepath.Join(c.dir, fmt.Sprintf("n%d.toml", i))
		require.NoError(t, os.WriteFile(file, []byte(config), 0o600))
		node := spawn.New(t, fmt.Sprint("node ", i))
		node.Start(c.command("serve", "--config", file))
		t.Cleanup(func() {
			if !node.Kill() {
				t.Errorf("node %d has ended by itself", i)
			}
		})
	}
	c.admin = admin[0]
	c.program = c.with("VIEWSTAMP_ADDRESS="+strings.Join(clients, ","),
		"VIEWSTAMP_PASSWORD="+c.ledger.RootPassword)
	for attempt := 0; c.run("client", "stream", "list").status != 0; attempt++ {
		require.Less(t, attempt, 3, "the cluster does not answer")
	}
	for i := 0; c.ledger.MembersChanged && i < 3; i++ {
		moved := c.run("member", "address", strconv.Itoa(i), "--mesh", mesh[i], "--client", clients[i])
		require.Zero(t, moved.status, moved.stderr)
	}
	spawn.Eventually(t, "the cluster has enabled level 7 by itself", func() bool {
		return strings.Contains(c.run("level").stdout, "enabled   level 7")
	})
	return c
}

// message is a line that `client tail` or `client group join` prints.
type message struct {
	Partition, Offset int
	Payload           string
}

// client runs a client command and decodes each JSON value that it prints.
func client[T any](p program, args ...string) []T {
	var values []T
	out := json.NewDecoder(strings.NewReader(
		p.run(append([]string{"client", "--json"}, args...)...).stdout))
	for out.More() {
		var value T
		require.NoError(p.t, out.Decode(&value))
		values = append(values, value)
	}
	return values
}

// lostData names the messages, topic options and offsets of the ledger that are not served.
func (c cluster) lostData() []string {
	var lost []string
	for _, topic := range c.ledger.Topics {
		var want []message
		for partition, count := range topic.Messages {
			first := 0
			if topic.First != nil {
				first = topic.First[partition]
			}
			for offset := first; offset < count; offset++ {
				want = append(want, message{partition, offset, fmt.Sprintf("%s/%d/%d/%s",
					topic.Name, partition, offset, strings.Repeat("x", topic.Padding))})
			}
		}
		got := client[message](c.program, "tail", topic.Stream, topic.Name, "--from", "first",
			"--count", "1000")
		slices.SortStableFunc(got, func(a, b message) int { return a.Partition - b.Partition })
		if !slices.Equal(want, got) {
			lost = append(lost, "messages of "+topic.Name)
		}
		listed := c.run("client", "--json", "topic", "list", topic.Stream).stdout
		if slices.ContainsFunc(topic.Options, func(option string) bool {
			return !strings.Contains(listed, strconv.Quote(option))
		}) {
			lost = append(lost, "options of "+topic.Name)
		}
	}
	for _, o := range c.ledger.Offsets {
		type reply struct{ Offsets []struct{ Stored *int } }
		var got []*int
		for _, r := range client[reply](c.program, "offset", o.Stream, o.Topic, "--consumer",
			o.Consumer) {
			for _, offset := range r.Offsets {
				got = append(got, offset.Stored)
			}
		}
		if !slices.EqualFunc(o.Stored, got, func(a, b *int) bool {
			return a == b || a != nil && b != nil && *a == *b
		}) {
			lost = append(lost, "offsets of "+o.Consumer)
		}
	}
	return lost
}
