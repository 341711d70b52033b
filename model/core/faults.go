package core

import "slices"

// This file has the disk faults of CoreRecovery.tla. A body is the request in a log entry. Under
// the replicated policy, a replica acknowledges an op before it has synced it.

// Faults is a bit set of the kinds of fault that have been injected into a replica's disk.
type Faults uint8

// The kinds of fault, with what each can cause. [Wipe] is the loss of the whole disk.
const (
	// FaultLog is corruption of the WAL. It can destroy bodies, headers and the log view.
	FaultLog Faults = 1 << iota
	// FaultCache is the loss of the page cache. Under the replicated policy it can destroy prepares.
	FaultCache
	// FaultSnapshot is corruption of a snapshot. It can destroy the checkpoint.
	FaultSnapshot
	// FaultRead is a failed read. A body is then lost until the next boot.
	FaultRead
	// FaultCopy is an old copy of the disk, which the replica notices. It can destroy any later state.
	// Unlike the others, it is the Fault of a [Wipe] step.
	FaultCopy
)

// damage injects step.Fault. It destroys nothing yet, and only records which losses a later read or
// boot may show. With [Config].Exact, only the bodies in step.Named may be lost. Without it, any
// body may be.
func (s *State) damage(r *Replica, step *Step) Refusal {
	switch {
	case step.Fault == FaultCopy:
		return "an old copy replaces the whole disk"
	case !r.isUp():
		return "" // The disk has nothing of this group.
	case len(step.Named) > 0 && !s.NamesBodies(step.Fault), !step.Named.all(r.Written.Has):
		return "the fault names a body that it cannot reach"
	case step.Fault == FaultCache && slices.ContainsFunc(step.Named, s.syncedAt(r)):
		return "a stored prepare was only in the page cache, although the policy or a change of " +
			"voters requires a sync"
	}
	r.Faults |= step.Fault
	if s.Exact {
		r.Exposed = r.Exposed.with(step.Named...)
	} else {
		r.Struck = r.Struck || step.Fault != FaultCache || s.Replicated
	}
	return ""
}

// NamesBodies reports whether a fault of this kind lists the bodies that it can destroy. See Reach
// in the specification.
func (c *Config) NamesBodies(f Faults) bool { return c.Exact && f&(FaultLog|FaultCache) != 0 }

// syncedAt returns a function that reports whether the replica must have synced a body, so that a
// loss of the page cache cannot destroy it. See Synced in the specification.
func (s *State) syncedAt(r *Replica) func(*Entry) bool {
	return func(e *Entry) bool {
		return r.Stored.Has(e) && (!s.Replicated || s.ends(r.Log, r.View) && r.Log.Has(e))
	}
}

// mayLose reports whether an entry is among those that the injected faults have named. Without
// [Config].Exact, faults name no entries, and mayLose is always true.
func (s *State) mayLose(r *Replica, e *Entry) bool { return !s.Exact || r.Exposed.Has(e) }

// covered returns a set with the last entry of the replica's checkpoint, which represents all ops
// up to it. The set is empty if there is no checkpoint.
func (r *Replica) covered() Set {
	if r.Checkpoint == 0 {
		return nil
	}
	return Set{r.Log.Prefix(r.Checkpoint)}
}

// exposedAfter returns Replica.Exposed for the state after a boot: the entries whose loss an
// injected fault still explains. An exposed entry also explains the loss of the ops before it. So
// it stays in the set until a boot finds the bodies of all ops from the checkpoint up to that
// entry. If the boot has lost a checkpoint, the checkpoint's last entry joins the set.
func (s *State) exposedAfter(r *Replica, b *Report) Set {
	exposed := r.Exposed.Where(func(e *Entry) bool {
		return !e.Above(b.Checkpoint.Len()).all(b.Stored.Has)
	})
	if s.Exact && b.Checkpoint.Len() < r.Checkpoint {
		return exposed.with(r.covered()...)
	}
	return exposed
}

// loseBody is the step in which a replica finds that the body of step.Entry cannot be read.
func (s *State) loseBody(r *Replica, step *Step) Refusal {
	e := step.Entry
	switch {
	case !r.Stored.Has(e):
		return "the body is not stored"
	case r.Faults&FaultRead == 0 && (r.Faults&FaultLog == 0 || !s.mayLose(r, e)):
		return "no recorded fault explains the loss of a body"
	}
	if s.Exact {
		r.Exposed = r.Exposed.with(e)
	}
	r.Stored.remove(e)
	if r.knows(e) || r.Pending.Log.Has(e) {
		r.Faulty.add(e)
	}
	return ""
}

// wipe replaces the disk of a replica with an empty one, or with an old copy if step.Fault is
// [FaultCopy].
func (s *State) wipe(r *Replica, step *Step) Refusal {
	if step.Fault != 0 && (step.Fault != FaultCopy || !s.Copies) {
		return "that fault replaces no disk"
	}
	if !r.isUp() {
		return "" // The disk has nothing of this group.
	}
	var held, written Set
	if step.Fault == FaultCopy {
		written = r.Written
	}
	if s.Exact {
		held = r.Exposed.with(r.Stored...).with(r.covered()...)
	}
	*r = Replica{
		Status: Blank, Boot: s.nextBoot(r), Untrusted: true, Wiped: true, Exposed: held,
		Struck: !s.Exact, Faults: step.Fault, Written: written,
	}
	return ""
}
