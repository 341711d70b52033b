package broker

import (
	"context"
	"encoding/binary"

	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/statemachine"
	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
)

// Reads (R19). A strict one, whose code has the bit of [protocol.Code.Linearizable], goes the
// way of a request: to the primary, from whatever process the client is connected to. There a
// round confirms the view, and the machine answers when it has executed what was committed by
// then. Another is answered here at once, from what this replica has executed.

// reader numbers the strict reads of a session, so that no late answer is taken for another.
type reader struct {
	client wire.ClientID
	last   wire.RequestNumber
}

// authorizer is a machine that knows users, as that of the metadata does.
type authorizer interface {
	QueryAs(user, code uint32, body []byte) ([]byte, protocol.Status)
}

// queryOf is how a group's machine is asked by a user. That the user may ask a partition is
// known before.
func queryOf(machine statemachine.Machine) func(user, code uint32, body []byte) (
	[]byte, protocol.Status,
) {
	if catalogue, ok := machine.(authorizer); ok {
		return func(user, code uint32, body []byte) ([]byte, protocol.Status) {
			switch protocol.Code(code) { //nolint:exhaustive // The others are users'.
			case protocol.CodePing, codeMembers, codeDrained: // How far is it? Or a message of a process.
				return nil, protocol.StatusOK
			}
			return catalogue.QueryAs(user, code, body)
		}
	}
	return func(_, code uint32, body []byte) ([]byte, protocol.Status) {
		if p, ok := machine.(retainer); ok && protocol.Code(code) == codeSegmentsEnd {
			return segmentsEnd(p, body)
		}
		if q, ok := machine.(statemachine.Querier); ok {
			answer := q.Query(code, body)
			if f, ok := machine.(statemachine.Fallible); ok && f.Unreadable() != nil {
				return nil, protocol.StatusNotAccepted // another replica may have it
			}
			return answer, protocol.StatusOK
		}
		return nil, protocol.StatusInvalidCommand
	}
}

// evaluate answers a query from the state machine. A poll does not return expired messages.
func (g *Group) evaluate(user, code uint32, body []byte) ([]byte, protocol.Status) {
	machine, query := g.keeping.machine, g.query
	if fork := g.committedFork(); fork != nil {
		machine, query = fork, queryOf(fork)
	}
	if machine != nil {
		machine.HideExpired(g.broker.around.Clock.Now(), expiryOf(g.keeping.as.Options))
	}
	return query(user, code, body)
}

// read answers a strict read of the group, now or when a round has ended.
func (g *Group) read(m *wire.Request) {
	g.host.Ask(m, vsr.ReadLinearizable, func() ([]byte, uint32) {
		if g.attendance != nil && protocol.Code(m.Code) == codeMembers {
			g.attendance.note(m.Body, g.ticks)
		}
		if g.attendance != nil && protocol.Code(m.Code) == codeDrained {
			g.attendance.drained = append(g.attendance.drained, m.Body...)
		}
		switch code := protocol.Code(m.Code); {
		case g.outdated(m):
			return nil, uint32(statusStale)
		case code == codeSettle:
			return nil, 0
		case g.attendance != nil && (code == codeUser || code == codeToken):
			answer, status := g.broker.catalogue.credentials(code, m.Body)
			return answer, uint32(status)
		case code == codeRevision:
			latest := g.broker.catalogue.revisions.latest.get()
			return binary.LittleEndian.AppendUint64(nil, uint64(latest)), 0
		}
		answer, status := g.evaluate(m.UserID, m.Code, m.Body)
		return answer, uint32(status)
	})
}

// query returns the next read of the session.
func (s *Session) query(code protocol.Code, body []byte) *wire.Request {
	if s.reader.client.IsZero() {
		s.reader.client = s.broker.drawClient()
	}
	s.reader.last++
	return &wire.Request{
		Client: s.reader.client, Number: s.reader.last, UserID: s.user, Code: uint32(code),
		Operation: wire.OperationNonReplicated, Body: body,
	}
}

// readStrictly asks a group's primary.
func (s *Session) readStrictly(ctx context.Context, g *Group, code protocol.Code, body []byte,
) *wire.Reply {
	return s.askRead(ctx, g, s.query(code, body))
}

// readStamped asks a partition's primary, which may find the stamp stale.
func (s *Session) readStamped(
	ctx context.Context, g *Group, stamp wire.Op, code protocol.Code, body []byte,
) *wire.Reply {
	request := s.query(code, body)
	request.Timestamp = stamped | uint64(stamp)
	return s.askRead(ctx, g, request)
}

// askRead sends a read. One without an answer has no effect, so the client may send it again.
func (s *Session) askRead(ctx context.Context, g *Group, request *wire.Request) *wire.Reply {
	reply := s.broker.ask(ctx, g, request)
	if reply.Status == uint32(protocol.StatusNotCommitted) {
		reply.Status = uint32(protocol.StatusNotAccepted)
	}
	return reply
}

// readLocally asks this node's replica. It is stale until it has dropped what the route says.
func (s *Session) readLocally(ctx context.Context, t target, code protocol.Code) *wire.Reply {
	g, reply := t.group, &wire.Reply{Status: uint32(protocol.StatusNotAccepted)}
	err := g.shard.Do(ctx, func() {
		if g.host == nil {
			return
		}
		status := statusStale
		if owed, _ := g.keeping.owes(t.as.Purges, t.as.Below); owed == 0 {
			reply.Body, status = g.evaluate(s.user, uint32(code), t.body)
		}
		reply.Status = uint32(status)
	})
	if err != nil {
		return &wire.Reply{Status: uint32(protocol.StatusNotAccepted)}
	}
	return reply
}

// read answers a poll, or a question about an offset.
func (s *Session) read(ctx context.Context, m *wire.Request, code protocol.Code, strict bool) (
	[]byte, error,
) {
	// Apache Iggy's clients cannot ask for a level, and expect to read what was acknowledged.
	strict = strict || !s.numbered
	t, reply := s.dispatch(ctx, m, strict, func(t target, _ bool) (*wire.Reply, bool) {
		if !strict {
			reply := s.readLocally(ctx, t, code)
			if reply.Status != uint32(protocol.StatusNotAccepted) {
				return reply, false
			}
			// This node's segment may be corrupt, and the primary's intact.
			return s.readStamped(ctx, t.group, t.stamp, code.Linearizable(), t.body), false
		}
		reply := s.readStamped(ctx, t.group, t.stamp, code, t.body)
		if code == protocol.CodePoll && reply.Status == 0 && !s.delivers(t, reply.Body) {
			reply = &wire.Reply{Status: uint32(statusStale)}
		}
		return reply, false
	})
	switch status := protocol.Status(reply.Status); {
	case status == statusHandover:
		reply.Body = protocol.MustAppend(nil, &protocol.PollReply{Partition: t.as.Partition})
	case code == protocol.CodeGetOffset && s.missing(status):
	case status != protocol.StatusOK:
		return s.refuse(m, status), nil
	case t.group == nil:
		reply.Body = protocol.MustAppend(nil, &protocol.PollReply{Partition: resync})
	case code == protocol.CodePoll:
		s.advance(ctx, t, reply.Body)
	}
	return s.answer(m, protocol.StatusOK, reply.Body), nil
}
