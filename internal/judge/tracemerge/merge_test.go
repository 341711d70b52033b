package tracemerge_test

import (
	"bytes"
	"fmt"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/judge/tracemerge"
	"github.com/viewstamp/viewstamp/internal/sim/nodes"
	"github.com/viewstamp/viewstamp/internal/util/longtest"
	"github.com/viewstamp/viewstamp/traces"
	"github.com/viewstamp/viewstamp/traces/conform"
)

// run is a simulated run, as its nodes would have recorded it.
type run struct {
	header traces.Header
	// files has the events of each data directory, in the order of their creation.
	files [][]traces.Event
}

// record gives each node a clock that is an hour behind that of the node before it.
func record(t *testing.T, options nodes.Options) *run {
	t.Helper()
	r, fileOf := &run{}, map[int]int{}
	options.Judge = func(header traces.Header) (nodes.Judge, error) {
		r.header = header
		return func(e traces.Event) string {
			_, known := fileOf[e.Replica]
			switch isFault := e.Action == traces.EventFault; {
			case isFault && e.Args.Reason == traces.FaultDisk:
				delete(fileOf, e.Replica)
				return ""
			case !known:
				fileOf[e.Replica], r.files = len(r.files), append(r.files, nil)
			}
			e.At = int64(10-e.Replica)*3600e9 + int64(e.Step)
			r.files[fileOf[e.Replica]] = append(r.files[fileOf[e.Replica]], e)
			return ""
		}, nil
	}
	result, err := nodes.Run(options)
	require.NoError(t, err)
	require.Nil(t, result.Failure)
	return r
}

func (r *run) open(t *testing.T) (files []tracemerge.File) {
	t.Helper()
	for i, events := range r.files {
		var text bytes.Buffer
		writer, err := traces.NewWriter(&text, r.header)
		require.NoError(t, err)
		for _, e := range events {
			require.NoError(t, writer.Write(e))
		}
		require.NoError(t, writer.Close())
		text.WriteString(`{"step":`) // The process was killed.
		reader, err := traces.NewReader(&text, "")
		require.NoError(t, err)
		files = append(files, tracemerge.File{Path: fmt.Sprint("file", i), Reader: reader})
	}
	return files
}

func (r *run) merge(t *testing.T) (*tracemerge.Result, *traces.Trace) {
	t.Helper()
	merged := &traces.Trace{Header: r.header}
	result, err := tracemerge.Merge(t.Context(), r.header, r.open(t), func(e traces.Event) error {
		merged.Events = append(merged.Events, e)
		return nil
	})
	require.NoError(t, err)
	require.Len(t, merged.Events, result.Events)
	return result, merged
}

func TestTheMergeNeedsNoSharedClock(t *testing.T) {
	t.Parallel()
	seeds := longtest.Size[uint64](30, 2)
	for seed := uint64(1); seed <= seeds; seed++ {
		options := nodes.Options{Seed: seed, Ticks: 500, Groups: 2, Clients: 3}
		if seed%2 == 1 {
			options.Only = []string{"member", "wipe", "kill", "partition"}
		}
		result, merged := record(t, options).merge(t)
		require.Empty(t, result.Obstacles, "seed %d", seed)
		merged.Header.Checkpoints = true // VSR.tla drops old messages, so only Core allows each order.
		report, err := conform.Trace(merged)
		require.NoError(t, err)
		require.True(t, report.Passed(), "seed %d: %v", seed, report.Mismatch)
	}
}

func calmRun(t *testing.T) *run {
	t.Helper()
	return record(t, nodes.Options{Seed: 1, Ticks: 50, Replicas: 3, Groups: 1, Clients: 2, Calm: true})
}

func TestAWrongStateIsBlamedOnItsNodeAlone(t *testing.T) {
	t.Parallel()
	r := calmRun(t)
	at := slices.IndexFunc(r.files[0], func(e traces.Event) bool {
		return e.Action == traces.ActionWalkExecute
	})
	r.files[0][at].After.CommitMin++
	result, merged := r.merge(t)
	require.Len(t, result.Obstacles, 1)
	assert.False(t, result.IsUndecided)
	assert.Contains(t, result.Obstacles[0], fmt.Sprintf("file0:%d: ", at+2))
	report, err := conform.Trace(merged)
	require.NoError(t, err)
	require.NotNil(t, report.Mismatch)
	assert.Equal(t, result.Allowed+1, report.Mismatch.Step)
}

func TestATraceWithoutItsTailFailsAsIncomplete(t *testing.T) {
	t.Parallel()
	r := calmRun(t)
	r.files[0] = r.files[0][:len(r.files[0])/2]
	result, merged := r.merge(t)
	assert.Contains(t, result.Rejection(), "file0 has no more events")
	assert.True(t, result.IsUndecided)
	assert.Contains(t, result.Gaps, fmt.Sprint("file0 is truncated in line ", len(r.files[0])+2))
	report, err := conform.Trace(merged)
	require.NoError(t, err)
	assert.NotNil(t, report.Mismatch)
}

func TestAMissingFileIsNamed(t *testing.T) {
	t.Parallel()
	r := calmRun(t)
	r.files = slices.DeleteFunc(r.files, func(f []traces.Event) bool { return f[0].Replica == 0 })
	result, _ := r.merge(t)
	assert.True(t, result.IsUndecided)
	assert.Contains(t, result.Gaps, "no file has an event of replica 0")
}

func TestARepeatedOrMergedFileIsRefused(t *testing.T) {
	t.Parallel()
	r := calmRun(t)
	_, err := tracemerge.Header(r.open(t)) // The simulator's header is that of a merged trace.
	require.ErrorContains(t, err, "has the events of all nodes already")

	r.files = append(r.files, r.files[1])
	_, err = tracemerge.Merge(t.Context(), r.header, r.open(t), nil)
	require.ErrorContains(t, err, "file3: it begins as file1 does")
}
