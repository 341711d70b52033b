package replica

import (
	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/runtime/clienttable"
	"github.com/viewstamp/viewstamp/internal/runtime/statemachine"
)

// Under the policy replicated, a power loss at a quorum can take committed ops, and the client
// table goes back with them. For example, a producer has had request 7 acknowledged and sends 8,
// but the table now expects 7. The table takes that gap for temporary, although the producer will
// never send 7 again. The producer must hear that its session is over, so that it opens a new one.
//
// A restore ends all sessions, under either policy. A producer can then name a session above the
// head of the restored log, and the table would wait for that op.
//
// A deposed primary sees the same when nothing is lost. So the primary prepares such a request, and
// answers only once it has committed. Every replica ignores that op (R18; spec/Rollback.tla).

// mayBeOrphaned reports whether a primary must prepare a request in order to learn whether the log
// has lost its session or its predecessor. answer is what the primary would say otherwise.
func (h *Host) mayBeOrphaned(m *wire.Request, answer clienttable.Answer, head wire.Op) bool {
	gap := answer.Kind == clienttable.NotAccepted && answer.Reason == clienttable.GapBefore
	// A session is the op of its Register. The table has its answer for a lower one soon enough.
	unknownSession := answer.Kind == clienttable.Silent && wire.Op(m.Session) > head
	return (gap || unknownSession) && h.canBeOrphaned(m)
}

// isOrphaned reports whether the answer to a committed request shows that the log has lost the
// request's session or its predecessor.
func (h *Host) isOrphaned(m *wire.Request, answer clienttable.Answer) bool {
	return answer.Kind == clienttable.Silent && h.canBeOrphaned(m)
}

// canBeOrphaned excludes the known clients of a persisted log. That log loses no op of theirs, so a
// gap in their numbers is temporary.
func (h *Host) canBeOrphaned(m *wire.Request) bool {
	_, _, isKnown := h.sessions.Table().SessionOf(m.Client)
	return (h.config.Policy == vsr.PolicyReplicated || !isKnown) && !m.Client.IsZero() &&
		statemachine.MessageOfRequest(m).Kind == clienttable.Request
}
