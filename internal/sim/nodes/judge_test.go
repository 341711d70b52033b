package nodes

import (
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/traces"
	"github.com/viewstamp/viewstamp/traces/conform"
)

func validator(header traces.Header) (Judge, error) {
	checker, err := conform.New(header, "")
	if err != nil {
		return nil, err
	}
	return checker.Judge, nil
}

// mutantRuns has, for each mutant of the core, a run that shows it, and a part of the validator's
// reason. After a change of the simulator, the test searches on from that seed.
var mutantRuns = map[string]struct {
	seed           uint64
	groups         int
	faults, reason string
}{
	"stall_is_pipeline":          {11, 1, "leave_view,lose,kill", "pipeline want"},
	"narrow_repair":              {1, 1, "leave_view,lose", "refused as a gap"},
	"volatile_view":              {1, 1, "leave_view,kill", "forgets a view"},
	"send_first":                 {1, 3, "leave_view", "before its write has completed"},
	"no_nonce":                   {1, 3, "leave_view,kill", "answers no probe"},
	"start_hollow":               {2, 1, "leave_view,lose", "of the merged log is missing"},
	"wiped_votes":                {1, 1, "wipe", "boots as if it had not"},
	"wiped_any_view":             {1, 1, "wipe", "too few voters have confirmed"},
	"transfer_rewinds":           {38, 2, "partition,kill,lose", "a state transfer is in progress"},
	"view_change_keeps_transfer": {24, 2, "leave_view,kill,lose", "still being fetched"},
	"answer_before_store":        {3, 1, "kill", "sent before the probe"},
	"nack_faulty":                {1, 1, rotScattered, "the vote's faulty"},
	"learner_acknowledges":       {1, 2, "member", "counts a learner"},
	"enter_uncommitted":          {1, 2, "member", "that the change is committed"},
}

func TestTheValidatorAloneRejectsEachMutantOfTheCore(t *testing.T) {
	t.Parallel()
	if testing.Short() {
		t.Skip("it simulates many runs")
	}
	const seedsMax = 300
	for _, name := range vsr.DefectNames() {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			if name == "loose" || name == "longest_log" {
				t.Skip(
					"random runs rarely show it; internal/drive/refine has the validator reject it in a search",
				)
			}
			run, known := mutantRuns[name]
			require.True(t, known)
			options := Options{
				Ticks: 600, Replicas: 3, Groups: run.groups, Clients: 6,
				Only: strings.Split(run.faults, ","), Judge: validator, alone: []string{"validate"},
			}
			if options.Only[0] == rotScattered {
				options.Only, options.Season = nil, SeasonScattered
			}
			require.NoError(t, options.Break(name))
			for options.Seed = run.seed; options.Seed < run.seed+seedsMax; options.Seed++ {
				result, err := Run(options)
				require.NoError(t, err)
				if result.Failure != nil && result.Failure.Kind == FailConform {
					t.Log(result)
					assert.Contains(t, result.Failure.Text, run.reason)
					return
				}
			}
			assert.Fail(t, "the validator rejects no run")
		})
	}
}

// recordedRun returns the first sound run, from a seed on, whose events suffice for a test.
func recordedRun(t *testing.T, options Options, suffices func([]traces.Event) bool) *traces.Trace {
	t.Helper()
	const seedsMax = 200
	for range seedsMax {
		trace := &traces.Trace{}
		options.Judge = func(header traces.Header) (Judge, error) {
			trace.Header = header
			return func(e traces.Event) string {
				trace.Events = append(trace.Events, e)
				return ""
			}, nil
		}
		mustPass(t, options)
		if suffices(trace.Events) {
			t.Log("seed", options.Seed, "events", len(trace.Events))
			return trace
		}
		options.Seed++
	}
	require.FailNow(t, "no run has the events")
	return nil
}

// alteration changes the first event that it fits. The validator must reject that event.
type alteration struct {
	// reason is a part of the rejection.
	reason string
	fits   func(e *traces.Event) bool
	alter  func(e *traces.Event)
}

func is(action string) func(*traces.Event) bool {
	return func(e *traces.Event) bool { return e.Action == action }
}

func inLaterEpoch(action string) func(*traces.Event) bool {
	return func(e *traces.Event) bool {
		return e.Action == action && e.Epoch != nil && e.Epoch.Number > 0 && len(e.Epoch.Voters) > 1
	}
}

// isWholeBoot reports whether an event is a trusted boot that has the body of its head.
func isWholeBoot(e *traces.Event) bool {
	return e.Action == traces.ActionRestart && !e.After.InDoubt && e.After.View > 0 &&
		e.Choices.Checkpoint > 0 && slices.Contains(e.Choices.Stored, e.After.HeadChecksum)
}

var alterations = []alteration{
	{"the loss of a body", isWholeBoot, func(e *traces.Event) { e.Choices.Stored = nil }},
	{"the loss of the checkpoint", isWholeBoot, func(e *traces.Event) {
		e.Choices.Snapshot, e.Choices.Checkpoint = "", 0
	}},
	{"the loss of the disk", isWholeBoot, func(e *traces.Event) {
		e.Choices.Wiped, e.After.InDoubt = true, true
	}},
	{"forgets a view", func(e *traces.Event) bool {
		// In view 0, a base would be refused first, because it is not yet committed.
		return e.Action == traces.ActionRestart && e.After.View > 0 && e.Choices.Base == 0 &&
			!e.After.InDoubt
	}, func(e *traces.Event) { e.After.View, e.After.LogView, e.Epoch = 0, 0, nil }},
	{"never wrote", isWholeBoot, func(e *traces.Event) { e.After.View += 5 }},
	{"boots as if it had not", func(e *traces.Event) bool {
		// A replica that has never taken part in its group has nothing to lose. A founder has always
		// taken part in the first group.
		return e.Action == traces.ActionRestart && e.Choices.Wiped && e.Group == "0" && e.Replica < 3
	}, func(e *traces.Event) { e.Choices.Wiped = false }},
	{"no primary has sent", is(traces.ActionRestart), func(e *traces.Event) {
		e.Choices.Stored = []string{"invented"}
	}},
	{"fewer than a replication quorum", inLaterEpoch("PrimaryCommit"), func(e *traces.Event) {
		e.Choices.Quorum = []int{e.Replica}
	}},
	{"counts a learner", inLaterEpoch(traces.ActionPrimaryCommit), func(e *traces.Event) {
		e.Choices.Quorum = []int{0, 1, 2, 3, 4, 5, 6}
	}},
	{"neither a quorum", inLaterEpoch(traces.ActionMergeVotes), func(e *traces.Event) {
		e.Args.Quorum, e.Choices.Blank = []int{e.Replica}, nil
	}},
	{"and earlier had", inLaterEpoch(traces.ActionWalkExecute), func(e *traces.Event) {
		e.Epoch = &traces.Epoch{Number: e.Epoch.Number, Voters: []int{6}}
	}},
	{"does not end with a change", func(e *traces.Event) bool {
		return e.Action == "BeginEpoch" && e.Choices.Head != ""
	}, func(e *traces.Event) { e.Choices.Head = "" }},
	{"the vote's nacked", func(e *traces.Event) bool {
		return e.Action == traces.ActionSendDoViewChange && len(e.Choices.Stored) > 0
	}, func(e *traces.Event) { e.Choices.Nacked = e.Choices.Stored }},
	{"no replica has had that checkpoint", func(e *traces.Event) bool {
		return e.Action == traces.EventStartTransfer && e.After.OpHead > e.Args.Op
	}, func(e *traces.Event) { e.Args.Checksum = "" }},
	{"commit_min want", is(traces.EventInstall), func(e *traces.Event) { e.After.CommitMin-- }},
	{"no checkpoint is being installed", is(traces.EventTakeCheckpoint), func(e *traces.Event) {
		e.Action = traces.EventInstall
	}},
	{"no recorded fault explains the loss of a body", is("Acknowledge"), func(e *traces.Event) {
		e.Action = "LoseBody"
	}},
	{"AnswerRead is", is(traces.ActionPrimaryStore), func(e *traces.Event) {
		e.Action, e.Choices.Linearizable = "Read", true
	}},
	{"no such action", is(traces.ActionWalkExecute), func(e *traces.Event) { e.Action = "Guess" }},
	{"no choices", is(traces.ActionWalkExecute), func(e *traces.Event) { e.Choices = nil }},
}

// firstFit returns the index of the first event that fits, or -1. It skips a boot that finds a
// checkpoint which the crash had interrupted, because the model lets a boot miss that one.
func firstFit(events []traces.Event, fits func(*traces.Event) bool) int {
	checkpoints := map[int]uint64{}
	return slices.IndexFunc(events, func(e traces.Event) bool {
		if e.Choices == nil {
			return fits(&e)
		}
		interrupted := e.Action == traces.ActionRestart && e.Choices.Checkpoint > checkpoints[e.Replica]
		checkpoints[e.Replica] = e.Choices.Checkpoint
		return !interrupted && fits(&e)
	})
}

func TestAnAlteredTraceIsRejectedAtTheAlteredLine(t *testing.T) {
	t.Parallel()
	options := Options{
		Seed: 1, Replicas: 3, Groups: 2, Clients: 3, Ticks: 1000,
		Only: []string{"member", "wipe", "kill", "partition"},
	}
	sound := recordedRun(t, options, func(events []traces.Event) bool {
		return !slices.ContainsFunc(alterations, func(a alteration) bool {
			return firstFit(events, a.fits) < 0
		})
	})
	report, err := conform.Trace(sound)
	require.NoError(t, err)
	require.True(t, report.Passed(), report.Mismatch)
	for _, a := range alterations {
		at := firstFit(sound.Events, a.fits)
		events := slices.Clone(sound.Events[:at+1])
		events[at].Choices = new(*events[at].Choices)
		a.alter(&events[at])
		report, err := conform.Trace(&traces.Trace{Header: sound.Header, Events: events})
		require.NoError(t, err)
		if assert.NotNil(t, report.Mismatch, a.reason) {
			assert.Equal(t, at+1, report.Mismatch.Step, a.reason)
			assert.Contains(t, report.Mismatch.String(), a.reason)
		}
	}
}
