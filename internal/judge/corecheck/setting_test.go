package corecheck_test

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/internal/judge/corecheck"
	"github.com/viewstamp/viewstamp/internal/runtime/statemachine"
	"github.com/viewstamp/viewstamp/internal/sim"
	"github.com/viewstamp/viewstamp/internal/sim/judged"
	"github.com/viewstamp/viewstamp/traces"
)

// The cores boot under one setting, and are then judged by another.
func TestACoreThatIgnoresItsSettingIsRejected(t *testing.T) {
	t.Parallel()
	for want, change := range map[string]func(*judged.Group){
		"":                               func(*judged.Group) {},
		"no replica has sealed the view": func(g *judged.Group) { g.Seals = true },
		"the merge has abstention false": func(g *judged.Group) { g.PreVote = true },
	} {
		rejection := ""
		group := judged.New(3, func(why string) { rejection = why })
		group.Seals = false
		cluster, err := sim.NewCluster(sim.Config{
			Replicas: 3, Timers: sim.Timers(), Server: group, Machine: statemachine.NewRegister,
		})
		require.NoError(t, err)
		change(group)
		changeView(cluster)
		require.True(t, cluster.Core(1).Standing().Leads)
		assert.Contains(t, rejection, want)
		assert.Equal(t, want == "", rejection == "", rejection)
	}
}

func TestEachBootMustHaveThePolicyOfItsSetting(t *testing.T) {
	t.Parallel()
	r, c := everythingTwice(t), corecheck.New(3)
	for _, action := range []string{"Create", traces.ActionRestart} {
		boot := &r[r.last(action)]
		assert.Empty(t, c.CheckSetting(boot, corecheck.Setting{Replicated: true}))
		assert.Contains(t, c.CheckSetting(boot, corecheck.Setting{}), "another policy than its group")
	}
}

// View 1 is sealed, and view 2 is not yet.
func TestAnAbstentionNeedsASealOnlyIfAllNodesSeal(t *testing.T) {
	t.Parallel()
	r, c := everythingTwice(t), corecheck.New(3)
	_, wrong := r[:r.last("BeginSeal")].feed(c)
	require.Empty(t, wrong)
	abstain := func(view uint32, s corecheck.Setting) string {
		e := like(r[r.last(traces.ActionRestart)], "Abstain", traces.Args{View: view})
		return c.CheckSetting(&e, s)
	}
	all := corecheck.Setting{Seals: true, AllSeal: true}
	assert.Empty(t, abstain(1, all))
	assert.Contains(t, abstain(2, all), "no replica has sealed the view")
	assert.Empty(t, abstain(2, corecheck.Setting{Seals: true}))
}

// Core takes the view of a vote from the replica's state, whatever the event's arguments say.
func TestAVoteNeedsASealOfItsReplicasOwnView(t *testing.T) {
	t.Parallel()
	r, c := everythingTwice(t), corecheck.New(3)
	_, wrong := r[:r.last("BeginSeal")].feed(c)
	require.Empty(t, wrong)
	vote, sealing := r[r.first(traces.ActionSendDoViewChange)], corecheck.Setting{Seals: true}
	assert.Empty(t, c.CheckSetting(&vote, sealing))
	vote.After.View = 2
	assert.Contains(t, c.CheckSetting(&vote, sealing), "no replica has sealed the view")
}

func changeView(cluster *sim.Cluster) {
	cluster.Input(1, vsr.LeaveView{})
	for range 10 {
		for r := range cluster.Replicas() {
			cluster.Input(r, vsr.Tick{})
			for cluster.Writes(r) > 0 {
				cluster.FinishWrite(r, 0)
			}
		}
		for len(cluster.Packets()) > 0 {
			p := cluster.Packets()[0]
			cluster.Drop(p.Number)
			cluster.Deliver(p)
		}
	}
}
