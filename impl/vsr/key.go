package vsr

import (
	"cmp"
	"slices"

	"github.com/viewstamp/viewstamp/impl/wire"
)

// A model checker that drives real cores must recognise a state that it has already visited. It
// compares keys: canonical encodings of the state. Add each new field that affects behaviour here,
// or the checker treats different states as one.

// AppendKey appends a canonical encoding of all state that affects the replica's behaviour. Two
// replicas with equal configurations and keys give equal outputs for equal inputs other than Tick
// (see [Replica.ForgetTime]).
//
// The key is incomplete while [Replica.InTransition] holds. A change of view or log that is being
// stored keeps a closure, which depends on the input that began the change and cannot be encoded.
// The caller must add that input to the key.
func (r *Replica) AppendKey(dst []byte) []byte {
	k := keyWriter{dst}
	k.checksum(wire.Checksum(r.config.Incarnation))
	k.number(uint64(r.status), uint64(r.view), uint64(r.logView))
	k.log(r.log)
	r.appendBase(&k)
	k.ids(r.bodies.all())
	k.ids(r.missing.faulty)
	k.ids(r.missing.maybeAcked)
	if k.flag(r.untrusted); r.untrusted {
		k.log(log{headers: r.detached})
	}
	r.lost.appendKey(&k)
	k.number(uint64(r.commitMin), uint64(r.commitMax))
	k.flag(r.executing)
	k.flag(r.declined)
	if k.flag(r.executed != nil); r.executed != nil {
		k.id(r.executed.ID)
		k.bytes(r.executed.Result)
		k.number(uint64(len(r.executed.Results)))
		for i := range r.executed.Results {
			k.result(&r.executed.Results[i])
		}
	}
	k.number(uint64(len(r.appending)))
	for i := range r.appending {
		k.id(r.appending[i].prepare.Header.ID())
		k.flag(r.appending[i].stored)
		k.number(uint64(r.appending[i].oks), uint64(len(r.appending[i].probes)))
		for _, probe := range r.appending[i].probes {
			k.bytes(wire.Encode(probe))
		}
	}
	for _, p := range r.stash {
		if k.flag(p != nil); p != nil {
			k.id(p.Header.ID())
		}
	}
	k.number(uint64(r.highestDropped), uint64(len(r.filling)))
	for _, id := range r.filling {
		k.id(id)
	}
	k.number(uint64(len(r.pipeline)))
	for i := range r.pipeline {
		k.id(r.pipeline[i].id)
		k.number(uint64(r.pipeline[i].oks))
		k.flag(r.pipeline[i].prepare != nil)
	}
	k.number(uint64(len(r.queue.requests)))
	for _, m := range r.queue.requests {
		k.bytes(wire.Encode(m))
	}
	r.reads.appendKey(&k)
	r.appendViewChange(&k)
	for _, t := range r.timers.all() {
		k.flag(t.running)
		k.number(uint64(t.left), uint64(t.attempts))
	}
	return k.dst
}

func (r *Replica) appendBase(k *keyWriter) {
	k.id(r.checkpoint)
	k.id(r.applied)
	k.id(r.handed)
	k.id(r.rebase.next)
	k.id(r.rebase.to)
	k.flag(r.rebase.repeat)
	k.flag(r.rebase.repeating)
	k.flag(r.transfer.storing)
	k.flag(r.transfer.delivers)
	k.number(uint64(r.transfer.stage), uint64(r.transfer.sender), r.transfer.total,
		r.transfer.stored)
	k.id(r.transfer.target)
	k.checksum(r.transfer.snapshot)
	k.number(uint64(len(r.below)))
	for _, p := range r.below {
		k.id(p.Header.ID())
	}
}

func (r *Replica) appendViewChange(k *keyWriter) {
	r.preVote.appendKey(k)
	r.seal.appendKey(k)
	if k.flag(r.transition != nil); r.transition != nil {
		k.number(uint64(r.transition.phase), uint64(r.transition.view))
		k.flag(r.transition.hasLog)
		k.log(r.transition.log)
	}
	k.flag(r.vote != nil)
	k.flag(r.merged != nil)
	// svcFrom, the senders of StartViewChange, matters only until the replica has voted. The votes
	// matter only until their merge leaves no op undecided. Leaving them out afterwards makes more
	// states equal.
	if r.vote == nil {
		k.number(uint64(r.svcFrom))
	} else {
		k.bytes(wire.Encode(r.vote))
	}
	if r.merged == nil || len(r.merged.open) > 0 {
		for _, vote := range r.votes {
			if k.flag(vote != nil); vote != nil {
				k.bytes(wire.Encode(vote))
			}
		}
	}
	if r.merged != nil {
		k.log(r.merged.log)
		k.number(uint64(r.merged.commit), uint64(len(r.merged.voters)))
		for _, replica := range r.merged.voters {
			k.number(uint64(replica))
		}
		k.number(uint64(len(r.merged.open)))
		for _, op := range r.merged.open {
			k.number(uint64(op))
		}
		k.flag(r.merged.blocked)
	}
	if k.flag(r.startView != nil); r.startView != nil {
		k.bytes(wire.Encode(r.startView))
	}
}

// InTransition reports whether a change of view or log is being stored.
func (r *Replica) InTransition() bool { return r.transition != nil }

// keyWriter encodes values unambiguously: a number takes eight bytes, and a value of variable
// length follows its length.
type keyWriter struct{ dst []byte }

func (k *keyWriter) number(numbers ...uint64) {
	for _, n := range numbers {
		for shift := 0; shift < 64; shift += 8 {
			k.dst = append(k.dst, byte(n>>shift))
		}
	}
}

func (k *keyWriter) flag(set bool) {
	if set {
		k.dst = append(k.dst, 1)
	} else {
		k.dst = append(k.dst, 0)
	}
}

func (k *keyWriter) bytes(b []byte) {
	k.number(uint64(len(b)))
	k.dst = append(k.dst, b...)
}

func (k *keyWriter) checksum(c wire.Checksum) { k.number(c.Hi, c.Lo) }

func (k *keyWriter) id(id wire.PrepareID) {
	k.number(uint64(id.Op))
	k.checksum(id.Checksum)
}

func (k *keyWriter) result(x *RequestResult) {
	k.number(x.Client.Hi, x.Client.Lo, uint64(x.Number), uint64(x.Operation))
	k.checksum(x.RequestChecksum)
	k.bytes(x.Body)
}

func (k *keyWriter) ids(ids []wire.PrepareID) {
	sorted := slices.Clone(ids)
	slices.SortFunc(sorted, func(a, b wire.PrepareID) int {
		return cmp.Or(cmp.Compare(a.Op, b.Op), a.Checksum.Compare(b.Checksum))
	})
	k.number(uint64(len(sorted)))
	for _, id := range sorted {
		k.id(id)
	}
}

func (k *keyWriter) log(l log) {
	k.id(l.base)
	k.number(uint64(len(l.headers)))
	for i := range l.headers {
		k.id(l.headers[i].ID())
	}
}

// PrepareAt returns the op and checksum of a prepare in the log. op must lie between the log's base
// and its head, both included.
func (r *Replica) PrepareAt(op wire.Op) wire.PrepareID { return r.log.identity(op) }
