package core

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// primaryWithTwoOps returns a solo replica in view 1, with a checkpoint at op 1 and op 2 above it.
// It also returns the report of a boot that has lost nothing.
func primaryWithTwoOps(t *testing.T, replicated bool) (*State, Report) {
	t.Helper()
	s := New(&Config{Replicated: replicated, FirstSpan: 8, Span: 8, Voters: map[View]Replicas{0: 1}})
	r := &s.Replicas[0]
	take := func(steps ...Step) {
		for _, step := range steps {
			require.Empty(t, s.Apply(&step), step.Kind.String())
		}
	}
	take(Step{Kind: Create}, Step{Kind: BeginViewChange, View: 1}, Step{Kind: EnterViewChange},
		Step{Kind: SendVote}, Step{Kind: Merge, Quorum: 1}, Step{Kind: BeginLead}, Step{Kind: Lead})
	for range 2 {
		take(Step{Kind: Request}, Step{Kind: StoreAppend}, Step{Kind: Commit, Quorum: 1},
			Step{Kind: BeginExecute}, Step{Kind: Execute})
	}
	take(Step{Kind: TakeCheckpoint, Entry: r.Log.Parent})
	return s, Report{
		View: 1, LogView: 1, Log: r.Log, Base: 1, Checkpoint: r.Log.Parent, Stored: Set{r.Log},
	}
}

func TestAFaultExplainsOnlyWhatItCanCause(t *testing.T) {
	t.Parallel()
	cut := func(b *Report) { b.Log, b.Stored = b.Checkpoint, nil }
	for name, tc := range map[string]struct {
		lose func(b *Report)
		// persisted and replicated have the faults that explain the loss under each policy.
		persisted, replicated Faults
	}{
		"a marked body": {
			func(b *Report) { b.Faulty, b.Stored = b.Stored, nil }, FaultLog, FaultLog | FaultCache,
		},
		"the end of an untrusted log": {
			func(b *Report) { cut(b); b.Untrusted = true }, FaultLog, FaultLog | FaultCache,
		},
		"the log view": {
			func(b *Report) { cut(b); b.Untrusted, b.LogView = true, 0 }, FaultLog, FaultLog,
		},
		"the checkpoint": {
			func(b *Report) { b.Checkpoint = nil }, FaultSnapshot, FaultSnapshot,
		},
		"a body without a mark":    {func(b *Report) { b.Stored = nil }, 0, 0},
		"the end of a trusted log": {cut, 0, 0},
		"the view": {
			func(b *Report) { cut(b); b.Untrusted, b.LogView, b.View = true, 0, 0 }, 0, 0,
		},
		"the disk": {func(b *Report) { b.Untrusted, b.Wiped = true, true }, 0, 0},
	} {
		for _, fault := range []Faults{0, FaultLog, FaultCache, FaultSnapshot, FaultRead} {
			for replicated, explains := range map[bool]Faults{false: tc.persisted, true: tc.replicated} {
				s, report := primaryWithTwoOps(t, replicated)
				s.Apply(&Step{Kind: Damage, Fault: fault})
				require.Empty(t, s.Clone().Apply(&Step{Kind: Restart, Report: &report}))
				tc.lose(&report)
				refusal := s.Apply(&Step{Kind: Restart, Report: &report})
				assert.Equal(t, fault&explains != 0, refusal == "",
					"loss of %s, fault %d, replicated %t: %s", name, fault, replicated, refusal)
			}
		}
	}
}

func TestABootMayFindAFormerCheckpointWithoutItsSnapshot(t *testing.T) {
	t.Parallel()
	const neverHad = "a log that the replica never had"
	for name, tc := range map[string]struct {
		change  func(s *State, b *Report)
		refusal string
	}{
		"an untrusted log without headers": {func(*State, *Report) {}, ""},
		"a trusted log": {
			func(_ *State, b *Report) { b.Untrusted = false }, "trusted",
		},
		"a header of a later view": {func(_ *State, b *Report) { b.Base = 0 }, neverHad},
		"ops of a view that was not promised": {
			func(s *State, _ *Report) { s.Replicas[0].Promised = 0 }, neverHad,
		},
		"a cfg that does not name the switch": {
			func(s *State, _ *Report) { s.FormerCheckpoints = false }, neverHad,
		},
	} {
		s, whole := primaryWithTwoOps(t, false)
		s.HiddenDamage, s.FormerCheckpoints = true, true
		require.Empty(t, s.Apply(&Step{Kind: Damage, Fault: FaultLog}))
		require.Empty(t, s.Apply(&Step{Kind: Damage, Fault: FaultSnapshot}))
		report := Report{View: 1, LogView: 0, Log: whole.Checkpoint, Base: 1, Untrusted: true}
		tc.change(s, &report)
		refusal := s.Apply(&Step{Kind: Restart, Report: &report})
		if tc.refusal == "" {
			assert.Empty(t, refusal, name)
		} else {
			assert.Contains(t, refusal, tc.refusal, name)
		}
	}
}

// A replica crashes while it adopts a log, and boots untrusted with that log. After a repair, the
// next boot trusts the log that the replica had before.
func TestAnInterruptedAdoptionOfTheSameViewKeepsTheTrustedLog(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		adopted View
		isShort bool
		allowed bool
	}{
		"the same view":               {adopted: 1, allowed: true},
		"the same view, but less log": {adopted: 1, isShort: true},
		"a later view":                {adopted: 2},
	} {
		s, whole := primaryWithTwoOps(t, false)
		s.Replicas[0].Pending = Pending{
			Kind: Adopt, View: tc.adopted, LogView: tc.adopted, Log: whole.Log,
		}
		whole.View = tc.adopted
		untrusted := whole
		untrusted.LogView, untrusted.Untrusted = tc.adopted, true
		require.Empty(t, s.Apply(&Step{Kind: Damage, Fault: FaultLog}))
		require.Empty(t, s.Apply(&Step{Kind: Restart, Report: &untrusted}), name)
		if tc.isShort {
			whole.Log, whole.Stored = whole.Checkpoint, nil
		}
		refusal := s.Apply(&Step{Kind: Restart, Report: &whole})
		if tc.allowed {
			assert.Empty(t, refusal, name)
		} else {
			assert.Contains(t, refusal, "an untrusted log is trusted again", name)
		}
	}
}

func TestAnExactFaultExplainsOnlyTheLossOfWhatItNames(t *testing.T) {
	t.Parallel()
	loseBody := func(b *Report) { b.Faulty, b.Stored = b.Stored, nil }
	loseEnd := func(b *Report) { b.Log, b.Stored, b.Untrusted = b.Checkpoint, nil, true }
	for _, lose := range []func(*Report){loseBody, loseEnd} {
		for _, fault := range []Faults{FaultLog, FaultCache} {
			for _, namesIt := range []bool{false, true} {
				s, report := primaryWithTwoOps(t, true)
				s.Exact = true
				damage := Step{Kind: Damage, Fault: fault}
				if namesIt {
					damage.Named = Set{report.Log}
				}
				require.Empty(t, s.Apply(&damage))
				lose(&report)
				refusal := s.Apply(&Step{Kind: Restart, Report: &report})
				assert.Equal(t, namesIt, refusal == "", "fault %d: %s", fault, refusal)
			}
		}
	}
}

func TestAnExactFaultExcusesNoLaterLoss(t *testing.T) {
	t.Parallel()
	s, report := primaryWithTwoOps(t, false)
	s.Exact = true
	require.Empty(t, s.Apply(&Step{Kind: Damage, Fault: FaultLog, Named: Set{report.Log}}))
	require.Empty(t, s.Apply(&Step{Kind: Restart, Report: &report}), "the body has survived")
	require.Empty(t, s.Apply(&Step{Kind: Damage, Fault: FaultLog}))
	assert.NotEmpty(t, s.Apply(&Step{Kind: LoseBody, Entry: report.Log}))
}

func TestThePersistedPolicyLeavesNoStoredPrepareInTheCache(t *testing.T) {
	t.Parallel()
	s, report := primaryWithTwoOps(t, false)
	s.Exact = true
	assert.NotEmpty(t, s.Apply(&Step{Kind: Damage, Fault: FaultCache, Named: Set{report.Log}}))
}

func TestAStepIsClassifiedByTheDisjunctsThatItTakes(t *testing.T) {
	t.Parallel()
	s, report := primaryWithTwoOps(t, false)
	require.Empty(t, s.Apply(&Step{Kind: Damage, Fault: FaultLog}))
	report.Faulty, report.Stored = report.Stored, nil
	taken, refusal := s.ApplyAndClassify(&Step{Kind: Restart, Report: &report})
	require.Empty(t, refusal)
	assert.Equal(t, []string{"Restart", "Restart/faulty"}, taken)
	assert.Subset(t, Cases(), taken)
}

// A replica loses its checkpoint at op 1 and the body of op 2, and then repairs only that body.
func TestAnEntryStaysExposedWhileAnOpBeforeItIsMissing(t *testing.T) {
	t.Parallel()
	s, report := primaryWithTwoOps(t, false)
	s.Exact = true
	r := &s.Replicas[0]
	r.Exposed = Set{report.Log}
	assert.Empty(t, s.exposedAfter(r, &report))
	r.Checkpoint, report.Checkpoint = 0, nil
	assert.Equal(t, r.Exposed, s.exposedAfter(r, &report))
}
