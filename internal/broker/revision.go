package broker

import (
	"sync"
	"sync/atomic"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/broker/metadata"
)

// Some metadata ops, such as a deletion or a revoked permission, make the routing of earlier
// requests wrong. Those ops are revisions. This file tracks the last revision of each partition.
// When a client's session routes a request, it writes that revision's op number on the request, as
// its stamp. The partition's primary accepts no stamp below its floor, which is the last revision
// that the primary knows of (gate.go). A fence announces a revision to all nodes (fence.go).

// maxRegister holds the highest number that it was given. It is safe for concurrent use.
type maxRegister[T ~uint64] struct{ n atomic.Uint64 }

func (h *maxRegister[T]) get() T { return T(h.n.Load()) }

func (h *maxRegister[T]) raise(to T) {
	for was := h.n.Load(); was < uint64(to) && !h.n.CompareAndSwap(was, uint64(to)); {
		was = h.n.Load()
	}
}

func (h *maxRegister[T]) forget(value T) { h.n.CompareAndSwap(uint64(value), 0) }

// revisions records which metadata ops affect which partitions, as far as this boot knows.
// [metadata.Machine.OnRevise] lists the kinds of such ops.
type revisions struct {
	// pending are the groups that the op being executed revises. Only the event loop of the metadata
	// group uses it.
	pending []revisedGroup
	// pendingOptions are the groups to which that op gives other options.
	pendingOptions []wire.GroupID
	// latest is the last revision that this node has executed.
	latest maxRegister[wire.Op]
	// latestGlobal is the last revision that affects every partition.
	latestGlobal maxRegister[wire.Op]
	// latestRemoval is the last revision that deleted a partition.
	latestRemoval maxRegister[wire.Op]
	// groups maps a wire.GroupID to the op of its last revision.
	groups sync.Map
	// options maps a wire.GroupID to the last op that has changed its topic's options.
	options sync.Map
	// latestRestore is the op of the last checkpoint from which the metadata was restored.
	latestRestore maxRegister[wire.Op]
	// announced is the highest revision that a fence has told this node of. It may not be executed
	// here yet.
	announced maxRegister[wire.Op]
	// reconciledThrough is the op up to which this node has stopped the deleted partitions, and has
	// given the others their new descriptions.
	reconciledThrough maxRegister[wire.Op]
	// describedThrough is like reconciledThrough, but also advances while new partitions cannot start
	// for lack of disk space.
	describedThrough maxRegister[wire.Op]
	// fencedThrough is the revision up to which every partition is known to be fenced, which means
	// that no request that was routed with older metadata can still succeed.
	fencedThrough maxRegister[wire.Op]
	// removalsFencedThrough is the revision up to which the deleted partitions are known to be fenced.
	removalsFencedThrough maxRegister[wire.Op]
}

// revisedGroup is one effect of the op that is being executed.
type revisedGroup struct {
	// group is the affected partition, or the metadata group if all are affected.
	group wire.GroupID
	// removed is set if the op deletes the partition.
	removed bool
}

// note records that the op being executed revises a group. The state machine calls it without the
// op's number, so the entry waits in pending until [Broker.revise] supplies that number.
func (r *revisions) note(group wire.GroupID, removed bool) {
	r.pending = append(r.pending, revisedGroup{group, removed})
}

// noteOptions is like note, for an op that gives a group other options.
func (r *revisions) noteOptions(group wire.GroupID) {
	r.pendingOptions = append(r.pendingOptions, group)
}

// revise records the revisions of an op. It must run before the op is published as executed,
// because a session could otherwise route a request with the new metadata, and still give it an
// older stamp.
func (b *Broker) revise(op wire.Op) {
	r := &b.meta.revisions
	for _, group := range r.pendingOptions {
		r.options.Store(group, op)
	}
	for _, p := range r.pending {
		if p.group == metadata.MetadataGroup {
			r.latestGlobal.raise(op)
		} else {
			r.groups.Store(p.group, op)
		}
		if p.removed {
			r.latestRemoval.raise(op)
			if b.Group(p.group) == nil { // Otherwise removeGroup deletes the entries.
				r.forget(p.group)
			}
		}
		r.latest.raise(op)
	}
	r.pending, r.pendingOptions = r.pending[:0], r.pendingOptions[:0]
}

// forget deletes the entries of a deleted partition.
func (r *revisions) forget(group wire.GroupID) {
	r.groups.Delete(group)
	r.options.Delete(group)
}

// restored records that the metadata was restored from a checkpoint. A checkpoint does not say
// which of its ops were revisions, so its op counts as a revision of everything.
func (r *revisions) restored(op wire.Op) {
	r.latestRestore.raise(op)
	r.latestGlobal.raise(op)
	r.latestRemoval.raise(op)
	r.latest.raise(op)
}

// lastOf returns the last revision that this node has executed and that affects the group, either
// alone or with all others.
func (r *revisions) lastOf(group wire.GroupID) wire.Op {
	last, _ := r.groups.Load(group)
	op, _ := last.(wire.Op)
	return max(op, r.latestGlobal.get())
}

// lastOptionsOf returns the last op that this node has executed and that may have changed the
// options of a group.
func (r *revisions) lastOptionsOf(group wire.GroupID) wire.Op {
	last, _ := r.options.Load(group)
	op, _ := last.(wire.Op)
	return max(op, r.latestRestore.get())
}

// floor returns the lowest stamp that a request to this partition may have. That is at least the
// highest stamp or floor that this node has seen for the partition. Any goroutine may call floor.
//
// A fence names only an op, and not the partitions that it affects. For example, after a fence for
// op 40, every partition here has a floor of at least 40. Once this node has executed op 40, it
// knows which partitions op 40 affects, and the fence raises only their floors.
func (g *Group) floor() wire.Op {
	meta := g.broker.meta
	announced := meta.revisions.announced.get()
	if uint64(announced) <= meta.op.Load() { // The op is executed, so lastOf covers it.
		announced = 0
	}
	return max(announced, meta.revisions.lastOf(g.id), g.gate.highestSeen.get())
}
