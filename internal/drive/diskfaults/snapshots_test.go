package diskfaults

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/internal/judge/diskeval"
	"github.com/viewstamp/viewstamp/internal/judge/diskimage"
	"github.com/viewstamp/viewstamp/internal/storage/datadir"
	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// R12: the boot must mark each op of the lost snapshot, the last one too.
func TestTheTextRejectsABootThatMarksOneOpTooFewOfALostSnapshot(t *testing.T) {
	t.Parallel()
	judge := text(t)
	for _, system := range []string{"persisted", "replicated"} {
		compared := false
		played(t, system, func(r *run, name string) {
			if name != afterAFetch {
				return
			}
			busy, image := r.system.busy(), r.image()
			lost := replaceFolder(datadir.Snapshots(busy), deleted, image, nil)
			trial, disk := r.newTrial(&lost, image, 0)
			defer trial.end()
			trial.boot()
			require.NoError(t, trial.failure)
			boots, boot := judge.WithPolicies(r.system.isPersisted).NewBoots(r.prepares), trial.boots[busy]
			outcome, err := boots.Compare(disk, busy, boot)
			require.NoError(t, err)
			assert.Equal(t, diskeval.BestWithoutSnapshot, outcome)

			marks := boot.Choices.Doubtful
			last := slices.Index(marks, image.NewestSnapshot(busy).Checksum)
			require.GreaterOrEqual(t, last, 0)
			boot.Choices.Doubtful = slices.Delete(marks, last, last+1)
			_, err = boots.Compare(disk, busy, boot)
			require.ErrorContains(t, err, "does not allow")
			compared = true
		})
		assert.True(t, compared, system)
	}
}

// R15: the snapshot covers each op whose header one of these faults destroys.
func TestDamageBelowASnapshotOfTheWholeLogGivesTheBootOfTheText(t *testing.T) {
	t.Parallel()
	const lastFlips = 40 // They strike the last ten sectors, which have the last prepare.
	judge := text(t)
	s := &sweep{
		stopped: func() bool { return false },
		Report:  Report{Outcomes: map[Outcome]int{}, Boots: map[diskeval.Outcome]int{}},
	}
	played(t, "library", func(r *run, name string) {
		if name != withACoveredLog {
			return
		}
		s.run, s.boots = r, judge.NewBoots(r.prepares)
		now := r.image()
		fates := r.recorder.Fates(now)
		flips := lists.Filter(faultsOf(now, nil), func(f fault) bool {
			return f.kind == flipped && f.path == fates[len(fates)-1].File
		})
		for _, f := range flips[max(len(flips)-lastFlips, 0):] {
			s.try(name, &f, now)
		}
	})
	assert.Empty(t, s.Failures)
	assert.Positive(t, s.Outcomes[Untrusted])
}

// R17: the run has one boot after an interrupted checkpoint. Here its reference comes too late.
func TestTheTextRejectsAGroupThatStartsBeforeItsReference(t *testing.T) {
	t.Parallel()
	from := 0
	judge, r := text(t), played(t, "persisted", func(r *run, name string) {
		if name == withACoveredLog {
			from = len(r.events)
		}
	})
	busy := r.system.busy()
	start := from + slices.IndexFunc(r.events[from:], func(e diskeval.Event) bool {
		return e.Core != nil && e.Group == busy && e.Core.Status == vsr.StatusRecovering
	})
	reference := start - 1
	for r.events[reference].Write == nil { // The other groups start meanwhile.
		reference--
	}
	require.Equal(t, len(diskimage.Superblocks), r.events[reference].Write.Copy)
	r.events[reference], r.events[start] = r.events[start], r.events[reference]
	_, err := judge.Follow(r.prepares, r.events, busy)
	assert.ErrorContains(t, err, "but the superblock refers to")
}
