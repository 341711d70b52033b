package main

import (
	"github.com/viewstamp/viewstamp/internal/sim"
	whole "github.com/viewstamp/viewstamp/internal/sim/nodes"
	"github.com/viewstamp/viewstamp/internal/sim/seeds"
	"github.com/viewstamp/viewstamp/internal/verdict/coverage"
	"github.com/viewstamp/viewstamp/internal/verify/mutants"
	"github.com/viewstamp/viewstamp/traces"
	"github.com/viewstamp/viewstamp/traces/conform"
)

// coreTurnSeeds is how many seeds of cores cost about as much as one of nodes.
const coreTurnSeeds = 25

// cores is the simulator of real cores on disks that keep what they are told.
func cores() simulator {
	return coresWith(mutants.SimulatorCores, sim.Options{Faults: sim.FaultsSwarm})
}

// wipes is the simulator of cores, in which one replica loses its disk.
func wipes() simulator {
	return byTurns(mutants.SimulatorWipes, sim.Options{Faults: sim.FaultsSwarm, Wipe: true})
}

// rare is the simulator of cores with what is rare.
func rare() simulator {
	return byTurns(mutants.SimulatorRare, sim.Options{Faults: sim.FaultsSwarm, Rare: true})
}

// byTurns is a simulator of groups of three, for even seeds, and of five. What all together should
// have seen, cores has.
func byTurns(name string, o sim.Options) simulator {
	o.Replicas = 3
	three := coresWith(name, o)
	o.Replicas = 5
	five := coresWith(name, o)
	return simulator{
		name: name, turnSeeds: coreTurnSeeds,
		run: func(seed uint64) string {
			if seed%2 == 0 {
				return three.run(seed)
			}
			return five.run(seed)
		},
		missing: func() []string { return nil },
	}
}

func coresWith(name string, o sim.Options) simulator {
	return counting(name, coreTurnSeeds, sim.NewCoverage(), func(seed uint64) (*sim.Result, error) {
		o.Seed = seed
		return sim.Run(o)
	})
}

// nodes is the simulator of whole processes on disks that fail.
func nodes() simulator {
	return counting(mutants.SimulatorNodes, 1, whole.NewCoverage(true, coverageSeeds),
		func(seed uint64) (*whole.Result, error) {
			return whole.Run(whole.Options{Seed: seed, Judge: judge})
		})
}

// judge holds what processes do against the model.
func judge(h traces.Header) (whole.Judge, error) {
	c, err := conform.New(h, "")
	if err != nil {
		return nil, err
	}
	return c.Judge, nil
}

// counting is a simulator that counts what seeds that pass have seen.
func counting[R interface{ Outcome() seeds.Outcome }](
	name string, turnSeeds uint64, seen coverage.Table, run func(seed uint64) (R, error),
) simulator {
	return simulator{
		name: name, turnSeeds: turnSeeds,
		run: func(seed uint64) string {
			result, err := run(seed)
			if err != nil {
				return err.Error()
			}
			outcome := result.Outcome()
			if outcome.Failure == "" {
				seen.Add(outcome.Seen)
			}
			return outcome.Failure
		},
		missing: seen.Missing,
	}
}
