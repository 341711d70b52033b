package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"path/filepath"
	"strconv"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/engine"
	"github.com/viewstamp/viewstamp/internal/harness/aged"
	"github.com/viewstamp/viewstamp/internal/harness/spawn"
	"github.com/viewstamp/viewstamp/internal/members"
	"github.com/viewstamp/viewstamp/internal/runtime/recovery"
	"github.com/viewstamp/viewstamp/internal/util/ports"
	"github.com/viewstamp/viewstamp/linearizability"
	"github.com/viewstamp/viewstamp/replicate"
)

// oldStore tells Import that its last command was in op aged.Count.
type oldStore struct{ store }

func (oldStore) AppliedIndex() (uint64, error) { return aged.Count << 16, nil }
func (oldStore) Sync() error                   { return nil }
func (oldStore) Close() error                  { return nil }

func (oldStore) ApplyBatch([]replicate.Command) ([][]byte, error) {
	return nil, errors.ErrUnsupported
}

func (p *processes) config(i int) replicate.Config {
	return replicate.Config{
		Cluster: "kv", Dir: p.dir(i), Peers: p.peers, Self: i, Log: slog.New(slog.DiscardHandler),
	}
}

// newOldProcesses returns nodes whose directories are just below op 2^32 and the last epoch.
func newOldProcesses(t *testing.T) *processes {
	t.Helper()
	p, file := newProcesses(t), filepath.Join(t.TempDir(), "import")
	require.NoError(t, replicate.Import(oldStore{store{}}, file))
	var addresses []members.Address
	for _, peer := range p.peers {
		addresses = append(addresses, members.Address{Mesh: peer})
	}
	list := aged.Members(recovery.LibraryPrefix+"kv", addresses, 0)
	for i := range p.nodes {
		require.NoError(t, replicate.Restore(p.config(i), file))
		aged.Rewrite(t, p.dir(i), list, aged.AddSessions)
	}
	return p
}

// serveInOldSessions is node 1 as if its process had submitted aged.Count commands in each session.
func serveInOldSessions(dir, clients string, peers []string) {
	config := replicate.Config{Cluster: "kv", Dir: dir, Peers: peers, Self: 1}
	node, err := replicate.Open(config, func() store { return store{} })
	check(err)
	aged.ResumeSessions((*engine.Engine)(node))
	http.HandleFunc("/", func(w http.ResponseWriter, r *http.Request) { serve(node, w, r) })
	http.HandleFunc("/last-request", func(w http.ResponseWriter, _ *http.Request) {
		_, _ = fmt.Fprint(w, aged.LastRequest((*engine.Engine)(node)))
	})
	go func() { check(http.ListenAndServe(clients, nil)) }()
	check(node.Wait())
}

// use writes and reads at a node, which must be ready in an epoch and beyond op 2^32.
func use(t *testing.T, r *recorder, address string, epoch members.EpochNumber) {
	t.Helper()
	for range 20 {
		write(t, r, address)
	}
	spawn.Eventually(t, "a read", func() bool { return r.call(address, request{key: "k"}) })
	spawn.Eventually(t, "the node is ready in the epoch, beyond op 2^32", func() bool {
		var metrics map[string]float64
		_, body, _ := r.exchange("http://"+address, "") // After an error the body is no JSON.
		return json.Unmarshal([]byte(body), &metrics) == nil && metrics["ready"] == 1 &&
			metrics["op_applied"] > 1<<32 && members.EpochOf(wire.View(metrics["view"])) == epoch
	})
}

func write(t *testing.T, r *recorder, address string) {
	t.Helper()
	spawn.Eventually(t, "a write", func() bool {
		return r.call(address, request{key: "k", tail: fmt.Sprint(r.clock.Load(), ",")})
	})
}

// useOldSession writes at node 1 until the cluster has executed a request with a number above 2^32.
func (p *processes) useOldSession(r *recorder) {
	p.t.Helper()
	spawn.Eventually(p.t, "a request beyond number 2^32", func() bool {
		write(p.t, r, p.http[1])
		_, body, _ := r.exchange("http://"+p.http[1]+"/last-request", "")
		last, err := strconv.ParseUint(body, 10, 64)
		return err == nil && last > 1<<32
	})
}

// backUp runs a node in the test's process, because the program has no route for backups.
func backUp(t *testing.T, config replicate.Config) (file string) {
	t.Helper()
	node, err := replicate.Open(config, func() store { return store{} })
	require.NoError(t, err)
	defer func() { require.NoError(t, node.Close()) }()
	file = filepath.Join(t.TempDir(), "backup")
	spawn.Eventually(t, "a backup", func() bool { return node.Backup(t.Context(), file) == nil })
	return file
}

// restored ends the processes, and returns others whose directories are from a backup.
func (p *processes) restored() *processes {
	p.kill(0)
	file, next := backUp(p.t, p.config(0)), newProcesses(p.t)
	p.kill(1, 2)
	// A restore needs a new name and the program has only one, so a third cluster lies between.
	between := p.config(0)
	between.Cluster, between.Dir, between.Peers = "between", p.t.TempDir(), next.peers[:1]
	require.NoError(p.t, replicate.Restore(between, file))
	file = backUp(p.t, between)
	for i := range next.nodes {
		require.NoError(p.t, replicate.Restore(next.config(i), file))
	}
	return next
}

// Ops and the request numbers of node 1 pass 2^32, in the last two epochs.
func TestAnOldClusterReplacesADiskGrowsRestartsAndIsRestored(t *testing.T) {
	if testing.Short() {
		t.Skip("long; make test-full runs it")
	}
	t.Parallel()
	p, r := newOldProcesses(t), &recorder{}
	free, err := ports.Free(3)
	require.NoError(t, err)
	first := &member{admin: free[0]}
	p.nodes[0].Start(p.command(0, "-admin", first.admin))
	old := append([]string{p.dir(1), p.http[1]}, p.peers...)
	p.nodes[1].Start(spawn.Self(serveVariable+"=old", old...))
	p.start(2)
	use(t, r, p.http[2], aged.Epoch)
	p.useOldSession(r)

	p.kill(2)
	p.format("lost", 2)
	p.start(2)
	use(t, r, p.http[2], aged.Epoch)
	p.useOldSession(r)

	added := &member{Process: spawn.New(t, "the added node"), peer: free[1], http: free[2]}
	added.args = []string{"-dir", t.TempDir(), "-http", added.http, "-join", added.peer, p.peers[0]}
	added.start()
	spawn.Eventually(t, "four voters", func() bool {
		return len(first.put(t, "add="+added.peer)) == 4
	})
	use(t, r, added.http, members.EpochMax)
	p.useOldSession(r)

	added.Kill()
	p.kill(0, 1, 2)
	p.start(0, 1, 2)
	added.start()
	use(t, r, added.http, members.EpochMax)

	p = p.restored()
	added.Kill()
	p.start(0, 1, 2)
	use(t, r, p.http[1], 0)
	require.Equal(t, linearizability.Linearizable, r.verdict(t))
}
