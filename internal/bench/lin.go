package bench

import (
	"context"
	"runtime"
	"runtime/debug"

	"github.com/viewstamp/viewstamp/internal/check"
	"github.com/viewstamp/viewstamp/internal/judge/histgen"
	"github.com/viewstamp/viewstamp/internal/util/cpu"
	"github.com/viewstamp/viewstamp/internal/verdict/runner"
	lin "github.com/viewstamp/viewstamp/linearizability"
)

// Figures of benchmarks of histories.
const (
	// FigureOperationsPerCPUSecond is how many operations are decided a second of CPU time.
	FigureOperationsPerCPUSecond = "operations_per_cpu_second"
	// FigurePorcupinePerCPUSecond is the same of a search by Porcupine.
	FigurePorcupinePerCPUSecond = "porcupine_operations_per_cpu_second"
	// FigureMemoryMiB is all memory of the process behind a check, in MiB: with the history
	// itself, and with what the check no longer needs.
	FigureMemoryMiB = "memory_mib"
)

const (
	// longLin is the size of a long history.
	longLin, longLinClients                = 1_000_000, 64
	sharedLin, sharedLinClients            = 10_000, 8
	sharedPolls, sharedPollsClients        = 300, 3
	bytesMiB                               = 1 << 20
	unknownShare                           = 0.01
	benchSeed                       uint64 = 1
)

// Lin returns the benchmarks of the linearizability checker: a million operations of 64 clients,
// 1% of them pending, from memory and from files; smaller histories both with and without
// Porcupine's search; one with a stale read; and faulty ones with few values and many timeouts. A
// job fails only on a wrong verdict.
func Lin() []runner.Job {
	return []runner.Job{
		benchLong(lin.Register), benchLong(lin.Partition),
		benchShared(lin.Register), benchShared(lin.Partition),
		benchFile(lin.FormatJepsenEDN, longLin), benchFile(lin.FormatJSONL, longLin),
		benchStaleRead(staleLin), benchTimeouts(timeoutsHistories, timeoutsOperations),
	}
}

// measureJob returns a job of "viewstamp bench ENGINE" that passes unless measure fails it.
func measureJob(
	engine, name string, measure func(context.Context, *runner.Check) error,
) runner.Job {
	reproduce := "viewstamp bench " + engine
	return runner.NewJob("bench/"+name, engine, reproduce, func(
		ctx context.Context, c *runner.Check,
	) error {
		c.Status = runner.Passed
		return measure(ctx, c)
	})
}

func benchLong(model lin.Model) runner.Job {
	return measureJob("lin", "lin-"+string(model), func(ctx context.Context, c *runner.Check) error {
		h, err := benchHistory(model, longLin, longLinClients)
		if err != nil {
			return err
		}
		debug.FreeOSMemory() // What it took to make the history is not the check's.
		cpu, err := decides(ctx, c, h, lin.CheckOptions{SkipWitness: true})
		if err != nil || c.Status != runner.Passed {
			return err
		}
		var memory runtime.MemStats
		runtime.ReadMemStats(&memory)
		taken := (memory.Sys - memory.HeapReleased) / bytesMiB
		c.Figures[runner.FigureOperations] = longLin
		c.Figures[FigureOperationsPerCPUSecond] = perSecond(longLin, cpu)
		c.Figures[FigureMemoryMiB] = float64(taken)
		return nil
	})
}

func benchShared(model lin.Model) runner.Job {
	name := "lin-" + string(model) + "-ratio"
	return measureJob("lin", name, func(ctx context.Context, c *runner.Check) error {
		size, clients := sharedLin, sharedLinClients
		if model == lin.Partition {
			size, clients = sharedPolls, sharedPollsClients
		}
		h, err := benchHistory(model, size, clients)
		if err != nil {
			return err
		}
		ours, err := decides(ctx, c, h, lin.CheckOptions{SkipWitness: true})
		if err != nil || c.Status != runner.Passed {
			return err
		}
		searched, err := decides(ctx, c, h, lin.CheckOptions{SkipWitness: true, SearchAlways: true})
		if err != nil || c.Status != runner.Passed {
			return err
		}
		c.Figures[runner.FigureOperations] = float64(size)
		c.Figures[FigureOperationsPerCPUSecond] = perSecond(size, ours)
		c.Figures[FigurePorcupinePerCPUSecond] = perSecond(size, searched)
		if ours > 0 {
			c.Figures[check.FigureRatio] = searched / ours
		}
		return nil
	})
}

func benchHistory(model lin.Model, operations, clients int) (*lin.History, error) {
	return histgen.Generate(histgen.Options{
		Seed: benchSeed, Model: model, Operations: operations, Clients: clients, Keys: 1,
		UnknownShare: unknownShare, PlainWrites: true, Plant: histgen.PlantNone,
	})
}

// decides returns the CPU time of a check, the best of some, and makes c one that has not
// passed unless the history is found linearizable, as it is.
func decides(
	ctx context.Context, c *runner.Check, h *lin.History, options lin.CheckOptions,
) (seconds float64, err error) {
	const rounds = 3
	for round := range rounds {
		runtime.GC() // What others have left is not for this one to clean.
		begin := cpu.Seconds()
		report, err := lin.Check(ctx, h, options)
		took := cpu.Seconds() - begin
		switch {
		case err != nil:
			return 0, err
		case report.Verdict == lin.Undecided:
			c.Status, c.Reason = runner.Undecided, runner.OneLine(report.Summary())
			return 0, nil
		case report.Verdict != lin.Linearizable:
			c.Fail("verdict %v, expected %v", report.Verdict, lin.Linearizable)
			return 0, nil
		}
		if round == 0 || took < seconds {
			seconds = took
		}
	}
	return seconds, nil
}

func perSecond(count int, seconds float64) float64 {
	if seconds <= 0 {
		return 0
	}
	return float64(int(float64(count) / seconds))
}
