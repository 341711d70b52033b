package statuscmd_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/cmd/internal/cli"
	"github.com/viewstamp/viewstamp/cmd/internal/cli/clitest"
	"github.com/viewstamp/viewstamp/cmd/internal/cli/statuscmd"
)

var program = clitest.With(statuscmd.Command)

// serving returns the address of a server that gives each request the same answer.
func serving(t *testing.T, body string) string {
	t.Helper()
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		fmt.Fprint(w, body)
	}))
	t.Cleanup(server.Close)
	return server.Listener.Addr().String()
}

func TestStatusNamesWhatKeepsAClusterFromBeingReady(t *testing.T) {
	t.Parallel()
	nodes := []string{
		serving(t, `{"replica": 0, "replicas": 3, "ready": true, "peers": [{"replica": 2}],
			"groups": [{"group": 1, "ready": true, "commit_min": 9, "commit_max": 9}]}`),
		serving(t, `{"replica": 1, "replicas": 3, "storage_full": true, "remaining": {"groups": 1},
			"groups": [{"group": 1, "not_ready": "fetching", "commit_min": 2, "commit_max": 2,
			"place": {"stream": "s\u001b", "topic": "t"}}]}`),
		serving(t, "<html>"),
	}
	status, out, _ := program.Do(t, append([]string{"status", "--timeout", "1m"}, nodes...)...)
	assert.Equal(t, cli.StatusFailed, status)
	assert.Regexp(t, `\n1 +\S+ +disk full +0/0 +0/1 +0 +7 `, out)
	for _, line := range []string{
		"node 0: no connection to node 2", "node 1: the write-ahead log or the disk is full",
		`(partition 0 of "t" in "s\x1b")`, nodes[2] + ": HTTP 200 OK, expected a node's status",
		"2 of the cluster's 3 nodes have answered",
	} {
		assert.Contains(t, out, line)
	}
	_, out, _ = program.Do(t, "status", "--json", "--timeout", "1m", nodes[0])
	var report struct{ Problems []string }
	require.NoError(t, json.Unmarshal([]byte(out), &report))
	assert.Len(t, report.Problems, 2)
}

func TestStatusWarnsOfClocksAndUnstableNodesButSucceeds(t *testing.T) {
	t.Parallel()
	address := serving(t, `{"replica": 0, "replicas": 1, "ready": true, "peers": [
			{"replica": 1, "connected": true, "clock_offset_seconds": -3600},
			{"replica": 2, "connected": true, "clock_offset_seconds": 5},
			{"replica": 3, "connected": true, "clock_offset_seconds": -3, "unstable": true},
			{"replica": 4, "connected": true, "clock_offset_seconds": 0.4}]}`)
	out, _ := program.Exits(t, cli.StatusPassed, "status --timeout 1m", address)
	assert.Contains(t, out, "warning: node 0: the clock of node 1 is 1h0m0s behind this node's")
	assert.Contains(t, out, "warning: node 0: the clock of node 2 is 5s ahead of this node's")
	assert.Contains(t, out, "warning: node 0: node 3 keeps failing")
	assert.NotContains(t, out, "node 4")
}

func TestStatusShowsReleasesLinksWithoutTLSAndAWaitingLevel(t *testing.T) {
	t.Parallel()
	arguments := []string{"status", "--timeout", "1m"}
	for replica, fields := range []string{
		`"release": "after 0.11.0", "level_wait": {"level": 7, "nodes": [2]},
			"peers": [{"replica": 1, "connected": true, "unencrypted": true, "loopback": true},
			{"replica": 2, "connected": true, "unencrypted": true}]`,
		`"release": "after 0.11.0", "level_wait": {"level": 7, "nodes": [0, 2]}`,
		`"feature_level": 1`,
	} {
		body := fmt.Sprintf(`{"replica": %d, "replicas": 3, "ready": true, %s}`, replica, fields)
		arguments = append(arguments, serving(t, body))
	}
	status, out, _ := program.Do(t, arguments...)
	assert.Zero(t, status)
	assert.Regexp(t, `RELEASE\n0 .* after 0.11.0\n1 .* after 0.11.0\n2 .* 0.11.0 or earlier\n`, out)
	assert.Contains(t, out, "warning: node 0: the traffic with node 2 is not encrypted")
	assert.Contains(t, out, "warning: feature level 7 waits for node 2;")
}

// Nodes 0 and 1 were formatted as new, and have founded a cluster. Node 2 has the data.
func TestStatusBlamesNeitherOfTwoClusters(t *testing.T) {
	t.Parallel()
	args := []string{"status", "--timeout", "1m"}
	for node, identity := range []string{"b1", "b1", "da"} {
		args = append(args, serving(t, fmt.Sprintf(
			`{"replica": %d, "replicas": 3, "members": {"cluster_id": %q}}`, node, identity)))
	}
	_, out, _ := program.Do(t, args...)
	assert.Contains(t, out, "voters: unknown\nnext step: the addresses are of two clusters")
	assert.Contains(t, out, "blank nodes can outnumber them")
}
