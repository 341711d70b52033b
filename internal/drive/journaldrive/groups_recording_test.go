package journaldrive_test

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/drive"
	"github.com/viewstamp/viewstamp/internal/drive/journaldrive"
	model "github.com/viewstamp/viewstamp/internal/models/journal"
	"github.com/viewstamp/viewstamp/internal/util/longtest"
)

func TestTheModelExplainsRecordingsOfSeveralGroups(t *testing.T) {
	t.Parallel()
	longtest.Skip(t) // make verify runs such a sample too.
	const seeds = 400
	for _, b := range journaldrive.GroupsRecordingBounds() {
		t.Run(b.Name, func(t *testing.T) {
			t.Parallel()
			var sum journaldrive.Counts
			var explained journaldrive.Explained
			for seed := range uint64(seeds) {
				r, counts, err := journaldrive.NewGroupsRecording(
					b.Config, journaldrive.ProductionGroups, seed, boots)
				require.NoError(t, err, "seed %d", seed)
				done, err := journaldrive.ExplainGroups(b.Config, r)
				require.NoError(t, err, "seed %d", seed)
				drive.Add(&sum, counts)
				drive.Add(&explained, done)
			}
			t.Logf("%+v %+v", sum, explained)
			assert.Greater(t, sum.Snapshots, seeds)
			assert.Greater(t, sum.Releases, seeds)
			assert.Greater(t, sum.Moves, seeds/10)
			assert.Greater(t, sum.Doubts, seeds/10)
		})
	}
}

// groupsDoctors make a recording wrong, and say in which line; 0: it has nothing of the kind.
var groupsDoctors = map[string]func(lines []journaldrive.GroupsLine) int{
	"a batch too many is released": alterLast(
		journaldrive.DoRelease,
		func(l *journaldrive.GroupsLine) {
			l.Released++
		},
	),
	"a snapshot above the head": alterLast(journaldrive.DoSnapshot, func(l *journaldrive.GroupsLine) {
		l.Snapshot = &journaldrive.GroupsLineOp{Group: l.Snapshot.Group, Op: l.Snapshot.Op + 1}
	}),
	"a snapshot of no group": alterLast(journaldrive.DoSnapshot, func(l *journaldrive.GroupsLine) {
		l.Snapshot = &journaldrive.GroupsLineOp{Group: 3, Op: l.Snapshot.Op}
	}),
	"a pairing without a snapshot": alterLast(
		journaldrive.DoSuperblock,
		func(l *journaldrive.GroupsLine) {
			l.Superblock = slices.Clone(l.Superblock)
			l.Superblock[0].Checkpoint++
		},
	),
	"a log view that nothing says": alterLast(
		journaldrive.DoSuperblock,
		func(l *journaldrive.GroupsLine) {
			l.Superblock = slices.Clone(l.Superblock)
			l.Superblock[1].LogView++
		},
	),
	"an op is skipped": alterLast(journaldrive.DoAppend, func(l *journaldrive.GroupsLine) {
		l.Batch = slices.Clone(l.Batch)
		l.Batch[0].Op++
	}),
	"a record of the other group": alterLast(journaldrive.DoAppend, func(l *journaldrive.GroupsLine) {
		l.Batch = slices.Clone(l.Batch[:1])
		l.Batch[0].Group = 3 - l.Batch[0].Group
	}),
	"another checkpoint is found": foundInGroup(func(f *journaldrive.GroupsLineFound) {
		f.Said.Checkpoint++
	}),
	"another snapshot is found": foundInGroup(func(f *journaldrive.GroupsLineFound) { f.Snapshot++ }),
	"another log view is found": foundInGroup(func(f *journaldrive.GroupsLineFound) { f.LogView++ }),
	"another head is found":     foundInGroup(func(f *journaldrive.GroupsLineFound) { f.Head++ }),
	"a body too many is found": foundInGroup(func(f *journaldrive.GroupsLineFound) {
		f.Bodies = append(slices.Clone(f.Bodies), 3)
	}),
	"doubt of one group is not shared": foundInGroup(func(f *journaldrive.GroupsLineFound) {
		f.InDoubt = !f.InDoubt
	}),
}

// alterLast changes the last line that tells of something.
func alterLast(
	do string,
	alter func(l *journaldrive.GroupsLine),
) func([]journaldrive.GroupsLine) int {
	return func(lines []journaldrive.GroupsLine) int {
		for i := len(lines) - 1; i >= 0; i-- {
			if lines[i].Do == do {
				alter(&lines[i])
				return i + 1
			}
		}
		return 0
	}
}

// foundInGroup changes what the last boot found of the second group.
func foundInGroup(alter func(f *journaldrive.GroupsLineFound)) func([]journaldrive.GroupsLine) int {
	return alterLast(journaldrive.DoBoot, func(l *journaldrive.GroupsLine) {
		l.Found = slices.Clone(l.Found)
		alter(&l.Found[1])
	})
}

// What was changed may be true of another run. But it is rejected for most seeds, in that very
// line, and never before it.
func TestADoctoredRecordingOfGroupsIsRejectedInItsLine(t *testing.T) {
	t.Parallel()
	const seeds = 60
	b := journaldrive.GroupsRecordingBounds()[0]
	for name, doctor := range groupsDoctors {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			altered, rejected := 0, 0
			for seed := range uint64(seeds) {
				r, _, err := journaldrive.NewGroupsRecording(
					b.Config, journaldrive.ProductionGroups, seed, boots)
				require.NoError(t, err)
				at := doctor(r.Lines)
				if at == 0 {
					continue
				}
				altered++
				_, err = journaldrive.ExplainGroups(b.Config, r)
				if err == nil {
					continue
				}
				var unexplained *journaldrive.Unexplained
				require.ErrorAs(t, err, &unexplained)
				require.GreaterOrEqual(t, unexplained.Line, at)
				if unexplained.Line == at {
					rejected++
				}
			}
			t.Logf("%d of %d", rejected, altered)
			assert.Greater(t, rejected, altered/2)
			assert.Greater(t, altered, seeds/4)
		})
	}
}

func TestADefectOfTheLogIsNoticedByRecordingsOfGroups(t *testing.T) {
	t.Parallel()
	b := journaldrive.GroupsRecordingBounds()[0]
	for name, defect := range map[string]careless{
		"it flushes nothing":                         {lazy: true},
		"it releases by the checkpoint of one group": {greedy: true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			noticed := 0
			for seed := range uint64(200) {
				r, _, err := journaldrive.NewGroupsRecording(b.Config, defect.open, seed, boots)
				if err == nil {
					_, err = journaldrive.ExplainGroups(b.Config, r)
				}
				if err != nil {
					noticed++
				}
			}
			t.Logf("%d of 200", noticed)
			assert.Positive(t, noticed)
		})
	}
}

// A model with a defect does not explain what the production code does.
func TestAMutantOfGroupsDoesNotExplainRecordings(t *testing.T) {
	t.Parallel()
	for _, bug := range []model.Bug{"superblock_of_one_group", "doubt_for_one_group_only"} {
		t.Run(string(bug), func(t *testing.T) {
			t.Parallel()
			b := journaldrive.GroupsRecordingBounds()[0]
			mutant := b.Config
			mutant.Bugs = []model.Bug{bug}
			rejected := 0
			for seed := range uint64(100) {
				r, _, err := journaldrive.NewGroupsRecording(
					b.Config, journaldrive.ProductionGroups, seed, boots)
				require.NoError(t, err)
				if _, err := journaldrive.ExplainGroups(mutant, r); err != nil {
					rejected++
				}
			}
			t.Logf("%d of 100", rejected)
			assert.Positive(t, rejected)
		})
	}
}
