package client

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/util/combine"
)

// A call can end in many ways: by a refusal, its deadline, a failed login or Close. None of them
// says whether an earlier copy of the request is in a log. So each request that changes state has
// one record of the copies that were sent, Request.flight. A connection adds a copy just before it
// writes, and a node's refusal removes that copy from the record. If the request does not succeed,
// that record alone decides the verdict: Unknown if a copy remains, and otherwise Failed.

// track gives the request its record, unless it has one already or only reads.
func (r *Request) track() {
	if r.flight == nil && (r.Code.Operation() != wire.OperationNonReplicated || r.autoCommits()) {
		r.flight = new(combine.Flight)
	}
}

// conclude sets the verdict of a request that has not succeeded. The caller must send no further
// copy of it.
func (r *Request) conclude(outcome Outcome) Outcome {
	switch {
	case outcome.Verdict == Succeeded:
	case r.flight.Departed():
		outcome.Verdict = Unknown
	default:
		outcome.Verdict = Failed
	}
	return outcome
}

// withdraw gives up a request that another goroutine still works on, and returns its verdict. If
// the verdict is Failed, that goroutine can send no further copy.
func (r *Request) withdraw() Verdict {
	if r.flight.Withdraw() {
		return Failed
	}
	return Unknown
}

// failed returns the outcome of an attempt that was not sent.
func (r *Request) failed(cause error) Outcome {
	return Outcome{Verdict: Failed, Code: r.Code, Cause: cause}
}

// autoCommits reports whether the request is a poll that stores the consumer's offset.
func (r *Request) autoCommits() bool {
	if r.Code.Query() != protocol.CodePoll {
		return false
	}
	var poll protocol.Poll
	return protocol.Decode(r.Body, &poll) == nil && poll.AutoCommit
}

// hasReason reports whether a node has said why the request did not succeed.
func (o *Outcome) hasReason() bool { return o.Status != 0 || o.Eviction != 0 }

// addCause puts a further cause, unless it is nil, before the one that the outcome has.
func (o *Outcome) addCause(cause error) {
	switch {
	case cause == nil || errors.Is(o.Cause, cause):
	case o.Cause == nil:
		o.Cause = cause
	default:
		o.Cause = fmt.Errorf("%w: %w", cause, o.Cause)
	}
}

func (c *Client) stopCause(ctx context.Context) error {
	switch {
	case ctx.Err() != nil:
		return context.Cause(ctx)
	case c.closing.Err() != nil:
		return errClosed
	}
	return nil
}

// explainStop improves an outcome that says only that its context has ended, by adding why a
// connection has failed. earlier is the cause of the call's previous attempt, or nil. If it is nil,
// the search for the primary may have used up the time, so the last error of the connection for
// metadata is added.
func (c *Client) explainStop(ctx context.Context, outcome Outcome, earlier error) Outcome {
	stopped := context.Cause(ctx)
	if stopped == nil || outcome.hasReason() || !errors.Is(stopped, outcome.Cause) {
		return outcome
	}
	outcome.Cause = cmp.Or(earlier, c.main.lastError())
	outcome.addCause(stopped)
	return outcome
}
