package verify

import (
	"context"
	"fmt"
	"math/rand/v2"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/internal/check"
	"github.com/viewstamp/viewstamp/internal/drive/refine"
	"github.com/viewstamp/viewstamp/internal/drive/replay"
	"github.com/viewstamp/viewstamp/internal/judge/histgen"
	"github.com/viewstamp/viewstamp/internal/judge/tamper"
	"github.com/viewstamp/viewstamp/internal/sim"
	"github.com/viewstamp/viewstamp/internal/sim/nodes"
	"github.com/viewstamp/viewstamp/internal/spec"
	"github.com/viewstamp/viewstamp/internal/verdict/runner"
	lin "github.com/viewstamp/viewstamp/linearizability"
	"github.com/viewstamp/viewstamp/model/explore"
	"github.com/viewstamp/viewstamp/traces"
	"github.com/viewstamp/viewstamp/traces/conform"
)

// Controls are the jobs that show that the checks can fail: recorded traces, traces of
// the model and histories are made wrong on purpose, and cores get defects.
func Controls(recorded, mutationsEach int, defectSeeds uint64) []runner.Job {
	var jobs []runner.Job
	for _, m := range tamper.Kinds {
		jobs = append(jobs, controlRecorded(m.Name, m.Mutate, recorded, mutationsEach))
	}
	return append(jobs,
		controlCheckpoints(tamper.CheckpointChanges, mutationsEach), controlReplay(), controlHistories(),
		controlDefects(defectSeeds))
}

// controlRecorded makes one kind of mutation at several places of each of some recorded
// traces. Each must be rejected, at the right line.
func controlRecorded(name string, mutate tamper.Mutator, recorded, each int) runner.Job {
	return planJob(
		"controls/"+name,
		runner.EngineConform,
		func(ctx context.Context, c *runner.Check) error {
			var err error
			for seed := uint64(1); seed <= uint64(recorded) && c.Status == "" && err == nil; seed++ {
				t, _, recordErr := Record(recordOptions(seed))
				if recordErr != nil {
					c.Fail("record a run of seed %d: %v", seed, recordErr)
					break
				}
				c.Figures[runner.FigureTraces]++
				controlTrace(c, t, mutate, rand.New(rand.NewPCG(seed, uint64(len(name)))), each)
				err = ctx.Err()
			}
			passIfCounted(c, runner.FigureRejected, "trace suitable for an injected violation")
			return err
		},
	)
}

// controlTrace mutates one trace at random places, until each mutations were made or
// no place was found ten times as often.
func controlTrace(
	c *runner.Check,
	t *traces.Trace,
	mutate tamper.Mutator,
	random *rand.Rand,
	each int,
) {
	if report, err := conform.Trace(t); err != nil || !report.Passed() {
		return // That is for the check of recorded traces to say.
	}
	made := 0
	for tries := 0; made < each && tries < 10*each; tries++ {
		m, certain := mutate(t, random.IntN(len(t.Events)), random)
		if !certain {
			c.Figures[runner.FigureEquivalent]++
			continue
		}
		made++
		if !mustReject(c, t, m) {
			return
		}
	}
}

// mustReject counts a change of a recorded trace that the model rejects, and else fails the check.
func mustReject(c *runner.Check, t *traces.Trace, m tamper.Mutation) bool {
	if reason := tamper.Rejected(m); reason != "" {
		c.Fail("recorded run of seed %d, line %d, %s: %s", t.Header.Seed, m.First, m.What, reason)
		c.Detail = c.Reason + "\n"
		return false
	}
	c.Figures[runner.FigureRejected]++
	return true
}

// controlReplay changes one field in each of some traces of the model: real cores must
// refuse that very step.
func controlReplay() runner.Job {
	return planJob(
		"controls/replay",
		runner.EngineReplay,
		func(ctx context.Context, c *runner.Check) error {
			cfg, err := spec.Lookup("ci-111")
			if err == nil {
				err = EachWalk(cfg, fullShape, 1, 2*tamper.FieldCount(), nil, func(t *traces.Trace) error {
					controlWalk(c, t)
					return ctx.Err()
				})
			}
			passIfCounted(c, runner.FigureRefused, "trace suitable for an injected violation")
			return err
		},
	)
}

func controlWalk(c *runner.Check, t *traces.Trace) {
	random := rand.New(rand.NewPCG(t.Header.Seed, 1))
	report, err := replay.Trace(t)
	if err != nil || !report.Passed {
		return // That is for the replay of walks to say.
	}
	m, _ := tamper.ChangeField(t, random.IntN(len(t.Events)), random)
	if m.Trace == nil {
		return
	}
	c.Figures[runner.FigureTraces]++
	report, err = replay.Trace(m.Trace)
	switch {
	case err != nil:
		c.Fail("walk of seed %d: %v", t.Header.Seed, err)
	case report.Refusal == nil || report.Refusal.Line != m.First:
		c.Fail("walk of seed %d, line %d, %s: not rejected at that line",
			t.Header.Seed, m.First, m.What)
	default:
		c.Figures[runner.FigureRefused]++
	}
}

// controlHistories checks histories with each of the violations that can be planted.
func controlHistories() runner.Job {
	return planJob(
		"controls/histories",
		runner.EngineLin,
		func(ctx context.Context, c *runner.Check) error {
			for _, plant := range histgen.PlantsOf(lin.Register) {
				for seed := uint64(1); seed <= plantedEach; seed++ {
					checkGenerated(ctx, c, generatedOptions(seed, plant))
				}
			}
			c.Figures[runner.FigureRejected] = c.Figures[runner.FigureHistories]
			return ctx.Err()
		},
	)
}

// plantedEach is how many histories the control makes for each kind of violation.
const plantedEach = 20

// controlDefects switches on each built-in defect of the core in turn. Some check must notice it.
func controlDefects(seedsMax uint64) runner.Job {
	return planJob(
		"controls/defects",
		runner.EngineSim,
		func(ctx context.Context, c *runner.Check) error {
			c.Status = runner.Passed
			names := vsr.DefectNames()
			c.Figures[check.FigureMutants] = float64(len(names))
			for _, name := range names {
				by, err := catchDefect(ctx, c, name, seedsMax)
				switch {
				case ctx.Err() != nil:
				case err != nil:
					c.Fail("core with defect %s: %v", name, err)
				case by == "":
					c.Fail("core with defect %s: no check noticed it", name)
				default:
					c.Figures[check.FigureMutantsCaught]++
					c.Detail += fmt.Sprintf("%-27s %s\n", name, by)
				}
			}
			return ctx.Err()
		},
	)
}

// defectBounds gives the bounds of an exhaustive search for the defects that only show after a
// disk loss, during a state transfer or within one write. Recorded runs have these never or rarely.
//
//nolint:exhaustive // The simulator finds the other defects.
var defectBounds = map[vsr.Defects]refine.Bounds{
	vsr.DefectWipedVotes:        {Replicas: 3, Views: 1, Wipes: 1},
	vsr.DefectWipedAnyView:      {Replicas: 3, Views: 1, Wipes: 1},
	vsr.DefectTransferRewinds:   {Replicas: 3, Requests: 1, Checkpoints: 1, Suffix: 1},
	vsr.DefectLoose:             {Replicas: 3, Requests: 1, Checkpoints: 1, Suffix: 1},
	vsr.DefectAnswerBeforeStore: {Replicas: 3, Requests: 1, Crashes: 1, EarlyPrepare: true},
	vsr.DefectFetchOutlivesView: {Replicas: 3, Requests: 1, Checkpoints: 1, Suffix: 1, Views: 1},
}

// catchWithRareFaults is catchDefect for a defect that needs a corrupt disk, which recorded runs
// and the search of real cores lack.
func catchWithRareFaults(
	ctx context.Context, c *runner.Check, defect vsr.Defects, seedsMax uint64,
) (by string, err error) {
	for seed := uint64(1); seed <= seedsMax && ctx.Err() == nil; seed++ {
		result, err := sim.Run(sim.Options{
			Seed: seed, Faults: sim.FaultsSwarm, Rare: true, Defects: defect,
		})
		if err != nil {
			return "", err
		}
		c.Figures[runner.FigureSeeds]++
		c.Figures[runner.FigureTicks] += float64(result.Ticks)
		if !result.Passed {
			return fmt.Sprintf("seed %d: the run fails: %s", seed, result.Failure), nil
		}
	}
	return "", nil
}

// catchWithChangesOfMembers is catchDefect for a defect of epochs, which only whole nodes have.
func catchWithChangesOfMembers(
	ctx context.Context, c *runner.Check, defect vsr.Defects, seedsMax uint64,
) (by string, err error) {
	for seed := uint64(1); seed <= seedsMax && ctx.Err() == nil; seed++ {
		result, err := nodes.Run(nodes.Options{
			Seed: seed, Ticks: 600, Replicas: 3, Groups: 2, Clients: 6, Only: []string{"member"},
			Core: defect, Judge: JudgeNodes,
		})
		if err != nil {
			return "", err
		}
		c.Figures[runner.FigureSeeds]++
		c.Figures[runner.FigureTicks] += float64(result.Ticks)
		if !result.Passed {
			return fmt.Sprintf("seed %d of whole nodes: the run fails: %s", seed, result.Failure.Kind), nil
		}
	}
	return "", nil
}

// catchDefect returns what noticed a defect first, or an empty string. It searches within
// defectBounds, or else simulates seeds until a run fails or the model rejects its trace.
func catchDefect(
	ctx context.Context, c *runner.Check, name string, seedsMax uint64,
) (by string, err error) {
	defect, err := vsr.ParseDefect(name)
	if err != nil {
		return "", err
	}
	if bounds, ok := defectBounds[defect]; ok {
		bounds.Defects = defect
		r, err := refine.Check(ctx, bounds, explore.Options{Workers: 1})
		if err != nil || r.Violation == nil {
			return "", err
		}
		return "search of real cores: " + runner.OneLine(r.Violation.Reason), nil
	}
	if defect == vsr.DefectNackFaulty {
		return catchWithRareFaults(ctx, c, defect, seedsMax)
	}
	if defect.Has(vsr.DefectLearnerAcknowledges | vsr.DefectEnterUncommitted) {
		return catchWithChangesOfMembers(ctx, c, defect, seedsMax)
	}
	for seed := uint64(1); seed <= seedsMax && ctx.Err() == nil; seed++ {
		options := recordOptions(seed)
		options.Defects = defect
		t, result, err := Record(options)
		if err != nil {
			return "", err
		}
		c.Figures[runner.FigureSeeds]++
		c.Figures[runner.FigureTicks] += float64(result.Ticks)
		if !result.Passed {
			return fmt.Sprintf("seed %d: the run fails: %s", seed, result.Failure), nil
		}
		report, err := conform.Trace(t)
		if err != nil {
			return "", err
		}
		if report.Mismatch != nil {
			return fmt.Sprintf("seed %d: the model rejects event %d", seed, report.Mismatch.Step), nil
		}
	}
	return "", nil
}
