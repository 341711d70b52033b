package conform_test

import (
	"bytes"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/sim"
	"github.com/viewstamp/viewstamp/internal/util/cpu"
	"github.com/viewstamp/viewstamp/traces"
	"github.com/viewstamp/viewstamp/traces/conform"
)

// BenchmarkConform measures recorded events checked a second of CPU time, from the text of a
// trace to the verdict.
func BenchmarkConform(b *testing.B) {
	for _, faults := range []sim.Faults{sim.FaultsNone, sim.FaultsHeavy} {
		b.Run(string(faults), func(b *testing.B) {
			text := recorded(b, sim.Options{Seed: 7, Ticks: 4000, Faults: faults})
			events, begin := 0, cpu.Seconds()
			for b.Loop() {
				reader, err := traces.NewReader(bytes.NewReader(text), "run.jsonl")
				require.NoError(b, err)
				checker, err := conform.New(reader.Header(), "run.jsonl")
				require.NoError(b, err)
				for {
					e, err := reader.Next()
					if err != nil {
						break
					}
					require.Nil(b, checker.Add(e))
					events++
				}
			}
			b.ReportMetric(float64(events)/(cpu.Seconds()-begin), "events/CPU-s")
		})
	}
}
