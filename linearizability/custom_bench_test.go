package linearizability_test

import (
	"context"
	"fmt"
	"runtime"
	"testing"
	"time"

	"github.com/anishathalye/porcupine"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/util/cpu"
	lin "github.com/viewstamp/viewstamp/linearizability"
)

// The checker must decide within ourLimit what Porcupine decides within theirLimit. Both are CPU
// times in seconds.
const theirLimit, ourLimit = 1, 3

// raceCase is one history of BenchmarkOwnModel.
type raceCase struct {
	name string
	object
	workload
	// isNondeterministic chooses the model that keeps both outcomes of a timeout.
	isNondeterministic bool
}

func (c raceCase) model() porcupine.Model {
	if c.isNondeterministic {
		return c.nondeterministic().ToModel()
	}
	return c.object.model()
}

func raceCases() (cases []raceCase) {
	for _, c := range []raceCase{
		{name: "document", object: document},
		{name: "lease", object: lease},
		{name: "store", object: store},
		{name: "account", object: account},
		{name: "register", object: register},
		{name: "queue", object: queue},
		{name: "nondeterministic-account", object: account, isNondeterministic: true},
		{name: "nondeterministic-store", object: store, isNondeterministic: true},
	} {
		for _, w := range []workload{
			{clients: 2, operations: 100},
			{clients: 4, operations: 1000},
			{clients: 5, operations: 10_000},
			{clients: 12, operations: 2000},
			{clients: 24, operations: 500},
		} {
			for _, percent := range []int{0, 1, 5} {
				w.timeouts = w.operations * percent / 100
				for _, w.stale = range []bool{false, true} {
					name := fmt.Sprintf("%s/clients=%d/timeouts=%d%%/faulty=%t", c.name, w.clients, percent,
						w.stale)
					cases = append(cases, raceCase{name, c.object, w, c.isNondeterministic})
				}
			}
		}
	}
	return cases
}

// BenchmarkOwnModel reports the CPU time of each checker that reaches a verdict, and their ratio.
func BenchmarkOwnModel(b *testing.B) {
	for _, c := range raceCases() {
		b.Run(c.name, func(b *testing.B) { racePorcupine(b, c) })
	}
}

func racePorcupine(b *testing.B, c raceCase) {
	b.Helper()
	history, _ := c.run(c.workload)
	var theirs, ours lin.Verdict
	var theirTime, ourTime float64
	for b.Loop() {
		theirTime += withinCPUTime(b.Context(), theirLimit, func(ctx context.Context) {
			theirs = porcupinesVerdict(ctx, c.model(), history)
		})
		ourTime += withinCPUTime(b.Context(), ourLimit, func(ctx context.Context) {
			r, _ := lin.CheckModelWith(ctx, c.model(), history, lin.CheckOptions{SkipWitness: true})
			ours = r.Verdict
		})
	}
	b.ReportMetric(0, "ns/op")
	if ours != lin.Undecided {
		if !c.stale || c.timeouts == 0 { // A timeout may happen to explain the stale read.
			require.Equal(b, c.stale, ours == lin.Violation)
		}
		b.ReportMetric(ourTime/float64(b.N), "s")
	}
	if theirs != lin.Undecided {
		require.Equal(b, theirs, ours, "Porcupine has decided in %.2f s", theirTime)
		b.ReportMetric(theirTime/float64(b.N), "porcupine-s")
		b.ReportMetric(ourTime/theirTime, "ratio")
	}
}

// porcupinesVerdict rejects each step once the context has ended, which ends Porcupine's search.
func porcupinesVerdict(
	ctx context.Context, model porcupine.Model, history []porcupine.Operation,
) lin.Verdict {
	step := model.Step
	model.StepContext = nil
	model.Step = func(state, input, output any) (bool, any) {
		if ctx.Err() != nil {
			return false, nil
		}
		return step(state, input, output)
	}
	if porcupine.CheckOperations(model, history) {
		return lin.Linearizable
	} else if ctx.Err() != nil {
		return lin.Undecided
	}
	return lin.Violation
}

// withinCPUTime returns the CPU time of some work, and ends its context at a limit. A limit on the
// elapsed time would depend on the load of the host.
func withinCPUTime(ctx context.Context, limit float64, work func(context.Context)) float64 {
	runtime.GC()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	before := cpu.Seconds()
	go func() {
		for ctx.Err() == nil && cpu.Seconds()-before < limit {
			time.Sleep(20 * time.Millisecond) //nolint:forbidigo // It paces the readings of the CPU time.
		}
		cancel()
	}()
	// A short check is repeated, so that it shares in the cost of its garbage.
	const shortest = 0.02
	runs := 0.0
	for ; runs == 0 || cpu.Seconds()-before < shortest; runs++ {
		work(ctx)
	}
	return (cpu.Seconds() - before) / runs
}

// BenchmarkOwnModelByLength checks valid histories of a register. Run one length in each process to
// compare the peak memory.
func BenchmarkOwnModelByLength(b *testing.B) {
	for _, percent := range []int{0, 1} {
		for _, n := range []int{20_000, 200_000} {
			b.Run(fmt.Sprintf("timeouts=%d%%/operations=%d", percent, n), func(b *testing.B) {
				history, _ := register.run(workload{clients: 5, operations: n, timeouts: n * percent / 100})
				b.ReportAllocs()
				before := cpu.Seconds()
				for b.Loop() {
					r := checkWith(b.Context(), b, register.model(), history, lin.CheckOptions{})
					require.Equal(b, lin.Linearizable, r.Verdict)
				}
				b.ReportMetric((cpu.Seconds()-before)/float64(b.N), "cpu-s")
			})
		}
	}
}
