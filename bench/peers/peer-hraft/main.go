// Command peer-hraft is hashicorp/raft on its own TCP transport, with batched appends and without
// snapshots. Its log is raft-wal, or BoltDB with --opt bolt. With --opt store its machine is on
// disk.
package main

import (
	"errors"
	"io"
	"path/filepath"
	"time"

	"github.com/hashicorp/raft"
	boltdb "github.com/hashicorp/raft-boltdb/v2"
	wal "github.com/hashicorp/raft-wal"
	"github.com/viewstamp/viewstamp/examples/boltkv/store"
	"github.com/viewstamp/viewstamp/replicate"

	"github.com/viewstamp/viewstamp/bench/peers/internal/ondisk"
	"github.com/viewstamp/viewstamp/bench/peers/internal/peer"
)

var errNoSnapshots = errors.New("the benchmark takes no snapshots")

type machine struct{ state peer.Digest }

func (m *machine) Apply(l *raft.Log) any {
	m.state.Apply(l.Data)
	return nil
}

func (m *machine) ApplyBatch(entries []*raft.Log) []any {
	for _, l := range entries {
		m.Apply(l)
	}
	return make([]any, len(entries))
}

func (*machine) Snapshot() (raft.FSMSnapshot, error) { return nil, errNoSnapshots }
func (*machine) Restore(io.ReadCloser) error         { return errNoSnapshots }

// storeMachine is a BatchingFSM that applies each batch in one transaction.
type storeMachine struct {
	machine
	store *store.Store
}

func (m *storeMachine) ApplyBatch(entries []*raft.Log) []any {
	commands := make([]replicate.Command, len(entries))
	for i, l := range entries {
		commands[i] = replicate.Command{Data: l.Data, Index: l.Index}
	}
	peer.Must(m.store.ApplyBatch(commands))
	return make([]any, len(entries))
}

func main() {
	c := peer.Flags()
	var fsm raft.BatchingFSM = &machine{}
	if ondisk.Wanted(c) {
		fsm = &storeMachine{store: ondisk.Open(&c)}
	}
	address := c.Peers[c.ID-1]
	config := raft.DefaultConfig()
	config.LocalID, config.LogLevel = raft.ServerID(address), "off"
	config.HeartbeatTimeout, config.ElectionTimeout = 2*time.Second, 2*time.Second
	config.LeaderLeaseTimeout = 2 * time.Second
	config.MaxAppendEntries, config.BatchApplyCh, config.SnapshotThreshold = 1024, true, 1<<40
	stable := peer.Must(boltdb.NewBoltStore(filepath.Join(c.Dir, "raft.db")))
	var logs raft.LogStore = stable
	if c.Option != "bolt" {
		logs = peer.Must(wal.Open(c.Dir))
	}
	var members raft.Configuration
	for _, member := range c.Peers {
		members.Servers = append(members.Servers,
			raft.Server{ID: raft.ServerID(member), Address: raft.ServerAddress(member)})
	}
	node := peer.Must(raft.NewRaft(config, fsm, peer.Must(raft.NewLogCache(4096, logs)),
		stable, raft.NewDiscardSnapshotStore(),
		peer.Must(raft.NewTCPTransport(address, nil, 3, 10*time.Second, io.Discard))))
	if c.ID == 1 {
		peer.Check(node.BootstrapCluster(members).Error())
	}
	peer.Serve(c, func() bool { return node.State() == raft.Leader }, func(r peer.Request) {
		r.Reply(node.Apply(ondisk.Command(c, r.Payload), 0).Error() == nil)
	})
}
