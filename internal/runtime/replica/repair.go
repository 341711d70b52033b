package replica

import (
	"maps"
	"slices"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/storage/segment"
)

// The core repairs the WAL, but a segment or snapshot can become corrupt long after its ops were
// released. Failed reads find such damage, and so does the scrub, a background pass that verifies
// all files. The host then fetches the damaged part of a segment from a peer, or writes the
// snapshot again.

// scrubStepTicks is the time between two steps of a scrub, each of which reads about 1 MiB. The
// first pass begins at most firstScrubTicks after the boot.
const scrubStepTicks, firstScrubTicks = 8, 6000

// repair is the state of the repair of corrupt segments. Host.progress.corrupt is set while that
// repair lasts.
type repair struct {
	// busy is set while a repair step is on the segment queue.
	busy bool
	// peer is the replica to ask. idle counts the ticks since data last arrived or the peer was
	// changed. age counts the ticks that this replica has spent as primary since the damage was found.
	peer      wire.ReplicaID
	idle, age int
	// scrubbing is set while a step of the scrub is on the segment queue. The flag begun is set from
	// the end of a pass's first step, which verifies the snapshot, to the end of the pass.
	scrubbing, begun bool
	// snapshot is the op of a snapshot that the boot could not read, until another replaces it.
	snapshot wire.Op
	// unreproducible is the op of a corrupt snapshot whose bytes the replica could not reproduce. The
	// checkpoint of the next op replaces it.
	unreproducible wire.Op
}

// CheckRead begins a repair if the error of a read reports a corrupt segment.
func (h *Host) CheckRead(err error) {
	if lost := h.noteDamage(err); lost != nil {
		h.repairStep(func(s *segment.Store) { s.Suspect(lost) }, segment.Place{}, nil)
	}
}

// noteDamage returns the damage that an error reports, or nil. It starts no I/O: during a boot the
// caller of [NewHost] could not deliver the completion yet.
func (h *Host) noteDamage(err error) *segment.LostError {
	lost := lostIn(err)
	if lost != nil && !h.progress.corrupt {
		h.wakeIfAsleep()
		h.progress.corrupt, h.repair.age = true, 0
		h.config.Log.Error("a segment is corrupt; repairing it from another replica",
			"group", h.config.Group, "file", lost.File, "position", lost.Position, "reason", lost.Reason)
	}
	return lost
}

// repairStep passes a peer's data, if any, to the segment store, and asks a peer for the next part
// that the store needs. If first is not nil, it is called on the store before the data is passed.
// The request is a RequestCheckpoint whose Segment is the segment's start plus 1, because 0 means
// an ordinary state transfer. The peer ignores the request's Checkpoint, but the message format
// requires an op of at least 1 there.
func (h *Host) repairStep(first func(*segment.Store), at segment.Place, data []byte) {
	r, store := &h.repair, h.files.store
	if r.busy || store == nil {
		return
	}
	r.busy = true
	var wanted *segment.Place
	var done bool
	h.offload(func() (err error) {
		if first != nil {
			first(store)
		}
		wanted, done, err = store.Repair(at, data)
		return err
	}, func(err error) {
		r.busy = false
		if len(data) > 0 && err == nil {
			r.idle = 0
		}
		switch {
		case err != nil: // The next attempt asks another peer.
		case done:
			h.progress.corrupt = false
			h.config.Log.Info("the corrupt segments are repaired", "group", h.config.Group)
		case wanted == nil:
			h.repairStep(nil, segment.Place{}, nil)
		case !h.config.alone():
			h.askPeer(wire.RequestCheckpoint{
				Checkpoint: wire.PrepareID{Op: 1}, Segment: wanted.Start + 1, Offset: uint64(wanted.Position),
			})
		}
	})
}

func (h *Host) askPeer(m wire.RequestCheckpoint) {
	r := &h.repair
	if peers := h.config.peers(); !peers.Has(r.peer) {
		r.peer = peers.After(r.peer)
	}
	m.Cluster, m.Group, m.Replica = h.storage.options.Cluster, h.config.Group, h.config.Replica
	m.View = h.core.View()
	h.sendTo(r.peer, &m)
}

// tickRepair asks the next peer if the last peer has not supplied the data in time. A primary whose
// repair takes long leaves its view, once, so that consumers read from a replica with a good copy.
// The peers are asked in turn. Each time that cycle returns to the first node, the store postpones
// the segment that no peer has supplied. If the replica needs a peer's snapshot, tickRepair asks
// for that too.
func (h *Host) tickRepair() {
	r, patience := &h.repair, h.config.Timers.RepairTicks
	// snapshot is the op that a peer's checkpoint must cover, or 0. The replica's own snapshot at that
	// op is unreadable, or its state machine has declined to apply that op.
	snapshot := max(r.snapshot, h.stream.declined)
	damaged := h.progress.corrupt || snapshot > 0
	noPeerForSnapshot := h.config.alone() && snapshot > 0
	if !damaged || noPeerForSnapshot {
		return
	}
	if now := h.core.Standing(); now.Leads && !h.config.solo(now.View) {
		r.age++
		// Wait as long as the backups would wait for a silent primary.
		if r.age == h.config.Timers.HeartbeatTicks {
			h.LeaveView()
		}
	}
	r.idle++
	if r.idle < patience {
		return
	}
	r.idle, r.peer = 0, h.config.nodes().After(r.peer)
	if snapshot > 0 { // The peer takes a checkpoint if its own is older.
		h.askPeer(wire.RequestCheckpoint{Checkpoint: wire.PrepareID{Op: snapshot}})
	}
	if h.progress.corrupt && r.peer == h.config.nodes().At(0) {
		h.repairStep((*segment.Store).Postpone, segment.Place{}, nil)
	} else if h.progress.corrupt {
		h.repairStep(nil, segment.Place{}, nil)
	}
}

// serveSegment sends a part of a segment to a peer that repairs its own copy.
func (h *Host) serveSegment(m *wire.RequestCheckpoint) {
	store := h.files.store
	if store == nil {
		return
	}
	var data []byte
	var readErr error
	h.offload(func() error {
		at := segment.Place{Start: m.Segment - 1, Position: int64(m.Offset)}
		data, readErr = store.ReadSegment(at, h.config.ChunkBytes)
		return nil
	}, func(error) {
		if readErr == nil && len(data) > 0 {
			h.sendTo(m.Replica, &wire.CheckpointChunk{
				Cluster: m.Cluster, Group: m.Group, View: h.core.View(), Replica: h.config.Replica,
				Checkpoint: m.Checkpoint, Segment: m.Segment, Offset: m.Offset, Data: data,
				Total: m.Offset + uint64(len(data)),
			})
		}
	})
}

// tickScrub paces the scrub, which visits one group after the other. A pass begins soon after the
// boot, and then Options.ScrubTicks after the end of the last one.
//
// Only one step is queued at a time. On a slow disk the steps would otherwise pile up, and each
// append to a segment would wait behind them.
func (s *Storage) tickScrub() {
	s.mu.Lock()
	if s.options.ScrubTicks == 0 || s.ticks%scrubStepTicks != 0 {
		s.mu.Unlock()
		return
	}
	if len(s.unscrubbed) == 0 && s.ticks >= s.scrubAt {
		s.unscrubbed = slices.Sorted(maps.Keys(s.groups))
	}
	var g *group
	for g == nil && len(s.unscrubbed) > 0 {
		s.scrubAt = s.ticks + s.options.ScrubTicks
		if g = s.groups[s.unscrubbed[0]]; g == nil || g.scrubbed.Swap(false) {
			g, s.unscrubbed = nil, s.unscrubbed[1:]
		}
	}
	s.mu.Unlock()
	if g != nil && !s.segmentQueue.hasScrubStep() {
		// The job does no work. Its completion makes the group's host call scrub in its own event loop.
		s.segmentQueue.submit(&dataJob{group: g, work: func() error { return nil }})
	}
}

// scrub verifies the snapshot or the next part of the segments.
func (h *Host) scrub() {
	r, store, ref := &h.repair, h.files.store, h.checkpoints.ref
	if r.scrubbing {
		return
	}
	r.scrubbing = true
	begun := r.begun
	verifyState, ended := h.scrubState()
	var readErr error
	h.offload(func() (err error) {
		if !begun && ref.Op > 0 {
			_, _, readErr = h.storage.loadSnapshot(h.config.Group, ref)
		}
		if readErr == nil {
			readErr = verifyState()
		}
		if store != nil {
			ended, err = store.Scrub()
		}
		return err
	}, func(err error) {
		r.scrubbing, r.begun = false, !ended
		h.group.scrubbed.Store(ended)
		h.checkSnapshot(ref, readErr)
		h.CheckRead(err)
	})
}

// checkSnapshot replaces an unreadable snapshot by a new checkpoint of the state in memory. readErr
// is the error of reading the snapshot that ref identifies, or nil. checkSnapshot does nothing if a
// newer checkpoint exists or is in flight, because that checkpoint may simply have removed the
// file. It also does nothing while the last applied op is repair.unreproducible.
func (h *Host) checkSnapshot(ref wire.PrepareID, readErr error) {
	c := &h.checkpoints
	if readErr != nil && ref == c.ref && c.inFlight == 0 && c.applied.Op != h.repair.unreproducible {
		h.config.Log.Error("a snapshot is corrupt; writing it again", "group", h.config.Group,
			"reason", readErr)
		h.takeCheckpoint()
	}
}
