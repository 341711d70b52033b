package bench

import (
	"bytes"
	"context"
	"errors"
	"io"
	"runtime"

	"github.com/viewstamp/viewstamp/internal/runtime/record"
	"github.com/viewstamp/viewstamp/internal/sim"
	"github.com/viewstamp/viewstamp/internal/spec"
	"github.com/viewstamp/viewstamp/internal/util/cpu"
	"github.com/viewstamp/viewstamp/internal/verdict/runner"
	"github.com/viewstamp/viewstamp/traces"
	"github.com/viewstamp/viewstamp/traces/conform"
)

const (
	// FigureEventsPerCPUSecond is how many events are explained a second of CPU time, from
	// the text of a trace to the verdict.
	FigureEventsPerCPUSecond = "events_per_cpu_second"
	// FigureCheckerKiB is what a checker holds at the end of a trace, in KiB.
	FigureCheckerKiB = "checker_kib"
)

// Conform returns the jobs that measure trace validation on recorded runs: without faults and
// with heavy faults, each also at ten times the length.
func Conform() []runner.Job {
	const ticks, long = 4_000, 40_000
	return []runner.Job{
		benchConform("none", sim.Options{Seed: 7, Ticks: ticks, Faults: sim.FaultsNone}),
		benchConform("none-long", sim.Options{Seed: 7, Ticks: long, Faults: sim.FaultsNone}),
		benchConform("heavy", sim.Options{Seed: 7, Ticks: ticks, Faults: sim.FaultsHeavy}),
		benchConform("heavy-long", sim.Options{Seed: 7, Ticks: long, Faults: sim.FaultsHeavy}),
	}
}

func benchConform(what string, options sim.Options) runner.Job {
	return measureJob("conform", "conform-"+what, func(ctx context.Context, c *runner.Check) error {
		const replicas = 3
		text, _, err := Record(record.Header(options.Seed, replicas, spec.SHA256("VSR")), options)
		if err != nil {
			return err
		}
		return measureConform(ctx, c, text)
	})
}

// Record runs the simulator and returns its trace as a file would hold it.
func Record(header traces.Header, options sim.Options) ([]byte, *sim.Result, error) {
	var text bytes.Buffer
	writer, err := traces.NewWriter(&text, header)
	if err != nil {
		return nil, nil, err
	}
	options.Trace = record.New(writer, record.Options{})
	result, err := sim.Run(options)
	if err == nil {
		err = writer.Flush()
	}
	return text.Bytes(), result, err
}

// measureConform checks a trace some times and takes the best.
func measureConform(ctx context.Context, c *runner.Check, text []byte) error {
	const rounds = 3
	best := 0.0
	for range rounds {
		if ctx.Err() != nil {
			return ctx.Err()
		}
		held := heapBytes()
		begin := cpu.Seconds()
		checker, err := explain(text)
		took := cpu.Seconds() - begin
		if err != nil {
			return err
		}
		report := checker.Report()
		if !report.Passed() {
			c.Fail("%s", report.Mismatch)
			return nil
		}
		best = max(best, perSecond(report.Events, took))
		c.Figures[runner.FigureEvents] = float64(report.Events)
		c.Figures[FigureCheckerKiB] = float64(max(heapBytes()-held, 0) / 1024)
		runtime.KeepAlive(checker)
	}
	c.Figures[FigureEventsPerCPUSecond] = best
	return nil
}

// heapBytes is what is alive.
func heapBytes() int64 {
	runtime.GC()
	var memory runtime.MemStats
	runtime.ReadMemStats(&memory)
	return int64(memory.HeapAlloc)
}

// explain reads a trace and hands each event to a checker.
func explain(text []byte) (*conform.Checker, error) {
	reader, err := traces.NewReader(bytes.NewReader(text), "run.jsonl")
	if err != nil {
		return nil, err
	}
	checker, err := conform.New(reader.Header(), "run.jsonl")
	if err != nil {
		return nil, err
	}
	for {
		e, err := reader.Next()
		switch {
		case errors.Is(err, io.EOF):
			return checker, nil
		case err != nil:
			return nil, err
		case checker.Add(e) != nil:
			return checker, nil
		}
	}
}
