package steplog_test

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/steplog"
	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// timedLogs returns a log for each part of a text such as "1 2 | 3", with those times.
func timedLogs(t *testing.T, field, times string) []*steplog.Log {
	t.Helper()
	return lists.Map(strings.Split(times, "|"), func(file string) *steplog.Log {
		return mustRead(t, lists.Join(strings.Fields(file), "\n", func(number string) string {
			return `{"action":"Tick","` + field + `":` + number + "}"
		}))
	})
}

func TestRisingTimesKeepTheirOrderWhateverTheirUnit(t *testing.T) {
	t.Parallel()
	for times, want := range map[string]string{
		"1700000000.5 | 1700000000600 | 1700000000700000000": "seconds milliseconds nanoseconds",
		"0 1700000000.5 | 1700000000600":                     "seconds milliseconds",

		"99000000000 | 101000000000":   "milliseconds? milliseconds?",
		"99000000000 101000000000":     "milliseconds?",
		"2000000000 | 1500000000000":   "milliseconds? milliseconds?",
		"500000000 | 1700000000":       "seconds? seconds?",
		"0 0.25 | 1000 1012":           "seconds? seconds?",
		"1 | 99000000000000000 9.1e18": "nanoseconds? nanoseconds?",
	} {
		for _, field := range []string{"ts", "@timestamp"} {
			logs := timedLogs(t, field, times)
			require.NoError(t, steplog.ReadTimes(logs, 0))
			var units []string
			var last time.Time
			for _, log := range steplog.WithLikelyClocks(logs) {
				units = append(units, log.TimeUnit.String()+map[bool]string{true: "?"}[log.TimeUnit.IsAssumed])
				for _, e := range log.Events {
					assert.True(t, e.Clock.Wall.After(last), times)
					last = e.Clock.Wall
				}
			}
			assert.Equal(t, want, strings.Join(units, " "), times)
		}
	}
}

func TestTheUsersUnitHoldsForEveryFile(t *testing.T) {
	t.Parallel()
	logs := timedLogs(t, "ts", "1012 | 1700000000")
	require.NoError(t, steplog.ReadTimes(logs, time.Millisecond))
	assert.Equal(t, time.UnixMilli(1012), logs[0].Events[0].Clock.Wall)
	assert.Equal(t, time.UnixMilli(1700000000), logs[1].Events[0].Clock.Wall)
	assert.ErrorContains(t, steplog.ReadTimes(timedLogs(t, "ts", "1e12"), time.Second), "smaller unit")
}
