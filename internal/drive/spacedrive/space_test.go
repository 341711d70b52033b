package spacedrive_test

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"github.com/stretchr/testify/require"

	model "github.com/viewstamp/viewstamp/internal/models/logspace"
	"github.com/viewstamp/viewstamp/model/explore"
)

// bounds are logs that fill, with ops that never commit and with groups that come and go.
func bounds() map[string]model.Config {
	base := model.Config{
		Groups: 2, MaxOp: 6, OtherOp: 2, Room: 2, Files: 3, Every: 2, Half: 2, Queue: 1, MaxFail: 1,
	}
	cut, dense, gone, late := base, base, base, base
	cut.Cut, cut.Every, cut.Half = 1, 1, 1
	dense.Cut, dense.Every, dense.Half = 1, 4, 4
	gone.Removal, gone.Room, gone.Files = 2, 3, 2
	late.Creation = 2
	return map[string]model.Config{
		"full": base, "cut": cut, "dense": dense, "gone": gone, "late": late,
	}
}

func (sum *counts) walk(c model.Config, seed uint64) error {
	random := rand.New(rand.NewPCG(seed, 17)) //nolint:forbidigo // The seeded source of this walk.
	m := model.Model(c)
	p := explore.Walk(m, random, 80, func(a model.Action) int {
		if a.Kind == model.Prepare {
			return 1 + int(seed%8)
		}
		return 2
	})
	n, err := newNode(c, sum)
	var taken []model.Action
	for i := 1; i < len(p) && err == nil; i++ {
		var enabled []model.Action
		m.Next(p[i].State, func(a model.Action, _ model.State) { enabled = append(enabled, a) })
		taken = append(taken, p[i].Action)
		if err = n.take(p[i].Action, &p[i-1].State, &p[i].State); err == nil {
			err = n.compare(&p[i].State, enabled)
		}
		if err != nil {
			return fmt.Errorf("after %v, with files %v: %w", taken, p[i].State.Files, err)
		}
	}
	return err
}

func TestTheLogFollowsRandomWalks(t *testing.T) {
	t.Parallel()
	for name, c := range bounds() {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			var sum counts
			for seed := range uint64(200) {
				require.NoError(t, sum.walk(c, seed))
			}
			t.Logf("%+v", sum)
			require.Positive(t, sum.released)
			require.Positive(t, sum.refused)
			require.True(t, c.Cut == 0 || sum.moved > 0, "no op that never commits was moved")
		})
	}
}

// The negative control: the log does not follow a model with a mutant.
func TestTheLogDoesNotFollowAMutant(t *testing.T) {
	t.Parallel()
	for name, bound := range map[string]string{
		"no_reserve_for_state": "full", "ops_in_reserve": "full", "nothing_moved": "cut",
		"moves_only_in_reserve": "cut", "asks_oldest_only": "dense", "gone_group_kept": "gone",
		"released_before_state_record": "full", "gone_too_early": "gone",
	} {
		c := bounds()[bound]
		c.Bugs = []model.Bug{model.Bug(name)}
		var err error
		for seed := uint64(0); seed < 200 && err == nil; seed++ {
			err = new(counts).walk(c, seed)
		}
		require.Error(t, err, name)
	}
}
