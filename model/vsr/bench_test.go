package vsr

import (
	"context"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/model/explore"
)

// BenchmarkSearch measures distinct states per
// second of one core.
func BenchmarkSearch(b *testing.B) {
	b.ReportAllocs()
	distinct := 0
	for b.Loop() {
		result, err := explore.Check(context.Background(), Model(bound(1, 2, 0, Walk)),
			explore.Options{Workers: 1})
		require.NoError(b, err)
		distinct += result.Distinct
	}
	b.ReportMetric(float64(distinct)/b.Elapsed().Seconds(), "states/s")
}
