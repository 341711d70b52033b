package raftfsm_test

import (
	"context"
	"encoding/gob"
	"fmt"
	"io"
	"log"
	"log/slog"
	"maps"
	"os"
	"sync"
	"time"

	"github.com/hashicorp/raft"
	"github.com/viewstamp/viewstamp/replicate"

	"github.com/viewstamp/viewstamp/examples/raftfsm"
)

// Votes is written for hashicorp/raft. It counts how often each name was submitted. Package gob
// writes a map in random order, so its snapshots differ for equal states.
type Votes struct {
	mu     sync.Mutex
	counts map[string]int
}

func NewVotes() *Votes { return &Votes{counts: map[string]int{}} }

func (v *Votes) Counts() map[string]int {
	v.mu.Lock()
	defer v.mu.Unlock()
	return maps.Clone(v.counts)
}

func (v *Votes) Apply(entry *raft.Log) any {
	v.mu.Lock()
	defer v.mu.Unlock()
	if len(entry.Data) > 100 {
		return fmt.Errorf("a name of %d bytes is too long", len(entry.Data))
	}
	v.counts[string(entry.Data)]++
	return v.counts[string(entry.Data)]
}

func (v *Votes) Snapshot() (raft.FSMSnapshot, error) { return votesSnapshot(v.Counts()), nil }

func (v *Votes) Restore(from io.ReadCloser) error {
	v.mu.Lock()
	defer v.mu.Unlock()
	v.counts = map[string]int{}
	return gob.NewDecoder(from).Decode(&v.counts)
}

type votesSnapshot map[string]int

func (s votesSnapshot) Persist(sink raft.SnapshotSink) error {
	if err := gob.NewEncoder(sink).Encode(s); err != nil {
		_ = sink.Cancel()
		return err
	}
	return sink.Close()
}

func (votesSnapshot) Release() {}

func asText(response any) []byte { return fmt.Append(nil, response) }

// This cluster has one node. For three, list three addresses in Peers, and give each process its
// own Dir and Self.
func Example() {
	dir, err := os.MkdirTemp("", "votes")
	if err != nil {
		log.Panic(err)
	}
	defer func() { _ = os.RemoveAll(dir) }()
	config := replicate.Config{
		Dir: dir, Cluster: "votes", Peers: []string{"127.0.0.1:0"}, Log: slog.New(slog.DiscardHandler),
	}
	// Unlike BootstrapCluster, Format is a step of the installation, and not of each start.
	if err := replicate.Format(config, replicate.NewCluster); err != nil {
		log.Panic(err)
	}

	votes := NewVotes()
	node, err := replicate.Open(config, func() raftfsm.Machine[*Votes] {
		return raftfsm.Machine[*Votes]{FSM: votes, Encode: asText}
	})
	if err != nil {
		log.Panic(err)
	}
	defer func() { _ = node.Close() }()

	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	for _, name := range []string{"tea", "coffee", "tea"} {
		count, err := node.Submit(ctx, []byte(name))
		if err != nil {
			log.Panic(err)
		}
		fmt.Printf("%s: %s\n", name, count)
	}
	err = node.Read(ctx, func(m raftfsm.Machine[*Votes]) { fmt.Println(m.FSM.Counts()) })
	if err != nil {
		log.Panic(err)
	}
	// Output:
	// tea: 1
	// coffee: 1
	// tea: 2
	// map[coffee:1 tea:2]
}
