package replica

import (
	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
)

// Under the policy replicated, a primary may have ops 1 to 90 synced, and 91 to 200 only in its
// page cache. Suppose that it answers a recovering backup with a log that begins above op 150. The
// backup stores that, and so records op 150 as committed. If a power loss now takes op 91 from the
// others, every later merge waits for it, because the backup's vote calls it committed.
//
// So a message from which a replica adopts a log leaves only once the sender has synced that log
// (R11). Such messages are rare, and all groups share the sync.

// unsynced tracks the prepares of a host that its WAL may not have synced yet.
type unsynced struct {
	// stored is set if the host has stored one since it last asked for a sync.
	stored bool
	// waiting counts the messages that wait for a sync.
	waiting int
}

// sendFromCore sends a message of the core, after a sync if it carries a log that may not be
// synced.
func (h *Host) sendFromCore(e vsr.Envelope) {
	u, command := &h.unsynced, e.Message.Command()
	carriesLog := command == wire.CommandStartView || command == wire.CommandDoViewChange
	if !carriesLog || !u.stored && u.waiting == 0 {
		h.sendTo(e.To, e.Message)
		return
	}
	u.stored = false
	u.waiting++
	done := Completion{Group: h.config.Group, message: new(e)}
	h.storage.walQueue.submit(logJob{durable: true, done: done})
}

// sendSynced sends a message whose sync has finished, unless it is a vote for a view that the
// replica has left meanwhile.
func (h *Host) sendSynced(e *vsr.Envelope) {
	h.unsynced.waiting--
	if vote, is := e.Message.(*wire.DoViewChange); !is || vote.View == h.core.View() {
		h.sendTo(e.To, e.Message)
	}
}
