package bench

import (
	"context"
	"math/rand/v2"
	"runtime"
	"strconv"

	"github.com/viewstamp/viewstamp/internal/check"
	"github.com/viewstamp/viewstamp/internal/util/cpu"
	"github.com/viewstamp/viewstamp/internal/verdict/runner"
	lin "github.com/viewstamp/viewstamp/linearizability"
)

// The shape of Jepsen's classic test of etcd: short histories of one register with five values, in
// which about one write or swap in four times out.
const (
	timeoutsHistories, timeoutsOperations = 20, 80
	timeoutsValues, timeoutsOneIn         = 5, 4
	// timeoutsOverlap is the most operations that one completed operation spans.
	timeoutsOverlap = 5
)

// benchTimeouts measures the verdicts of faulty histories of that shape. Its ratio compares them
// with Porcupine's search.
func benchTimeouts(histories, operations int) runner.Job {
	return measureJob("lin", "lin-timeouts-ratio", func(ctx context.Context, c *runner.Check) error {
		random := rand.New(rand.NewPCG(benchSeed, 0))
		seconds := map[bool]float64{} // By whether Porcupine searches.
		for range histories {
			h := historyWithTimeouts(random, operations)
			for _, searches := range []bool{false, true} {
				runtime.GC()
				begin := cpu.Seconds()
				report, err := lin.Check(ctx, h, lin.CheckOptions{SkipWitness: true, SearchAlways: searches})
				seconds[searches] += cpu.Seconds() - begin
				switch {
				case err != nil:
					return err
				case report.Verdict == lin.Undecided:
					c.Status, c.Reason = runner.Undecided, runner.OneLine(report.Summary())
					return nil
				case report.Verdict != lin.Violation:
					c.Fail("verdict %v, expected %v", report.Verdict, lin.Violation)
					return nil
				}
			}
		}
		all := histories * operations
		c.Figures[runner.FigureOperations] = float64(all)
		c.Figures[FigureOperationsPerCPUSecond] = perSecond(all, seconds[false])
		c.Figures[FigurePorcupinePerCPUSecond] = perSecond(all, seconds[true])
		if seconds[false] > 0 {
			c.Figures[check.FigureRatio] = seconds[true] / seconds[false]
		}
		return nil
	})
}

// historyWithTimeouts returns random reads, writes and swaps of a register, and then a fault. Each
// takes effect at its call, except for half of those that time out. The last reads alternate
// between two values more often than the pending operations can explain.
func historyWithTimeouts(random *rand.Rand, operations int) *lin.History {
	h := &lin.History{Model: lin.Register, Unit: lin.Steps}
	value := func() lin.Value { return lin.Text(strconv.Itoa(random.IntN(timeoutsValues))) }
	add := func(o lin.Operation, duration int64) {
		o.Client = len(h.Operations)
		o.Call = int64(o.Client)
		if o.Open {
			o.Output = lin.Output{}
		} else {
			o.Return = o.Call + duration
		}
		h.Operations = append(h.Operations, o)
	}
	var held lin.Value
	pending := 0
	for i := range operations {
		o, next := lin.Operation{Kind: lin.Read, Output: lin.Output{Value: held}}, held
		switch random.IntN(3) {
		case 0:
			next = value()
			o = lin.Operation{Kind: lin.Write, Input: lin.Input{Value: next}}
		case 1:
			o = lin.Operation{Kind: lin.CAS, Input: lin.Input{From: value(), To: value()}}
			o.Output.OK = held == o.Input.From
			if o.Output.OK {
				next = o.Input.To
			}
		}
		o.Open = o.Kind != lin.Read && random.IntN(timeoutsOneIn) == 0
		if o.Open {
			pending++
		}
		if !o.Open || random.IntN(2) == 0 {
			held = next
		}
		add(o, min(random.Int64N(timeoutsOverlap), int64(operations-1-i)))
	}
	for i := range pending + 2 {
		add(lin.Operation{Kind: lin.Read, Output: lin.Output{Value: lin.Text(strconv.Itoa(i % 2))}}, 0)
	}
	return h
}
