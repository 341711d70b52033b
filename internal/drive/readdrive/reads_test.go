package readdrive_test

import (
	"context"
	"fmt"
	"math/bits"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/vsr"
	model "github.com/viewstamp/viewstamp/internal/models/reads"
	"github.com/viewstamp/viewstamp/model/explore"
)

type (
	path    = []explore.Step[model.State, model.Action]
	machine = explore.Model[model.State, model.Action]
)

// eager restricts the model to the schedules of the core: see the package comment.
func eager(c model.Config) machine {
	m := model.Model(c)
	next := m.Next
	m.Next = func(s model.State, yield func(model.Action, model.State)) {
		urgent := answerable(next, s)
		pending := func(x model.Read) bool { // The round of x has not ended.
			return x.Label == model.Waiting &&
				1+bits.OnesCount8(x.Confirmed) < vsr.QuorumsOf(c.N).Replication
		}
		next(s, func(a model.Action, t model.State) {
			if a.Kind == model.ConfirmView {
				x := s.Reads[a.Number-1]
				if !pending(x) || slices.ContainsFunc(s.Reads[:a.Number-1], func(y model.Read) bool {
					return pending(y) && y.At == x.At
				}) {
					return
				}
			}
			if !urgent || a.Kind == model.AnswerRead {
				yield(a, t)
			}
		})
	}
	return m
}

func answerable(next func(model.State, func(model.Action, model.State)), s model.State) (can bool) {
	next(s, func(a model.Action, _ model.State) { can = can || a.Kind == model.AnswerRead })
	return can
}

// counts are the reads that the cores have answered and refused.
type counts struct{ answered, refused int }

func (sum *counts) follow(n int, m machine, p path) error {
	g, err := newGroup(n)
	if err != nil {
		return err
	}
	for i := 1; i < len(p); i++ {
		g.take(p[i].Action, &p[i-1].State, &p[i].State)
		if answerable(m.Next, p[i].State) {
			continue // The core has answered already, and the model does so next.
		}
		if err := g.compare(&p[i].State); err != nil {
			return fmt.Errorf("after %v: %w", explore.Labels(p[:i+1]), err)
		}
	}
	sum.answered, sum.refused = sum.answered+len(g.answered), sum.refused+len(g.refused)
	return nil
}

func TestCoresFollowEveryEdgeOfSmallGraphs(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]model.Config{
		"a view change": {N: 3, MaxOp: 1, MaxView: 1, MaxRead: 1},
		"two reads":     {N: 3, MaxOp: 1, MaxRead: 2, Local: true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			var sum counts
			m := eager(c)
			require.NoError(t, explore.EachCover(context.Background(), m, 20_000,
				func(p path) error { return sum.follow(c.N, m, p) }))
			require.Positive(t, sum.answered)
			require.Equal(t, c.MaxView > 0, sum.refused > 0)
		})
	}
}

func (sum *counts) walk(c model.Config, seed uint64) error {
	random := rand.New(rand.NewPCG(seed, 19)) //nolint:forbidigo // The seeded source of this walk.
	m := eager(c)
	return sum.follow(c.N, m, explore.Walk(m, random, 50, func(a model.Action) int {
		if a.Kind == model.SendDoViewChange || a.Kind == model.ReceiveRead {
			return 1
		}
		return 6
	}))
}

func TestCoresFollowRandomWalks(t *testing.T) {
	t.Parallel()
	for n := 2; n <= 5; n++ {
		var sum counts
		for seed := range uint64(150) {
			require.NoError(t, sum.walk(model.Config{N: n, MaxOp: 3, MaxView: 3, MaxRead: 2}, seed))
		}
		require.Positive(t, sum.answered)
		require.Positive(t, sum.refused)
	}
}

// The negative control: the cores do not follow a model with a mutant.
func TestCoresDoNotFollowAMutant(t *testing.T) {
	t.Parallel()
	for _, name := range []string{
		"read_without_round", "round_before_arrival", "prepare_ok_confirms", "confirm_any_view",
		"confirm_by_log_view", "primary_counts_twice", "inherited_not_committed",
		"answer_before_execute", "read_prepared",
	} {
		c := model.Config{N: 3, MaxOp: 2, MaxView: 1, MaxRead: 2, Bugs: []model.Bug{model.Bug(name)}}
		var err error
		for seed := uint64(0); seed < 3000 && err == nil; seed++ {
			err = new(counts).walk(c, seed)
		}
		require.ErrorContains(t, err, ": read ", name)
	}
}
