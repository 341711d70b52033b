package units_test

import (
	"math"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/util/units"
)

func TestSizes(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]int64{
		"0": 0, "1": 1, "7B": 7, "2GiB": 2 << 30, "2gib": 2 << 30, "2G": 2 << 30, "16MB": 16e6,
		" 1.5 KiB ": 1536, "1e9": 1e9, "010": 10, "9223372036854775807": math.MaxInt64,
	} {
		got, err := units.ParseSize(text)
		require.NoError(t, err, text)
		require.Equal(t, want, got, text)
	}
	for _, text := range []string{
		"", "GiB", "-1", "0.5", "2 cows", "2bb", "9e99", "NaN", "Inf", "1,5GB", "9000000TiB",
	} {
		_, err := units.ParseSize(text)
		require.Error(t, err, text)
	}
}

func TestABareIntegerCountsTheUnitOfItsFlag(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]int64{"512": 512 << 20, "0x10": 16 << 20, "2GB": 2e9} {
		got, err := units.ParseSizeIn(text, 1<<20)
		require.NoError(t, err, text)
		require.Equal(t, want, got, text)
	}
	for _, text := range []string{"-1", "1.5", "9223372036854775807"} {
		_, err := units.ParseSizeIn(text, 1<<20)
		require.Error(t, err, text)
	}
}

func TestDurations(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]time.Duration{
		"0": 0, "500ms": 500 * time.Millisecond, "1h 30M": 90 * time.Minute, "-1s": -time.Second,
		"1.5d": 36 * time.Hour, "2 days 1h": 49 * time.Hour, "90 seconds": 90 * time.Second,
		"5min": 5 * time.Minute, "3µs": 3 * time.Microsecond,
	} {
		got, err := units.ParseDuration(text)
		require.NoError(t, err, text)
		require.Equal(t, want, got, text)
	}
	for _, text := range []string{"", "30", "s", "1 0s", "3 months", "999999999d"} {
		_, err := units.ParseDuration(text)
		require.Error(t, err, text)
	}
}

func TestSeeds(t *testing.T) {
	t.Parallel()
	for text, want := range map[string][2]uint64{
		"7": {7, 7}, "7..7": {7, 7}, "1..500": {1, 500}, "1-500": {1, 500}, "0 .. 3": {0, 3},
	} {
		first, last, err := units.ParseSeeds(text)
		require.NoError(t, err, text)
		require.Equal(t, want, [2]uint64{first, last}, text)
	}
	for _, text := range []string{"", "-1", "1..", "9..1", "a..b", "1..2..3", "0..4294967296"} {
		_, _, err := units.ParseSeeds(text)
		require.Error(t, err, text)
	}
}
