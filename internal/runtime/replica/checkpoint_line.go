package replica

import "sync/atomic"

// The WAL may ask thousands of groups for a checkpoint at once. If all began, state transfers and
// segment writes would wait behind them in the I/O queues for many seconds. The groups therefore
// draw tickets, and a few at a time take their checkpoints in that order.

// groupsPerCheckpoint is the number of groups for which one more checkpoint may be in flight.
const groupsPerCheckpoint = 32

// checkpointLine orders the checkpoints that the WAL has asked for. Tickets count from 1.
type checkpointLine struct {
	drawn, returned atomic.Uint64
}

// joinLine draws a ticket, unless the host has one.
func (h *Host) joinLine() {
	if c := &h.checkpoints; c.ticket == 0 {
		c.ticket = h.storage.line.drawn.Add(1)
	}
}

// leaveLine returns the host's ticket, if it has one.
func (h *Host) leaveLine() {
	if c := &h.checkpoints; c.ticket != 0 {
		c.ticket = 0
		h.storage.line.returned.Add(1)
	}
}

// advanceInLine begins the checkpoint if the host's ticket is due. No checkpoint may be in flight.
func (h *Host) advanceInLine() {
	c, s := &h.checkpoints, h.storage
	if c.ticket == 0 {
		return
	}
	s.mu.Lock()
	places := uint64(2 + len(s.groups)/groupsPerCheckpoint)
	s.mu.Unlock()
	// In a full WAL, the checkpoints in flight may wait for the space that a later one frees.
	if c.ticket <= s.line.returned.Load()+places || s.Full() {
		if h.Cover() || c.inFlight == 0 { // None is needed any more, or none is possible now.
			h.leaveLine()
		}
	}
}
