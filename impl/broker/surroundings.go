package broker

import (
	"context"
	"io"
	"time"

	"github.com/viewstamp/viewstamp/impl/replica"
	"github.com/viewstamp/viewstamp/impl/storage"
	"github.com/viewstamp/viewstamp/impl/wire"
)

// Surroundings are all that a broker has of the world: a server gives it the machine's, a
// simulator virtual ones.
type Surroundings struct {
	Clock   Clock
	Network Network
	// Disk is the one that the storage was opened on.
	Disk storage.Disk
	// Shard says who runs a group; the same each time.
	Shard func(wire.GroupID) Shard
	// Random gives salts, tokens and the names of clients. It never fails.
	Random io.Reader
}

// Clock is the time of a process, and all waiting for it.
type Clock interface {
	replica.Clock
	// WithTimeout is [context.WithTimeout] by this clock.
	WithTimeout(ctx context.Context, limit time.Duration) (context.Context, context.CancelFunc)
	// Wait takes a value from signal, or its end, and reports true; false if the context ends first,
	// or the limit passes. A nil signal never comes, and a limit of 0 never passes.
	Wait(ctx context.Context, signal <-chan struct{}, limit time.Duration) bool
}

// Network leads to the other processes. Its methods never block.
type Network interface {
	// Send queues a message, which nobody changes, and reports whether it did. It is called in a turn
	// of the shard of the message's group. What is queued may be lost or overtaken; a request or a
	// reply must not arrive twice, as a refusal speaks of one copy.
	Send(to wire.ReplicaID, m wire.Message) bool
	// Connected says whether a process seems to be reached now. The own one is.
	Connected(to wire.ReplicaID) bool
}

// Shard runs groups in turns: in one, nothing else happens to any of them.
type Shard interface {
	// Adopt makes a group the shard's, before all that is handed in later: it gets ticks, and its host
	// completions and work.
	Adopt(g *Group)
	// Drop ends that. It is called in a turn.
	Drop(g *Group)
	// Offer has an event handled in a turn, after those offered before. It reports false if there is
	// no room for it.
	Offer(e Event) bool
	// Do runs f in a turn and waits for it. Errors: the context ends; f may run even so.
	Do(ctx context.Context, f func()) error
}
