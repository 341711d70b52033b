package engine

import (
	"cmp"
	"context"
	"io"

	"github.com/viewstamp/viewstamp/impl/checkpoint"
	"github.com/viewstamp/viewstamp/impl/clienttable"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/runtime/groups"
	"github.com/viewstamp/viewstamp/internal/runtime/statefile"
)

// A new cluster continues from the op of a backup. Unlike a checkpoint for a peer, a backup must
// therefore have no command of a later op: the new cluster would give that index to another
// command.

// Image is the checkpoint of a backup.
type Image struct {
	// Snapshot has op 0 if the log is empty. Its cluster is not set.
	Snapshot checkpoint.Snapshot
	// StateBytes is the size of the state file.
	StateBytes int64
}

// image begins a backup of the present state. The caller must call write once, and may use the
// applier meanwhile if the state is frozen.
func (a *Applier) image() (
	write func(context.Context, io.WriterAt) (Image, error), frozen bool, err error,
) {
	manifest, s := a.manifest(), checkpoint.Snapshot{
		Group: groups.First, Prepare: a.last, Timestamp: a.timestamp,
		Clients: a.table.Table().AppendSnapshot(nil),
	}
	snapshot, frozen, err := a.capture()
	return func(ctx context.Context, to io.WriterAt) (Image, error) {
		written, err := statefile.Split(ctx, manifest, snapshot, func(block []byte, at int64) error {
			_, err := to.WriteAt(block, at)
			return err
		})
		if err != nil {
			return Image{}, err
		}
		s.State = written.Encode()
		return Image{s, written.Bytes}, nil
	}, frozen, err
}

// Backup writes the state file of a backup. If the machine is ahead of the log that it was given,
// the backup ends at the machine's op.
func (a *Applier) Backup(ctx context.Context, to io.WriterAt) (Image, error) {
	for a.Ahead() {
		a.last.Op++
		a.header.Op = a.last.Op
		empty := &wire.Prepare{Header: wire.PrepareHeader{Op: a.last.Op}}
		a.table.Decide(empty, func(*wire.Prepare, clienttable.Answer) {})
	}
	write, _, err := a.image()
	if err != nil {
		return Image{}, err
	}
	return write(ctx, to)
}

// Backup writes the state file of a backup that has every command which completed before the call.
// It calls the machine on the caller's goroutine.
func (e *Engine) Backup(ctx context.Context, to io.WriterAt) (image Image, err error) {
	c, s := e.begin(ctx), &e.state
	defer c.end()
	op, err := e.readIndex(c)
	// A load needs the lock of snapshots, so the wait for the op must come first.
	for ; err == nil && s.await(c, op) && s.snapshots.take(c, e.env.Clock, false); err = c.Err() {
		var done bool
		image, op, done, err = s.backup(c, op, to)
		s.snapshots.end()
		if done {
			return image, err
		}
	}
	return image, cmp.Or(err, c.Err())
}

// backup is one attempt of [Engine.Backup]. If a fetched checkpoint has moved the state, it is not
// done, and returns the op to wait for.
func (s *state) backup(
	c *call, op wire.Op, to io.WriterAt,
) (image Image, next wire.Op, done bool, err error) {
	if err := s.takeTurnAt(c, 0, false); err != nil {
		return image, op, true, err
	}
	a := s.applier
	if next = max(op, opOf(a.index)); a.last.Op < next {
		s.endTurn()
		return image, next, false, nil
	}
	write, frozen, err := a.image()
	if frozen && err == nil {
		s.endTurn()
	} else {
		defer s.endTurn()
	}
	if err == nil {
		image, err = write(c, to)
	}
	if panicked(err) != nil {
		_ = s.engine.fail(err)
	}
	return image, op, true, err
}
