package planted

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	lin "github.com/viewstamp/viewstamp/linearizability"
)

// casLoad describes a run of reads, writes and compare-and-sets on one correct register.
type casLoad struct {
	size int
	// values is the number of different values. An operation lasts up to spread/5 turns of others.
	values, spread int64
	// timeouts is the percentage of writes and compare-and-sets whose outcome is unknown.
	timeouts int
}

// history is linearizable: each operation runs on one register, at a moment inside its interval.
// Half of the timeouts take effect. A failed compare-and-set is left out, as Jepsen does.
func (l casLoad) history(seed uint64) *lin.History {
	r := newRandom(seed, 7)
	h := &lin.History{Model: lin.Register, Unit: lin.Steps}
	var s state
	var free []int64
	for i := range l.size {
		o := lin.Operation{ID: uint64(i), Kind: []lin.Kind{lin.Read, lin.Write, lin.CAS}[r.IntN(3)]}
		switch o.Kind {
		case lin.Write:
			o.Input.Value = num(r.Int64N(l.values))
		case lin.CAS:
			o.Input.From, o.Input.To = num(r.Int64N(l.values)), num(r.Int64N(l.values))
			if l.values > 5 && s.text != "" && r.IntN(4) > 0 { // The client has read the value first.
				o.Input.From = orNull(s.text)
			}
		}
		next, out := runRegister(s, o.Kind, o.Input)
		moment := int64(1000 + 10*i)
		o.Output = out
		o.Call = (moment-1-r.Int64N(l.spread))*256 + int64(i%128)
		o.Return = (moment+1+r.Int64N(l.spread))*256 + 128 + int64(i%128)
		timesOut := o.Kind != lin.Read && r.IntN(100) < l.timeouts
		if !timesOut || r.IntN(2) == 0 {
			s = next
		}
		if !timesOut && o.Kind == lin.CAS && !out.OK {
			continue
		}
		if o.Client = slices.IndexFunc(free, func(t int64) bool { return t < o.Call }); o.Client < 0 {
			o.Client, free = len(free), append(free, 0)
		}
		free[o.Client] = o.Return
		if timesOut {
			o, free[o.Client] = pending(o), 1<<62
		}
		h.Operations = append(h.Operations, o)
	}
	h.Sort()
	return h
}

// requireNoViolation also fails if only the second search has prevented a false violation.
func requireNoViolation(t *testing.T, report lin.Report, seed, steps uint64) {
	t.Helper()
	require.NotEqual(t, lin.Violation, report.Verdict, "seed %d, %d steps", seed, steps)
	require.NotEqual(t, lin.StopDisputed, report.Stop, "seed %d, %d steps", seed, steps)
}

var smallLimits = []uint64{40, 80, 200}

func validHistories(long uint64) uint64 {
	if testing.Short() {
		return long / 5
	}
	return long
}

// A limit may leave a valid history undecided, but must never make it a violation.
func TestAValidHistoryOfSwapsIsNoViolationUnderAnyLimit(t *testing.T) {
	t.Parallel()
	for _, load := range []casLoad{{60, 5, 30, 10}, {60, 20, 60, 30}, {60, 5, 60, 0}} {
		for n := range validHistories(1000) {
			h := load.history(*firstSeed + n)
			for _, steps := range smallLimits {
				options := lin.CheckOptions{StepsMax: steps, SkipWitness: true, Workers: 1}
				report, err := lin.Check(t.Context(), h, options)
				require.NoError(t, err)
				requireNoViolation(t, report, *firstSeed+n, steps)
			}
		}
	}
}

func TestAValidHistoryWithManyTimeoutsIsNoViolationInAnyModel(t *testing.T) {
	t.Parallel()
	for _, w := range worlds {
		t.Run(w.name, func(t *testing.T) {
			t.Parallel()
			for n := range validHistories(100) {
				seed := *firstSeed + n
				p := plant(newRandom(seed, 1), w, "none", 70, 15)
				for _, steps := range smallLimits {
					r := w.check(t, p.operations, lin.CheckOptions{StepsMax: steps, SkipWitness: true})
					requireNoViolation(t, r.Report, seed, steps)
				}
			}
		})
	}
}
