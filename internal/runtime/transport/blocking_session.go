package transport

import (
	"context"

	"github.com/viewstamp/viewstamp/internal/runtime/exchange"
)

// requestsOf returns the form of a session that a connection uses. The broker's sessions have that
// form already.
func requestsOf(session Session) exchange.Session {
	if requests, is := session.(exchange.Session); is {
		return requests
	}
	return blockingSession{session}
}

// blockingSession presents a [Session], whose Serve waits for the outcome, as an
// [exchange.Session].
type blockingSession struct{ session Session }

// Begin implements [exchange.Session]. All the work may wait.
func (b blockingSession) Begin(ctx context.Context, frame []byte, to exchange.Responder) func() {
	return func() {
		reply, err := b.session.Serve(ctx, frame)
		to.Reply(exchange.Reply{Frame: reply, Err: err})
	}
}

// Order implements [exchange.Session].
func (b blockingSession) Order(frame []byte) exchange.Order {
	if pipelined, is := b.session.(Pipelined); is && pipelined.Overlaps(frame) {
		return exchange.Overlapping
	}
	return exchange.Exclusive
}

// Fork implements [exchange.Session]. Only a [Pipelined] session has requests that need a fork.
func (b blockingSession) Fork(exchange.Session) exchange.Session {
	return blockingSession{b.session.(Pipelined).Fork()}
}
