package recoverycmd_test

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/client"
	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/broker/node"
	"github.com/viewstamp/viewstamp/internal/harness/spawn"
)

// digest covers the names and contents of all files below a directory.
func digest(t *testing.T, directory string) string {
	t.Helper()
	sum := sha256.New()
	require.NoError(t, filepath.WalkDir(directory, func(name string, e fs.DirEntry, err error) error {
		if err == nil && !e.IsDir() {
			content, _ := os.ReadFile(name) // An unreadable file changes the digest.
			fmt.Fprintln(sum, name, sha256.Sum256(content))
		}
		return err
	}))
	return fmt.Sprintf("%x", sum.Sum(nil))
}

// adopt takes the name that a command has given to a new cluster, and starts it.
func (c *cluster) adopt(output string) {
	c.t.Helper()
	name := regexp.MustCompile(`cluster.name = "(.+)"`).FindStringSubmatch(output)
	require.NotNil(c.t, name, output)
	c.name = name[1]
	c.startAll(c.program)
	for i := range 3 {
		assert.NotContains(c.t, c.nodes[i].Log(), "ERROR")
	}
}

var reader = protocol.Consumer{Kind: protocol.Single, ID: protocol.Named("reader")}

func TestBackupUnderLoadAndRestore(t *testing.T) {
	program := drill(t)
	c := startCluster(t, program)
	c.must("client", "topic", "create", "s", "empty")
	admin := c.open(c.clients...)
	_, err := admin.CreateUser(t.Context(), protocol.CreateUser{
		Name: "guest", Password: "guest's", Status: protocol.UserActive,
	})
	require.NoError(t, err)
	load := c.startLoad()
	load.advance(300) // More than one segment.
	require.NoError(t, admin.StoreOffset(t.Context(), partitionOf("persisted"), reader, 7))

	for _, env := range [][]string{
		{"VIEWSTAMP_USER=guest", "VIEWSTAMP_PASSWORD=guest's"}, {"VIEWSTAMP_PASSWORD=wrong"},
	} {
		out, status := c.runAs(env, program, "backup", "create", "stolen")
		require.Equal(t, 1, status, out)
		left, err := filepath.Glob(filepath.Join(c.home, "stolen*"))
		require.NoError(t, err)
		require.Empty(t, left)
	}
	before, file := load.acknowledged(), filepath.Join(c.home, "backup")
	assert.Contains(t, c.must("backup", "create", file), "3 partitions")
	load.advance(5)
	load.stop()
	info, err := os.Stat(file)
	require.NoError(t, err)
	assert.Equal(t, fs.FileMode(0o600), info.Mode())
	c.refused("exists", "backup", "create", file)
	assert.Contains(t, c.must("backup", "verify", file), `of cluster "first"`)

	restored := newCluster(t, program, "second")
	restored.refused("expected an empty or new directory", "backup", "restore", "--from", file,
		c.dirs[0])
	var out string
	for i, directory := range restored.dirs { // As on three machines.
		out = restored.must("backup", "restore", "--from", file, "--replica", fmt.Sprint(i),
			"--replicas", "3", directory)
		restored.must("inspect", directory)
	}
	restored.adopt(out)
	restored.holds(before)
	stored, found, err := restored.open(restored.clients...).StoredOffset(t.Context(),
		partitionOf("persisted"), reader, client.Linearizable)
	require.NoError(t, err)
	require.True(t, found)
	assert.EqualValues(t, 7, stored.Stored)
	out, status := restored.runAs([]string{"VIEWSTAMP_USER=guest", "VIEWSTAMP_PASSWORD=guest's"},
		program, "client", "ping")
	assert.Zero(t, status, out)

	// The restored cluster is an ordinary one: it survives a crash of all nodes.
	after := restored.startLoad()
	after.stop()
	for i := range 3 {
		restored.nodes[i].Kill()
	}
	restored.startAll(program)
	restored.holds(after.acknowledged())
}

func TestReplaceEachDiskUnderLoad(t *testing.T) {
	program := drill(t)
	c := startCluster(t, program)
	load := c.startLoad()
	for i := range 3 {
		c.nodes[i].Stop()
		require.NoError(t, os.RemoveAll(c.dirs[i]))
		c.format(i, "--replace")
		load.advance(20)
		c.start(i, program)
		c.ready()
	}
	load.stop()
	c.holds(load.acknowledged())
}

func TestRebuildAfterTwoDisksAreLost(t *testing.T) {
	program := drill(t)
	c := startCluster(t, program)
	c.nodes[1].Stop() // So node 2 is in every quorum, and has all that is acknowledged.
	load := c.startLoad()
	load.advance(600) // Past a checkpoint.
	rebuilt := newCluster(t, program, "second")
	command := append([]string{"rebuild", "--from", c.dirs[2]}, rebuilt.dirs...)
	rebuilt.refused("another process uses it", command...)
	acknowledged := load.acknowledged()
	c.nodes[0].Kill()
	c.nodes[2].Kill()
	load.stop()

	before := digest(t, c.dirs[2])
	out := rebuilt.refused("add --yes", command...)
	assert.Contains(t, out, `group 1 (stream "s", topic "persisted", partition 0): kept up to op`)
	assert.Contains(t, out, "MAY BE LOST")
	assert.NoDirExists(t, rebuilt.dirs[0])
	rebuilt.adopt(rebuilt.must(append(command, "--yes")...))
	assert.Equal(t, before, digest(t, c.dirs[2]), "the survivor is unchanged")
	rebuilt.holds(acknowledged)

	// An old node that comes back at its address stays outside.
	rebuilt.nodes[0].Stop()
	c.mesh = rebuilt.mesh
	c.start(0, program)
	c.nodes[0].AwaitLog("another cluster")
	assert.False(t, spawn.IsReady(c.admins[0]))
	rebuilt.holds(acknowledged)
}

// corrupt flips a bit in each copy of a message in a node's WAL, at a distance from its payload.
func (c *cluster) corrupt(i int, message string, distance func(before []byte) int) {
	c.t.Helper()
	names, err := filepath.Glob(filepath.Join(c.dirs[i], "wal", "*"))
	require.NoError(c.t, err)
	flipped := false
	for _, name := range names {
		content, err := os.ReadFile(name)
		require.NoError(c.t, err)
		for from := 0; bytes.Contains(content[from:], []byte(message)); flipped = true {
			at := from + bytes.Index(content[from:], []byte(message))
			content[at-distance(content[:at])] ^= 1
			from = at + 1
		}
		require.NoError(c.t, os.WriteFile(name, content, 0o600))
	}
	require.True(c.t, flipped)
}

func TestGiveUpAnOpThatIsCorruptEverywhere(t *testing.T) {
	program := drill(t)
	for name, distance := range map[string]func([]byte) int{
		"body": func([]byte) int { return 0 },
		"header": func(before []byte) int {
			cluster := wire.ClusterIDOf("first")
			return len(before) - bytes.LastIndex(before, binary.LittleEndian.AppendUint64(nil, cluster.Lo))
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			giveUp(t, program, distance)
		})
	}
}

func giveUp(t *testing.T, program string, distance func([]byte) int) {
	const lost = 10
	c := startCluster(t, program)
	load := c.startLoad()
	load.stop()
	sent := c.read("persisted", client.Linearizable)
	for i := range 3 { // Each node has stored the op once it serves the message.
		spawn.Eventually(c.t, "the node has all messages", func() bool { return c.executed(i, 1) })
	}
	for i := range 3 {
		c.nodes[i].Kill()
	}
	require.NoError(t, os.CopyFS(filepath.Join(c.home, "intact"), os.DirFS(c.dirs[1])))
	for i := range 3 {
		c.corrupt(i, payload("persisted", lost)[:18], distance)
	}
	for i := range 3 {
		c.start(i, program)
	}
	c.nodes[0].AwaitLog("the group has no primary")
	assert.False(t, spawn.IsReady(c.admins[0]))
	// Only the lost op's own header can show that the op just before it is committed.
	var readable []int
	spawn.Eventually(c.t, "earlier messages are readable", func() bool {
		readable = c.read("persisted", client.Local)
		return len(readable) >= lost-1
	})
	assert.Equal(t, upTo(min(len(readable), lost)), readable)
	assert.Contains(t, c.must("client", "poll", "s", "persisted", "--level", "local", "--count", "1"),
		"<persisted-000000>")
	assert.Equal(t, []int{0, 1, 2}, c.awaitVerdict("give_up").Next.Nodes)
	for i := range 3 {
		c.nodes[i].Stop()
	}

	next := newCluster(t, program, "second")
	flags := append([]string{"--from", c.dirs[0], "--from", c.dirs[2]}, next.dirs...)
	out := next.refused("add --yes", append([]string{"rebuild"}, flags...)...)
	op := regexp.MustCompile(`group 1 .*LOST: ops (\d+) to`).FindStringSubmatch(out)
	require.NotNil(t, op, out)
	command := append([]string{"give-up", "--op", "1:" + op[1]}, flags...)
	next.refused("is not the next op that is lost", append(slices.Clone(command), "--yes",
		"--from", filepath.Join(c.home, "intact"))...)
	out = next.refused("add --yes", command...)
	assert.Contains(t, out, fmt.Sprintf("GIVEN UP: op %s, so later messages move down to offset %d",
		op[1], lost))
	assert.NoDirExists(t, next.dirs[0])
	next.adopt(next.must(append(command, "--yes")...))
	kept := next.read("persisted", client.Linearizable)
	assert.Equal(t, slices.Delete(upTo(max(len(sent), len(kept)+1)), lost, lost+1), kept)
	offset, err := send(t.Context(), next.open(next.clients...), "persisted", 0)
	require.NoError(t, err)
	assert.EqualValues(t, len(kept), offset)
	assert.GreaterOrEqual(t, len(next.read("replicated", client.Linearizable)),
		load.acknowledged()["replicated"])
}

// executed reports whether a node has executed the whole log of a group, and at least 20 ops.
func (c *cluster) executed(i int, group wire.GroupID) bool {
	response, err := http.Get("http://" + c.admins[i] + "/status")
	require.NoError(c.t, err)
	defer func() { require.NoError(c.t, response.Body.Close()) }()
	var status node.Status
	return json.NewDecoder(response.Body).Decode(&status) == nil &&
		slices.ContainsFunc(status.Groups, func(g node.GroupStatus) bool {
			return g.Group == group && g.CommitMin == g.Head && g.Head >= 20
		})
}
