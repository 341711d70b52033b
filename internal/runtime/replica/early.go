package replica

import "github.com/viewstamp/viewstamp/impl/wire"

// The core refuses messages while it stores a change of view or log. The next message of a view
// change often arrives just then, and its sender would repeat it only after a timeout. The host
// therefore keeps such messages until the change is durable. To the protocol this looks like a slow
// network.

// earlyMax bounds the messages that one host keeps. Their bytes count towards Storage.stashedBytes.
const earlyMax = 32

// early has the messages that wait for the core to finish storing a change of view or log.
type early struct {
	messages []wire.Message
	bytes    int64
}

// InTransition is [vsr.Replica.InTransition]. The host delays some messages until it ends.
func (h *Host) InTransition() bool { return h.core.InTransition() }

// keepsEarly keeps a message that the core would refuse now, and reports whether it did.
func (h *Host) keepsEarly(m wire.Message) bool {
	if !h.InTransition() || len(h.early.messages) >= earlyMax {
		return false
	}
	bytes := int64(wire.HeaderBytes)
	switch m := m.(type) { //nolint:gochecksumtype // No failover waits for other messages.
	case *wire.Prepare:
		bytes = int64(m.Header.Size)
	case *wire.RepairPrepare:
		// A new primary sends the ops of earlier views in this form. A small op can be dropped, because
		// the backup asks for it again once it has stored the view. An op larger than servedBytes is
		// kept, because the primary would resend it only after a delay.
		if len(m.Prepare.Body) <= servedBytes {
			return false
		}
		bytes += int64(m.Prepare.Header.Size)
	case *wire.StartView:
		bytes += int64(len(m.Headers)) * wire.HeaderBytes
	case *wire.DoViewChange:
		bytes += int64(len(m.Headers)) * wire.HeaderBytes
	case *wire.StartViewChange, *wire.Commit, *wire.ConfirmView:
	default:
		return false
	}
	if h.storage.stashedBytes.Load()+bytes > h.storage.options.PrepareBytes/2 {
		return false
	}
	h.storage.stashedBytes.Add(bytes)
	h.early = early{append(h.early.messages, m), h.early.bytes + bytes}
	return true
}

func (h *Host) takeEarly() []wire.Message {
	kept := h.early
	h.early = early{}
	h.storage.stashedBytes.Add(-kept.bytes)
	return kept.messages
}

func (h *Host) receiveEarly() {
	if len(h.early.messages) > 0 && !h.InTransition() {
		for _, m := range h.takeEarly() {
			h.Receive(m)
		}
	}
}
