package statemachine

import (
	"encoding/binary"
	"fmt"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/runtime/clienttable"
)

// Sessions combines a state machine with a client table. The table decides whether a request
// reaches the machine, and keeps the result, so that a client which repeats its request gets the
// same reply (R18). Each prepare of the group passes through Sessions, in op order.
//
// Sessions is itself a [Machine]. Its results are encoded by [AppendAnswer]. Use it from one
// goroutine at a time.
type Sessions struct {
	Plain
	machine Machine
	table   *clienttable.Table
	// snapshot is the buffer into which Checksum encodes the client table.
	snapshot []byte
}

// NewSessions combines an empty client table with a machine that has executed nothing. It panics if
// the configuration is invalid.
func NewSessions(machine Machine, config clienttable.Config) *Sessions {
	return &Sessions{machine: machine, table: clienttable.New(config)}
}

// Machine returns the machine behind the table.
func (s *Sessions) Machine() Machine { return s.machine }

// Table returns the client table. The caller must not change its rows.
func (s *Sessions) Table() *clienttable.Table { return s.table }

// Op returns the op that was executed last, 0 before the first.
func (s *Sessions) Op() wire.Op { return s.table.Op() }

// Execute passes a prepare to the client table, which decides whether the machine executes it. It
// returns the encoded answer for the client, whose kind is Silent if no client waits. For a batch
// of requests, it returns the answers one after another.
func (s *Sessions) Execute(p *wire.Prepare) []byte {
	var answers []byte
	s.Decide(p, func(_ *wire.Prepare, a clienttable.Answer) { answers = AppendAnswer(answers, a) })
	return answers
}

// Decide is [Sessions.Execute] without the encoding. It passes each answer to a callback with its
// request, which is valid only during that call. It executes the requests of a batch in their
// order, and no other code sees the state between them. A checkpoint or a transfer therefore has
// all of an op or none of it. It panics on a malformed batch, which cannot get into a log.
func (s *Sessions) Decide(p *wire.Prepare, yield func(*wire.Prepare, clienttable.Answer)) {
	// The first request of an op advances the table to that op. The others need ExecuteAlso.
	execute, also := s.table.Execute, s.table.ExecuteAlso
	err := wire.EachRequest(p, func(q *wire.Prepare) {
		m := MessageOf(&q.Header)
		if m.Kind == clienttable.Register {
			s.beforeRegister(m.Client, q.Body)
		}
		yield(q, s.decide(q, execute(q.Header.Op, m)))
		execute = also
	})
	if err != nil {
		panic(fmt.Sprintf("statemachine: invalid op %d in the log: %v", p.Header.Op, err))
	}
}

// SparingRegister is a body for a Register, the request that opens a session. If the client table
// is full, a Register evicts another session. With this body it spares the clients that
// [Machine.Holders] names, unless the table has no other client. A Register without a body, as in
// the logs of earlier releases, evicts the least recently used session.
const SparingRegister = "\x01"

// The client table's capacity decides which session a Register evicts, so a replica must not take
// it from a local setting. From feature level 3 on, each Register therefore names the capacity with
// which it is executed. Its body is one byte, which is 1 for a [SparingRegister] and otherwise 0,
// and then the capacity in four bytes, little-endian.
const sizedRegisterBytes = 5

// SizedRegister returns the body of a Register that first gives the client table a capacity.
func SizedRegister(sparing bool, capacity int) []byte {
	body := []byte{0}
	if sparing {
		body = []byte(SparingRegister)
	}
	return binary.LittleEndian.AppendUint32(body, uint32(capacity))
}

// beforeRegister applies the settings in the body of a Register: the table's capacity, and whether
// to spare some clients.
func (s *Sessions) beforeRegister(client wire.ClientID, body []byte) {
	if len(body) == sizedRegisterBytes {
		s.end(s.table.SetCapacity(int(binary.LittleEndian.Uint32(body[1:]))))
		body = body[:1]
	}
	if string(body) == SparingRegister {
		s.spareHolders(client)
	}
}

func (s *Sessions) spareHolders(client wire.ClientID) {
	if _, _, known := s.table.SessionOf(client); !known && s.table.Len() == s.table.Capacity() {
		s.table.Spare(s.machine.Holders())
	}
}

// decide carries out the client table's decision on a request, and returns the answer. The outcome
// Passed means that the op belongs to no client, so the table keeps no reply.
func (s *Sessions) decide(p *wire.Prepare, result clienttable.Result) clienttable.Answer {
	op := p.Header.Op
	s.end(result.Ended)
	switch result.Outcome {
	case clienttable.Execute:
		return s.table.Complete(op, s.machine.Execute(p))
	case clienttable.Passed:
		s.machine.Execute(p)
	case clienttable.Bound, clienttable.Rebound, clienttable.LoggedOut, clienttable.Ignored,
		clienttable.Resized:
	}
	return result.Answer
}

// end tells the machine about each client whose session has ended, unless that client has merely
// registered again.
func (s *Sessions) end(ended []clienttable.Ended) {
	for _, e := range ended {
		if e.End != clienttable.ByRebind {
			s.machine.SessionEnded(e.Client)
		}
	}
}

// Answer returns the reply of a backup replica to a request; see [clienttable.Table.Answer].
func (s *Sessions) Answer(m *wire.Request) clienttable.Answer {
	return s.table.Answer(MessageOfRequest(m))
}

// Judge decides how a primary handles a request, given the requests that it has prepared and not
// executed; see [clienttable.Preflight.Judge].
func (s *Sessions) Judge(p *clienttable.Preflight, m *wire.Request) clienttable.Answer {
	return p.Judge(s.table, MessageOfRequest(m))
}

// Query passes a query to the machine.
func (s *Sessions) Query(code uint32, body []byte) []byte { return s.machine.Query(code, body) }

// Unreadable passes the call to the machine.
func (s *Sessions) Unreadable() error { return s.machine.Unreadable() }

// Checksum covers the machine and the client table. For the table it uses the checksum at the end
// of the table's snapshot.
func (s *Sessions) Checksum() wire.Checksum {
	s.snapshot = s.table.AppendSnapshot(s.snapshot[:0])
	sum := s.machine.Checksum()
	b := binary.LittleEndian.AppendUint64(s.snapshot[len(s.snapshot)-clienttable.ChecksumBytes:],
		sum.Lo)
	return wire.ChecksumOf(binary.LittleEndian.AppendUint64(b, sum.Hi))
}

// MessageOf returns the fields of a prepare that the client table needs.
func MessageOf(h *wire.PrepareHeader) clienttable.Message {
	return message(clienttable.Message{
		Client: h.Client, User: clienttable.UserID(h.UserID), Session: h.Session,
		Number: h.Request, Checksum: h.RequestChecksum,
	}, h.Operation)
}

// MessageOfRequest is [MessageOf] for the prepare that a request would become.
func MessageOfRequest(m *wire.Request) clienttable.Message {
	return message(clienttable.Message{
		Client: m.Client, User: clienttable.UserID(m.UserID), Session: m.Session,
		Number: m.Number, Checksum: m.RequestChecksum,
	}, m.Operation)
}

func message(m clienttable.Message, operation wire.Operation) clienttable.Message {
	m.Kind = clienttable.Request
	switch operation { //nolint:exhaustive // all others are the machines'
	case wire.OperationRegister:
		m.Kind = clienttable.Register
	case wire.OperationLogout:
		m.Kind = clienttable.Logout
	}
	return m
}
