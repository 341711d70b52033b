package engine

import (
	"bytes"
	"cmp"
	"context"
	"encoding/binary"
	"fmt"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/util/combine"
)

// A request costs a hash, an entry of the client table and several wake-ups, however small its
// command is. So concurrent small commands wait in a line ([combine.Line]), and are sent as one
// shared request, which the client table executes once. The state machine still gets each command
// separately, with its own index (spec/Durable.tla).
//
// The body of an operationApplyMany is a sequence of parts, one for each command. A part is its
// length as an unsigned varint, and then its bytes.

const (
	// sharedCommandsMax bounds the commands of a request, so that indexBits bits can number all
	// commands of an op.
	sharedCommandsMax = 1 << indexBits / runCommandsMax
	// sharedBytesMax is the size up to which a command may share a request. For a larger command, the
	// overhead of its own request is small in comparison.
	sharedBytesMax = 16 << 10
	// sharedResultBytes is the client table's budget for the results of shared requests. For each
	// session of the table, it has room for one result of the maximum size, with its length and its
	// marker byte.
	sharedResultBytes = sessionsKept * (binary.MaxVarintLen16 + 1 + keptResultBytes)
)

// submission is one call of Submit in the line.
type submission struct {
	// command is the caller's memory. Only [Engine.pack] reads it.
	command []byte
	// result is the command's result, unless err is set.
	result []byte
	// err is the outcome of a call without a result.
	err error
	// late is nil if the reply has the result. Otherwise the call must wait until this node's own
	// state machine has applied the command, and late is closed when result and err are final.
	late chan struct{}
}

func (e *Engine) newLine() *combine.Line[submission] {
	limits := cmp.Or(e.config.Combining, combine.Limits{
		Calls: sharedCommandsMax, Bytes: 256 << 10, Requests: sessionsMax,
		WindowMin: 4, WindowMax: sessionsMax,
	})
	return combine.NewLine(combine.Environment{
		Now: e.env.Clock.Now, Wait: e.env.Clock.Wait, Go: e.config.Go, Yield: e.config.Yield,
	}, limits, e.pack)
}

// Combined returns how many commands this node has sent in shared requests.
func (e *Engine) Combined() uint64 { return e.counters.combined.Load() }

// submitShared sends a command in one request with the other commands that wait. It need not watch
// for a stop of the node, because all requests then end.
func (e *Engine) submitShared(ctx context.Context, command []byte) ([]byte, error) {
	s := &submission{command: command}
	fate := e.line.Join(ctx, s, len(command))
	e.inFlight.end()
	switch fate {
	case combine.NotSent:
		return nil, fmt.Errorf("%w: %w", ErrNotApplied, ctx.Err())
	case combine.Abandoned:
		return nil, fmt.Errorf("%w: %w", ErrUnknown, ctx.Err())
	case combine.Answered:
	}
	if s.late != nil && !e.env.Clock.Wait(ctx, s.late, 0) {
		return nil, fmt.Errorf("%w: %w", ErrResultLost, ctx.Err())
	}
	return s.result, s.err
}

// pack implements [combine.Pack]. It encodes the waiting commands as one request, and returns the
// function that sends that request and gives each submission its outcome.
func (e *Engine) pack(all []*submission) func(context.Context, *combine.Flight) {
	operation, body := e.encode(all)
	return func(ctx context.Context, flight *combine.Flight) {
		c := e.begin(ctx)
		defer c.end()
		in, reply, err := e.request(c, operation, body, flight)
		for _, s := range all {
			s.err = err
		}
		if err != nil {
			return
		}
		stored := [][]byte{reply.Body}
		if operation == operationApplyMany {
			stored = splitParts(reply.Body)
		}
		e.distribute(all, stored, in, reply.Op)
	}
}

// encode returns the operation and the body of a request for the commands. A single command gets an
// ordinary request.
func (e *Engine) encode(all []*submission) (wire.Operation, []byte) {
	if len(all) == 1 {
		return operationApply, bytes.Clone(all[0].command)
	}
	e.counters.combined.Add(uint64(len(all)))
	size := 0
	for _, s := range all {
		size += binary.MaxVarintLen16 + len(s.command)
	}
	body := make([]byte, 0, size)
	for _, s := range all {
		body = append(binary.AppendUvarint(body, uint64(len(s.command))), s.command...)
	}
	return operationApplyMany, body
}

// distribute gives each submission its result. parts has the parts of the reply, one for each
// command. distribute returns the request's session, used, to the pool once all results are known.
// A call whose result is absent must wait for this node's machine. That wait runs on a new
// goroutine, so it blocks neither the other calls nor the line.
func (e *Engine) distribute(all []*submission, parts [][]byte, used *session, op wire.Op) {
	var late chan struct{}
	for place, s := range all {
		// hasResult is set if the reply's part has the result. A large result is left out.
		hasResult := false
		if place < len(parts) { // The client table may have dropped the whole reply.
			s.result, hasResult = readResult(parts[place])
		}
		if hasResult {
			continue
		}
		if late == nil {
			late = make(chan struct{})
		}
		s.late = late
	}
	if late == nil {
		e.sessions.put(used)
		return
	}
	e.config.Go(func() {
		c := e.begin(context.Background())
		defer c.end()
		cause := e.awaitApplied(c, op)
		for place, s := range all {
			if s.late != nil {
				s.result, s.err = e.ownResult(used, place, cause)
			}
		}
		e.sessions.put(used)
		close(late)
	})
}

// cutPart returns the first part of a body and the rest, in the body's memory. Checksums protect
// each body that gets here, so a malformed body is a bug, and causes a panic.
func cutPart(body []byte) (part, rest []byte) {
	size, n := binary.Uvarint(body)
	if n <= 0 || size > uint64(len(body)-n) {
		panic("engine: a shared request or its reply ends within a part")
	}
	end := n + int(size)
	return body[n:end], body[end:]
}

func countParts(body []byte) (count int) {
	for ; len(body) > 0; count++ {
		_, body = cutPart(body)
	}
	return count
}

func splitParts(body []byte) [][]byte {
	parts := make([][]byte, countParts(body))
	for i := range parts {
		parts[i], body = cutPart(body)
	}
	return parts
}

// commandsOf returns an upper bound on the commands of an op. It counts each request that is not
// shared as one command, even if that request has none.
func commandsOf(p *wire.Prepare) (commands int) {
	// The error can be ignored, because the client table reports a malformed op.
	_ = wire.EachRequest(p, func(r *wire.Prepare) {
		if r.Header.Operation == operationApplyMany {
			commands += countParts(r.Body)
		} else {
			commands++
		}
	})
	return commands
}
