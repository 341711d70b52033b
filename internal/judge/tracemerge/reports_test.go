package tracemerge_test

import (
	"path/filepath"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/judge/tracemerge"
	"github.com/viewstamp/viewstamp/internal/sim/nodes"
	"github.com/viewstamp/viewstamp/traces"
)

const tooFewReports = "too few voters have reported"

// Real nodes have recorded these files in version 3. In healthy, a copy heals beside a node that
// had missed writes. In two_reports, a copy of four takes part while a node is down, which 0.13.0
// allowed. In loss, two copies of four lose an acknowledged write.
func TestRecordedCopiesOfVersion3AreJudgedWithInventedReports(t *testing.T) {
	t.Parallel()
	for folder, passes := range map[string]bool{"healthy": true, "two_reports": true, "loss": false} {
		paths, err := filepath.Glob(filepath.Join("testdata", folder, "*.zst"))
		require.NoError(t, err)
		files, err := tracemerge.Open(paths)
		require.NoError(t, err)
		header, err := tracemerge.Header(files)
		require.NoError(t, err)
		discard := func(traces.Event) error { return nil }
		result, err := tracemerge.Merge(t.Context(), header, files, discard)
		require.NoError(t, err)
		require.NoError(t, tracemerge.Close(files))
		assert.Equal(t, passes, result.Obstacles == nil, "%s: %s", folder, result.Rejection())
	}
}

// withHealedCopy returns a run of four nodes in which an old copy has booted after reports.
func withHealedCopy(t *testing.T) *run {
	t.Helper()
	r := record(t, nodes.Options{
		Seed: 77407, Ticks: 300, Replicas: 4, Groups: 1, Clients: 2, Only: []string{"old_copy", "delay"},
	})
	require.Equal(t, traces.VersionReports, r.header.Version)
	return r
}

// edited returns the run with each report changed, or left out if edit returns false.
func (r *run) edited(edit func(report *traces.Event) bool) *run {
	changed := &run{header: r.header}
	for _, file := range r.files {
		var events []traces.Event
		for _, e := range file {
			if e.Action != traces.EventReportView || edit(&e) {
				events = append(events, e)
			}
		}
		changed.files = append(changed.files, events)
	}
	return changed
}

func TestAnOldCopyNeedsTheRecordedReportsOfANackQuorum(t *testing.T) {
	t.Parallel()
	r := withHealedCopy(t)
	result, merged := r.merge(t)
	require.Empty(t, result.Obstacles)
	isReport := func(e traces.Event) bool { return e.Action == traces.EventReportView }
	at := slices.IndexFunc(merged.Events, isReport)
	require.Positive(t, at)

	reporter := merged.Events[at].Replica
	withoutOne := r.edited(func(e *traces.Event) bool { return e.Replica != reporter })
	result, _ = withoutOne.merge(t)
	assert.Contains(t, result.Rejection(), tooFewReports)

	result, _ = r.edited(func(e *traces.Event) bool {
		e.Args.Incarnation = "1"
		return true
	}).merge(t)
	assert.Contains(t, result.Rejection(), "has not asked that question")

	withoutOne.header.Version = traces.VersionChoices
	result, merged = withoutOne.merge(t)
	assert.Empty(t, result.Obstacles, "a merge of version 3 invents the reports")
	assert.False(t, slices.ContainsFunc(merged.Events, isReport))
}

func TestAMergeHasVersion3IfOneOfItsFilesHas(t *testing.T) {
	t.Parallel()
	report := traces.Event{Action: traces.EventReportView, At: 1}
	of := func(version int, events ...traces.Event) *traces.Trace {
		return &traces.Trace{Header: traces.Header{Version: version, Replicas: 3}, Events: events}
	}
	for other, reports := range map[int]int{traces.VersionChoices: 0, traces.VersionReports: 1} {
		merged, err := traces.Merge(of(traces.VersionReports, report), of(other))
		require.NoError(t, err)
		assert.Equal(t, other, merged.Header.Version)
		assert.Len(t, merged.Events, reports)
	}
}
