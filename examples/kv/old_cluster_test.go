package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/checkpoint"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/harness/aged"
	"github.com/viewstamp/viewstamp/internal/harness/spawn"
	"github.com/viewstamp/viewstamp/internal/runtime/members"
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
		aged.Rewrite(t, p.dir(i), list, func(*checkpoint.Snapshot) {})
	}
	return p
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

func TestAnOldClusterReplacesADiskGrowsRestartsAndIsRestored(t *testing.T) {
	if testing.Short() {
		t.Skip("long; make test-full runs it")
	}
	t.Parallel()
	p, r := newOldProcesses(t), &recorder{}
	use := func(address string, epoch members.EpochNumber) {
		t.Helper()
		for range 20 {
			spawn.Eventually(t, "a write", func() bool {
				return r.call(address, request{key: "k", tail: fmt.Sprint(r.clock.Load(), ",")})
			})
		}
		spawn.Eventually(t, "a read", func() bool { return r.call(address, request{key: "k"}) })
		spawn.Eventually(t, "the node is ready in the epoch, beyond op 2^32", func() bool {
			var metrics map[string]float64
			_, body, _ := r.exchange("http://"+address, "") // After an error the body is no JSON.
			return json.Unmarshal([]byte(body), &metrics) == nil && metrics["ready"] == 1 &&
				metrics["op_applied"] > 1<<32 && members.EpochOf(wire.View(metrics["view"])) == epoch
		})
	}
	free, err := ports.Free(3)
	require.NoError(t, err)
	first := &member{admin: free[0]}
	p.nodes[0].Start(p.command(0, "-admin", first.admin))
	p.start(1, 2)
	use(p.http[2], aged.Epoch)

	p.kill(2)
	p.format("lost", 2)
	p.start(2)
	use(p.http[2], aged.Epoch)

	added := &member{Process: spawn.New(t, "the added node"), peer: free[1], http: free[2]}
	added.args = []string{"-dir", t.TempDir(), "-http", added.http, "-join", added.peer, p.peers[0]}
	added.start()
	spawn.Eventually(t, "four voters", func() bool {
		return len(first.put(t, "add="+added.peer)) == 4
	})
	use(added.http, members.EpochMax)

	added.Kill()
	p.kill(0, 1, 2)
	p.start(0, 1, 2)
	added.start()
	use(added.http, members.EpochMax)

	p = p.restored()
	added.Kill()
	p.start(0, 1, 2)
	use(p.http[1], 0)
	require.Equal(t, linearizability.Linearizable, r.verdict(t))
}
