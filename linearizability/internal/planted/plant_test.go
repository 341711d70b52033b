package planted

import (
	"math/rand/v2"
	"slices"

	lin "github.com/viewstamp/viewstamp/linearizability"
)

// faults are the ways in which one operation of a history goes wrong.
var faults = []string{"stale", "future", "lost", "twice", "swapped", "rollback", "phantom"}

// planted is a history with one fault. An operation's ID is its index.
type planted struct {
	operations []lin.Operation
	// culprits are the operation that went wrong and, for swapped, the one that overtook it.
	culprits []int
}

// plant runs size requests one after the other, with one fault in their second half. It then gives
// each an interval around its moment, and turns up to the given number of writes into timeouts.
//
//	stale     an operation answers from a state up to three changes ago, and changes nothing
//	future    a read answers from a state up to three changes later
//	lost      a write is acknowledged and has no effect
//	twice     a write takes effect twice
//	swapped   a write takes effect after the next one
//	rollback  a write runs on an older state, as a cas that should have failed does
//	phantom   a read shows a write that no client sent
//
// The history may still be linearizable, if the intervals hide the fault.
func plant(r *rand.Rand, w world, fault string, size, timeouts int) planted {
	p := runWithFault(r, w, fault, size)
	p.addTimes(r, w, timeouts)
	return p
}

func runWithFault(r *rand.Rand, w world, fault string, size int) (p planted) {
	ops := make([]lin.Operation, size)
	past := []state{{}} // The states so far, without repeats.
	from, ahead, held := size/2+r.IntN(size/4+1)-1, 0, -1
	apply := func(s state, i int) (next state) {
		next, ops[i].Output = w.run(s, ops[i].Kind, ops[i].Input)
		return next
	}
	for i := range ops {
		o, s := &ops[i], past[len(past)-1]
		old := past[max(0, len(past)-2-r.IntN(3))]
		due := p.culprits == nil && i >= from
		if due && fault == "rollback" {
			o.Kind, o.Input = w.request(r, old, int64(i+1))
		} else {
			o.Kind, o.Input = w.request(r, s, int64(i+1))
		}
		next := apply(s, i)
		writes, hit := next != s, true
		switch oldNext, oldOutput := w.run(old, o.Kind, o.Input); {
		case held >= 0 && writes:
			next, held, hit = apply(next, held), -1, true
		case !due:
			hit = false
		case fault == "stale" && !writes && !sameOutput(oldOutput, o.Output):
			o.Output = oldOutput
		case fault == "future" && !writes:
			ahead = 1 + r.IntN(3)
		case fault == "lost" && writes:
			next = s
		case fault == "twice" && writes:
			next, _ = w.run(next, o.Kind, o.Input)
		case fault == "swapped" && writes:
			next, held = s, i
		case fault == "rollback" && oldNext != old:
			next, o.Output = oldNext, oldOutput
		case fault == "phantom" && !writes:
			apply(w.afterUnsentWrite(r, s), i)
		default:
			hit = false
		}
		if hit {
			p.culprits = append(p.culprits, i)
		}
		if next != s {
			past = append(past, next)
			ahead--
			if ahead >= 0 {
				apply(next, p.culprits[0])
			}
		}
	}
	p.operations = ops
	return p
}

func (w world) afterUnsentWrite(r *rand.Rand, s state) state {
	ghost := s
	for try := int64(0); try < 50 && ghost == s; try++ {
		kind, in := w.request(r, s, 900_000+try)
		ghost, _ = w.run(s, kind, in)
	}
	return ghost
}

func (p planted) addTimes(r *rand.Rand, w world, timeouts int) {
	var free []int64 // The time from which each client is free.
	ops, spread := p.operations, []int64{8, 15, 30}[r.IntN(3)]
	for i := range ops {
		o, moment := &ops[i], int64(100+10*i)
		// No two times are equal.
		o.ID, o.Key = uint64(i), "x"
		o.Call = (moment-1-r.Int64N(spread))*32 + int64(i%16)
		o.Return = (moment+1+r.Int64N(spread))*32 + 16 + int64(i%16)
		o.Client = slices.IndexFunc(free, func(t int64) bool { return t < o.Call })
		if o.Client < 0 {
			o.Client, free = len(free), append(free, 0)
		}
		free[o.Client] = o.Return
		if r.IntN(len(ops)) < 2*timeouts && timeouts > 0 && !slices.Contains(w.reads, o.Kind) &&
			!slices.Contains(p.culprits, i) {
			*o, free[o.Client], timeouts = pending(*o), 1<<62, timeouts-1
		}
	}
}

// coarsen reads the times from a clock that ticks once in so many operations. Many times are then
// equal.
func (p planted) coarsen(operations int64) {
	tick := operations * 10 * 32
	for i := range p.operations {
		p.operations[i].Call /= tick
		p.operations[i].Return /= tick
	}
}

func pending(o lin.Operation) lin.Operation {
	o.Open, o.Return, o.Output = true, 0, lin.Output{}
	return o
}

func newRandom(seed, stream uint64) *rand.Rand {
	return rand.New(rand.NewPCG(seed, stream)) //nolint:forbidigo // This is the seeded source.
}
