package penaltydrive

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/members"
	"github.com/viewstamp/viewstamp/internal/models/penalty"
	"github.com/viewstamp/viewstamp/internal/runtime/detector"
	"github.com/viewstamp/viewstamp/internal/util/longtest"
)

// These tests walk the model at random, and run the production detector of node 0 for one timeout
// in each step. After each step, both must find the same nodes unstable and the same candidates.

var times = detector.Times{Interval: 2, Timeout: 15, Slow: 4}

const (
	// memory is for how many timeouts a lapse counts in the server.
	memory = 20
	// hangTicks is how long a node waits for its disk before it reports it as hung.
	hangTicks = 10
)

// observer is the detector of node 0.
type observer struct {
	*detector.Detector
	nodes members.Nodes
	// waited counts the ticks for which each node's disk has not answered.
	waited [penalty.NodesMax]int
}

func newObserver(c penalty.Config) *observer {
	o := &observer{Detector: detector.New(0), nodes: members.Below(c.N)}
	o.Start(times, o.nodes, o.nodes)
	o.pass(penalty.Conditions{})
	return o
}

// pass runs the detector for one timeout. Each node that is up sends a heartbeat at every tick.
func (o *observer) pass(all penalty.Conditions) {
	for range times.Timeout {
		for node := range o.nodes.All {
			o.waited[node]++
			if all[node] != penalty.Hung {
				o.waited[node] = 0
			}
			if all[node] != penalty.Down {
				o.Heard(node)
				o.RoundTrip(node, 0)
				o.Report(node, o.heartbeat(node, all[node]))
			}
		}
		o.Tick(o.nodes, false)
	}
}

// heartbeat returns the report of a node, which has the same links as the observer.
func (o *observer) heartbeat(node wire.ReplicaID, condition penalty.Condition) *wire.Heartbeat {
	verdict, self := o.Verdict(), members.Only(node)
	m := &wire.Heartbeat{
		Hears:       uint8(o.nodes &^ self),
		Links:       uint8((verdict.Links | members.Only(0)) &^ self),
		Interrupted: uint8(verdict.Late &^ self),
		Leaving:     condition == penalty.Leaving,
		DiskShort:   condition == penalty.Short,
		DiskStalled: o.waited[node] > hangTicks,
	}
	if condition == penalty.Slow || condition == penalty.Hung {
		m.DiskTicks = uint8(times.Slow)
	}
	return m
}

// draw returns the next action. Faults come in storms, between which the penalties can drain.
func draw(random *rand.Rand, c penalty.Config, step int) penalty.Action {
	a := penalty.Action{Kind: penalty.Work, Node: uint8(1 + random.IntN(c.N-1))}
	if storm := step%(5*memory) < 2*memory; storm && random.IntN(3) > 0 {
		a.Kind += penalty.ActionKind(1 + random.IntN(int(penalty.Fail-penalty.Work)))
	}
	return a
}

// firstDifference returns the first step after which the detector differs from the model, or "".
func firstDifference(c penalty.Config, seeds uint64) string {
	for seed := range seeds {
		random := rand.New(rand.NewPCG(seed, 0)) //nolint:forbidigo // The seed determines the run.
		o, state := newObserver(c), c.Initial()
		for step := range 10 * memory {
			a, before := draw(random, c, step), state
			state = c.Step(state, a)
			o.pass(state.Condition)
			candidates, _ := o.Verdict().Candidates(o.nodes)
			got := [2]uint8{uint8(o.Verdict().Unstable), uint8(candidates)}
			want := [2]uint8{c.Unstable(&state), c.Candidates(&state)}
			if got != want {
				return fmt.Sprintf("seed %d, step %d, %s in %+v: the unstable nodes and the candidates "+
					"are %b, expected %b", seed, step, a, before, got, want)
			}
		}
	}
	return ""
}

func TestTheDetectorTakesTheStepsOfTheModel(t *testing.T) {
	t.Parallel()
	seeds := longtest.Size[uint64](300, 10)
	for n := 3; n <= penalty.NodesMax; n++ {
		assert.Empty(t, firstDifference(penalty.Config{N: n, Memory: memory}, seeds), "%d nodes", n)
	}
}

// The negative control.
func TestTheDetectorDiffersFromEachMutant(t *testing.T) {
	t.Parallel()
	for _, bug := range penalty.Bugs() {
		assert.NotEmpty(
			t,
			firstDifference(penalty.Config{N: 3, Memory: memory, Bugs: []penalty.Bug{bug}}, 100),
			bug,
		)
	}
}
