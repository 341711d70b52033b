package benchcmd

import (
	"context"
	"fmt"
	"io"
	"maps"
	"math"
	"slices"
	"strings"
	"text/tabwriter"

	"github.com/viewstamp/viewstamp/cmd/internal/cli"
	"github.com/viewstamp/viewstamp/internal/verdict/runner"
)

// measure runs the jobs one at a time and prints their figures.
func (t *tool) measure(ctx context.Context, name string, asJSON bool, jobs []runner.Job) error {
	report := t.newReport(name, asJSON)
	report.Do(ctx, []runner.Section{{Jobs: jobs}}, 1)
	return t.end(report)
}

func (t *tool) newReport(name string, asJSON bool) *cli.Report {
	report := t.NewReport("bench "+name, asJSON)
	report.Quiet = true
	return report
}

// end prints a table for each kind of benchmark, then the benchmarks without a valid result.
func (t *tool) end(report *cli.Report) error {
	if report.JSON {
		return report.End()
	}
	report.Bar.Clear()
	var kinds, problems []string
	rows := map[string][]runner.Check{}
	for _, c := range report.Checks {
		if c.Status != runner.Passed {
			problems = append(problems, cli.Row(c))
			continue
		}
		kind, _, _ := strings.Cut(c.Name, "-")
		if rows[kind] = append(rows[kind], c); len(rows[kind]) == 1 {
			kinds = append(kinds, kind)
		}
	}
	for _, kind := range kinds {
		if err := table(t.Stdout, rows[kind]); err != nil {
			return fmt.Errorf("write the table: %w", err)
		}
	}
	fmt.Fprint(t.Stdout, strings.Join(problems, ""))
	return cli.VerdictError{Status: runner.Judge(report.Checks)}
}

// table prints a column for each benchmark and a row for each figure, under its JSON key.
func table(to io.Writer, checks []runner.Check) error {
	w := tabwriter.NewWriter(to, 0, 0, 2, ' ', tabwriter.AlignRight)
	keys := runner.Figures{}
	for _, c := range checks {
		maps.Copy(keys, c.Figures)
		fmt.Fprintf(w, "\t%s", strings.TrimPrefix(c.Name, "bench/"))
	}
	for _, key := range slices.Sorted(maps.Keys(keys)) {
		fmt.Fprintf(w, "\t\n%s", key)
		for _, c := range checks {
			switch value, ok := c.Figures[key]; {
			case !ok:
				fmt.Fprint(w, "\t-")
			case value == math.Trunc(value) || value >= 100:
				fmt.Fprintf(w, "\t%s", cli.Number(value))
			default:
				fmt.Fprintf(w, "\t%.2f", value)
			}
		}
	}
	fmt.Fprint(w, "\t\n\n")
	return w.Flush()
}
