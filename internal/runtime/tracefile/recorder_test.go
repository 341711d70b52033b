package tracefile

import (
	"bytes"
	"log/slog"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/runtime/record"
	"github.com/viewstamp/viewstamp/traces"
)

// slowSink takes a fixed time for each write.
type slowSink struct {
	delay  time.Duration
	writes int
	closed bool
}

func (s *slowSink) write(traces.Event) error {
	time.Sleep(s.delay)
	s.writes++
	return nil
}

func (s *slowSink) close() error { s.closed = true; return nil }
func (s *slowSink) abort() error { return s.close() }

func TestAnEventIsWrittenBeforeItsStepGoesOn(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		to := &slowSink{delay: 900 * time.Millisecond}
		r := start(Config{}, to)
		for n := range 3 {
			r.record(traces.Event{})
			assert.Equal(t, n+1, to.writes)
		}
		require.NoError(t, r.Close())
		assert.True(t, to.closed)
	})
}

func TestAHangingWriteHoldsUpTheEventLoopOnlyOnce(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		var log bytes.Buffer
		to := &slowSink{delay: time.Hour}
		r := start(Config{Log: slog.New(slog.NewTextHandler(&log, nil))}, to)
		began := time.Now()
		for range 3 {
			r.record(traces.Event{})
		}
		require.NoError(t, r.Close())
		assert.Equal(t, time.Second, time.Since(began))
		assert.Contains(t, log.String(), "recording ends")

		time.Sleep(time.Hour)
		synctest.Wait()
		assert.Equal(t, 1, to.writes)
		assert.True(t, to.closed)
	})
}

func TestAFaultIsRecordedForTheNodeOfTheFile(t *testing.T) {
	t.Parallel()
	path := filepath.Join(t.TempDir(), "node.jsonl")
	r, err := Open(Config{Path: path, MaxBytes: DefaultMaxBytes, Replica: 2, Founders: 3})
	require.NoError(t, err)
	require.ErrorIs(t, AppendFault(path, traces.FaultLog), ErrNoEvents)
	r.record(record.Fault(2, traces.FaultRead))
	require.ErrorContains(t, AppendFault(path, traces.FaultLog), "a running node records in it")
	require.NoError(t, r.Close())
	assert.True(t, IsRecording(path))

	require.ErrorContains(t, AppendFault(path, "fire"), `found "fire"`)
	require.NoError(t, AppendFault(path, traces.FaultLog))
	trace, err := traces.ReadFile(t.Context(), path)
	require.NoError(t, err)
	require.Len(t, trace.Events, 2)
	assert.Equal(t, 2, trace.Events[1].Replica)
	assert.Equal(t, traces.FaultLog, trace.Events[1].Args.Reason)
}
