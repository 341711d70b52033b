package groupdrive_test

import (
	"context"
	"math/rand/v2"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/broker/metadata"
	"github.com/viewstamp/viewstamp/internal/drive"
	"github.com/viewstamp/viewstamp/internal/drive/groupdrive"
	model "github.com/viewstamp/viewstamp/internal/models/consumergroups"
	"github.com/viewstamp/viewstamp/internal/runtime/statemachine"
	"github.com/viewstamp/viewstamp/model/explore"
)

// graphs are bounds whose every edge is taken: those of the cfgs members-graph-*.
func graphs() map[string]model.Config {
	return map[string]model.Config{
		"evict":    {N: 1, Clients: 2, Capacity: 1, Partitions: 2, MaxOp: 3, MaxRestart: 1},
		"leave":    {N: 1, Clients: 2, Capacity: 2, Partitions: 2, MaxOp: 4, Logouts: true},
		"handover": {N: 1, Clients: 2, Capacity: 2, Partitions: 2, MaxOp: 5, Handovers: true},
		"sticky":   {N: 1, Clients: 2, Capacity: 2, Partitions: 3, MaxOp: 4, Sticky: true},
		"absences": {
			N: 1, Clients: 2, Capacity: 2, Partitions: 2, MaxOp: 5, Sticky: true, Absences: true,
		},
	}
}

func TestTheMetadataFollowsEveryEdgeOfSmallGraphs(t *testing.T) {
	t.Parallel()
	for name, c := range graphs() {
		t.Run(name, func(t *testing.T) {
			if (c.Handovers || c.Absences) && testing.Short() {
				t.Skip("long; make test-full runs it")
			}
			t.Parallel()
			var sum groupdrive.Counts
			err := explore.EachCover(context.Background(), model.Model(c), 20_000,
				func(p groupdrive.Path) error {
					group := groupdrive.NewGroup(c, groupdrive.Production)
					err := group.Follow(p)
					drive.Add(&sum, group.Counts)
					return err
				})
			require.NoError(t, err)
			t.Logf("%+v", sum)
			assert.Positive(t, sum.Executed)
			assert.Positive(t, sum.Members)
			assert.Equal(t, c.MaxRestart > 0, sum.Restored > 0)
		})
	}
}

// follow follows the random walk of a seed, beyond what can be searched.
func follow(maker groupdrive.Maker, seed uint64) (groupdrive.Counts, error) {
	c := model.Config{
		N: 2, Clients: 3, Capacity: 2, Partitions: 3, MaxOp: model.OpMax, MaxRestart: 2,
		Logouts: true, Sticky: seed%2 == 1, Absences: seed%4 == 3,
	}
	random := rand.New(rand.NewPCG(seed, 18)) //nolint:forbidigo // The seeded source of this walk.
	path := explore.Walk(model.Model(c), random, 30, func(a model.Action) int {
		switch {
		case a.Kind == model.Execute:
			return 12
		case a.Kind == model.CommitMessage && a.Message.Kind == model.JoinKind,
			a.Kind == model.CommitMessage && a.Message.Kind == model.AbsenceKind:
			return 8
		}
		return 2
	})
	group := groupdrive.NewGroup(c, maker)
	err := group.Follow(path)
	return group.Counts, err
}

func TestTheMetadataFollowsRandomWalks(t *testing.T) {
	t.Parallel()
	const walks = 300
	var sum groupdrive.Counts
	for seed := range uint64(walks) {
		counts, err := follow(groupdrive.Production, seed)
		require.NoError(t, err, "seed %d", seed)
		drive.Add(&sum, counts)
	}
	t.Logf("%+v", sum)
	assert.Greater(t, sum.Executed, walks)
	assert.Greater(t, sum.Members, walks)
	assert.Greater(t, sum.Restored, walks/4)
	assert.Greater(t, sum.Checksums, walks)
}

// deaf is a metadata machine that is not told of the ends of sessions: eviction_keeps_member and
// logout_keeps_member.
type deaf struct{ statemachine.Machine }

func (deaf) SessionEnded(wire.ClientID) {}

func TestWalksNoticeMetadataThatKeepsMembersWithoutSessions(t *testing.T) {
	t.Parallel()
	found := 0
	for seed := range uint64(100) {
		_, err := follow(func(m *metadata.Machine) statemachine.Machine { return deaf{m} }, seed)
		if err != nil {
			var mismatch *drive.Mismatch
			require.ErrorAs(t, err, &mismatch)
			found++
		}
	}
	assert.Positive(t, found)
}
