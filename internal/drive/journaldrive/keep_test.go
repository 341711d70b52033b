package journaldrive_test

import (
	"maps"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/drive"
	"github.com/viewstamp/viewstamp/internal/drive/journaldrive"
	model "github.com/viewstamp/viewstamp/internal/models/journal"
	"github.com/viewstamp/viewstamp/internal/util/longtest"
)

func TestTheCodeFollowsWalksWithCheckpoints(t *testing.T) {
	t.Parallel()
	longtest.Skip(t) // make verify runs such a sample too.
	const walks = 200
	for _, b := range journaldrive.Kept() {
		t.Run(b.Name, func(t *testing.T) {
			t.Parallel()
			var sum journaldrive.Counts
			for seed := range uint64(walks) {
				counts, err := journaldrive.FollowKept(b, journaldrive.Production, seed)
				require.NoError(t, err)
				drive.Add(&sum, counts)
			}
			t.Logf("%+v", sum)
			assert.Greater(t, sum.Recoveries, walks)
			assert.Greater(t, sum.Snapshots, walks)
			assert.Greater(t, sum.Releases, walks)
			assert.Greater(t, sum.Discards, walks/10)
		})
	}
}

// ofCheckpoints are the mutants of checkpoints and releases that the log, or the order of its
// calls, tells apart. The others are about what a replica says or asks for.
var ofCheckpoints = []model.Bug{
	"pairing_before_snapshot", "release_before_pairing", "release_drops_adoption",
	"release_keeps_index",
}

// A defect of the model's checkpoints is told apart from the production code.
func TestEveryMutantOfCheckpointsIsToldApart(t *testing.T) {
	t.Parallel()
	const walks = 400
	for _, bug := range ofCheckpoints {
		t.Run(string(bug), func(t *testing.T) {
			t.Parallel()
			for seed := range uint64(walks) {
				for _, b := range journaldrive.Kept() {
					c := b.Config
					c.Bugs = []model.Bug{bug}
					keeper, err := journaldrive.NewKeeper(c, journaldrive.Production)
					require.NoError(t, err)
					if err = keeper.Follow(journaldrive.KeptWalk(c, seed)); err != nil {
						t.Log(err)
						return
					}
				}
			}
			assert.Fail(t, "the mutant was followed")
		})
	}
}

// The model's state after a later boot is altered, so the code has found something else.
func TestEachBootIsComparedWithTheModel(t *testing.T) {
	t.Parallel()
	c := journaldrive.Kept()[0].Config
	var path journaldrive.Path
	for seed, boots := uint64(0), 0; boots < 2; seed++ {
		require.Less(t, seed, uint64(20), "no walk boots twice")
		walk := journaldrive.KeptWalk(c, seed)
		boots = 0
		for i, step := range walk {
			if step.Action.Kind == model.Boot {
				path, boots = walk[:i+1], boots+1
			}
		}
	}
	follow := func(change func(*model.State)) error {
		keeper, err := journaldrive.NewKeeper(c, journaldrive.Production)
		require.NoError(t, err)
		altered := slices.Clone(path)
		change(&altered[len(altered)-1].State)
		return keeper.Follow(altered)
	}
	require.NoError(t, follow(func(*model.State) {}))
	for what, change := range map[string]func(*model.State){
		"boot is refused":      func(s *model.State) { s.Status = model.Refused },
		"checkpoint":           func(s *model.State) { s.SnapshotCache ^= 1 },
		"checkpoint reference": func(s *model.State) { s.Superblock.Checkpoint++ },
		"view":                 func(s *model.State) { s.View++ },
	} {
		var mismatch *drive.Mismatch
		require.ErrorAs(t, follow(change), &mismatch, what)
		assert.Equal(t, what, mismatch.What)
		assert.Equal(t, len(path)-1, mismatch.Step)
	}
}

// garbling is a log that finds the right prepares, and returns other bodies for them.
type garbling struct{ journaldrive.Log }

func (g garbling) Read(group wire.GroupID, id wire.PrepareID) ([]byte, error) {
	body, err := g.Log.Read(group, id)
	return append(slices.Clone(body), 0), err
}

func TestALogThatReturnsAnotherBodyIsFound(t *testing.T) {
	t.Parallel()
	maker := wrapping(func(l journaldrive.Log) journaldrive.Log { return garbling{l} })
	_, err := journaldrive.FollowKept(journaldrive.Kept()[0], maker, 0)
	var mismatch *drive.Mismatch
	require.ErrorAs(t, err, &mismatch)
	assert.Regexp(t, `^body of \[.*\]$`, mismatch.What)
}

// releasing is a log whose releases have a defect.
type releasing struct {
	journaldrive.Log
	// change changes the checkpoints that a release is told.
	change func(checkpoints map[wire.GroupID]wire.Op)
}

func (r releasing) Release(checkpoints map[wire.GroupID]wire.Op) (int, error) {
	checkpoints = maps.Clone(checkpoints)
	r.change(checkpoints)
	return r.Log.Release(checkpoints)
}

// A release that goes too far or not far enough is found on a walk, and the same wrapping without
// a defect is not.
func TestADefectOfReleasesIsFoundOnAWalk(t *testing.T) {
	t.Parallel()
	const walks = 200
	for name, change := range map[string]func(map[wire.GroupID]wire.Op){
		"none":                 func(map[wire.GroupID]wire.Op) {},
		"above the checkpoint": func(c map[wire.GroupID]wire.Op) { c[1]++ },
		"of another group":     func(c map[wire.GroupID]wire.Op) { c[1] = c[2] },
		"not to the checkpoint": func(c map[wire.GroupID]wire.Op) {
			c[1] = max(c[1], 1) - 1
		},
		"never": func(c map[wire.GroupID]wire.Op) { clear(c) },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			maker := wrapping(func(l journaldrive.Log) journaldrive.Log { return releasing{l, change} })
			for seed := range uint64(walks) {
				for _, b := range journaldrive.Kept() {
					if _, err := journaldrive.FollowKept(b, maker, seed); err != nil {
						require.NotEqual(t, "none", name, err)
						t.Log(err)
						return
					}
				}
				if name == "none" && seed == walks/10 {
					return
				}
			}
			assert.Fail(t, "the defect was not found")
		})
	}
}
