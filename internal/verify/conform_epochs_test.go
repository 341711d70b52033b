package verify

import (
	"path/filepath"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
	"go.uber.org/multierr"

	"github.com/viewstamp/viewstamp/internal/runtime/record"
	"github.com/viewstamp/viewstamp/internal/sim/nodes"
	"github.com/viewstamp/viewstamp/internal/util/longtest"
	"github.com/viewstamp/viewstamp/internal/verdict/runner"
	"github.com/viewstamp/viewstamp/traces"
)

var stuttersOfVersion2 = []string{
	"Admit", "Read", traces.EventTakeCheckpoint, traces.EventStartTransfer,
	traces.EventResumeTransfer, traces.EventAbandonTransfer, traces.EventInstall,
	traces.EventRaiseHead, traces.EventRepairHeader,
}

// recordNodes returns the path of a simulated run's trace, with Header.Continues as given.
func recordNodes(t *testing.T, options nodes.Options, continues int) string {
	t.Helper()
	header, err := nodes.TraceHeader(options, "")
	require.NoError(t, err)
	header.Continues = continues
	path := filepath.Join(t.TempDir(), "run.jsonl")
	w, err := traces.Create(path, header)
	require.NoError(t, err)
	options.Trace = record.New(w, record.Options{})
	_, err = nodes.Run(options)
	require.NoError(t, multierr.Combine(err, w.Close()))
	return path
}

// recordChanges returns the trace of a simulated run in which the members change, in version 2.
func recordChanges(t *testing.T, seed uint64) *traces.Trace {
	t.Helper()
	options := nodes.Options{
		Seed: seed, Groups: 2, Clients: 2, Only: []string{"member", "wipe", "power_loss", "partition"},
	}
	path := recordNodes(t, options, 0)
	trace, err := traces.ReadFile(t.Context(), path)
	require.NoError(t, err)
	trace.Header.Version = traces.VersionEpochs
	trace.Events = slices.DeleteFunc(trace.Events, func(e traces.Event) bool {
		return e.Stutter && !slices.Contains(stuttersOfVersion2, e.Action)
	})
	for i := range trace.Events {
		trace.Events[i].Choices = nil
	}
	require.NoError(t, traces.WriteFile(path, trace))
	return trace
}

func TestASoundRunWithChangesOfMembersIsUndecidedInVersion2(t *testing.T) {
	t.Parallel()
	seeds := longtest.Size[uint64](4, 1)
	for seed := range seeds {
		trace := recordChanges(t, seed+1)
		check := conformFile(t, trace.Path)
		require.Equal(t, runner.Undecided, check.Status, check.Reason)
		require.Regexp(t, `accepts [1-9]\d* events, and [1-9]\d* more`, check.Reason)
		require.Len(t, trace.Events, int(check.Figures[runner.FigureEvents]))
	}
}

func TestAWrongStepFailsBeforeAndAfterAChangeOfMembers(t *testing.T) {
	t.Parallel()
	sound := recordChanges(t, 1)
	for reason, tc := range map[string]struct {
		action string
		after  bool
		tamper func(*traces.Event)
	}{
		"no step of the model": {"PrimaryCommit", false, func(e *traces.Event) { e.After.CommitMax++ }},
		"SameOutcome":          {"WalkExecute", true, func(e *traces.Event) { e.Args.Op = 1 }},
		"SameOutcome: args":    {"TakeCheckpoint", true, func(e *traces.Event) { e.Args.Op = 1 }},
		"MonotoneViews":        {"WalkExecute", true, func(e *traces.Event) { e.After.LogView = 0 }},
		"OnePrimary: replica": {"PrimaryCommit", true, func(e *traces.Event) {
			e.Replica = (e.Replica + 1) % 7
		}},
		"OnePrimary: args.quorum": {"MergeVotes", true, func(e *traces.Event) {
			e.Args.Quorum = []int{0, 1, 2, 3, 4, 5, 6}
		}},
		"OnePrimary: epoch": {"WalkExecute", true, func(e *traces.Event) {
			e.Epoch = &traces.Epoch{Voters: []int{6}}
		}},
	} {
		bad := &traces.Trace{Header: sound.Header, Events: slices.Clone(sound.Events)}
		at := slices.IndexFunc(bad.Events, func(e traces.Event) bool {
			// To set the op to 1 would not change an event of op 1.
			return e.Action == tc.action && e.Args.Op != 1 &&
				(!tc.after || e.Epoch != nil && e.Epoch.Number > 0)
		})
		require.Positive(t, at, reason)
		tc.tamper(&bad.Events[at])
		require.NoError(t, traces.WriteFile(sound.Path, bad))
		check := conformFile(t, sound.Path)
		require.Equal(t, runner.Failed, check.Status, reason)
		require.Contains(t, check.Reason, reason)
		require.Equal(t, at+1, check.Step)
	}
}

func conformFile(t *testing.T, path string) runner.Check {
	t.Helper()
	reader, err := traces.Open(path)
	require.NoError(t, err)
	defer func() { require.NoError(t, reader.Close()) }()
	check, err := ConformReader(reader, path)
	require.NoError(t, err)
	return check
}
