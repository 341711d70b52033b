package verify

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/sim/nodes"
)

// BenchmarkValidation runs each seed with and without validation, and reports the ratio of the
// times. That ratio is about 1.2.
func BenchmarkValidation(b *testing.B) {
	timeOf := func(options nodes.Options) time.Duration {
		began := time.Now()
		result, err := nodes.Run(options)
		require.NoError(b, err)
		require.Nil(b, result.Failure)
		return time.Since(began)
	}
	var plain, validated time.Duration
	for seed := uint64(1); b.Loop(); seed++ {
		plain += timeOf(nodes.Options{Seed: seed})
		validated += timeOf(nodes.Options{Seed: seed, Judge: JudgeNodes})
	}
	b.ReportMetric(validated.Seconds()/plain.Seconds(), "ratio")
}
