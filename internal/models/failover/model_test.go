package failover

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
)

// hastyStep takes a Leave if one is enabled, or else a step that enables one, or else any step. It
// returns false if no step is left.
func (c *Cluster) hastyStep(actions []Action) bool {
	enabled := func(a Action) bool { _, is := c.Step(a); return is }
	leaves := func(a Action) bool { return a.Kind == Leave && enabled(a) }
	enablesLeave := func(a Action) bool {
		next, is := c.Step(a)
		_, then := (&Cluster{c.Config, next}).Step(Action{Kind: Leave, Replica: a.Replica})
		return is && then
	}
	for _, preferred := range []func(Action) bool{leaves, enablesLeave, enabled} {
		if i := slices.IndexFunc(actions, preferred); i >= 0 {
			c.State, _ = c.Step(actions[i])
			return true
		}
	}
	return false
}

// endsWithoutService takes random walks through the ring, and reports whether one violates Serves.
func endsWithoutService(c Config) bool {
	const walks = 50
	random := rand.New(rand.NewPCG(1, 1)) //nolint:forbidigo // It is seeded.
	actions := c.Actions()
	for range walks {
		now := Cluster{c, c.networks()[0]}
		for now.hastyStep(actions) {
			random.Shuffle(len(actions), func(i, j int) { actions[i], actions[j] = actions[j], actions[i] })
		}
		if !now.serves(actions) {
			return true
		}
	}
	return false
}

// The negative control of the cfg failover-n9. A breadth-first search would not get deep enough to
// see every view skipped.
func TestInTheRingEveryViewIsSkippedIfAnyGrantCounts(t *testing.T) {
	t.Parallel()
	c := Config{N: 9, PreVote: true, LaterViews: true, Network: networkRing}
	assert.False(t, endsWithoutService(c))
	c.Bugs = []Bug{"counts_any_grant"}
	assert.True(t, endsWithoutService(c))
}
