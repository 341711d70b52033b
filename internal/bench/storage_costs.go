package bench

import (
	"context"
	"time"

	"go.uber.org/multierr"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/verdict/runner"
)

const (
	// costAppends is how many prepares are counted, CostBodyBytes the body for which the bound is.
	costAppends, CostBodyBytes = 100, 4096
	// writtenPerByteMax bounds the bytes that the log writes for each byte of a prepare.
	writtenPerByteMax = 1.3
)

// StorageCosts is the job that judges those figures of [WAL] which no clock decides, and so
// no busy machine: flushes per batch and bytes written. One appender is the worst case.
func StorageCosts(bytes int) runner.Job {
	job := runner.Job{Name: "storage/costs", Engine: runner.EngineGo, Reproduce: "viewstamp bench wal"}
	job.Run = func(ctx context.Context) []runner.Check {
		figures, err := countCosts(ctx, bytes)
		if err != nil {
			return []runner.Check{runner.Errored(job.Name, job.Engine, job.Reproduce, err)}
		}
		c := runner.Done(job.Name, job.Engine, figures, job.Reproduce)
		switch flushes, written := figures["flushes_per_batch"], figures["written_per_byte"]; {
		case flushes != 1:
			c.Fail("%.2f syncs per batch, expected 1", flushes)
		case written < 1 || written > writtenPerByteMax:
			c.Fail("%.2f bytes written per byte, expected 1 to %.1f", written, writtenPerByteMax)
		}
		return []runner.Check{c}
	}
	return job
}

func countCosts(ctx context.Context, bytes int) (_ runner.Figures, err error) {
	b, err := newWALBench("", 1, bytes)
	if err != nil {
		return nil, err
	}
	defer multierr.AppendInvoke(&err, multierr.Close(b))
	b.disk.written.Store(0)
	took := make([]time.Duration, costAppends)
	for i := range took {
		took[i], err = b.append(0, wire.Op(i+1))
		if err := multierr.Combine(err, ctx.Err()); err != nil {
			return nil, err
		}
	}
	figures := b.figures(took)
	delete(figures, "us_p50")
	delete(figures, "us_p99")
	return figures, nil
}
