package client

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// After a timeout, a client cannot always know whether its request took effect. Calling that a
// failure would invite an unsafe retry. Every request therefore ends with one of three verdicts,
// and errors carry the verdict.

// Verdict is what is known of a request's effect.
type Verdict uint8

// The verdicts. Each request gets exactly one.
const (
	// Succeeded: the request was executed.
	Succeeded Verdict = iota + 1
	// Failed: the request had no effect, and never will.
	Failed
	// Unknown: the request may have taken effect, may do so later, or may never.
	Unknown
)

var verdictNames = [...]string{Succeeded: "succeeded", Failed: "failed", Unknown: "unknown"}

// String returns the name in lower case.
func (v Verdict) String() string { return lists.Name(verdictNames[:], v, "verdict") }

// Outcome is the final result of a request.
type Outcome struct {
	Verdict Verdict
	// Code is the request's command.
	Code protocol.Code
	// Payload is the reply, if it succeeded.
	Payload []byte
	// Status is the reason for a failure, or the last status received before an unknown outcome. It
	// is 0 if there was none.
	Status protocol.Status
	// Rejected is set if the state machine decided the failure, so that all replicas agree on it.
	Rejected bool
	// Eviction is why the session or the login ended, if that decided the outcome.
	Eviction wire.EvictionReason
	// Op is the position in the replicated log at which the request was executed, if the reply gives
	// it.
	Op wire.Op
	// Cause is the error on the client's side, or nil.
	Cause error
}

// Err returns nil for a success, else an [*Error].
func (o Outcome) Err() error {
	if o.Verdict == Succeeded {
		return nil
	}
	return &Error{Outcome: o}
}

// Error is an outcome other than success.
type Error struct{ Outcome Outcome }

// Error returns one line with the command, whether it may have taken effect, and the reason.
func (e *Error) Error() string {
	what := "nothing was done"
	if e.Outcome.Verdict == Unknown {
		what = "outcome unknown"
	}
	// A status may itself say that nothing was done. Remove that text: it is true only of the last
	// attempt, and the verdict covers all attempts.
	why := strings.Replace(e.Outcome.reason(), "; nothing was done", "", 1)
	return fmt.Sprintf("%s: %s: %s", e.Outcome.Code, what, why)
}

func (o Outcome) reason() string {
	switch {
	case o.Eviction != 0:
		return o.Eviction.String()
	case o.Cause != nil && o.Status != 0:
		return o.statusReason() + "; " + o.Cause.Error()
	case o.Cause != nil:
		return o.Cause.Error()
	case o.Status != 0:
		return o.statusReason()
	}
	return "no answer in time"
}

func (o Outcome) statusReason() string {
	if o.Status == protocol.StatusNotCommitted { // Its own text would only repeat the verdict.
		return "the node could not learn whether the request was committed"
	}
	if needs := neededBy(o.Code); o.Status == protocol.StatusUnauthorized && needs != "" {
		return fmt.Sprintf("%s: it needs %s", o.Status, needs)
	}
	return o.Status.String()
}

// Unwrap returns the cause, so that errors.Is finds a cancelled context.
func (e *Error) Unwrap() error { return e.Outcome.Cause }

// Is supports errors.Is. An unknown outcome matches [ErrUnknown], and a failure matches the
// [StatusError] of its status.
func (e *Error) Is(target error) bool {
	if target == ErrUnknown {
		return e.Outcome.Verdict == Unknown
	}
	status, ok := target.(StatusError)
	return ok && e.Outcome.Verdict == Failed && e.Outcome.Status == protocol.Status(status)
}

// ErrUnknown matches, with errors.Is, every error whose request may have taken effect.
var ErrUnknown = errors.New("outcome unknown")

// StatusError is a status to compare an error with:
//
//	errors.Is(err, client.StatusError(protocol.StatusStreamExists))
type StatusError protocol.Status

// Error describes the status.
func (s StatusError) Error() string { return protocol.Status(s).String() }

func outcomeOf(err error) (Outcome, bool) {
	var e *Error
	if errors.As(err, &e) {
		return e.Outcome, true
	}
	return Outcome{}, false
}

// outcomeOrFailure returns the outcome in an error's tree, or else a failure with that cause.
func outcomeOrFailure(err error) Outcome {
	if outcome, ok := outcomeOf(err); ok {
		return outcome
	}
	return Outcome{Verdict: Failed, Cause: err}
}

func hasStatus(err error, statuses ...protocol.Status) bool {
	o, found := outcomeOf(err)
	return found && o.Verdict == Failed && slices.Contains(statuses, o.Status)
}
