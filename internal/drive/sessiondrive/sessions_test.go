package sessiondrive_test

import (
	"context"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/drive"
	"github.com/viewstamp/viewstamp/internal/drive/sessiondrive"
	model "github.com/viewstamp/viewstamp/internal/models/sessions"
	"github.com/viewstamp/viewstamp/internal/util/longtest"
	"github.com/viewstamp/viewstamp/model/explore"
)

func TestTheTableFollowsEveryEdgeOfSmallGraphs(t *testing.T) {
	t.Parallel()
	longtest.Skip(t)
	for _, b := range sessiondrive.Graphs() {
		c := b.Config
		t.Run(b.Name, func(t *testing.T) {
			t.Parallel()
			var sum sessiondrive.Counts
			paths := 0
			err := explore.EachCover(context.Background(), model.Model(c), 20_000,
				func(p sessiondrive.Path) error {
					group := sessiondrive.NewGroup(c, sessiondrive.Production())
					group.RoundTrip = paths%2 == 1
					paths++
					err := group.Follow(p)
					drive.Add(&sum, group.Counts)
					return err
				})
			require.NoError(t, err)
			t.Logf("%d paths, %+v", paths, sum)
			assert.Positive(t, sum.Answers)
			assert.Positive(t, sum.Rows)
			assert.Positive(t, sum.Restored)
			assert.Equal(t, c.MaxRequest > 0, sum.Executed > 0)
			assert.Equal(t, c.N > 1, sum.Snapshots > 0)
		})
	}
}

func TestTheTableFollowsRandomWalks(t *testing.T) {
	t.Parallel()
	longtest.Skip(t) // make verify runs such a sample too.
	const walks = 300
	for _, b := range sessiondrive.Large() {
		t.Run(b.Name, func(t *testing.T) {
			t.Parallel()
			var sum sessiondrive.Counts
			for seed := range uint64(walks) {
				counts, err := sessiondrive.FollowWalk(b, sessiondrive.Production(), seed)
				require.NoError(t, err, "seed %d", seed)
				drive.Add(&sum, counts)
			}
			t.Logf("%+v", sum)
			assert.Greater(t, sum.Executed, walks/2)
			assert.Greater(t, sum.Restored, walks/2)
			assert.Greater(t, sum.Snapshots, walks)
		})
	}
}

// ofClients are the mutants whose defect is a client's: what such a client sends is legal, so
// the table answers it as it answers anybody.
var ofClients = map[model.Bug]bool{
	"gone_is_success": true, "window_counts_open": true, "over_is_refusal": true,
	"birth_ignored": true, "reply_without_checksum": true, "reply_matched_by_number": true,
	"client_skips_number": true, "numbers_start_again": true,
}

// A defect of the model's table is told apart from the production table, and a defect of its
// clients is not: the comparison sees the table, and all of it.
func TestEveryMutantOfTheTableIsToldApart(t *testing.T) {
	t.Parallel()
	const walks = 400
	for _, bug := range model.Bugs() {
		t.Run(string(bug), func(t *testing.T) {
			t.Parallel()
			for seed := range uint64(walks) {
				for _, b := range sessiondrive.Large() {
					c := b.Config
					c.Bugs = []model.Bug{bug}
					err := sessiondrive.NewGroup(c, sessiondrive.Production()).Follow(sessiondrive.Walk(c, seed))
					if ofClients[bug] {
						require.NoError(t, err)
						continue
					}
					if err != nil {
						t.Log(err)
						return
					}
				}
				if ofClients[bug] && seed == walks/20 {
					return
				}
			}
			assert.Fail(t, "the mutant was followed")
		})
	}
}
