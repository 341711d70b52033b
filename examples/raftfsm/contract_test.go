package raftfsm_test

import (
	"errors"
	"io"
	"log/slog"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/raft"
	"github.com/viewstamp/viewstamp/replicate"

	"github.com/viewstamp/viewstamp/examples/raftfsm"
)

type onPersist func(raft.SnapshotSink) error

func (onPersist) Apply(*raft.Log) any                   { return nil }
func (f onPersist) Snapshot() (raft.FSMSnapshot, error) { return f, nil }
func (onPersist) Restore(io.ReadCloser) error           { return nil }
func (f onPersist) Persist(s raft.SnapshotSink) error   { return f(s) }
func (onPersist) Release()                              {}

func twiceOnRaftsStore(t *testing.T, f onPersist) {
	t.Helper()
	store, err := raft.NewFileSnapshotStore(t.TempDir(), 2, io.Discard)
	if err != nil {
		t.Fatal(err)
	}
	_, transport := raft.NewInmemTransport("")
	for index := range uint64(2) {
		sink, err := store.Create(1, index+1, 1, raft.Configuration{}, 1, transport)
		if err != nil {
			t.Fatal(err)
		}
		if err := errors.Join(f(sink), sink.Close()); err != nil {
			t.Fatal("the test is wrong, because Raft refuses it too:", err)
		}
	}
}

// twiceOnANode starts a node twice, and submits one command each time. Each Close takes a snapshot.
func twiceOnANode(t *testing.T, f onPersist) {
	t.Helper()
	config := replicate.Config{
		Dir: t.TempDir(), Cluster: "c", Peers: []string{"127.0.0.1:0"},
		Log: slog.New(slog.DiscardHandler),
	}
	if err := replicate.Format(config, replicate.NewCluster); err != nil {
		t.Fatal(err)
	}
	for range 2 {
		node, err := replicate.Open(config, func() raftfsm.Machine[onPersist] {
			return raftfsm.Machine[onPersist]{FSM: f, Encode: func(any) []byte { return nil }}
		})
		if err != nil {
			t.Fatal(err)
		}
		_, err = node.Submit(t.Context(), []byte("x"))
		if err = errors.Join(err, node.Close()); err != nil {
			t.Fatal(err)
		}
	}
}

// Each test here runs its FSM on the file store of Raft first, so that it demands nothing which
// Raft does not give.

// Both of Raft's stores name a snapshot TERM-INDEX-MILLISECONDS.
func TestAnFSMMayReadTheTimeFromTheIDOfItsSink(t *testing.T) {
	f := onPersist(func(sink raft.SnapshotSink) error {
		parts := strings.Split(sink.ID(), "-")
		milliseconds, err := strconv.ParseInt(parts[2], 10, 64)
		age := time.Since(time.UnixMilli(milliseconds)) //nolint:forbidigo // An ID has the real time.
		if err == nil && age.Abs() > time.Hour {
			err = errors.New("the ID has another time")
		}
		return err
	})
	twiceOnRaftsStore(t, f)
	twiceOnANode(t, f)
}

// Control: the ID of one sink does not change.
func TestTheIDOfASinkStays(t *testing.T) {
	f := onPersist(func(sink raft.SnapshotSink) error {
		first := sink.ID()
		time.Sleep(3 * time.Millisecond) //nolint:forbidigo // The next ID then has another time.
		if first == "" || first != sink.ID() {
			return errors.New("the ID is empty, or has changed")
		}
		return nil
	})
	twiceOnRaftsStore(t, f)
	twiceOnANode(t, f)
}
