package broker

import (
	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/members"
	"github.com/viewstamp/viewstamp/internal/runtime/exchange"
)

// A client pings its node when a reply is late, and leaves unless the answer comes within 0.25 s.
// With thousands of clients, a request that needs a goroutine waits longer than that for its turn.
// So the goroutine that has read a health ping answers it at once.

func isHealthPing(m *wire.Request) bool {
	return m.Operation == wire.OperationNonReplicated &&
		protocol.Code(m.Code).Query() == protocol.CodePing && string(m.Body) == members.HealthPing
}

// answerHealthPing refuses the ping if clients should use another node. It never waits.
func (s *Session) answerHealthPing(m *wire.Request, to exchange.Responder) {
	b, status := s.broker, protocol.StatusOK
	if b.cannotServe() || b.runtime.Impaired() || b.meta.group.runtime.CutOff() {
		status = protocol.StatusNotAccepted
	}
	reply := exchange.Reply{Frame: s.answer(m, status, nil), Pooled: true}
	if output := to.Queue(reply); output != nil {
		output.Flush()
	}
}
