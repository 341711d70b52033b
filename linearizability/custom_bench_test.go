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

// raceLimit is the time that each checker gets for one history.
const raceLimit = 3 * time.Second

// BenchmarkOwnModel reports the CPU time of each checker that reaches a verdict, and their ratio.
func BenchmarkOwnModel(b *testing.B) {
	for _, c := range []struct {
		name string
		object
	}{
		{"document", document},
		{"lease", lease},
		{"store", store},
		{"account", account},
		{"register", register},
		{"queue", queue},
	} {
		for _, w := range []workload{
			{clients: 5, operations: 10_000},
			{clients: 12, operations: 2000},
			{clients: 24, operations: 500},
		} {
			for _, w.stale = range []bool{false, true} {
				b.Run(fmt.Sprintf("%s/clients=%d/faulty=%t", c.name, w.clients, w.stale), func(b *testing.B) {
					history, _ := c.run(w)
					racePorcupine(b, c.model(), history, w.stale)
				})
			}
		}
	}
}

func racePorcupine(
	b *testing.B, model porcupine.Model, history []porcupine.Operation, isFaulty bool,
) {
	b.Helper()
	var theirs porcupine.CheckResult
	var ours lin.Verdict
	var theirTime, ourTime float64
	for b.Loop() {
		theirTime += cpuSeconds(func() {
			theirs = porcupine.CheckOperationsTimeout(model, history, raceLimit)
		})
		ourTime += cpuSeconds(func() {
			ctx, cancel := context.WithTimeout(b.Context(), raceLimit)
			defer cancel()
			ours = checkWith(ctx, b, model, history, lin.CheckOptions{SkipWitness: true}).Verdict
		})
	}
	b.ReportMetric(0, "ns/op")
	if ours != lin.Undecided {
		require.Equal(b, isFaulty, ours == lin.Violation)
		b.ReportMetric(ourTime/float64(b.N), "s")
	}
	if theirs != porcupine.Unknown {
		require.NotEqual(b, lin.Undecided, ours, "Porcupine has decided in %.2f s", theirTime)
		require.Equal(b, theirs == porcupine.Ok, ours == lin.Linearizable)
		b.ReportMetric(theirTime/float64(b.N), "porcupine-s")
		b.ReportMetric(ourTime/theirTime, "ratio")
	}
}

func cpuSeconds(work func()) float64 {
	runtime.GC()
	before := cpu.Seconds()
	work()
	return cpu.Seconds() - before
}

func BenchmarkOwnModelByLength(b *testing.B) {
	for _, operations := range []int{20_000, 200_000} {
		b.Run(fmt.Sprint(operations), func(b *testing.B) {
			history, _ := register.run(workload{clients: 5, operations: operations})
			b.ReportAllocs()
			for b.Loop() {
				r := checkWith(b.Context(), b, register.model(), history, lin.CheckOptions{})
				require.Equal(b, lin.Linearizable, r.Verdict)
			}
		})
	}
}
