package bench

import (
	"context"

	"github.com/viewstamp/viewstamp/internal/sim"
	"github.com/viewstamp/viewstamp/internal/sim/nodes"
	"github.com/viewstamp/viewstamp/internal/sim/seeds"
	"github.com/viewstamp/viewstamp/internal/util/cpu"
	"github.com/viewstamp/viewstamp/internal/verdict/runner"
)

// Figures of benchmarks of the simulators.
const (
	// FigureTicksPerCPUSecond is how many ticks of virtual time pass in a second of CPU time.
	FigureTicksPerCPUSecond = "ticks_per_cpu_second"
	// FigureCommittedPerCPUSecond is how many requests are committed in one, FigureOpsPerCPUSecond
	// how many ops of the logs: several requests may share an op.
	FigureCommittedPerCPUSecond = "committed_per_cpu_second"
	FigureOpsPerCPUSecond       = "ops_per_cpu_second"
	// FigureChecksLeftOut is how many of the checks of a swarm the runs do without.
	FigureChecksLeftOut = "checks_left_out"
)

// The goals, in committed requests per second of CPU time.
const (
	benchCalmGoal  = 100_000
	benchSwarmGoal = 10_000
)

const (
	// benchSimSeeds is how many seeds of each simulator run in swarm mode, from 1 on, benchCalmSeeds
	// without faults.
	benchSimSeeds, benchCalmSeeds = 200, 4
	benchCalmTicks                = 4000
)

// Sim are the jobs that measure the simulators, of cores alone and of whole nodes: at three
// replicas without faults, nodes without reads too and once with the cheapest machine, and in swarm
// mode. The seeds are always the same. A run that fails, fails the job; the figures say whether the
// goal is met. They need the machine to themselves.
func Sim() []runner.Job {
	return []runner.Job{
		benchCores("sim-cores", benchCalmGoal, benchCalmSeeds, sim.Options{
			Replicas: 3, Clients: 64, Faults: sim.FaultsNone, Ticks: benchCalmTicks,
		}),
		benchCores("sim-cores-swarm", benchSwarmGoal, benchSimSeeds,
			sim.Options{Faults: sim.FaultsSwarm}),
		benchNodes("sim-nodes", benchCalmGoal, benchCalmSeeds, nodes.Options{
			Replicas: 3, Groups: 2, Clients: 256, Calm: true, Writes: true, Ticks: benchCalmTicks,
		}),
		benchNodes("sim-nodes-register", benchCalmGoal, benchCalmSeeds, nodes.Options{
			Replicas: 3, Groups: 1, Clients: 256, Calm: true, Writes: true, Ticks: benchCalmTicks,
			Workload: "register",
		}),
		benchNodes("sim-nodes-swarm", benchSwarmGoal, benchSimSeeds, nodes.Options{}),
	}
}

// benchSimJob measures a swarm. requests names its figure that counts the clients' requests.
func benchSimJob(
	name string, goal float64, requests string, leftOut int,
	run func(context.Context) (*seeds.Swarm, error),
) runner.Job {
	return measureJob("sim", name, func(ctx context.Context, c *runner.Check) error {
		before := cpu.Seconds()
		r, err := run(ctx)
		took := cpu.Seconds() - before
		if err != nil {
			return err
		}
		if len(r.Failures) > 0 {
			c.Fail("seed %d: %s", r.Failures[0].Seed, r.Failures[0].Failure)
		}
		c.Figures = runner.Figures{
			runner.FigureTicks:          float64(r.Figures["ticks"]),
			runner.FigureOperations:     float64(r.Figures[requests]),
			FigureTicksPerCPUSecond:     perSecond(r.Figures["ticks"], took),
			FigureCommittedPerCPUSecond: perSecond(r.Figures[requests], took),
			FigureOpsPerCPUSecond:       perSecond(r.Figures["committed"], took),
			FigureChecksLeftOut:         float64(leftOut),
		}
		addGoal(c.Figures, FigureCommittedPerCPUSecond, goal)
		return nil
	})
}

func benchCores(name string, goal float64, n uint64, o sim.Options) runner.Job {
	run := func(ctx context.Context) (*seeds.Swarm, error) { return sim.Swarm(ctx, 1, n, o, nil) }
	return benchSimJob(name, goal, "operations", 0, run)
}

func benchNodes(name string, goal float64, n uint64, o nodes.Options) runner.Job {
	run := func(ctx context.Context) (*seeds.Swarm, error) { return nodes.Swarm(ctx, 1, n, o, nil) }
	return benchSimJob(name, goal, "requests", len(o.LeavesOut()), run)
}
