package replica

// Idle reports whether the host needs ticks for nothing but heartbeats (R24).
func (h *Host) Idle() bool {
	c, f := &h.checkpoints, &h.files
	switch {
	case !h.core.Idle(), h.divergence.halted, h.progress.unconfirmed, h.progress.corrupt,
		h.repair.snapshot > 0, len(h.pins) > 0, f.held > 0, f.start > f.trimmed,
		h.retention.waiting, c.underWay > 0, c.wait > 0, c.applied.Op >= c.next:
		return false
	}
	h.storage.mu.Lock()
	defer h.storage.mu.Unlock()
	need := h.group.blocking
	return !need.State && (!need.Checkpoint || c.applied.Op <= c.prepare.Op)
}

// Sleep tells an idle host that it gets no more ticks. The host calls wake, once, before it handles
// its next input.
func (h *Host) Sleep(wake func()) { h.wake = wake }

func (h *Host) rouse() {
	if wake := h.wake; wake != nil {
		h.wake = nil
		wake()
	}
}

// Demands counts how often the WAL has asked groups for a checkpoint or a state record. When it
// changes, a host that sleeps may have ceased to be idle.
func (s *Storage) Demands() uint64 { return s.demands.Load() }
