package failoverdrive

import (
	"cmp"
	"fmt"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/models/failover"
	"github.com/viewstamp/viewstamp/internal/runtime/coreconfig"
	"github.com/viewstamp/viewstamp/internal/util/longtest"
)

// These tests run production cores, with real timers, under the faults of each initial state. Each
// change of a core's view or status must be a step of the model, and when the cores have settled,
// the model must have no step left either. A message arrives within the tick if the model says that
// its sender reaches its receiver. Package fitness compares the relays that make it so.

var (
	testCluster = wire.ClusterIDOf("failover")
	timers      = vsr.Timers{
		PrepareTicks: 3, CommitTicks: 2, HeartbeatTicks: 12, ViewChangeTicks: 2,
		ViewChangeStatusTicks: 30, ProbeTicks: 2, RepairTicks: 2,
	}
)

// settledTicks is how long the cores must keep their state. That is more than any timeout.
const settledTicks = 120

// input waits for a core.
type input struct {
	to uint8
	vsr.Input
}

// comparison has a core for each replica of the model.
type comparison struct {
	model failover.Cluster
	cores []*vsr.Replica
	// journals has each core's stored prepares.
	journals []map[wire.PrepareID]*wire.Prepare
	queue    []input
	requests uint64
	// delivers, if it is set, replaces the faults while the cores are brought to the initial state.
	delivers func(from, to uint8) bool
	// steps are those that the cores have taken.
	steps []failover.Action
	// difference is the first step that the model does not allow.
	difference string
}

func newComparison(model failover.Cluster, seed uint64, preVote bool) *comparison {
	c := &comparison{model: model}
	for r := range model.N {
		core, err := vsr.New(coreconfig.Server(vsr.Config{
			Cluster: testCluster, Replica: wire.ReplicaID(r), ReplicaCount: model.N, Timers: timers,
			Incarnation: wire.Incarnation{Lo: 1}, Seed: seed*failover.ReplicasMax + uint64(r),
		}), vsr.Recovered{Formatted: true})
		if err != nil {
			panic(err)
		}
		if preVote {
			core.Step(vsr.EnablePreVote{})
		}
		c.cores = append(c.cores, core)
		c.journals = append(c.journals, map[wire.PrepareID]*wire.Prepare{})
	}
	return c
}

// give passes an input to a core, and then all that follows from it to the others.
func (c *comparison) give(r uint8, first vsr.Input) {
	for c.queue = append(c.queue, input{r, first}); len(c.queue) > 0; c.queue = c.queue[1:] {
		c.step(c.queue[0].to, c.queue[0].Input)
	}
}

// step passes an input to a core. Its disk and its state machine answer at once, unless it hangs.
func (c *comparison) step(r uint8, first vsr.Input) {
	for inputs := []vsr.Input{first}; len(inputs) > 0; inputs = inputs[1:] {
		out := c.cores[r].Step(inputs[0])
		for _, e := range out.Messages {
			if c.arrives(r, uint8(e.To)) {
				c.queue = append(c.queue, input{uint8(e.To), vsr.Receive{Message: e.Message}})
			}
		}
		for _, id := range out.Executes {
			inputs = append(inputs, vsr.Executed{ID: id})
		}
		if c.delivers != nil || c.model.Working(r) {
			inputs = append(inputs, c.useDisk(r, &out)...)
		}
		if c.delivers == nil {
			c.observe(r)
		}
	}
}

func (c *comparison) arrives(from, to uint8) bool {
	if c.delivers != nil {
		return c.delivers(from, to)
	}
	return c.model.Reaches(from, to)
}

func (c *comparison) useDisk(r uint8, out *vsr.Output) (done []vsr.Input) {
	for _, p := range out.StorePrepares {
		c.journals[r][p.Prepare.Header.ID()] = p.Prepare
		done = append(done, vsr.PrepareStored{ID: p.Prepare.Header.ID()})
	}
	if out.StoreState != nil {
		done = append(done, vsr.StateStored{LogView: out.StoreState.LogView})
	}
	if out.StoreSuperblock != nil {
		done = append(done, vsr.SuperblockStored{Superblock: *out.StoreSuperblock})
	}
	for _, read := range out.Reads {
		answer := vsr.PreparesRead{To: read.To}
		for _, id := range read.IDs {
			answer.Prepares = append(answer.Prepares, c.journals[r][id])
		}
		done = append(done, answer)
	}
	return done
}

// observe lets the model follow a core, if that has changed.
func (c *comparison) observe(r uint8) {
	now, want := c.cores[r].Standing(), c.model.State
	want.View[r], want.Changing = uint8(now.View), want.Changing&^(1<<r)
	if now.Status == vsr.StatusViewChange {
		want.Changing |= 1 << r
	}
	// A core can also repair its log from another backup. The model leaves that out, because a lag
	// matters only while the backup's acknowledgements can reach primary 0.
	lagMatters := c.model.View[0] == 0 && c.model.Exchanges(r, 0)
	if now.View > 0 || now.Head > 0 && lagMatters {
		want.Behind &^= 1 << r
	}
	if want == c.model.State || c.difference != "" {
		return
	}
	for _, a := range c.model.Actions() {
		if next, enabled := c.model.Step(a); enabled && a.Replica == r && next == want {
			c.model.State, c.steps = next, append(c.steps, a)
			return
		}
	}
	c.difference = fmt.Sprintf("no step takes replica %d to view %d in status %s", r, now.View,
		now.Status)
}

// request gives a replica work, if it is a primary without any. Only then can it notice a stall.
func (c *comparison) request(r uint8) {
	if core := c.cores[r]; core.Standing().Leads && core.Idle() {
		c.requests++
		c.give(r, vsr.Receive{Message: &wire.Request{
			Cluster: testCluster, Client: wire.ClientID{Lo: c.requests}, Number: 1,
			Operation: wire.OperationRegister,
		}})
	}
}

// prepare brings the cores to the model's initial state, without its faults.
func (c *comparison) prepare() {
	defer func() { c.delivers = nil }()
	if behind := c.model.Behind; behind != 0 {
		c.delivers = func(_, to uint8) bool { return !failover.In(behind, to) }
		c.request(0)
	}
	ahead := c.model.Where(func(r uint8) bool { return c.model.View[r] == 1 })
	c.delivers = func(from, to uint8) bool {
		return failover.In(ahead, from) && failover.In(ahead, to)
	}
	if ahead != 0 {
		c.give(1, vsr.LeaveView{})
		for range 2 * timers.ViewChangeTicks {
			c.tickAll(ahead)
		}
	}
}

func (c *comparison) tickAll(replicas failover.Set) {
	for r := range uint8(c.model.N) {
		if failover.In(replicas, r) {
			c.give(r, vsr.Tick{})
		}
	}
}

// run returns the first difference between the cores and the model, or "".
func (c *comparison) run() string {
	c.prepare()
	all := failover.Set(1)<<c.model.N - 1
	for quiet, steps := 0, 0; quiet < settledTicks && c.difference == ""; quiet++ {
		for r := range uint8(c.model.N) {
			if quiet%timers.HeartbeatTicks == 0 {
				c.request(r)
			}
		}
		c.tickAll(all)
		if len(c.steps) > steps {
			quiet, steps = -1, len(c.steps)
		}
	}
	return cmp.Or(c.difference, c.checkEnd())
}

// checkEnd requires that the cores have taken each step that they can, and that a primary commits.
func (c *comparison) checkEnd() string {
	for _, a := range c.model.Actions() {
		// A replica that has missed a StartView must ask for it. The model lets the message arrive late.
		cannotAsk := a.Kind == failover.Follow && !c.model.Reaches(a.Replica, a.Sender)
		if _, enabled := c.model.Step(a); enabled && !cannotAsk {
			return fmt.Sprintf("the cores never take %s", a)
		}
	}
	commits := func(r uint8) bool { return c.cores[r].Standing().Leads && c.cores[r].Idle() }
	want := c.model.Where(func(p uint8) bool { return c.model.IsPrimary(p) && c.model.CanCommit(p) })
	if got := c.model.Where(commits); got != want || got == 0 {
		return fmt.Sprintf("the primaries %b commit, expected %b", got, want)
	}
	return ""
}

// firstDifference compares every so many initial states, and counts the steps by their kinds.
func firstDifference(
	config failover.Config,
	stride int,
	preVote bool,
	taken map[failover.ActionKind]int,
) string {
	config.PreVote, config.LaterViews = true, true
	initial := config.Initial()
	for i := 0; i < len(initial); i += stride {
		c := newComparison(failover.Cluster{Config: config, State: initial[i]}, uint64(i), preVote)
		if difference := c.run(); difference != "" {
			return fmt.Sprintf("from %s, after %v: %s", config.AppendCanonical(nil, initial[i]), c.steps,
				difference)
		}
		for _, a := range c.steps {
			taken[a.Kind]++
		}
	}
	return ""
}

func TestTheCoresTakeTheStepsOfTheModel(t *testing.T) {
	t.Parallel()
	stride, taken := longtest.Size(1, 13), map[failover.ActionKind]int{}
	for _, c := range []struct {
		failover.Config
		stride int
	}{
		{failover.Config{N: 3, Network: failover.NetworkAny}, 1},
		{failover.Config{N: 3, Network: failover.NetworkAny, Lag: true}, stride},
		{failover.Config{N: 3, Network: failover.NetworkAny, Split: true}, stride},
		{failover.Config{N: 4, Network: failover.NetworkAny}, 5 * stride},
		{failover.Config{N: 5, Network: failover.NetworkTwoWay}, 5 * stride},
	} {
		assert.Empty(t, firstDifference(c.Config, c.stride, true, taken), "%+v", c.Config)
	}
	t.Log(taken)
	assert.Len(t, taken, int(failover.Follow), "some action was never taken")
}

// The negative controls. Two mutants cannot show here. no_relay only changes which messages arrive,
// and counts_any_grant needs a StartViewChange that is lost on a working link.
func TestTheCoresDifferFromEachMutant(t *testing.T) {
	t.Parallel()
	taken := map[failover.ActionKind]int{}
	assert.NotEmpty(
		t,
		firstDifference(failover.Config{N: 3, Network: failover.NetworkAny}, 1, false, taken),
	)
	for bug, config := range map[failover.Bug]failover.Config{
		"leaves_alone":          {N: 3, Network: failover.NetworkAny},
		"stalled_primary_beats": {N: 3, Network: failover.NetworkAny},
		"commit_withheld":       {N: 3, Network: failover.NetworkAny, Lag: true},
		"refuses_later_view":    {N: 3, Network: failover.NetworkAny, Split: true},
	} {
		config.Bugs = []failover.Bug{bug}
		assert.NotEmpty(t, firstDifference(config, 1, true, taken), bug)
	}
}
