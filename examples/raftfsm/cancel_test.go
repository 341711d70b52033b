package raftfsm_test

import (
	"errors"
	"io"
	"log/slog"
	"path/filepath"
	"testing"

	"github.com/hashicorp/raft"
	"github.com/stretchr/testify/require"
	"github.com/viewstamp/viewstamp/replicate"

	"github.com/viewstamp/viewstamp/examples/raftfsm"
)

// persisting is an FSM with no state, whose snapshot is a function.
type persisting func(raft.SnapshotSink) error

func (persisting) Apply(*raft.Log) any                   { return nil }
func (p persisting) Snapshot() (raft.FSMSnapshot, error) { return p, nil }
func (persisting) Restore(io.ReadCloser) error           { return nil }
func (p persisting) Persist(s raft.SnapshotSink) error   { return p(s) }
func (persisting) Release()                              {}

// keptByRaft reports whether Raft's own file store keeps the snapshot.
func keptByRaft(t *testing.T, p persisting) bool {
	t.Helper()
	store, err := raft.NewFileSnapshotStore(t.TempDir(), 1, io.Discard)
	require.NoError(t, err)
	_, transport := raft.NewInmemTransport("")
	sink, err := store.Create(1, 1, 1, raft.Configuration{}, 1, transport)
	require.NoError(t, err)
	if p(sink) != nil {
		_ = sink.Cancel()
	}
	_ = sink.Close()
	kept, _ := store.List()
	return len(kept) == 1
}

// keptByNode returns the errors of a backup and of the last snapshot.
func keptByNode(t *testing.T, p persisting) error {
	t.Helper()
	config := replicate.Config{
		Dir: t.TempDir(), Cluster: "c", Peers: []string{"127.0.0.1:0"},
		Log: slog.New(slog.DiscardHandler),
	}
	require.NoError(t, format(config))
	node, err := replicate.Open(config, func() raftfsm.Machine[persisting] {
		return raftfsm.Machine[persisting]{FSM: p, Encode: func(any) []byte { return nil }}
	})
	require.NoError(t, err)
	_, err = node.Submit(t.Context(), []byte("x"))
	require.NoError(t, err)
	err = node.Backup(t.Context(), filepath.Join(t.TempDir(), "backup"))
	return errors.Join(err, node.Close())
}

func agreesWithRaft(t *testing.T, p persisting) {
	t.Helper()
	if isKept, err := keptByRaft(t, p), keptByNode(t, p); isKept != (err == nil) {
		t.Errorf("Raft keeps the snapshot: %v; the node says: %v", isKept, err)
	}
}

func TestADeferredCancelAfterCloseKeepsTheSnapshot(t *testing.T) {
	t.Parallel()
	agreesWithRaft(t, func(sink raft.SnapshotSink) error {
		defer func() { _ = sink.Cancel() }()
		if _, err := io.WriteString(sink, "state"); err != nil {
			return err
		}
		return sink.Close()
	})
}

func TestADeferredCloseAfterCancelDropsTheSnapshot(t *testing.T) {
	t.Parallel()
	agreesWithRaft(t, func(sink raft.SnapshotSink) error {
		defer func() { _ = sink.Close() }()
		_, _ = io.WriteString(sink, "half")
		return sink.Cancel()
	})
}
