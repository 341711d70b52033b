package engine

import (
	"bytes"
	"context"
	"encoding/binary"
	"fmt"
	"slices"

	"github.com/viewstamp/viewstamp/impl/wire"
)

// The client table stores the result of each request, and the reply carries it. A stored result is
// one byte, and then the state machine's result unless that is absent. A request that carries
// several commands has one such result for each, with a length before it (combine.go).
//
// A result is absent if it is too large for the client table, or if the primary's machine had
// already applied the command before the primary's last boot. The submitting node then takes the
// result from its own machine.

// The first byte of a stored result.
const resultFollows, resultAbsent = 1, 2

// appendResult appends the stored form of a command's result. Unless follows is set, it marks the
// result as absent. shared says that the request has several commands, so that a length comes
// first.
func appendResult(stored, result []byte, follows, shared bool) []byte {
	marker := byte(resultFollows)
	if !follows {
		marker, result = resultAbsent, nil
	}
	if shared {
		stored = binary.AppendUvarint(stored, uint64(1+len(result)))
	}
	return append(append(slices.Grow(stored, 1+len(result)), marker), result...)
}

// readResult returns a copy of a stored result, because the client table may share the memory.
func readResult(stored []byte) (result []byte, follows bool) {
	if len(stored) == 0 || stored[0] != resultFollows {
		return nil, false
	}
	return bytes.Clone(stored[1:]), true
}

// awaitApplied waits until this node's state machine has reached an op. The returned error is never
// nil, and does not mean a failure. It is the cause that the caller should report if it then finds
// no result for its command.
func (e *Engine) awaitApplied(ctx context.Context, op wire.Op) (cause error) {
	if !e.state.await(ctx, op) {
		return ctx.Err()
	}
	return errSkipped
}

// ownResult returns what this node's machine has returned for a command of a session's last
// request. Without such a result it returns an error with the cause.
func (e *Engine) ownResult(s *session, place int, cause error) ([]byte, error) {
	if result, kept := e.sessions.keptResult(s, place); kept {
		return result, nil
	}
	return nil, fmt.Errorf("%w: %w", ErrResultLost, cause)
}
