package bench

import (
	"bufio"
	"cmp"
	"context"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"runtime/debug"
	"slices"

	"go.uber.org/multierr"

	"github.com/viewstamp/viewstamp/internal/util/cpu"
	"github.com/viewstamp/viewstamp/internal/verdict/runner"
	lin "github.com/viewstamp/viewstamp/linearizability"
)

// FigureReadingShare is the part of the CPU time that reading the file takes.
const FigureReadingShare = "reading_share"

// benchFile measures reading and checking a register history, as "viewstamp lin check" does.
func benchFile(format lin.Format, operations int) runner.Job {
	name := "lin-" + string(format)
	return measureJob("lin", name, func(ctx context.Context, c *runner.Check) (err error) {
		dir, err := os.MkdirTemp("", "viewstamp-bench-")
		if err != nil {
			return fmt.Errorf("make a folder for the history: %w", err)
		}
		defer func() { err = multierr.Append(err, os.RemoveAll(dir)) }()
		path, write := filepath.Join(dir, "history"), lin.WriteFile
		if format == lin.FormatJepsenEDN {
			write = writeEDN
		}
		h, err := benchHistory(lin.Register, operations, longLinClients)
		if err == nil {
			err = write(path, h)
		}
		if err != nil {
			return err
		}
		debug.FreeOSMemory()
		begin := cpu.Seconds()
		source, err := lin.Load(ctx, path, lin.LoadOptions{})
		if err != nil {
			return err
		}
		reading := cpu.Seconds() - begin
		checking, err := decides(ctx, c, source.History, lin.CheckOptions{})
		c.Figures[runner.FigureOperations] = float64(len(source.History.Operations))
		c.Figures[FigureOperationsPerCPUSecond] = perSecond(operations, reading+checking)
		c.Figures[FigureReadingShare] = math.Round(100*reading/max(reading+checking, 1e-9)) / 100
		return err
	})
}

// writeEDN writes a history of reads and writes as Jepsen's history.edn.
func writeEDN(path string, h *lin.History) (err error) {
	type entry struct {
		time      int64
		completes int
		operation *lin.Operation
	}
	var entries []entry
	for i := range h.Operations {
		o := &h.Operations[i]
		if entries = append(entries, entry{o.Call, 0, o}); !o.Open {
			entries = append(entries, entry{o.Return, 1, o})
		}
	}
	slices.SortStableFunc(entries, func(a, b entry) int {
		return cmp.Or(cmp.Compare(a.time, b.time), cmp.Compare(a.completes, b.completes))
	})
	file, err := os.Create(path)
	if err != nil {
		return fmt.Errorf("write history: %w", err)
	}
	defer multierr.AppendInvoke(&err, multierr.Close(file))
	to := bufio.NewWriter(file)
	for i, e := range entries {
		outcome, value, text := "invoke", e.operation.Input.Value, "nil"
		if e.completes == 1 {
			outcome, value = "ok", cmp.Or(value, e.operation.Output.Value)
		}
		if e.completes == 1 && e.operation.Output.Unknown {
			outcome = "fail"
		}
		if value.Present {
			text = value.String()
		}
		fmt.Fprintf(to, "{:index %d, :time %d, :type :%s, :process %d, :f :%s, :value %s}\n",
			i, e.time, outcome, e.operation.Client, e.operation.Kind, text)
	}
	return to.Flush()
}
