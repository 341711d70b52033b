package replica

import "sync/atomic"

// The WAL may ask thousands of groups for a checkpoint at once. If all of them began at once, state
// transfers and segment writes would wait behind them in the I/O queues for many seconds. The
// groups therefore draw tickets, and take their checkpoints in ticket order, a few at a time.

// groupsPerCheckpoint is the number of groups for which one more checkpoint may be in flight.
const groupsPerCheckpoint = 32

// checkpointLine orders the checkpoints that the WAL has asked for. Tickets count from 1. A ticket
// has its turn when its number exceeds the count of returned tickets by no more than the
// checkpoints that may be in flight.
type checkpointLine struct {
	drawn, returned atomic.Uint64
}

func (h *Host) joinLine() {
	if c := &h.checkpoints; c.ticket == 0 {
		c.ticket = h.storage.line.drawn.Add(1)
	}
}

func (h *Host) leaveLine() {
	if c := &h.checkpoints; c.ticket != 0 {
		c.ticket = 0
		h.storage.line.returned.Add(1)
	}
}

// advanceInLine begins the checkpoint if it is the turn of the host's ticket. The host must have no
// checkpoint in flight.
func (h *Host) advanceInLine() {
	c, s := &h.checkpoints, h.storage
	if c.ticket == 0 {
		return
	}
	s.mu.Lock()
	places := uint64(2 + len(s.groups)/groupsPerCheckpoint)
	s.mu.Unlock()
	// A full WAL overrides the order. The checkpoints in flight may be waiting for space that only a
	// checkpoint with a later ticket can free.
	if c.ticket <= s.line.returned.Load()+places || s.Full() {
		if h.Cover() || c.inFlight == 0 { // No checkpoint is needed, or none can begin now.
			h.leaveLine()
		}
	}
}
