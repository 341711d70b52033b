// Command peer-dragonboat is dragonboat with one shard, without sessions and without snapshots. Its
// log is tan, or Pebble with --opt pebble. With --opt store its machine is on disk.
package main

import (
	"errors"
	"io"
	"log"
	"time"

	"github.com/lni/dragonboat/v4"
	"github.com/lni/dragonboat/v4/config"
	"github.com/lni/dragonboat/v4/logger"
	"github.com/lni/dragonboat/v4/plugin/tan"
	sm "github.com/lni/dragonboat/v4/statemachine"
	"github.com/viewstamp/viewstamp/examples/boltkv/store"
	"github.com/viewstamp/viewstamp/replicate"

	"github.com/viewstamp/viewstamp/bench/peers/internal/ondisk"
	"github.com/viewstamp/viewstamp/bench/peers/internal/peer"
)

const shard = 1

var errNoSnapshots = errors.New("the benchmark takes no snapshots")

type machine struct{ state peer.Digest }

func (m *machine) Update(e sm.Entry) (sm.Result, error) {
	m.state.Apply(e.Cmd)
	return sm.Result{}, nil
}

func (m *machine) Lookup(any) (any, error) { return m.state, nil }
func (*machine) Close() error              { return nil }

func (*machine) SaveSnapshot(io.Writer, sm.ISnapshotFileCollection, <-chan struct{}) error {
	return errNoSnapshots
}

func (*machine) RecoverFromSnapshot(io.Reader, []sm.SnapshotFile, <-chan struct{}) error {
	return errNoSnapshots
}

// storeMachine is an on-disk state machine that applies each batch in one transaction.
type storeMachine struct{ *store.Store }

func (m storeMachine) Open(<-chan struct{}) (uint64, error) { return m.AppliedIndex() }

func (m storeMachine) Update(entries []sm.Entry) ([]sm.Entry, error) {
	commands := make([]replicate.Command, len(entries))
	for i, e := range entries {
		commands[i] = replicate.Command{Data: e.Cmd, Index: e.Index}
	}
	_, err := m.ApplyBatch(commands)
	return entries, err
}

func (m storeMachine) Lookup(any) (any, error)     { return m.AppliedIndex() }
func (storeMachine) PrepareSnapshot() (any, error) { return nil, errNoSnapshots }

func (storeMachine) SaveSnapshot(any, io.Writer, <-chan struct{}) error   { return errNoSnapshots }
func (storeMachine) RecoverFromSnapshot(io.Reader, <-chan struct{}) error { return errNoSnapshots }

// silent discards the log, which reports each refused dial while the other replicas start.
type silent struct{}

func (silent) SetLevel(logger.LogLevel)          {}
func (silent) Debugf(string, ...any)             {}
func (silent) Infof(string, ...any)              {}
func (silent) Warningf(string, ...any)           {}
func (silent) Errorf(string, ...any)             {}
func (silent) Panicf(format string, args ...any) { log.Panicf(format, args...) }

func main() {
	c := peer.Flags()
	var onDisk storeMachine
	if ondisk.Wanted(c) {
		onDisk.Store = ondisk.Open(&c)
	}
	logger.SetLoggerFactory(func(string) logger.ILogger { return silent{} })
	settings := config.NodeHostConfig{
		NodeHostDir: c.Dir, RTTMillisecond: 50, RaftAddress: c.Peers[c.ID-1],
	}
	if c.Option != "pebble" {
		settings.Expert.LogDBFactory = tan.Factory
	}
	host := peer.Must(dragonboat.NewNodeHost(settings))
	members := map[uint64]dragonboat.Target{1: c.Peers[0], 2: c.Peers[1], 3: c.Peers[2]}
	replica := config.Config{
		ReplicaID: uint64(c.ID), ShardID: shard, ElectionRTT: 40, HeartbeatRTT: 4,
		CheckQuorum: true, PreVote: true,
	}
	if ondisk.Wanted(c) {
		newMachine := func(uint64, uint64) sm.IOnDiskStateMachine { return onDisk }
		peer.Check(host.StartOnDiskReplica(members, false, newMachine, replica))
	} else {
		newMachine := func(uint64, uint64) sm.IStateMachine { return &machine{} }
		peer.Check(host.StartReplica(members, false, newMachine, replica))
	}
	leading := func() bool {
		leader, _, known, err := host.GetLeaderID(shard)
		return err == nil && known && leader == uint64(c.ID)
	}
	session := host.GetNoOPSession(shard)
	peer.Serve(c, leading, func(r peer.Request) {
		proposal, err := host.Propose(session, ondisk.Command(c, r.Payload), 10*time.Second)
		if err != nil {
			r.Reply(false)
			return
		}
		result := <-proposal.ResultC()
		proposal.Release()
		r.Reply(result.Completed())
	})
}
