package bench

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"runtime"

	"go.uber.org/multierr"

	"github.com/viewstamp/viewstamp/internal/check"
	"github.com/viewstamp/viewstamp/internal/judge/histgen"
	"github.com/viewstamp/viewstamp/internal/util/cpu"
	"github.com/viewstamp/viewstamp/internal/verdict/runner"
	lin "github.com/viewstamp/viewstamp/linearizability"
)

// staleLin is the size of the history with a stale read.
const staleLin = 100_000

// benchStaleRead measures all that "viewstamp lin check" does for a register history with a stale
// read: reading, verdict, witness and notes. Its ratio compares that with a history that passes.
func benchStaleRead(operations int) runner.Job {
	return measureJob("lin", "lin-stale-read", func(ctx context.Context, c *runner.Check) error {
		passing, err := costOfFile(ctx, c, operations, histgen.PlantNone, lin.Linearizable)
		if err != nil {
			return err
		}
		failing, err := costOfFile(ctx, c, operations, histgen.PlantStaleRead, lin.Violation)
		c.Figures[runner.FigureOperations] = float64(operations)
		c.Figures[FigureOperationsPerCPUSecond] = perSecond(operations, failing)
		if passing > 0 {
			c.Figures[check.FigureRatio] = failing / passing
		}
		return err
	})
}

// costOfFile returns the CPU time for a generated file. It fails c unless the verdict is want.
func costOfFile(
	ctx context.Context, c *runner.Check, operations int, plant histgen.Plant, want lin.Verdict,
) (seconds float64, err error) {
	dir, err := os.MkdirTemp("", "viewstamp-bench-")
	if err != nil {
		return 0, fmt.Errorf("make a folder for the history: %w", err)
	}
	defer func() { err = multierr.Append(err, os.RemoveAll(dir)) }()
	path := filepath.Join(dir, "history")
	h, err := histgen.Generate(histgen.Options{
		Seed: benchSeed, Model: lin.Register, Operations: operations, Clients: longLinClients, Keys: 1,
		UnknownShare: unknownShare, PlainWrites: true, Plant: plant,
	})
	if err == nil {
		err = writeEDN(path, h)
	}
	if err != nil {
		return 0, err
	}
	runtime.GC()
	begin := cpu.Seconds()
	source, err := lin.Load(ctx, path, lin.LoadOptions{})
	if err != nil {
		return 0, err
	}
	result, err := source.Check(ctx, lin.CheckOptions{})
	if err == nil && result.Verdict != want {
		c.Fail("verdict %v, expected %v", result.Verdict, want)
	}
	return cpu.Seconds() - begin, err
}
