package broker

import (
	"context"
	"io"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/runtime/groups"
	"github.com/viewstamp/viewstamp/internal/storage"
	"github.com/viewstamp/viewstamp/internal/storage/memberlist"
)

// The simulator must run the same broker as the server. The broker therefore gets time, network,
// disk, randomness and event loops only through the interfaces in this file.

// Surroundings is a broker's environment. A server supplies the machine's resources, and the
// simulator virtual ones.
type Surroundings struct {
	// Clock tells the time, and does all waiting.
	Clock Clock
	// Network leads to the other nodes.
	Network Network
	// Disk is the disk on which the storage was opened.
	Disk storage.Disk
	// Shard returns the event loop of a group, the same one at each call.
	Shard func(wire.GroupID) Shard
	// Loop, if it is set, replaces Shard. It returns an event loop of the project's own runtime, which
	// needs no adapter.
	Loop func(wire.GroupID) groups.Shard
	// Random supplies salts, tokens and the identifiers of clients. It never fails.
	Random io.Reader
	// Members has the node's member list. If it is nil, the broker keeps one itself.
	Members *memberlist.Store
}

// Clock is the time of a process. Now returns microseconds since 1970, and WithTimeout is
// [context.WithTimeout] by this clock. Wait(ctx, signal, limit) reports true when it receives from
// signal, and false if the context ends or the limit passes first. A limit of 0 never passes.
type Clock = groups.Clock

// Network leads to the other nodes, and never blocks. Send queues a message in the event loop of
// the message's group, and reports whether it did. A message may be lost or overtaken, but a
// request or reply must not arrive twice. Connected reports whether a node seems to be reachable.
type Network = groups.Network

// Asker waits at this node for the reply to a request. Its method Answer is called at most once, in
// the event loop of the request's group, and must not block.
type Asker = groups.Asker

// Identity is what formatting records in a data directory: the name of the Cluster, the node's
// index Replica among its Replicas, whether the directory Replaces a lost one (R16), and whether a
// new cluster gets the Iggy profile.
type Identity = groups.Identity

// Shard is an event loop. During one iteration, nothing else happens to any of its groups.
type Shard interface {
	// Adopt adds a group before any later event. The group then gets ticks, and its host gets
	// completions and work.
	Adopt(g *Group)
	// Drop removes a group. It is called in the event loop.
	Drop(g *Group)
	// Offer queues an event behind those offered before. It reports false if the queue is full.
	Offer(e Event) bool
	// Do runs f in the event loop and waits for it. Errors: the context ends; f may run even so.
	Do(ctx context.Context, f func()) error
}

// loopOf returns the event loop of a group, and its readers if it has any.
func (env *Surroundings) loopOf(id wire.GroupID) (loop groups.Shard, readers offloader) {
	if env.Loop != nil {
		loop = env.Loop(id)
		readers, _ = loop.(offloader)
		return loop, readers
	}
	shard := env.Shard(id)
	readers, _ = shard.(offloader)
	return runtimeShard{shard}, readers
}

// runtimeShard presents a [Shard] to the runtime.
type runtimeShard struct{ Shard }

func (s runtimeShard) Adopt(g *groups.Group)     { s.Shard.Adopt(groupOf(g)) }
func (s runtimeShard) Drop(g *groups.Group)      { s.Shard.Drop(groupOf(g)) }
func (s runtimeShard) Offer(e groups.Event) bool { return s.Shard.Offer(Event(e)) }

// Event is one input of a group: a message of another node, or a request.
type Event groups.Event

// Group returns the group that the event is for.
func (e *Event) Group() *Group { return groupOf((*groups.Event)(e).Group()) }

// PrepareBytes returns the size of the event's prepare, or 0 if it has none.
func (e *Event) PrepareBytes() int { return (*groups.Event)(e).PrepareBytes() }

// Handle processes the event. Call it in the event loop of its group.
func (e *Event) Handle() { (*groups.Event)(e).Handle() }

// Schedule selects the groups of one shard that need a tick. Use it in the shard's event loop only.
// The zero value has no groups.
type Schedule struct {
	// runtime makes the selection.
	runtime groups.Schedule
	// due is the last result of Due, whose memory is reused.
	due []*Group
}

// Add includes a group that the shard has adopted, until the broker removes that group.
func (s *Schedule) Add(g *Group) { s.runtime.Add(g.runtime) }

// Due lets one tick pass. Call [Group.Tick] on each group of the result, and do not keep it.
func (s *Schedule) Due() []*Group {
	clear(s.due)
	s.due = s.due[:0]
	for _, g := range s.runtime.Due() {
		s.due = append(s.due, groupOf(g))
	}
	return s.due
}
