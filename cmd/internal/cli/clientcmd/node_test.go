package clientcmd_test

import (
	"encoding/json"
	"io"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/cmd/internal/cli"
	"github.com/viewstamp/viewstamp/cmd/internal/cli/clitest"
)

// newNode runs a node that is a cluster by itself, and returns who asks it.
func newNode(t *testing.T) *asked {
	t.Helper()
	return newNodeIn(t, filepath.Join(t.TempDir(), "data"), io.Discard)
}

// newNodeIn is newNode with the arguments of [clitest.StartNode].
func newNodeIn(t *testing.T, directory string, log io.Writer, more ...string) *asked {
	t.Helper()
	return &asked{t: t, flags: clitest.StartNode(t, directory, log, more...)}
}

// The xxHash32 of "a" is even, and that of "abc" is odd.
func TestSendPutsTheLinesOfAKeyIntoOnePartition(t *testing.T) {
	t.Parallel()
	a := newNode(t).withTopic("orders --partitions 2")
	lines := clitest.Write(t, "lines", "abc,1\na,2\r\nabc,3\n")
	a.ok("send shop orders --key-separator ,", lines)
	assert.Equal(t, "0/0  a,2\n1/0  abc,1\n1/1  abc,3\n", a.ok("poll shop orders"))
	assert.Equal(t, "partition 1: 3 messages, offsets 2 to 4\n",
		a.ok("send shop orders --key abc", lines))

	for flags, want := range map[string]string{
		"--key-separator ;":         `line 1 has no key, expected one before ";"`,
		"--key-separator abc":       "line 1: the key has 0 bytes, expected 1 to 255",
		"--key-separator=":          "--key-separator is empty",
		"--key=":                    "--key: the key has 0 bytes",
		"--key a --partition 0":     "expected only one of",
		"--key a --key-separator ,": "expected only one of",
	} {
		assert.Contains(t, a.fails("send shop orders "+flags, lines), want)
	}
}

func TestSendByKeyChecksTheTopicFirstAndSkipsEmptyLines(t *testing.T) {
	t.Parallel()
	a := newNode(t).withTopic("orders")
	a.ok("topic create shop bare --partitions 0")
	empty := clitest.Write(t, "empty", "")
	for _, flag := range []string{"", "--key a", "--key-separator ,", "--partition 0"} {
		assert.Regexp(t, `topic "ordres" in stream "shop": .*no topic`,
			a.fails("send shop ordres "+flag, empty))
		assert.Contains(t, a.fails("send shop bare "+flag, empty), "no such partition")
	}
	assert.Regexp(t, `topic "orders" .*no such partition: --partition is 99, expected 0 to`,
		a.fails("send shop orders --partition 99", empty))

	a.ok("send shop orders --key-separator ,", clitest.Write(t, "lines", "\ufeff\na,1\n\nb,2\r\n\r\n"))
	assert.Equal(t, "0/0  a,1\n0/1  b,2\n", a.ok("poll shop orders"))
	assert.Contains(t, a.fails("send shop orders --key-separator ,", clitest.Write(t, "bad", "\nb\n")),
		"line 2 has no key")
}

// Commands that ask a node for what the cluster in memory does not have.
func TestClientCommandsOfConsumerGroups(t *testing.T) {
	t.Parallel()
	a := newNode(t).withTopic("orders --partitions 2")
	assert.Equal(t, "created group billing, id 1\n", a.ok("group create shop orders billing"))
	assert.Contains(t, a.ok("group list shop orders"), "1   billing  2           0")
	a.ok("send shop orders", clitest.Write(t, "lines", "one\ntwo\nthree\n"))
	read := a.ok("group join shop orders billing --limit 2") +
		a.ok("group join shop orders #1 --limit 1")
	got := strings.Fields(read)
	assert.ElementsMatch(t, []string{"0/0", "one", "0/1", "three", "1/0", "two"}, got)
	assert.Equal(t, "MEMBER  PARTITIONS\n", a.ok("group show shop orders billing"))
	var stats map[string]any
	require.NoError(t, json.Unmarshal([]byte(a.ok("stats --json")), &stats))
	for name, want := range map[string]float64{
		"streams": 1, "topics": 1, "partitions": 2, "consumer_groups": 1, "messages": 3,
	} {
		assert.InDelta(t, want, stats[name], 0, name)
	}
	assert.Contains(t, a.ok("stats"), "messages         3")
	assert.Contains(t, a.ok("stream list"), "1   shop  1       3")
	assert.Equal(t, "deleted group billing\n", a.ok("group delete shop orders billing"))
	for line, want := range map[string]string{
		"group join shop orders billing":   "no consumer group of this name",
		"group show shop orders billing":   `no group "billing" of topic "orders"`,
		"group create shop nothing g":      "no topic of this name",
		"group delete shop orders billing": "no consumer group of this name",
		"topic list nowhere":               "no stream of this name",
	} {
		status, stdout, stderr := a.do(line)
		assert.Equal(t, cli.StatusFailed, status, line)
		assert.Empty(t, stdout, line)
		assert.Contains(t, stderr, want, line)
		assert.Equal(t, 1, strings.Count(stderr, "\n"), stderr)
	}
}

func TestANewTopicIsPersistedUnlessItsCreatorChooses(t *testing.T) {
	t.Parallel()
	a := newNode(t).withTopic("usual")
	a.ok("topic create shop chosen --option durability=replicated")
	a.ok("topic create shop offsets --option durability=replicated " +
		"--option consumer_offset_durability=persisted")
	listed := a.ok("topic list shop")
	assert.Regexp(t, `DURABILITY\n.*usual .* persisted\n.*chosen .* replicated\n`+
		`.*offsets .* persisted\n`, listed)
	assert.Contains(t, a.ok("topic list shop --json"), `"durability=persisted"`)
}
