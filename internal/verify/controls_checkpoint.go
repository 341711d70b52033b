package verify

import (
	"cmp"
	"context"
	"slices"

	"github.com/viewstamp/viewstamp/internal/judge/tamper"
	"github.com/viewstamp/viewstamp/internal/sim"
	"github.com/viewstamp/viewstamp/internal/verdict/runner"
	"github.com/viewstamp/viewstamp/traces"
	"github.com/viewstamp/viewstamp/traces/conform"
)

// checkpointOptions are those of a run in which replicas take, hand over and install checkpoints.
func checkpointOptions(seed uint64) sim.Options {
	return sim.Options{
		Seed: seed, Ticks: recordTicks, Replicas: vsrReplicas, Faults: sim.FaultsSwarm,
	}
}

// checkpointSeeds bounds the runs that are recorded until each change was made: an installed
// checkpoint is rare.
const checkpointSeeds = 400

// controlCheckpoints makes each of the changes in recorded runs with checkpoints, each times.
// The model must reject each at its line.
func controlCheckpoints(changes []tamper.Change, each int) runner.Job {
	return planJob(
		"controls/checkpoint",
		runner.EngineConform,
		func(ctx context.Context, c *runner.Check) error {
			made := make([]int, len(changes))
			var err error
			short := func(n int) bool { return n < each }
			for seed := uint64(1); seed <= checkpointSeeds && c.Status == "" && err == nil &&
				slices.ContainsFunc(made, short); seed++ {
				t, _, recordErr := Record(checkpointOptions(seed))
				if recordErr != nil {
					c.Fail("record a run of seed %d: %v", seed, recordErr)
					break
				}
				spoilCheckpoints(c, t, changes, made, each)
				err = ctx.Err()
			}
			for i, n := range made {
				if c.Status == "" && err == nil && n < each {
					c.FailVacuous(changes[i].Action + " in a recorded run suitable for an injected " +
						"violation")
				}
			}
			c.Status = cmp.Or(c.Status, runner.Passed)
			return err
		},
	)
}

// spoilCheckpoints makes the changes that one trace has an event for, once each. It takes the
// first event that fits in the first trace, the last in the last, and others between.
func spoilCheckpoints(
	c *runner.Check, t *traces.Trace, changes []tamper.Change, made []int, each int,
) {
	if report, err := conform.Trace(t); err != nil || !report.Passed() {
		return // That is for the check of recorded traces to say.
	}
	used := false
	for i, change := range changes {
		var fitting []int
		for at, e := range t.Events {
			if e.Stutter && e.Action == change.Action {
				fitting = append(fitting, at)
			}
		}
		if len(fitting) == 0 || made[i] == each {
			continue
		}
		at := fitting[made[i]*(len(fitting)-1)/max(each-1, 1)]
		made[i]++
		used = true
		if !mustReject(c, t, tamper.ChangeEvent(t, at, change)) {
			return
		}
	}
	if used {
		c.Figures[runner.FigureTraces]++
	}
}
