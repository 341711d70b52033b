package fitnessdrive

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/members"
	"github.com/viewstamp/viewstamp/internal/models/fitness"
	"github.com/viewstamp/viewstamp/internal/runtime/detector"
	"github.com/viewstamp/viewstamp/internal/util/longtest"
)

var times = detector.Times{Interval: 2, Timeout: 15, Slow: 4}

// runDetectors runs the production detectors under the faults of an initial state, until their
// penalties have had time to grow. Each sends its heartbeats at every tick.
func runDetectors(c fitness.Cluster) []*detector.Detector {
	nodes := members.Below(c.N)
	var all []*detector.Detector
	for node := range nodes.All {
		all = append(all, detector.New(node))
		all[node].Start(times, nodes, members.Nodes(c.Voters()))
	}
	for range 4 * times.Timeout {
		for from := range nodes.All {
			all[from].Tick(nodes, true)
			report := &wire.Heartbeat{}
			if fitness.In(c.Slow, uint8(from)) {
				report.DiskTicks = uint8(times.Slow)
			}
			all[from].Verdict().Describe(report)
			for to := range nodes.All {
				deliver(&c, report, from, all[from].Verdict().Via[to], to, all[to])
			}
		}
	}
	return all
}

// deliver passes a heartbeat along the sender's route.
func deliver(
	c *fitness.Cluster,
	m *wire.Heartbeat,
	from, via, to wire.ReplicaID,
	d *detector.Detector,
) {
	linked := fitness.In(c.Near(uint8(from)), uint8(to))
	if linked {
		d.Heard(from)
	} else if via == to {
		return
	}
	d.Report(from, m)
	roundTrip := 0
	if fitness.In(c.Late[via], uint8(from)) || fitness.In(c.Late[via], uint8(to)) {
		roundTrip = times.Slow + 1
	}
	d.RoundTrip(from, roundTrip)
}

// firstDifference returns where the detectors end up with other verdicts than the model, or "". It
// compares every so many initial states.
func firstDifference(config fitness.Config, stride int) string {
	config.Disks = true
	initial := config.Initial()
	for i := 0; i < len(initial); i += stride {
		c := fitness.Cluster{Config: config, State: initial[i]}
		for _, a := range config.Actions() {
			c.State, _ = c.Step(a)
		}
		for node, d := range runDetectors(c) {
			o, v := uint8(node), d.Verdict()
			candidates, _ := v.Candidates(members.Nodes(c.Voters()))
			got := fmt.Sprintf("%b", []members.Nodes{v.Up, v.Unfit, v.Blames, v.Unstable, candidates})
			want := fmt.Sprintf("%b",
				[]uint8{c.Up(o), c.Unfit(o), c.Blames[o], c.Unstable(o), c.Candidates(o)})
			if got != want {
				return fmt.Sprintf("node %d in %+v: up, unfit, blames, unstable and candidates are %s, "+
					"expected %s", o, c, got, want)
			}
		}
	}
	return ""
}

// The strides are primes, so that a sample meets each choice of slow disks.
func TestTheDetectorSettlesOnTheVerdictsOfTheModel(t *testing.T) {
	t.Parallel()
	stride := longtest.Size(1, 13)
	assert.Empty(t, firstDifference(fitness.Config{N: 3, Delays: true}, 1))
	assert.Empty(t, firstDifference(fitness.Config{N: 4, Delays: true}, stride))
	assert.Empty(t, firstDifference(fitness.Config{N: 4, Learners: 1, Delays: true}, stride))
	assert.Empty(t, firstDifference(fitness.Config{N: 5}, 3*stride))
	assert.Empty(t, firstDifference(fitness.Config{N: 5, Learners: 2}, 3*stride))
}

// The negative control.
func TestTheDetectorDiffersFromEachMutant(t *testing.T) {
	t.Parallel()
	for _, bug := range fitness.Bugs() {
		config := fitness.Config{N: 4, Delays: true, Bugs: []fitness.Bug{bug}}
		if bug == "learners_count" {
			config.Learners = 1
		}
		assert.NotEmpty(t, firstDifference(config, 3), bug)
	}
}
