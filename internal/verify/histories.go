package verify

import (
	"context"
	"fmt"
	"math/rand/v2"
	"time"

	"github.com/viewstamp/viewstamp/internal/judge/histgen"
	"github.com/viewstamp/viewstamp/internal/judge/porcupinesuite"
	"github.com/viewstamp/viewstamp/internal/verdict/runner"
	lin "github.com/viewstamp/viewstamp/linearizability"
)

// historyStepsMax bounds the search of one generated history, so that its verdict is
// the same on every machine.
const historyStepsMax = 5_000_000

// plantShare: every so manieth generated history has a planted violation.
const plantShare = 4

// GeneratedHistories is the job that checks histories whose verdict is known because
// they were made so: of both models, of many sizes, every fourth with a violation.
func GeneratedHistories(count uint64) runner.Job {
	return historiesJob("lin/generated", func(ctx context.Context, c *runner.Check) {
		planted := histgen.PlantsOf(lin.Register)
		for seed := uint64(1); seed <= count && ctx.Err() == nil; seed++ {
			plant := histgen.PlantNone
			if seed%plantShare == 0 {
				plant = planted[seed/plantShare%uint64(len(planted))]
			}
			checkGenerated(ctx, c, generatedOptions(seed, plant))
		}
	})
}

// modelOperations is the size of a history of each model: what a search bears of the models
// whose steps cost most, and what fits a witness that is worth reading.
const modelOperations = 40

// ModelHistories is the job that checks small histories of every model, with nothing planted
// and with each violation that the generator can plant there: so many of each.
func ModelHistories(count uint64) runner.Job {
	return historiesJob("lin/models", func(ctx context.Context, c *runner.Check) {
		for _, model := range histgen.Models() {
			for _, plant := range append([]histgen.Plant{histgen.PlantNone}, histgen.PlantsOf(model)...) {
				for seed := uint64(1); seed <= count && ctx.Err() == nil; seed++ {
					checkGenerated(ctx, c, histgen.Options{
						Seed: seed, Model: model, Operations: modelOperations, Clients: 4, Keys: 2,
						UnknownShare: 0.02, Plant: plant,
					})
				}
			}
		}
	})
}

// longOperations is the size of a long history.
const longOperations = 100_000

// LongHistories is the job that checks histories of 64 clients that no search decides:
// registers by their zones and partitions by the sweep, with nothing planted and with
// each violation that the generator can plant.
func LongHistories() runner.Job {
	return historiesJob("lin/long", func(ctx context.Context, c *runner.Check) {
		for seed, model := range []lin.Model{lin.Register, lin.Partition} {
			for _, plant := range append([]histgen.Plant{histgen.PlantNone}, histgen.PlantsOf(model)...) {
				if ctx.Err() != nil {
					break
				}
				checkGenerated(ctx, c, histgen.Options{
					Seed: uint64(seed), Model: model, Operations: longOperations, Clients: 64,
					Keys: 1, UnknownShare: 0.01, PlainWrites: true, Plant: plant,
				})
			}
		}
	})
}

// historiesJob returns a job whose work calls checkGenerated. It fails if work checks nothing.
func historiesJob(name string, work func(context.Context, *runner.Check)) runner.Job {
	return planJob(name, runner.EngineLin, func(ctx context.Context, c *runner.Check) error {
		work(ctx, c)
		if c.Status == "" {
			c.FailVacuous("histories")
		}
		return ctx.Err()
	})
}

// generatedOptions gives each seed another size and shape. Few clients share the keys of
// the key-value model: each order of their appends is another state, so to refute a
// history takes exponential time in their number.
func generatedOptions(seed uint64, plant histgen.Plant) histgen.Options {
	random := rand.New(rand.NewPCG(seed, 1))
	between := func(from, to int) int { return from + random.IntN(to-from+1) }
	o := histgen.Options{
		Seed: seed, Model: lin.Register, Operations: between(20, 640), Clients: between(2, 12),
		Keys: between(1, 4), UnknownShare: float64(between(0, 6)) / 100, Plant: plant,
	}
	if random.IntN(2) == 0 {
		o.Model, o.Clients = lin.KV, between(2, 4)
	}
	return o
}

// checkGenerated makes one history, checks it and adds it to c: c is passed as long as
// each verdict is the one that was built in.
func checkGenerated(ctx context.Context, c *runner.Check, o histgen.Options) {
	want := lin.Linearizable
	if o.Plant != histgen.PlantNone {
		want = lin.Violation
		c.Figures["planted"]++
	}
	h, err := histgen.Generate(o)
	var report lin.Report
	if err == nil {
		report, err = lin.Check(ctx, h, lin.CheckOptions{
			Workers: 1, StepsMax: historyStepsMax, SkipWitness: true,
		})
	}
	switch {
	case c.Status == runner.Failed || err == nil && ctx.Err() != nil:
		return
	case err != nil:
		c.Fail("history of seed %d: %v", o.Seed, err)
		return
	case report.Verdict == lin.Undecided:
		c.Status = runner.Undecided
		c.Reason = fmt.Sprintf("history of seed %d: %s", o.Seed, report.Summary())
	case report.Verdict != want:
		c.Fail("history of seed %d with injected violation %s: verdict %v, expected %v",
			o.Seed, o.Plant, report.Verdict, want)
		return
	case c.Status == "":
		c.Status = runner.Passed
	}
	c.Figures[runner.FigureHistories]++
	c.Figures[runner.FigureOperations] += float64(report.Operations)
}

// shippedLimit bounds the search of one shipped history.
const shippedLimit = 60 * time.Second

// PorcupineHistories is the job that checks the histories that ship with Porcupine,
// whose verdicts its own tests state. It is skipped where the module's files are not on
// this machine.
func PorcupineHistories() runner.Job {
	return planJob(
		"lin/porcupine",
		runner.EngineLin,
		func(ctx context.Context, c *runner.Check) error {
			dir, found := porcupinesuite.Dir()
			if !found {
				c.Status = runner.Skipped
				c.Reason = "the files of module github.com/anishathalye/porcupine were not found"
				return nil
			}
			results, err := porcupinesuite.Check(ctx, dir, shippedLimit)
			if err == nil && len(results) == 0 {
				c.FailVacuous("histories")
				return nil
			}
			c.Status = runner.Passed
			for _, r := range results {
				c.Figures[runner.FigureHistories]++
				c.Figures[runner.FigureOperations] += float64(r.Report.Operations)
				switch {
				case r.Passed() || c.Status == runner.Failed:
				case r.Report.Verdict == lin.Undecided:
					c.Status, c.Reason = runner.Undecided, r.File+": "+r.Report.Summary()
				default:
					c.Fail("%s: verdict %v, expected %v", r.File, r.Report.Verdict, r.Expected)
				}
			}
			return err
		},
	)
}

// HistoryCheck is the check of one history from a file. The detail of a violation is
// its witness.
func HistoryCheck(file string, report lin.Report) runner.Check {
	c := runner.Check{
		Name: nameOf("lin", file), Engine: runner.EngineLin, Status: runner.Passed,
		Figures: runner.Figures{
			runner.FigureHistories: 1, runner.FigureOperations: float64(report.Operations),
			"partitions": float64(len(report.Partitions)),
		},
	}
	switch report.Verdict {
	case lin.Linearizable:
	case lin.Violation:
		c.Fail("%s", report.Summary())
		c.Detail = (&lin.Result{Report: report, Source: &lin.Source{}}).Details()
	case lin.Undecided:
		c.Status, c.Reason = runner.Undecided, runner.OneLine(report.Summary())
	}
	return c
}

// HistoryInterrupted is the check of a history from a file that a signal ended.
func HistoryInterrupted(ctx context.Context, file, reproduce string) runner.Check {
	return runner.Interrupted(ctx, nameOf("lin", file), runner.EngineLin, reproduce)
}
