package paper

import (
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/judge/states"
	"github.com/viewstamp/viewstamp/internal/models/modeltest"
	"github.com/viewstamp/viewstamp/model/explore"
)

func TestTheCleanModelTakesEveryAction(t *testing.T) {
	t.Parallel()
	c := Config{N: 3, MaxRequest: 1, MaxView: 1, MaxCrash: 1}
	modeltest.Clean(t, Model(c), 12588, 18)
	modeltest.AllTaken(t, modeltest.Labels(t, Model(c), ActionCalls(c)), actionNames.All())
	modeltest.Texts(t, Model(Config{N: 3, MaxView: 1, MaxCrash: 1}))
}

// judge shows a path to the checker of recorded states, as an implementation would report it.
func judge(n int, path []explore.Step[State, Action]) *states.Checker {
	c := states.New(n)
	for i := 1; i < len(path); i++ {
		a, s := path[i].Action, path[i].State
		r := s.replicas[a.Replica]
		step := states.Step{Replica: int(a.Replica), Restart: a.Kind == Crash, State: states.State{
			Status: r.status, View: int(r.view), Log: strings.Split(string(r.log), ""),
			Commit: int(r.commit),
		}}
		for _, m := range s.sent {
			if !slices.Contains(path[i-1].State.sent, m) {
				step.Sent = append(step.Sent, kindNames.Of(m.kind))
			}
		}
		if a.Kind == AnswerRecovery {
			step.Sent = []string{"RecoveryResponse"}
		}
		c.Add(i, step)
	}
	return c
}

func TestTheCheckerOfStatesAcceptsWalksOfTheModel(t *testing.T) {
	t.Parallel()
	walks, views := uint64(2000), 0
	if testing.Short() {
		walks = 200
	}
	for seed := range walks {
		c := Config{N: 3 + int(seed%3), MaxRequest: 6, MaxView: 6, MaxCrash: 4, Durable: seed%2 == 0}
		random := rand.New(rand.NewPCG(seed, 1)) //nolint:forbidigo // Seeded.
		path := explore.Walk(Model(c), random, 150, func(a Action) int {
			if a.Kind == StartViewChange || a.Kind == Crash {
				return 1
			}
			return 6
		})
		checker := judge(c.N, path)
		require.Nil(t, checker.Violation, "seed %d", seed)
		require.Nil(t, checker.Deviation, "seed %d", seed)
		views += checker.Counts.ViewChanges
	}
	require.Greater(t, views, int(walks))
}

func TestEachMutantIsCaughtByTheModelAndByTheCheckerOfStates(t *testing.T) {
	t.Parallel()
	for _, bug := range Bugs() {
		c := Config{N: 3, MaxRequest: 1, MaxView: 1, Bugs: []Bug{bug}}
		switch bug {
		case "no_client_table":
			c.MaxRequest = 2
		case "transfer_truncates":
			c.MaxView = 2
		case "recovering_votes", "recovery_forgets_view", "recovery_without_nonce":
			c.MaxCrash = 2
		case "restart_forgets_vote":
			c.MaxCrash, c.Durable = 1, true
		}
		violation := modeltest.Check(t, Model(c)).Violation
		require.NotNil(t, violation, bug)
		// A state does not show the client table. 'viewstamp test' finds that mutant by its stall.
		checker := judge(c.N, violation.Path)
		require.Equal(t, bug != "client_table_keeps_dropped",
			checker.Violation != nil || checker.Deviation != nil, bug)
	}
}
