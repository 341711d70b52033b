package lincmd

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"runtime"
	"runtime/debug"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/viewstamp/viewstamp/cmd/internal/cli"
	"github.com/viewstamp/viewstamp/internal/verdict/account"
	"github.com/viewstamp/viewstamp/internal/verdict/runner"
	"github.com/viewstamp/viewstamp/internal/verify"
	lin "github.com/viewstamp/viewstamp/linearizability"
)

// checker is one run of "viewstamp lin check".
type checker struct {
	env   *cli.Env
	flags flags
	json  bool
	load  lin.LoadOptions
	check lin.CheckOptions
	// hasDrawn says that the page of --html has been written.
	hasDrawn bool
}

// run checks the files. An unreadable file among several gets a row and does not end the run, but
// the exit status is then that of bad input.
func (c *checker) run(command *cobra.Command, files []string) (err error) {
	ctx, report := command.Context(), c.env.NewReport("lin check", c.json)
	report.Part, err = cli.PartOf(command)
	if err != nil {
		return err
	}
	if files, err = cli.Share(report.Part, files, "files"); err != nil {
		return err
	}
	report.Details = true
	var unreadable []error
	for i, file := range files {
		report.Bar.Show(file, i, len(files))
		begin := time.Now()
		row, err := c.checkFile(ctx, file)
		if err != nil && len(files) == 1 && report.Shard == nil {
			report.Bar.Clear()
			return err
		} else if err != nil {
			row, unreadable = c.undecided(file, "not checked: "+err.Error()), append(unreadable, err)
		}
		row.Seconds = time.Since(begin).Seconds()
		if report.Add(row); ctx.Err() != nil {
			break
		}
	}
	report.Total()
	verdict := report.End()
	if c.flags.html != "" && !c.hasDrawn {
		fmt.Fprintln(c.env.Stderr, "viewstamp: no history was checked, so no file was written")
	}
	if len(unreadable) == 0 {
		return verdict
	}
	return fmt.Errorf("could not read %d of %d files; the first: %w", len(unreadable), len(files),
		unreadable[0])
}

func (c *checker) checkFile(ctx context.Context, file string) (runner.Check, error) {
	limited := ctx
	if c.flags.timeout > 0 {
		var cancel context.CancelFunc
		limited, cancel = context.WithTimeout(ctx, c.flags.timeout)
		defer cancel()
	}
	// The reader and the search bound what they keep. The runtime's soft limit bounds their garbage.
	limit := min(int64(c.load.MemoryMaxBytes)+runtimeBytes, debug.SetMemoryLimit(-1))
	defer debug.SetMemoryLimit(debug.SetMemoryLimit(limit))
	var source *lin.Source
	var err error
	// A read from a pipe can block, so the limit must not wait for the reader.
	finished := runner.Within(limited, func() { source, err = lin.Load(limited, file, c.load) })
	switch {
	case ctx.Err() != nil:
		return verify.HistoryInterrupted(ctx, file, c.command(file, nil)), nil
	case !finished || errors.Is(err, context.DeadlineExceeded):
		return c.undecided(file, "undecided (out of time) while reading; raise --timeout"), nil
	case errors.Is(err, lin.ErrMemory):
		return c.undecided(file, fmt.Sprintf("undecided (out of memory): %v; raise --memory", err)), nil
	case err != nil:
		return runner.Check{}, err
	}
	if n := source.Counts; n.OK+n.Pending+n.Failed+len(n.Ignored)+len(source.Faults) == 0 {
		return runner.Check{}, &lin.FormatError{
			Path: file, Line: 1, Expected: "at least one operation", Got: "an empty history",
		}
	}
	options, held := c.check, source.Bytes()
	options.MemoryMaxBytes = c.load.MemoryMaxBytes - min(held, c.load.MemoryMaxBytes-1)
	if held > largeHistoryBytes { // By default the heap would grow to twice the history.
		runtime.GC() // The check can reuse the memory of the reader.
		defer debug.SetGCPercent(debug.SetGCPercent(largeHistoryGCPercent))
	}
	result, err := source.Check(limited, options)
	if err != nil {
		return runner.Check{}, fmt.Errorf("%s: %w", file, err)
	}
	if c.flags.html != "" {
		if err := c.draw(result); err != nil {
			return runner.Check{}, err
		}
	}
	return c.row(ctx, file, result), nil
}

func (c *checker) draw(result *lin.Result) error {
	var page bytes.Buffer
	if err := result.WriteHTML(&page); err != nil {
		return err
	}
	c.hasDrawn = true
	return c.env.WriteFile(c.flags.html, page.Bytes())
}

const (
	runtimeBytes          = 32 * bytesMiB
	largeHistoryBytes     = 128 * bytesMiB
	largeHistoryGCPercent = 20
)

func (c *checker) row(ctx context.Context, file string, result *lin.Result) runner.Check {
	row := verify.HistoryCheck(file, result.Report)
	row.Reproduce = c.command(file, result.Source)
	if result.Stop == lin.StopGuess { // To name the detected model would confirm it.
		row.Reproduce = c.command(file, nil)
	}
	if c.json {
		row.History, _ = result.MarshalJSON() // It has no errors.
	}
	row.Detail = result.Source.Describe() + "\n" + result.Details()
	if result.Source.Path != file {
		row.Detail = "read " + cli.Escape(result.Source.Path) + "\n" + row.Detail
	}
	switch {
	case row.Status == runner.Passed:
	case row.Status == runner.Undecided && ctx.Err() != nil: // A signal ended it, not a limit.
		row.Reason = verify.HistoryInterrupted(ctx, file, "").Reason + "; " + result.Progress()
	default:
		//nolint:exhaustive // The other keys have no entry.
		row.Reason = result.Explanation() + map[lin.StopReason]string{
			lin.StopTime: "; raise --timeout", lin.StopMemory: "; raise --memory",
		}[result.Stop]
	}
	if c.flags.strict {
		row.Account(unread(result))
	}
	return row
}

// unread accounts, as --strict does, for what a pass has not read.
func unread(result *lin.Result) account.Ledger {
	var l account.Ledger
	for _, part := range []struct {
		kind  string
		names []string
	}{{"field", result.UnreadFields}, {"data in", result.UnreadValues}} {
		for _, name := range part.names {
			l.Enter(part.kind, name, "").Suspect(fmt.Sprintf(
				"the model %s does not read it; remove it, or leave out --strict",
				result.Source.History.Model))
		}
	}
	l.Tighten()
	return l
}

func (c *checker) undecided(file, reason string) runner.Check {
	row := verify.HistoryCheck(file, lin.Report{Verdict: lin.Undecided})
	row.Reason, row.Reproduce = reason, c.command(file, nil)
	return row
}

// command returns the command that checks one file in the same way. source may be nil.
func (c *checker) command(file string, source *lin.Source) string {
	f := c.flags
	if source != nil {
		f.model, f.from = string(source.History.Model), string(source.Format)
	}
	words := []string{"viewstamp", "lin", "check"}
	for _, flag := range [][3]string{
		{"model", f.model, ""},
		{"from", f.from, auto},
		{"keys", f.keys, auto},
		{"initial", f.initial, ""},
		{"nil-read", f.nilRead, "empty"},
		{"failed-cas", f.failedCAS, auto},
		{"ignore", strings.Join(f.ignore, ","), ""},
		{"timeout", f.timeout.String(), timeoutDefault.String()},
		{"memory", f.memory, memoryDefault},
	} {
		if name, value, standard := flag[0], flag[1], flag[2]; cmp.Or(value, standard) != standard {
			words = append(words, "--"+name, cli.ShellWord(value))
		}
	}
	if f.strict {
		words = append(words, "--strict")
	}
	if f.initialUnknown {
		words = append(words, "--initial-unknown")
	}
	return strings.Join(append(words, cli.ShellWord(file)), " ")
}
