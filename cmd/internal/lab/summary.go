//go:build linux

package main

import (
	"fmt"
	"io"
	"strings"
	"text/tabwriter"
)

type verdict string

const (
	passed verdict = "passed"
	// measured is a pass of the safety checks, where no promise covers the availability.
	measured verdict = "measured"
	// undecided is a pass of the safety checks, where a saturated machine has missed the verdict.
	undecided verdict = "UNDECIDED"
	failed    verdict = "FAILED"
	skipped   verdict = "SKIPPED"
)

// result is the outcome of one trial.
type result struct {
	Name    string
	Verdict verdict
	// Availability is nil for a scenario without a lasting fault.
	Availability *availability
	// ViewChanges sums those of all groups while the fault lasted.
	ViewChanges int
	// Busy is the share of that time in which the machine's processors worked. Near 1, a stall may be
	// the fault of the machine.
	Busy float64
	// Verified counts the acknowledged writes that were looked for at the end.
	Verified int
	// Validated counts the recorded steps that the specification allows.
	Validated int
	// Notes are further figures. Problems are the reasons for a failure or a skip.
	Notes, Problems []string
}

func (r result) reasons() string { return strings.Join(r.Problems, "; ") }

// summarize prints the table, and returns the exit status. The last line is in the form that CI
// counts.
func summarize(out io.Writer, results []result, logs string) int {
	table := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	fmt.Fprintln(table, "SCENARIO\tVERDICT\tRESUMED\tDOWN\tVIEW CHANGES\tCPU\tWRITES\tSTEPS\tNOTES")
	counts := make(map[verdict]int)
	for _, r := range results {
		counts[r.Verdict]++
		figures := "-\t-\t-\t-"
		if a := r.Availability; a != nil {
			figures = fmt.Sprintf("%.1f s\t%.1f %%\t%d\t%.0f %%", a.Resumed.Seconds(), 100*a.Down,
				r.ViewChanges, 100*r.Busy)
		}
		fmt.Fprintf(table, "%s\t%s\t%s\t%d\t%d\t%s\n", r.Name, r.Verdict, figures, r.Verified,
			r.Validated, strings.Join(r.Notes, "; "))
	}
	_ = table.Flush() // A terminal that takes no text cannot be told so.
	for _, r := range results {
		switch r.Verdict {
		case passed, measured:
		case failed:
			fmt.Fprintf(out, "failed %s: %s; logs in %s/%[1]s\n", r.Name, r.reasons(), logs)
		case undecided:
			fmt.Fprintf(out, "undecided %s: the processors were saturated: %s\n",
				r.Name, r.reasons())
		case skipped:
			fmt.Fprintf(out, "skipped %s: %s\n", r.Name, r.reasons())
		}
	}
	fmt.Fprintf(out, "%d passed, %d failed, %d undecided, %d skipped\n",
		counts[passed]+counts[measured], counts[failed], counts[undecided], counts[skipped])
	return min(counts[failed], 1)
}
