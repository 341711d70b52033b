package client

import (
	"errors"
	"fmt"

	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/util/combine"
)

// A client must retry across lost connections and failovers, without executing a request twice or
// reporting a false outcome. Session makes those decisions without I/O, so that tests can drive it
// through every order of events. This file has the methods by which the caller drives a Session.
// session_receive.go handles replies, and session_login.go a new login.

// SessionConfig identifies a client.
type SessionConfig struct {
	// Client is drawn at random and never zero. No two sessions share it.
	Client wire.ClientID
	// Login is the encoded body of a Register, which is the request that logs in.
	Login []byte
	// Unnumbered sends Registers without a request number, as Apache Iggy's nodes require. Their login
	// reply does not report which of the client's requests were executed, so a request whose
	// connection broke has an unknown outcome.
	Unnumbered bool
}

// Request is a command with its body.
type Request struct {
	Code protocol.Code
	// Body is the encoded body. The session does not change it, or keep it after the outcome.
	Body []byte
	// Repeat allows the session to resend a request that may already have been executed. Reads need
	// no such permission, except a poll with auto-commit. Metadata operations are executed at most
	// once however often they are sent.
	Repeat bool
	// Incarnation, unless it is 0, makes the request fail if its partition has since been deleted and
	// created again. It is the id from [protocol.Attach].
	Incarnation wire.GroupID

	// reply, unless it is nil, gets the parts of the reply that the outcome omits.
	reply *rawReply
	// flight counts the sent copies that may have an effect (verdict.go). It is nil for a request that
	// only reads.
	flight *combine.Flight
}

// Output is what the caller has to do after an input, in the order of the fields.
type Output struct {
	// LoggedIn is the reply to a login that has just succeeded.
	LoggedIn *protocol.LoginReply
	// LoginFailed is set if no login with these credentials will succeed.
	LoginFailed *LoginError
	// Done is the outcome of the request that was submitted.
	Done *Outcome
	// Answer is the outcome of the query of [Session.Ask].
	Answer *Outcome
	// Drop tells the caller to close the connection, call Disconnected, and connect to another node.
	Drop bool
	// Send is a frame to write to the connection.
	Send []byte
	// Pause, unless it is 0, is the status with which the node has refused the request for now. Call
	// Retry after a while, or move to another node.
	Pause protocol.Status
}

// LoginError is the reason why a login failed permanently.
type LoginError struct {
	Eviction wire.EvictionReason
	Status   protocol.Status
	// ProtocolMin and ProtocolMax are the protocol versions that the node supports, if the client's
	// version was the reason.
	ProtocolMin, ProtocolMax uint32
}

// Error returns one line.
func (e *LoginError) Error() string {
	switch {
	case e.Eviction == wire.EvictedIncompatibleProtocol:
		return fmt.Sprintf("log in: incompatible_protocol: node speaks %s to %s, expected %s",
			versionText(e.ProtocolMin), versionText(e.ProtocolMax),
			versionText(protocol.ProtocolVersion))
	case e.Eviction != 0:
		return "log in: " + e.Eviction.String()
	}
	return "log in: " + e.Status.String()
}

// versionText formats a protocol version as major.minor.patch. The last two have ten bits each.
func versionText(v uint32) string {
	return fmt.Sprintf("%d.%d.%d", v>>20, v>>10&1023, v&1023)
}

// phase is the state of a session's login.
type phase uint8

const (
	offline phase = iota + 1
	registering
	ready
)

// call is a request that has no outcome yet.
type call struct {
	Request
	// succeeded is memory for the outcome of a success.
	succeeded Outcome
	operation wire.Operation
	checksum  wire.Checksum
	// commits is set for a poll that stores the consumer's offset.
	commits bool
	// number is the request number. session is the number of the session in which the request was last
	// sent. Both are 0 before the first send.
	number  wire.RequestNumber
	session wire.SessionNumber
	// inFlight is set while a copy is on the current connection and may be answered. uncertain is
	// set if an earlier copy may have been executed, because its reply was lost or inconclusive.
	inFlight, uncertain bool
	status              protocol.Status
}

// deduplicated reports whether the cluster executes the request at most once (R18). It does so by
// its client table, which has each client's session, last request number and recent replies.
func (o *call) deduplicated() bool {
	return protocol.PlaneOf(o.operation) == protocol.PlaneMetadata &&
		o.operation != wire.OperationLogout
}

// repeatable reports whether the request may be resent, in any session, although a copy may have
// been executed.
func (o *call) repeatable() bool {
	return o.readOnly() || o.operation == wire.OperationLogout || o.Repeat
}

// Session is the protocol state of one client: its login, its request numbers and its pending
// request. It has no connection and no clock. The caller reports events, and carries out each
// [Output].
//
// One request is pending at a time. It ends with exactly one [Outcome], whatever the order of the
// inputs. The rule is R18.
type Session struct {
	config SessionConfig
	phase  phase
	// registration is the request number of the last Register. session is the session number that the
	// cluster gave in its last successful reply.
	registration wire.RequestNumber
	session      wire.SessionNumber
	// born is the position in the metadata log at which the client's entry in the client table was
	// created, or 0 if that is unknown.
	born   wire.Op
	userID uint32
	// cluster is the identity that the last login has named, or zero.
	cluster wire.ClusterID
	// next is the number for the next deduplicated request. sequence is the number of the last other
	// request.
	next     wire.RequestNumber
	sequence wire.RequestNumber
	// nextKnown is false after a deduplicated request has ended with an unknown outcome. Only a new
	// login shows whether its number was used.
	nextKnown bool
	pending   *call
	query     *call
	// buffer is empty memory for the next frame and its checksum, or nil.
	buffer []byte
	// spare is memory for the next call, or nil.
	spare *call
	// releases is set for the session of a [GroupConsumer]. Its logins announce that, when a partition
	// is reassigned, this member will itself tell the cluster once it has finished with that partition
	// (package heartbeat).
	releases bool
	// broken is a deliberate defect that a test has switched on, such as brokenRepeats. Only tests set
	// it, so read the code as if it equalled none of those constants.
	broken defect
}

// NewSession returns a session without a connection.
func NewSession(config SessionConfig) *Session {
	return &Session{config: config, phase: offline, next: 1, nextKnown: true}
}

// Ready reports whether the session is logged in.
func (s *Session) Ready() bool { return s.phase == ready }

// Busy reports whether a request is pending.
func (s *Session) Busy() bool { return s.pending != nil }

// movable reports whether the end of the connection would cost only a new login. It would neither
// make the outcome of the pending request unknown, nor execute that request twice.
func (s *Session) movable() bool {
	o := s.pending
	switch {
	case s.config.Unnumbered: // The session would end too.
		return false
	case o == nil || !o.inFlight:
		return true
	}
	return o.readOnly() || o.deduplicated() || o.Code == protocol.CodeSendNumbered
}

// Number returns the session's number, 0 before the first login.
func (s *Session) Number() wire.SessionNumber { return s.session }

// Connected reports a new connection. The session logs in on it, and gets a new session number
// (R18). It then continues with the pending request.
func (s *Session) Connected() Output {
	s.phase = registering
	if !s.config.Unnumbered {
		s.registration++
	}
	return Output{Send: s.register()}
}

func (s *Session) register() []byte {
	return wire.AppendClientRequest(nil, &wire.Request{
		Client: s.config.Client, Number: s.registration, Operation: wire.OperationRegister,
		RequestChecksum: wire.ChecksumOf(s.config.Login), Body: s.config.Login,
	})
}

// Disconnected reports that the connection is gone, or could not be opened. A request that was in
// flight stays pending if it is repeatable, or if the next login can decide its outcome. Otherwise
// it ends as unknown.
func (s *Session) Disconnected() Output {
	var out Output
	s.phase = offline
	if s.query != nil {
		out.Answer = s.query.end(Failed)
		s.query = nil
	}
	o := s.pending
	if o == nil {
		return out
	}
	o.uncertain = o.uncertain || o.inFlight && s.broken != brokenForgets
	o.inFlight = false
	loginDecides := o.deduplicated() && !s.config.Unnumbered
	if o.uncertain && !o.repeatable() && !loginDecides && s.broken != brokenRepeats {
		out.Done = s.finish(o.end(Unknown))
	}
	return out
}

func (s *Session) drop() Output {
	out := s.Disconnected()
	out.Drop = true
	return out
}

// Submit starts a request. It is sent at once if the session is logged in, and otherwise after the
// login. Submit panics if another request is pending.
func (s *Session) Submit(r Request) Output {
	if s.pending != nil {
		panic(fmt.Sprintf("submit %s: %s is still in flight; wait for its outcome",
			r.Code, s.pending.Code))
	}
	o, refused := s.newCall(r)
	if refused != nil {
		return Output{Done: refused}
	}
	s.pending = o
	if s.phase != ready {
		return Output{}
	}
	return s.proceed()
}

// errTooLarge is the cause of a failure of a request that was never sent.
var errTooLarge = errors.New("the request exceeds the maximum frame size")

// newCall prepares a request for sending. If it can never be sent, newCall returns its outcome
// instead.
func (s *Session) newCall(r Request) (*call, *Outcome) {
	o := s.spare
	if o == nil {
		o = new(call)
	}
	s.spare, *o = nil, call{Request: r, operation: r.Code.Operation()}
	switch {
	case o.operation == 0 || o.operation == wire.OperationRegister:
		o.status = protocol.StatusInvalidCommand
		return nil, o.end(Failed)
	case len(r.Body) > wire.MaxBodyBytes:
		refused := o.end(Failed)
		refused.Cause = errTooLarge
		return nil, refused
	}
	o.commits = r.autoCommits()
	if r.Code == protocol.CodeSendNumbered {
		// Hash only the prefix of a send, which identifies it uniquely. That is enough, because this
		// checksum serves only to match a reply to its request. The messages have checksums of their own,
		// and the node hashes the whole body for the client table.
		r.Body = r.Body[:min(len(r.Body), protocol.NumberedSendPrefixBytes)]
	}
	o.checksum = wire.ChecksumOf(append(append(s.buffer, uint8(o.operation)), r.Body...))
	return o, nil
}

// Ask sends a read-only query, such as for the primary's address. A request may be pending
// meanwhile, but must not be in flight. The query's outcome is Output.Answer, which is Failed at
// once if the query cannot be sent now.
func (s *Session) Ask(r Request) Output {
	o, refused := s.newCall(r)
	if refused != nil {
		return Output{Answer: refused}
	}
	busy := s.query != nil || s.pending != nil && s.pending.inFlight
	if s.phase != ready || busy || o.operation != wire.OperationNonReplicated {
		return Output{Answer: o.end(Failed)}
	}
	s.query = o
	return Output{Send: s.frame(o)}
}

// Retry reports that the pause of Output.Pause is over.
func (s *Session) Retry() Output {
	switch {
	case s.phase == registering:
		return Output{Send: s.register()} // The same number, so it gets the same session.
	case s.phase == ready && s.query == nil && s.pending != nil && !s.pending.inFlight:
		return s.proceed()
	}
	return Output{}
}

// notSent reports that the last frame was not written to the connection, and never will be.
func (s *Session) notSent() {
	if s.pending != nil {
		s.pending.inFlight = false
	}
}

// GiveUp ends the pending request, because the caller waits no longer.
func (s *Session) GiveUp() Output {
	o := s.pending
	if o == nil {
		return Output{}
	}
	outcome := o.refused()
	if o.inFlight && !o.readOnly() {
		outcome = o.end(Unknown)
	}
	// Drop the connection if a late reply to this request could still arrive, when the session expects
	// the reply to the next request. Drop it during a login too. If the node has refused that login
	// for now, the next Submit would not send it again, and would wait forever.
	late := o.inFlight || outcome.Verdict == Unknown && s.phase != offline
	out := Output{Done: s.finish(outcome)}
	if late || s.phase == registering {
		out.Drop = s.drop().Drop
	}
	return out
}

// finish ends the pending request. The client table accepts only the number after the last one
// executed (R18). So the number of a request that was never executed is reused, and after an
// unknown outcome a login must supply the next number.
func (s *Session) finish(outcome *Outcome) *Outcome {
	o := s.pending
	s.pending = nil
	switch {
	case !o.deduplicated() || o.number == 0:
	case outcome.Verdict == Unknown && s.broken == brokenNumbers:
		s.next = o.number
	case outcome.Verdict == Unknown:
		s.nextKnown = false
	case outcome.Verdict == Failed && !outcome.Rejected:
		s.next = o.number
	}
	return outcome
}

func (s *Session) proceed() Output {
	if s.pending.deduplicated() && !s.nextKnown {
		return s.drop() // The next login reports which number to use.
	}
	return Output{Send: s.frame(s.pending)}
}

// frame encodes a request and marks it as in flight. It assigns a number if the request has none.
func (s *Session) frame(o *call) []byte {
	if o.number == 0 {
		if o.deduplicated() {
			o.number = s.next
			s.next++
		} else {
			s.sequence++
			o.number = s.sequence
		}
	}
	o.session, o.inFlight = s.session, true
	m := wire.Request{
		Client: s.config.Client, Session: s.session, Number: o.number, Operation: o.operation,
		RequestChecksum: o.checksum, UserID: s.userID, Body: o.Body,
	}
	if o.operation == wire.OperationNonReplicated {
		m.Code = uint32(o.Code)
	}
	frame := wire.AppendClientRequest(s.buffer, &m)
	wire.PinRequest(frame, o.Incarnation)
	return frame
}

func (o *call) end(v Verdict) *Outcome {
	return &Outcome{Verdict: v, Code: o.Code, Status: o.status}
}

// refused returns the outcome after a node has refused the request: failed, or unknown if an
// earlier copy may have been executed.
func (o *call) refused() *Outcome {
	if o.uncertain && !o.readOnly() {
		return o.end(Unknown)
	}
	return o.end(Failed)
}

func (o *call) readOnly() bool { return o.operation == wire.OperationNonReplicated && !o.commits }
