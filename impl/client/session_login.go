package client

import (
	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/wire"
)

// Each new connection begins with a login. Besides a new session, its reply tells the client which
// of its requests were executed, and so decides a request whose own reply was lost.

// loginEvicted handles an eviction in reply to a login. It fails the login if a retry cannot help.
func (s *Session) loginEvicted(e *wire.Eviction) Output {
	switch e.Reason { //nolint:exhaustive // The others are alike.
	case wire.EvictedInvalidCredentials, wire.EvictedInvalidToken, wire.EvictedUserInactive,
		wire.EvictedIncompatibleProtocol, wire.EvictedMalformedLogin, wire.EvictedReleaseTooLow,
		wire.EvictedReleaseTooHigh:
		return s.loginFailed(&LoginError{
			Eviction: e.Reason, ProtocolMin: e.ProtocolMin, ProtocolMax: e.ProtocolMax,
		})
	default:
		return s.drop()
	}
}

// loginFailed reports a login that no retry can help. It ends the pending request, and drops the
// connection.
func (s *Session) loginFailed(failed *LoginError) Output {
	out := Output{LoginFailed: failed}
	if o := s.pending; o != nil {
		o.status = failed.Status
		outcome := o.refused()
		outcome.Eviction, outcome.Cause = failed.Eviction, failed
		out.Done = s.finish(outcome)
	}
	out.Drop = s.drop().Drop
	return out
}

func (s *Session) answersLogin(r *wire.Reply) bool {
	return r.Operation == wire.OperationRegister && r.Client == s.config.Client &&
		r.Number == s.registration
}

func (s *Session) onLoginReply(r *wire.Reply) Output {
	if !s.answersLogin(r) {
		return Output{}
	}
	switch status := protocol.Status(r.Status); status { //nolint:exhaustive // The others are alike.
	case protocol.StatusOK:
	case protocol.StatusNotAccepted, protocol.StatusDiskFull, protocol.StatusNotCommitted,
		protocol.StatusAlreadyApplied:
		if s.pending != nil && status.Open() { // The reason to report if the caller gives up.
			s.pending.status = status
		}
		return Output{Pause: status}
	default:
		return s.loginFailed(&LoginError{Status: status})
	}
	var result protocol.Result
	var login protocol.LoginReply
	if protocol.Decode(r.Body, &result) != nil {
		return s.drop()
	}
	if len(result.Rejections) > 0 {
		return s.loginFailed(&LoginError{Status: result.Rejections[0].Status})
	}
	if protocol.Decode(result.Payload, &login) != nil || login.Session == 0 {
		return s.drop()
	}
	s.session, s.userID, s.phase = login.Session, login.UserID, ready
	out := Output{LoggedIn: &login}
	out.Done = s.settle(login.Standing, hasChanged(s.cluster, r.Cluster))
	s.cluster = r.Cluster
	if s.pending != nil {
		next := s.proceed()
		out.Send, out.Drop = next.Send, next.Drop
	}
	return out
}

// settle decides the outcome of the request that was pending when the previous session ended. It
// returns nil if there is no such request, or if the request is to be sent again. A request whose
// number settle sets to 0 gets a new number when it is sent. restored says that the cluster was
// restored from a backup since the last login. s.broken is a deliberate defect, which only tests
// set.
//
// The cluster keeps an entry for each client in its client table, and may evict it. The login reply
// reports when the present entry was created (Born), and the highest request number that it records
// as executed (Watermark). If the entry already existed in the request's session, the watermark is
// reliable:
//   - number <= Watermark: the request was executed. Resending it returns the stored reply.
//   - number > Watermark: it was not, and now cannot be. It is resent with a new number.
//
// If the entry is new, or the node reports neither value, a request that may have been executed
// ends as unknown, unless it is repeatable. If the cluster was restored from a backup, the entry
// counts as new whatever its Born.
func (s *Session) settle(entry *protocol.Standing, restored bool) *Outcome {
	o := s.pending
	sameEntry := entry != nil && o != nil && o.session != 0 && !restored &&
		(entry.Born <= o.session || s.broken == brokenBorn)
	s.born = 0
	if entry != nil {
		s.next, s.born = entry.Watermark+1, wire.Op(entry.Born)
	}
	s.nextKnown = true
	switch {
	case o == nil || o.session == 0:
		return nil
	case o.deduplicated() && sameEntry && entry.Watermark >= o.number:
		return nil
	case o.deduplicated() && sameEntry:
		o.uncertain = false
		o.number = 0
		return nil
	case o.uncertain && !o.repeatable() && s.broken != brokenRepeats:
		o.number = 0 // The number belonged to an entry that is gone.
		return s.finish(o.end(Unknown))
	}
	o.number = 0
	return nil
}
