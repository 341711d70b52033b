package diskfaults

import (
	"maps"
	"os"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/internal/judge/diskeval"
	"github.com/viewstamp/viewstamp/internal/judge/diskimage"
	"github.com/viewstamp/viewstamp/internal/storage/datadir"
	"github.com/viewstamp/viewstamp/internal/tla/tlatest"
	"github.com/viewstamp/viewstamp/internal/util/lists"
)

var parsed struct {
	once sync.Once
	text *diskeval.Judge
	err  error
}

// text returns the parsed module. The parser needs Java.
func text(t *testing.T) *diskeval.Judge {
	t.Helper()
	tools := tlatest.Tools(t)
	parsed.once.Do(func() { parsed.text, parsed.err = diskeval.Load(t.Context(), tools) })
	require.NoError(t, parsed.err)
	return parsed.text
}

func systemNamed(name string) *System {
	return lists.Filter(Systems(), func(s *System) bool { return s.Name == name })[0]
}

// make single-faults runs this test.
func TestEachSingleFaultIsNoticedAndRepaired(t *testing.T) {
	if os.Getenv("VIEWSTAMP_SINGLE_FAULTS") == "" {
		t.Skip("takes minutes; make single-faults runs it")
	}
	judge := text(t)
	for _, system := range Systems() {
		t.Run(system.Name, func(t *testing.T) {
			t.Parallel()
			report, err := TryEachFault(t.Context(), system, Options{Text: judge})
			require.NoError(t, err)
			for _, failure := range report.Failures {
				t.Error(failure)
			}
			for _, outcome := range slices.Sorted(maps.Keys(report.Outcomes)) {
				t.Logf("%6d faults: %s", report.Outcomes[outcome], outcome)
			}
			for _, outcome := range slices.Sorted(maps.Keys(report.Boots)) {
				t.Logf("%6d boots: %s", report.Boots[outcome], outcome)
			}
			t.Log("steps:", report.Steps)
			assert.Positive(t, report.Outcomes[OlderDirectory], "the negative control")
		})
	}
}

func TestEachLimitOfTheSweepIsInTheManual(t *testing.T) {
	t.Parallel()
	page, err := os.ReadFile("../../../docs/broker/limits.md")
	require.NoError(t, err)
	var anchors []string
	for _, heading := range regexp.MustCompile(`(?m)^###? (.*)$`).FindAllSubmatch(page, -1) {
		anchors = append(anchors, strings.ReplaceAll(strings.ToLower(string(heading[1])), " ", "-"))
	}
	for _, o := range []Outcome{OlderDirectory, NoDirectory, NoWAL, NoFirstSnapshot, NoStateFile} {
		assert.Contains(t, anchors, o.Limit())
	}
}

// played returns a run that has called a function at each moment.
func played(t *testing.T, system string, atMoment func(r *run, name string)) *run {
	t.Helper()
	r, err := newRun(systemNamed(system))
	require.NoError(t, err)
	t.Cleanup(r.end)
	r.atMoment, r.atWork = func(name string) { atMoment(r, name) }, func() {}
	r.play()
	require.NoError(t, r.failure)
	return r
}

// withoutOldestFile returns the fault that deletes the oldest file of the WAL, and other files too.
func withoutOldestFile(r *run, others ...string) *fault {
	oldest := r.recorder.Fates(r.image())[0].File
	return &fault{oldest, deleted, -1, func() diskimage.Image {
		files := diskimage.Image{oldest: nil}
		for _, name := range others {
			files[name] = nil
		}
		return files
	}}
}

const withTwoFiles = "with two WAL files, beside a node that lags"

// R15. The loss of the record too is the negative control, and a stated limit.
func TestADeletedOldestFileIsNoticedIfTheRecordSurvives(t *testing.T) {
	t.Parallel()
	var moments []string
	played(t, "persisted", func(r *run, name string) {
		if moments = append(moments, name); name != withTwoFiles {
			return
		}
		alone, _ := r.newTrial(withoutOldestFile(r), r.image(), 0)
		defer alone.end()
		alone.boot()
		alone.catchUp()
		require.NoError(t, alone.failure)
		assert.True(t, alone.distrusts())

		both, _ := r.newTrial(withoutOldestFile(r, diskimage.BeginningPath), r.image(), 0)
		defer both.end()
		both.boot()
		require.ErrorContains(t, both.failure, "Core does not allow")
	})
	assert.Contains(t, moments, withTwoFiles)
	assert.Len(t, moments, 10)
}

// The boot reads a released file if no live one is left, so the text must get that file too.
func TestAWALThatIsPutBackToReleasedFilesGivesTheBootOfTheText(t *testing.T) {
	t.Parallel()
	judge, compared := text(t), 0
	var earlier diskimage.Image
	played(t, "library", func(r *run, _ string) {
		now := r.image()
		defer func() { earlier = now }()
		if earlier == nil || earlier[r.recorder.Fates(now)[0].File] != nil {
			return
		}
		back := replaceFolder(datadir.Log, putBack, now, earlier)
		trial, disk := r.newTrial(&back, now, 0)
		defer trial.end()
		trial.boot()
		assert.True(t, trial.distrusts())
		_, err := judge.NewBoots(r.prepares).Compare(disk, 0, trial.boots[0])
		require.NoError(t, err)
		compared++
	})
	assert.Positive(t, compared)
}

func TestTheTextRejectsABootThatIsTooBoldOrTooCautious(t *testing.T) {
	t.Parallel()
	judge, compared := text(t), 0
	played(t, "library", func(r *run, name string) {
		if name != withTwoFiles {
			return
		}
		for _, c := range []struct {
			fault   *fault
			alter   func(*vsr.Event)
			verdict string
		}{
			{withoutOldestFile(r), func(e *vsr.Event) { e.After.Untrusted = false }, "does not allow"},
			{nil, func(e *vsr.Event) { e.After.Untrusted = true }, "for no known reason"},
			{nil, func(e *vsr.Event) { e.After.View++ }, "does not allow"},
			{nil, func(e *vsr.Event) { e.Choices.Stored = e.Choices.Stored[1:] }, "does not allow"},
			{nil, func(e *vsr.Event) {
				e.After.OpHead, e.After.HeadChecksum = e.After.OpHead-1, r.prepares[e.After.HeadChecksum].Parent
			}, "does not allow"},
		} {
			if c.fault == nil {
				c.fault = kill()
			}
			trial, disk := r.newTrial(c.fault, r.image(), 0)
			trial.boot()
			boots := judge.NewBoots(r.prepares)
			outcome, err := boots.Compare(disk, 0, trial.boots[0])
			require.NoError(t, err)
			assert.Equal(t, diskeval.Best, outcome)
			c.alter(trial.boots[0])
			_, err = boots.Compare(disk, 0, trial.boots[0])
			require.ErrorContains(t, err, c.verdict)
			trial.end()
			compared++
		}
	})
	assert.Positive(t, compared)
}

// A boot after a power loss, a second one soon after it, and one after a clean shutdown each have
// only one right answer.
func TestTheTextDecidesWhetherAReplicatedLogIsTrusted(t *testing.T) {
	t.Parallel()
	judge, untrusted := text(t), map[string]bool{}
	played(t, "replicated", func(r *run, name string) {
		if name != "at rest" {
			return
		}
		busy := r.system.busy()
		r.atRisk = func(moment string, end *fault) {
			moment += ", " + end.kind
			if _, tried := untrusted[moment]; tried {
				return
			}
			trial, disk := r.newTrial(end, r.image(), 0)
			defer trial.end()
			trial.boot()
			boots := judge.WithPolicies(r.system.isPersisted).NewBoots(r.prepares)
			boot := trial.boots[busy]
			untrusted[moment] = boot.After.Untrusted
			_, err := boots.Compare(disk, busy, boot)
			require.NoError(t, err, moment)
			boot.After.Untrusted = !boot.After.Untrusted
			_, err = boots.Compare(disk, busy, boot)
			require.Error(t, err, moment)
		}
		r.atRisk(name, kill())
		r.atRisk(name, powerLoss())
	})
	assert.Equal(t, map[string]bool{
		"at rest, " + killed:                   false,
		"at rest, " + powerLost:                true,
		"soon after a boot, " + killed:         true,
		"after a clean shutdown, " + killed:    false,
		"after a clean shutdown, " + powerLost: false,
	}, untrusted)
}

func TestTheTextRejectsARunThatOmitsWrites(t *testing.T) {
	t.Parallel()
	judge, r := text(t), played(t, "persisted", func(*run, string) {})
	busy := r.system.busy()
	taken, err := judge.Follow(r.prepares, r.events, busy)
	require.NoError(t, err)
	for _, action := range []string{
		"WritePrepare", "WriteFill", "WriteState", "RepeatState", "TakeCheckpoint", "Release",
		"ReleaseMoved", "WriteCopy", "Serve", "Skip", "WriteSeal", "ChangeCache", "WriteSnapshot",
		"WriteReference",
	} {
		assert.Positive(t, taken[action], action)
	}

	for name, omits := range map[string]func(*diskimage.Write) bool{
		"the second copy of each view": func(w *diskimage.Write) bool { return w.Copy == 2 },
		"all syncs":                    func(w *diskimage.Write) bool { return w.Sync },
		"all snapshots":                func(w *diskimage.Write) bool { return w.Snapshot > 0 },
		"the references to the first checkpoints": func(w *diskimage.Write) bool {
			entry, _ := diskimage.EntryOf(w.Superblock, busy)
			return w.Copy > 0 && entry.View == 0
		},
	} {
		events := lists.Filter(r.events, func(e diskeval.Event) bool {
			return e.Write == nil || !omits(e.Write)
		})
		_, err := judge.Follow(r.prepares, events, busy)
		assert.ErrorContains(t, err, "are no steps of Disk", name)
	}
}
