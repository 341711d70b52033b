package verify

import (
	"bytes"
	"context"
	"fmt"

	"go.uber.org/multierr"

	"github.com/viewstamp/viewstamp/internal/bench"
	"github.com/viewstamp/viewstamp/internal/runtime/record"
	"github.com/viewstamp/viewstamp/internal/sim"
	"github.com/viewstamp/viewstamp/internal/spec"
	"github.com/viewstamp/viewstamp/internal/verdict/runner"
	"github.com/viewstamp/viewstamp/traces"
)

// recordTicks is the length of a recorded run's phase with faults: enough for some
// view changes, short enough that a thousand runs take seconds.
const recordTicks = 1200

// levels are the fault levels that recorded runs go through in turn.
var levels = []sim.Faults{sim.FaultsNone, sim.FaultsLight, sim.FaultsHeavy, sim.FaultsSwarm}

// recordOptions are the options of recorded run number seed.
func recordOptions(seed uint64) sim.Options {
	options := sim.Options{
		Seed: seed, Ticks: recordTicks, Replicas: vsrReplicas, Faults: levels[seed%uint64(len(levels))],
		NoCheckpoints: true, // TLC's module has none.
	}
	if options.Faults == sim.FaultsNone {
		options.Ticks = recordTicks / 4 // Without faults a tick has several times the events.
	}
	return options
}

// vsrReplicas is the only number of replicas that the model has.
const vsrReplicas = 3

// Record runs the simulator and returns what happened as a trace of version 1, for the checkers of
// VSR.tla. The trace goes through the text of its format on the way, as one from a file does.
//
// Errors: options out of range, a trace that cannot be written or read.
func Record(options sim.Options) (*traces.Trace, *sim.Result, error) {
	text, result, err := bench.Record(basicHeader(options), options)
	if err != nil {
		return nil, nil, err
	}
	reader, err := traces.NewReader(bytes.NewReader(text), "")
	if err != nil {
		return nil, result, err
	}
	t, cut, err := readEvents(reader, "")
	if cut != nil {
		err = cut
	}
	return t, result, err
}

// basicHeader is the header of a trace that [Record] makes.
func basicHeader(options sim.Options) traces.Header {
	header := record.Header(options.Seed, max(options.Replicas, vsrReplicas), spec.SHA256("VSR"))
	header.Commit, header.EarlyPrepare = runner.Revision(), options.EarlyPrepare()
	header.Checkpoints = options.Faults == sim.FaultsSwarm && !options.NoCheckpoints
	return header
}

// Conform is the job that records runs of the simulator, of the seeds from from to to
// and at all levels of faults in turn, and asks whether the model explains each.
func Conform(from, to uint64) runner.Job {
	name, reproduce := "conform/recorded", reproduceConform(from)
	return runner.NewJob(
		name,
		runner.EngineConform,
		reproduce,
		func(ctx context.Context, c *runner.Check) error {
			sum := newTally()
			var err error
			for seed := from; seed <= to && err == nil; seed++ {
				sum.add(conformSeed(seed))
				err = ctx.Err()
			}
			sum.into(c, "recorded traces")
			return err
		},
	)
}

// conformSeed records one run and checks it.
func conformSeed(seed uint64) runner.Check {
	name := fmt.Sprintf("run of seed %d", seed)
	c, result, err := conformRun(conformOptions(seed))
	if err != nil {
		return runner.Errored(name, runner.EngineConform, reproduceConform(seed), err)
	}
	c.Name, c.Reproduce = name, reproduceConform(seed)
	c.Figures[runner.FigureOperations] = float64(result.Operations)
	c.Figures[runner.FigureTicks] = float64(result.Ticks)
	if c.Status == runner.Passed && !result.Passed {
		c.Fail("the run itself failed: %s", result.Failure)
	}
	return c
}

// conformRun writes the trace of a run, and validates its text as that of a file.
func conformRun(options sim.Options) (runner.Check, *sim.Result, error) {
	var text bytes.Buffer
	writer, err := traces.NewWriter(&text, CoresHeader(options))
	if err != nil {
		return runner.Check{}, nil, err
	}
	result, _, err := RunCores(options, writer)
	if err = multierr.Append(err, writer.Flush()); err != nil {
		return runner.Check{}, nil, err
	}
	reader, err := traces.NewReader(&text, "")
	if err != nil {
		return runner.Check{}, nil, err
	}
	c, err := ConformReader(reader, "")
	return c, result, err
}

// conformOptions are those of a run that the Go model explains: every eighth has checkpoints.
func conformOptions(seed uint64) sim.Options {
	options := recordOptions(seed)
	options.NoCheckpoints = seed%8 != 7
	return options
}

func reproduceConform(seed uint64) string {
	o := conformOptions(seed)
	more := ""
	if o.NoCheckpoints && o.Faults == sim.FaultsSwarm {
		more = " --checkpoints=false"
	}
	return fmt.Sprintf("viewstamp sim run --seed %d --ticks %d --faults %s%s --trace run.jsonl && "+
		"viewstamp trace conform run.jsonl", o.Seed, o.Ticks, o.Faults, more)
}
