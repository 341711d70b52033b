package replica

import (
	"fmt"
	"slices"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/storage/checkpoint"
	"github.com/viewstamp/viewstamp/internal/storage/datadir"
	"github.com/viewstamp/viewstamp/internal/storage/segment"
	"github.com/viewstamp/viewstamp/internal/storage/statefile"
)

// This file is the sending side of state transfer (R21). A transfer can outlast several checkpoints
// of the sender, and would never finish if it restarted with each. The sender therefore pins the
// checkpoint that a peer is fetching.

// pinTicks is how long a checkpoint stays pinned after a peer has asked for a part of it.
const pinTicks = 500

// A replica that is behind asks again for prepares whose answers are still in transit. A body of
// more than servedBytes is therefore sent to a peer at most once in servedTimeouts *
// Timers.RepairTicks ticks.
const servedBytes, servedTimeouts = 1024, 5

// served identifies a prepare that is sent to one peer.
type served struct {
	to wire.ReplicaID
	id wire.PrepareID
}

// pin is a checkpoint that is being sent. Newer checkpoints do not end the transfer: the snapshot
// stays in memory, and none of its segments is removed.
type pin struct {
	// to is the peer whose request has created the pin. Other peers may use it too.
	to wire.ReplicaID
	// prepare is the last op that the checkpoint covers, and ref is that op with the snapshot's
	// checksum.
	prepare, ref wire.PrepareID
	// content is the snapshot; nil until it is loaded.
	content  []byte
	layout   segment.Layout
	manifest statefile.Manifest
	idle     int // Ticks since the last request.
	// requests has the offset that each peer has last asked for, to detect a stalled transfer.
	requests requests
	// reading has the newest request of each peer for which a read is on the segment queue.
	reading map[wire.ReplicaID]vsr.ReadChunk
}

// total returns the bytes of the snapshot and of the files that follow it.
func (p *pin) total() uint64 {
	return uint64(len(p.content)) + uint64(p.layout.Bytes()+p.manifest.Bytes)
}

// hasOffset reports whether a chunk of this checkpoint can begin at an offset.
func (p *pin) hasOffset(offset uint64) bool {
	size := uint64(len(p.content))
	if p.manifest.Bytes > 0 && size < offset && offset < p.total() {
		return int64(offset-size)%p.manifest.BlockBytes == 0
	}
	return offset < p.total()
}

func (h *Host) unpin(p *pin) {
	h.pins = slices.DeleteFunc(h.pins, func(o *pin) bool { return o == p })
}

// readChunk reads a part of a pinned checkpoint, or of the newest checkpoint, which it then pins.
// For any other checkpoint the answer has no data. If the transfer has stalled, readChunk removes
// the pin, and that answer has no data either.
func (h *Host) readChunk(asked vsr.ReadChunk) {
	c := &h.checkpoints
	if asked.Checkpoint.IsZero() {
		asked.Checkpoint = c.prepare
	}
	i := slices.IndexFunc(h.pins, func(p *pin) bool { return p.prepare == asked.Checkpoint })
	switch {
	case i >= 0 && h.isStalled(h.pins[i], asked):
		h.unpin(h.pins[i])
		h.inputs = append(h.inputs, vsr.ChunkRead{ReadChunk: asked})
	case i >= 0:
		h.pins[i].idle = 0
		h.readPinned(h.pins[i], asked)
	case asked.Checkpoint == c.prepare && !c.prepare.IsZero():
		p := &pin{to: asked.To, prepare: c.prepare, ref: c.ref}
		h.pins = append(slices.DeleteFunc(h.pins, func(o *pin) bool { return o.to == p.to }), p)
		h.load(p, asked)
	default:
		if asked.Checkpoint.Op > c.prepare.Op && asked.Checkpoint.Op <= c.applied.Op && c.wait == 0 {
			h.Cover() // A peer that has lost its snapshot needs a checkpoint at least as new.
		}
		h.inputs = append(h.inputs, vsr.ChunkRead{ReadChunk: asked})
	}
}

// load reads the snapshot of a new pin off the event loop, and then answers the first request.
func (h *Host) load(p *pin, asked vsr.ReadChunk) {
	var content []byte
	var snapshot checkpoint.Snapshot
	var unread error
	h.offload(func() error {
		content, snapshot, unread = h.storage.loadSnapshot(h.config.Group, p.ref)
		return nil
	}, func(error) {
		h.checkSnapshot(p.ref, unread)
		if unread == nil && h.files.store != nil {
			p.layout, unread = h.files.machine.Layout(snapshot.State)
		} else if unread == nil && h.stream.machine != nil {
			p.manifest, unread = statefile.Decode(snapshot.State)
		}
		if unread != nil {
			h.counters.Unreadable++
			h.unpin(p)
			h.step(vsr.ChunkRead{ReadChunk: asked})
			return
		}
		// Export a streaming state machine's present state if the checkpoint has no state file. Do the
		// same if the checkpoint predates the machine's first command, because the user may have replaced
		// the machine's own files since then.
		if p.manifest.Omitted || p.manifest.BeforeFirstCommand() {
			h.export(p, snapshot, asked)
			return
		}
		p.content = content
		h.readPinned(p, asked)
	})
}

// readPinned answers with one chunk. Offsets count through the snapshot, which is in memory, and
// then through the segments or the state file, which are read from disk.
//
// With package replicate, two replicas can have snapshots of different sizes for the same op. A
// peer that has begun with another sender may thus ask for an offset at which no chunk begins here.
// That peer gets the first chunk instead, sees that the snapshot's checksum differs, and starts
// again. A peer that already has the whole checkpoint asks for the offset at its end while it waits
// to install. It gets the first chunk too, and ignores it.
func (h *Host) readPinned(p *pin, asked vsr.ReadChunk) {
	if !p.hasOffset(asked.Offset) {
		asked.Offset = 0
	}
	size, limit := uint64(len(p.content)), h.config.ChunkBytes
	answer := vsr.ChunkRead{ReadChunk: asked, Snapshot: p.ref.Checksum, Total: p.total()}
	if p.content == nil {
		return // The peer asks again.
	}
	if asked.Offset < size {
		answer.Data = p.content[asked.Offset:]
		answer.Data = answer.Data[:min(len(answer.Data), limit)]
		h.inputs = append(h.inputs, answer)
		return
	}
	if h.stream.machine != nil {
		h.sendState(p, int64(asked.Offset-size), answer)
		return
	}
	h.readOnce(p, answer, func() ([]byte, error) {
		return h.files.store.ReadImage(p.layout, int64(asked.Offset-size), limit)
	}, func(error) {})
}

// readOnce reads the data of an answer off the event loop, and calls failed if that read fails.
//
// It queues one read at a time for each peer, because a peer repeats its request each second. If
// 1,000 partitions each wait 8 s for the disk, the repeated requests would otherwise add eight
// reads of a megabyte for each one that is served. If the peer has moved on to another offset
// meanwhile, that request is served next.
func (h *Host) readOnce(
	p *pin, answer vsr.ChunkRead, read func() ([]byte, error), failed func(error),
) {
	if p.reading == nil {
		p.reading = make(map[wire.ReplicaID]vsr.ReadChunk)
	}
	_, queued := p.reading[answer.To]
	p.reading[answer.To] = answer.ReadChunk
	if queued {
		return
	}
	var readErr error
	h.offload(func() error {
		answer.Data, readErr = read()
		return nil
	}, func(error) {
		newest := p.reading[answer.To]
		delete(p.reading, answer.To)
		switch {
		case readErr != nil:
			h.counters.Unreadable++
			answer.Data = nil
			failed(readErr)
		case newest.Offset != answer.Offset:
			h.readChunk(newest)
			return
		}
		answer.ReadChunk = newest
		h.step(answer)
	})
}

func (s *Storage) loadSnapshot(group wire.GroupID, ref wire.PrepareID) (
	content []byte, snapshot checkpoint.Snapshot, err error,
) {
	if content, err = checkpoint.Load(s.disk, datadir.Snapshots(group), ref.Op); err != nil {
		return nil, snapshot, err
	}
	snapshot, id, err := checkpoint.Decode(content, s.options.Cluster, group)
	if err == nil && id != ref {
		err = fmt.Errorf("the snapshot is %s, expected %s", id, ref)
	}
	return content, snapshot, err
}
