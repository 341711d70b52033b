package client

import (
	"fmt"

	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/wire"
)

// A reply may be a duplicate, may belong to an earlier request, or may say only that the node does
// not know yet. This file matches each reply to the pending request, and decides whether that
// request succeeds, fails, is retried or ends as unknown.

// Receive handles a complete frame from the connection. It ignores an unexpected reply, such as a
// duplicate. The caller must not change the frame afterwards, because an outcome's payload points
// into it.
func (s *Session) Receive(frame []byte) Output {
	from, err := wire.DecodeFromNode(frame)
	if err != nil {
		return s.drop()
	}
	return s.receive(from)
}

func (s *Session) receive(from wire.FromNode) Output {
	switch {
	case s.phase == offline:
		return Output{}
	case from.Eviction != nil:
		return s.onEviction(from.Eviction)
	case s.phase == registering:
		return s.onLoginReply(from.Reply)
	case s.query != nil && s.matches(s.query, from.Reply):
		return s.onAnswer(from.Reply)
	case s.pending != nil && s.pending.inFlight &&
		(s.broken == brokenMatch || s.matches(s.pending, from.Reply)):
		return s.onReply(from.Reply)
	}
	return Output{}
}

// expects reports whether a frame answers what the session has sent. It changes nothing.
func (s *Session) expects(from wire.FromNode) bool {
	switch {
	case from.Eviction != nil:
		return from.Eviction.Client == s.config.Client
	case s.phase == registering:
		return s.answersLogin(from.Reply)
	case s.query != nil:
		return s.matches(s.query, from.Reply)
	}
	return s.matches(s.pending, from.Reply)
}

// matches reports whether a reply answers the request. A zero checksum matches any request, because
// Apache Iggy's nodes omit it for requests that are not deduplicated.
func (s *Session) matches(o *call, r *wire.Reply) bool {
	return r.Client == s.config.Client && r.Number == o.number && o.answeredBy(r.Operation) &&
		(r.RequestChecksum == o.checksum || r.RequestChecksum.IsZero()) && !s.fromEarlierEntry(o, r)
}

// fromEarlierEntry reports whether a reply is older than the client's current entry in the
// cluster's client table, which detects repeated requests. s.born is the op that created that
// entry. Request numbers restart with each entry, so an equal request may have had the same number
// in an evicted entry. A lagging node may still hold the reply to that older request (R18).
//
// This is Fits in the spec Sessions. The spec's mutant reply_matched_by_number and the code's
// mutant client_reply_before_birth break it.
func (s *Session) fromEarlierEntry(o *call, r *wire.Reply) bool {
	return o.deduplicated() && r.Status == 0 && r.Op < s.born && s.broken != brokenUnborn
}

func (s *Session) onAnswer(r *wire.Reply) Output {
	o := s.query
	s.query = nil
	o.status = protocol.Status(r.Status)
	if o.status != 0 {
		return Output{Answer: o.end(Failed)}
	}
	return Output{Answer: o.success(r.Op, r.Body)}
}

func (o *call) success(op wire.Op, payload []byte) *Outcome {
	o.succeeded = Outcome{Verdict: Succeeded, Code: o.Code, Payload: payload, Op: op}
	return &o.succeeded
}

// onReply ends the pending request, or schedules its retry.
func (s *Session) onReply(r *wire.Reply) Output {
	o := s.pending
	o.inFlight = false
	o.status = protocol.Status(r.Status)
	switch o.status { //nolint:exhaustive // The others are alike.
	case protocol.StatusOK:
		return Output{Done: s.finish(o.outcomeFrom(r))}
	case protocol.StatusNotAccepted, protocol.StatusDiskFull: // This copy is in no log.
		return Output{Pause: o.status}
	case protocol.StatusNotCommitted:
		o.uncertain = true
		if !o.deduplicated() && !o.repeatable() { // A second execution would go undetected.
			return Output{Done: s.finish(o.end(Unknown))}
		}
		return Output{Pause: o.status}
	case protocol.StatusAlreadyApplied: // Executed, but the reply is no longer stored.
		return Output{Done: s.finish(o.end(Unknown))}
	case protocol.StatusUnauthenticated, protocol.StatusInvalidSession,
		protocol.StatusStaleClient: // The node does not know the session; a login may help.
		return s.drop()
	default:
		return Output{Done: s.finish(o.refused())}
	}
}

func (o *call) outcomeFrom(r *wire.Reply) *Outcome {
	// The reply to a framed operation begins with a list of rejections, which is empty on success.
	if !protocol.Framed(o.operation) {
		return o.success(r.Op, r.Body)
	}
	var result protocol.Result
	if err := protocol.Decode(r.Body, &result); err != nil {
		outcome := o.end(Unknown)
		outcome.Op, outcome.Cause = r.Op, fmt.Errorf("read reply: %w", err)
		return outcome
	}
	if len(result.Rejections) == 0 {
		return o.success(r.Op, result.Payload)
	}
	o.status = result.Rejections[0].Status
	outcome := o.end(Failed)
	outcome.Op, outcome.Rejected = r.Op, true
	return outcome
}

// onEviction handles a node's notice that it has ended the session. If the notice blames a
// malformed request, the pending request ends too.
func (s *Session) onEviction(e *wire.Eviction) Output {
	if e.Client != s.config.Client {
		return Output{}
	}
	if s.phase == registering {
		return s.loginEvicted(e)
	}
	o := s.pending
	if o == nil || !o.inFlight {
		return s.drop()
	}
	switch e.Reason { //nolint:exhaustive // The others are alike.
	case wire.EvictedInvalidOperation, wire.EvictedInvalidBody, wire.EvictedInvalidBodySize:
		// The request was malformed, so this copy is in no log.
		o.inFlight = false
		outcome := o.refused()
		outcome.Eviction = e.Reason
		out := Output{Done: s.finish(outcome)}
		out.Drop = s.drop().Drop
		return out
	default:
		return s.drop() // The request may be in a log, so it becomes uncertain.
	}
}

// answeredBy reports whether a reply to the request may have this operation. If the client has
// logged in as Apache Iggy's clients do (SessionConfig.Unnumbered), the reply to a DeleteSegments
// has Iggy's number for that operation, 68.
func (o *call) answeredBy(operation wire.Operation) bool {
	return operation == o.operation ||
		o.operation == protocol.OperationDeleteSegments && operation == 68
}
