package conform_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/models/generate"
	"github.com/viewstamp/viewstamp/internal/sim"
	model "github.com/viewstamp/viewstamp/model/vsr"
	"github.com/viewstamp/viewstamp/traces"
	"github.com/viewstamp/viewstamp/traces/conform"
)

func reportOf(t *testing.T, trace *traces.Trace) conform.Report {
	t.Helper()
	report, err := conform.Trace(trace)
	require.NoError(t, err)
	return report
}

// accepted requires that the checker explains each event of the trace.
func accepted(t *testing.T, trace *traces.Trace, about ...any) conform.Report {
	t.Helper()
	report := reportOf(t, trace)
	require.True(t, report.Passed(), "%v: %v %s", about, report.Mismatch, report.Undecided)
	require.Len(t, trace.Events, report.Events, "%v", about)
	return report
}

// rejected requires that the checker rejects an event of the trace.
func rejected(t *testing.T, trace *traces.Trace, about ...any) *conform.Mismatch {
	t.Helper()
	mismatch := reportOf(t, trace).Mismatch
	require.NotNil(t, mismatch, "%v", about)
	return mismatch
}

func firstEvent(t *testing.T, trace *traces.Trace, action string) *traces.Event {
	t.Helper()
	at := first(trace, action)
	require.GreaterOrEqual(t, at, 0, action)
	return &trace.Events[at]
}

func heavy(t *testing.T) []byte {
	t.Helper()
	return recorded(t, sim.Options{Seed: 3, Replicas: 3, Ticks: 600, Faults: sim.FaultsHeavy})
}

func TestAnOpenFieldIsMaskedAndTheRestIsChecked(t *testing.T) {
	t.Parallel()
	data := heavy(t)
	for field, spoil := range map[string]func(*traces.ReplicaState){
		"incarnation":   func(s *traces.ReplicaState) { s.Incarnation = "same" },
		"pipeline":      func(s *traces.ReplicaState) { s.Pipeline = []uint64{7, 9} },
		"contiguous":    func(s *traces.ReplicaState) { s.Contiguous = 99 },
		"view_durable":  func(s *traces.ReplicaState) { s.ViewDurable = 99 },
		"head_checksum": func(s *traces.ReplicaState) { s.HeadChecksum = "same" },
	} {
		trace := read(t, data)
		trace.Header.Open = []string{field}
		for i := range trace.Events {
			spoil(&trace.Events[i].After)
		}
		accepted(t, trace, field)

		e := firstEvent(t, trace, traces.ActionWalkExecute)
		e.Args.Checksum = "another op"
		require.Equal(t, e.Step, reportOf(t, trace).Mismatch.Step, field)
	}
}

// A backup repairs ops 1 and 2, and its events give the checksums but not the ops. Both orders of
// the repairs end in one state of the model, and only a later event shows which checksum op 2 has.
func TestExplanationsThatDifferOnlyInTheirChecksumsAreBothKept(t *testing.T) {
	t.Parallel()
	config := model.Config{
		N: 3, Drivers: model.Walk,
		MaxRequest: model.Unbounded, MaxView: model.Unbounded, MaxCrash: model.Unbounded,
	}
	walks, err := generate.Walks(config, 1, 1, 1, generate.Options{})
	require.NoError(t, err)
	trace := &traces.Trace{Header: walks[0].Header}
	state := model.Init(config)
	step := func(kind model.ActionKind, r int, checksum string, open ...string) {
		var next []model.State
		model.Step(config, state, kind, r, func(_ model.Action, s model.State) {
			next = append(next, s)
		})
		require.NotEmpty(t, next, kind)
		state = next[0]
		trace.Events = append(trace.Events, traces.Event{
			Step: len(trace.Events) + 1, Group: trace.Header.Groups[0].ID, Replica: r,
			Action: kind.String(), Args: traces.Args{Checksum: checksum}, After: model.Project(state, r),
			Open: append(open, "head_checksum", "incarnation"),
		})
	}
	step(model.ActionClientRequest, 0, "")
	step(model.ActionClientRequest, 0, "")
	step(model.ActionRestart, 1, "")
	step(model.ActionAnswerProbe, 0, "")
	step(model.ActionRecover, 1, "")
	step(model.ActionRepairPrepare, 1, "a", "args.op", "hollow", "contiguous")
	step(model.ActionRepairPrepare, 1, "b", "args.op")
	step(model.ActionRestart, 1, "")

	last := &trace.Events[len(trace.Events)-1]
	last.Open = []string{"incarnation"}
	for _, checksum := range []string{"a", "b"} {
		last.After.HeadChecksum = checksum
		accepted(t, trace, checksum)
	}
	last.After.HeadChecksum = "c"
	require.NotNil(t, reportOf(t, trace).Mismatch)
}

func TestATraceWithoutChecksumsIsUndecided(t *testing.T) {
	t.Parallel()
	trace := read(t, heavy(t))
	trace.Header.Open = []string{"head_checksum", "args.checksum"}
	report := reportOf(t, trace)
	require.Nil(t, report.Mismatch)
	require.False(t, report.Passed())
	require.Contains(t, report.Undecided, "agreement was never checked")
}

func TestLossyDisksExcuseOnlyWhatADiskFaultExplains(t *testing.T) {
	t.Parallel()
	data := heavy(t)
	trace := read(t, data)
	trace.Header.LossyDisks = true
	e := firstEvent(t, trace, traces.ActionWalkExecute)
	e.Args.Checksum = "another op"
	require.Equal(t, e.Step, reportOf(t, trace).Mismatch.Step)

	trace = read(t, data)
	firstEvent(t, trace, traces.ActionRestart).After.Hollow = []uint64{999}
	require.NotNil(t, reportOf(t, trace).Mismatch)
	trace.Header.LossyDisks = true
	report := reportOf(t, trace)
	require.Nil(t, report.Mismatch)
	require.Contains(t, report.Undecided, "restarted from a disk")
}

func TestATraceWhoseMembersChangeIsUndecided(t *testing.T) {
	t.Parallel()
	trace := refusals()
	trace.Header.Version, trace.Events = traces.Version, trace.Events[1:]
	require.True(t, reportOf(t, trace).Passed())
	trace.Events[1].Epoch = &traces.Epoch{Voters: []int{0, 1, 3}}
	report := reportOf(t, trace)
	require.False(t, report.Passed())
	require.Contains(t, report.Undecided, "the members change")
}
