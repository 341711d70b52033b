package broker

import (
	"context"
	"encoding/binary"
	"errors"
	"io/fs"

	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/broker/metadata"
	"github.com/viewstamp/viewstamp/internal/broker/partition"
	"github.com/viewstamp/viewstamp/internal/runtime/replica"
	"github.com/viewstamp/viewstamp/internal/storage/checkpoint"
	"github.com/viewstamp/viewstamp/internal/storage/datadir"
	"github.com/viewstamp/viewstamp/internal/storage/segment"
)

// This file is the node's side of a data backup (not of a backup replica). A backup must copy a
// consistent state of each group while the cluster keeps running. A checkpoint is such a state. The
// node takes one that covers all acknowledged writes, and serves it in chunks.

// exportChunkBytes limits the part of a checkpoint in one reply, and so the memory that a backup
// takes.
const exportChunkBytes = 1 << 20

// export is a checkpoint that a backup is reading. Its segments, the files with a partition's
// messages, are pinned until the last chunk is sent or the connection ends, so that retention and
// purges cannot remove them meanwhile.
type export struct {
	// group is the group that the checkpoint belongs to.
	group wire.GroupID
	// op is the checkpoint's op, or 0 if the group has none.
	op wire.Op
	// snapshot is the content of its snapshot file, which is sent first.
	snapshot []byte
	// image reads the checkpoint's segments, which are sent after the snapshot. It is nil while no
	// export is open.
	image *segment.Image
	// hold pins the segments, unless the node runs short of disk space: it then removes them anyway,
	// and the backup fails. hold is nil while no export is open.
	hold *replica.BackupHold
}

func (e *export) close() {
	if e.image != nil {
		_ = e.image.Close() // It was only read.
	}
	if e.hold != nil {
		e.hold.Release()
	}
	*e = export{}
}

// backup answers [protocol.CodeBackup]. A checkpoint exposes password hashes or messages without
// any check of permissions, so only root may read one.
//
// The body is a group and a position, 8 bytes each. The reply has the checkpoint's op, its size,
// and the bytes from that position on.
func (s *Session) backup(ctx context.Context, body []byte) ([]byte, protocol.Status) {
	if s.user != metadata.RootID {
		return nil, protocol.StatusUnauthorized
	}
	if len(body) != 16 {
		return nil, protocol.StatusInvalidFormat
	}
	e, le := &s.export, binary.LittleEndian
	id, at := wire.GroupID(le.Uint64(body)), le.Uint64(body[8:])
	if at == 0 || e.image == nil || e.group != id {
		e.close()
		if status := s.openExport(ctx, id); status != protocol.StatusOK {
			e.close()
			return nil, status
		}
	}
	head := uint64(len(e.snapshot))
	size := head + uint64(e.image.Bytes())
	answer := le.AppendUint64(le.AppendUint64(nil, uint64(e.op)), size)
	chunk, err := e.readChunk(min(at, size))
	if e.hold.Yielded() {
		return nil, protocol.StatusBackupEnded // The export stays open, so a retry fails the same way.
	}
	if err != nil || at+uint64(len(chunk)) >= size {
		e.close() // After an error, the client's next attempt gets a newer checkpoint.
	}
	if err != nil {
		s.broker.config.Log.Warn("a backup cannot read a segment", "group", id, "reason", err)
		return nil, protocol.StatusNotAccepted
	}
	return append(answer, chunk...), protocol.StatusOK
}

// readChunk returns the chunk that begins at position at. Positions count through the snapshot, and
// then through the segments.
func (e *export) readChunk(at uint64) ([]byte, error) {
	head := uint64(len(e.snapshot))
	if at < head {
		return e.snapshot[at:min(head, at+exportChunkBytes)], nil
	}
	chunk := make([]byte, min(head+uint64(e.image.Bytes())-at, exportChunkBytes))
	_, err := e.image.ReadAt(chunk, int64(at-head))
	return chunk, err
}

// openExport opens a checkpoint that covers every op that the group has acknowledged so far.
func (s *Session) openExport(ctx context.Context, id wire.GroupID) protocol.Status {
	b, e := s.broker, &s.export
	g := b.Group(id)
	if g == nil {
		// The group is not hosted here. It was deleted if its id has been issued, but the metadata does
		// not list it. Otherwise this node may have yet to start it.
		gone := false
		if b.meta.do(ctx, func() {
			_, exists := b.meta.machine.Group(id)
			gone = !exists && id <= b.meta.machine.LastGroup()
		}) == nil && gone {
			return protocol.StatusPartitionNotFound
		}
		return protocol.StatusNotAccepted
	}
	// This read requires nothing of the group. Its only purpose is the committed op in the reply.
	committed := s.readLinearizably(ctx, g, codeRequire, nil)
	if committed.Status != 0 {
		return protocol.StatusNotAccepted
	}
	e.hold = new(replica.BackupHold)
	covered, hosted := g.holdCheckpoint(ctx, committed.Op, e.hold)
	for hosted && covered < committed.Op {
		s.pause(ctx)
		covered, hosted = g.holdCheckpoint(ctx, committed.Op, e.hold)
	}
	if !hosted {
		return protocol.StatusNotAccepted
	}
	if err := e.open(b, id, covered); err != nil {
		if !errors.Is(err, fs.ErrNotExist) { // Else a newer checkpoint has just replaced it.
			b.config.Log.Warn("a backup cannot read a checkpoint", "group", id, "reason", err)
		}
		return protocol.StatusNotAccepted
	}
	return protocol.StatusOK
}

// holdCheckpoint pins the newest checkpoint with hold if that checkpoint includes op. Otherwise it
// asks the replica to take a new checkpoint. It returns the op of the newest checkpoint, and false
// if the group is removed or the context ends.
func (g *Group) holdCheckpoint(ctx context.Context, op wire.Op, hold *replica.BackupHold) (
	wire.Op, bool,
) {
	var covered wire.Op
	var hosted bool
	if g.shard.Do(ctx, func() {
		if hosted = g.Host() != nil; !hosted {
			return
		}
		if covered = g.Host().Checkpoint().Op; covered < op {
			g.Host().Cover()
		} else {
			g.Host().HoldForBackup(hold)
		}
	}) != nil || ctx.Err() != nil {
		return 0, false
	}
	return covered, hosted
}

func (e *export) open(b *Broker, id wire.GroupID, op wire.Op) (err error) {
	var snapshot checkpoint.Snapshot
	e.group, e.op = id, op
	if op > 0 {
		e.snapshot, err = checkpoint.Load(b.env.Disk, datadir.Snapshots(id), op)
		if err == nil {
			snapshot, _, err = checkpoint.Decode(e.snapshot, b.cluster, id)
		}
	}
	if err == nil {
		mark, _ := partition.MarkOf(snapshot.State) // The metadata has no segments.
		e.image, err = segment.OpenImage(b.env.Disk,
			segment.DefaultConfig(datadir.Segments(id), id), mark)
	}
	return err
}
