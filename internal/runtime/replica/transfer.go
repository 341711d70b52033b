package replica

import (
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/storage"
	"github.com/viewstamp/viewstamp/internal/storage/checkpoint"
	"github.com/viewstamp/viewstamp/internal/storage/segment"
	"github.com/viewstamp/viewstamp/internal/storage/statefile"
)

// This file is the receiving side of state transfer (R21). A partition's checkpoint can be very
// large, and the receiver often has most of it already. So a checkpoint travels as its snapshot,
// followed by the segments that the snapshot lists, and the receiver skips the bytes that its own
// segments hold. It writes the other bytes straight into its segments, so it need not fetch them
// again if it switches to a later checkpoint.

// incoming is the checkpoint that is being fetched.
type incoming struct {
	// chunk is the last chunk that arrived, without its data.
	chunk vsr.StoreChunk
	// content holds the chunks up to the end of the snapshot. size is the snapshot's length, or 0
	// until the whole snapshot has arrived and is verified.
	content  []byte
	size     uint64
	snapshot checkpoint.Snapshot
	layout   segment.Layout
	// manifest describes the state file of a streaming state machine. received counts its stored
	// bytes.
	manifest statefile.Manifest
	received int64
	// err is why the checkpoint will be refused.
	err error
	// busy is set while a chunk is on the segment queue, and full if that chunk found no space. idle
	// counts the ticks since the last chunk.
	busy, full bool
	idle       int
}

func (h *Host) carryOutTransfer(out *vsr.Output) {
	for _, asked := range out.ReadChunks {
		h.readChunk(asked)
	}
	if out.StoreChunk != nil {
		h.storeChunk(*out.StoreChunk)
	}
	if out.InstallCheckpoint != nil {
		h.install(out.InstallCheckpoint)
	}
}

// intercepts reports whether the host has handled or dropped a message of state transfer, so that
// the core must not get it. A message with a nonzero Segment belongs to the repair of a corrupt
// segment (repair.go).
func (h *Host) intercepts(m wire.Message) bool {
	if m, ok := m.(*wire.RequestCheckpoint); ok && m.Segment > 0 {
		h.serveSegment(m)
		return true
	}
	chunk, ok := m.(*wire.CheckpointChunk)
	switch in := h.incoming; {
	case !ok:
		return false
	case chunk.Segment > 0:
		if h.progress.corrupt {
			at := segment.Place{Start: chunk.Segment - 1, Position: int64(chunk.Offset)}
			h.repairStep(nil, at, chunk.Data)
		}
		return true
	case chunk.Checkpoint.Op < h.repair.snapshot: // Older than the superblock's own checkpoint.
		return true
	default: // Ignore offers while a transfer progresses: its sender keeps that checkpoint available.
		return chunk.IsOffer() && in != nil && in.idle < h.config.Timers.RepairTicks &&
			h.core.Stop() == vsr.StopTransferring
	}
}

// storeChunk stores a part of a checkpoint. It need not survive a crash.
func (h *Host) storeChunk(chunk vsr.StoreChunk) {
	if h.incoming == nil || chunk.Offset == 0 {
		h.incoming = &incoming{}
		h.config.Log.Info("state transfer started", "group", h.config.Group,
			"op", chunk.Checkpoint.Op, "checkpoint_bytes", chunk.Total)
	}
	in, data := h.incoming, chunk.Data
	in.chunk, in.chunk.Data, in.idle = chunk, nil, 0
	h.counters.FetchedBytes += uint64(len(data))
	// inMemory means that the snapshot holds the whole state, so that no files follow it.
	inMemory := h.files.store == nil && h.stream.machine == nil
	if chunk.Offset == uint64(len(in.content)) && (in.size == 0 || inMemory) {
		in.content, data = append(in.content, data...), nil
		in.err = h.decodeIncoming(in)
	}
	switch {
	case in.err != nil:
		h.stored(in, chunk.Total)
	case in.size == 0 || inMemory:
		h.stored(in, uint64(len(in.content)))
	default:
		h.fetch(in, int64(chunk.Offset-in.size), data)
	}
}

// stored tells the core the offset of the next chunk to request. An offset equal to the
// checkpoint's total size ends the fetching, and the core then asks for the install. A failed
// transfer passes that offset too, so that install reports its error.
func (h *Host) stored(in *incoming, offset uint64) {
	h.inputs = append(h.inputs, vsr.ChunkStored{Checkpoint: in.chunk.Checkpoint, Offset: offset})
}

// decodeIncoming verifies the snapshot as soon as it is complete.
func (h *Host) decodeIncoming(in *incoming) error {
	size, ok := checkpoint.Size(in.content)
	if in.size > 0 || !ok || size > uint64(len(in.content)) {
		return nil
	}
	snapshot, id, err := checkpoint.Decode(in.content[:size], h.storage.options.Cluster,
		h.config.Group)
	if err == nil && h.files.store != nil {
		in.layout, err = h.files.machine.Layout(snapshot.State)
	} else if err == nil && h.stream.machine != nil {
		in.manifest, err = statefile.Decode(snapshot.State)
	}
	total := size + uint64(in.layout.Bytes()+in.manifest.Bytes)
	switch {
	case err != nil:
		return err
	case id.Checksum != in.chunk.Snapshot || snapshot.Prepare != in.chunk.Checkpoint:
		return fmt.Errorf("checkpoint %s of %s, expected %s of %s", id, snapshot.Prepare,
			in.chunk.Snapshot, in.chunk.Checkpoint)
	case total != in.chunk.Total:
		return fmt.Errorf("%d bytes, expected %d", in.chunk.Total, total)
	}
	in.snapshot, in.size = snapshot, size
	return nil
}

// fetch passes a part of the segments to the store, and continues until the store needs the next
// part from the sender.
func (h *Host) fetch(in *incoming, at int64, data []byte) {
	if h.stream.machine != nil {
		h.fetchState(in, data)
		return
	}
	in.busy, in.full = true, false
	var lacks bool
	h.offload(func() (err error) {
		at, lacks, err = h.files.store.Fetch(in.layout, at, data)
		return err
	}, func(err error) {
		in.busy, in.idle = false, 0
		switch {
		case h.incoming != in:
		case errors.Is(err, storage.ErrFull):
			in.full = true
			h.lacksRoom(in.chunk.Checkpoint.Op)
		case err != nil:
			in.err = err
			h.stored(in, in.chunk.Total)
		case lacks || at == in.layout.Bytes():
			h.stored(in, in.size+uint64(at))
		default:
			// The store has the next part in its own files, and continues without data from the sender.
			h.fetch(in, 0, nil)
		}
	})
}

// tickTransfer advances the host's tick count, expires what the host keeps for peers that it
// serves, and retries a chunk that found no space.
func (h *Host) tickTransfer() {
	h.ticks++
	if len(h.served) > 0 {
		expired := h.ticks - servedTimeouts*h.config.Timers.RepairTicks
		maps.DeleteFunc(h.served, func(_ served, at int) bool { return at <= expired })
	}
	h.pins = slices.DeleteFunc(h.pins, h.tickPin)
	if in := h.incoming; in != nil && !in.busy {
		in.idle++
		if in.full && in.idle%retryTicks == 0 {
			// The replica asks again for the chunk that found no space, and so learns of a newer checkpoint
			// that may fit.
			in.full = false
			h.stored(in, in.chunk.Offset)
		}
		h.dropAbandonedState(in)
	}
}

// install begins to install the fetched checkpoint: first its files, then the snapshot, and then
// its reference in the superblock. The old checkpoint stays complete until all of that is durable.
func (h *Host) install(asked *vsr.InstallCheckpoint) {
	in, f := h.incoming, &h.files
	h.incoming = nil
	h.checkpoints.inFlight++
	done := func(err error) {
		if err == nil {
			h.storage.takeCheckpoint(&checkpointJob{group: h.group, snapshot: in.snapshot, install: true})
			return
		}
		f.installing = false
		h.checkpoints.inFlight--
		h.counters.Refetched++
		h.config.Log.Warn("a fetched checkpoint could not be installed; asking again",
			"group", h.config.Group, "reason", err)
		h.inputs = append(h.inputs, vsr.CheckpointRefused{ID: asked.Checkpoint})
	}
	switch {
	case in != nil && in.err != nil:
		done(in.err)
	case in == nil || in.size == 0 || in.snapshot.Prepare != asked.Checkpoint:
		done(errors.New("the data does not begin with a snapshot"))
	case f.store != nil:
		f.installing = true
		h.offload(func() error { return f.store.Install(in.layout) }, done)
	case h.stream.machine != nil:
		h.offload(func() error { return h.stream.machine.Files().Install(&in.manifest) }, done)
	default:
		done(nil)
	}
}

// installed loads a fetched checkpoint, which is now durable, into the state machine.
func (h *Host) installed(job *checkpointJob) {
	s := &job.snapshot
	if err := h.restoreSnapshot(s); err != nil {
		h.storage.breakDown(fmt.Errorf("install checkpoint of group %d: %w", h.config.Group, err))
		return
	}
	h.executes, h.files.installing = nil, false
	h.dropReadAhead(len(h.walReads.ahead))
	h.writeTail()
	h.preflight.Restored(s.Prepare.Op)
	if h.config.OnRestore != nil {
		h.config.OnRestore(s.Prepare)
	}
	h.checkpoints.applied, h.checkpoints.appliedAt = s.Prepare, s.Timestamp
	h.counters.Installed++
	h.progress.target = max(h.progress.target, s.Prepare.Op)
	h.config.Log.Info("installed a checkpoint from another replica", "group", h.config.Group,
		"op", s.Prepare.Op, "fetched_bytes_since_boot", h.counters.FetchedBytes)
	h.step(vsr.CheckpointInstalled{ID: s.Prepare, Timestamp: s.Timestamp})
}
