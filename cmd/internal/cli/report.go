package cli

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math"
	"runtime"
	"strings"
	"time"

	"github.com/viewstamp/viewstamp/internal/tla/tlc"
	"github.com/viewstamp/viewstamp/internal/util/lists"
	"github.com/viewstamp/viewstamp/internal/verdict/account"
	"github.com/viewstamp/viewstamp/internal/verdict/runner"
)

// Report prints the checks of one command, as a table while they come or as one JSON
// object at the end.
type Report struct {
	// JSON selects one JSON object instead of the table.
	JSON bool
	// Details shows the detail of passed checks too. Minor shows the rows of minor checks.
	Details, Minor bool
	// Accounts shows what passed checks have left unchecked, also where their detail is hidden.
	Accounts bool
	// Uncut shows a detail of any length.
	Uncut bool
	// Quiet collects the checks without printing rows, for a command that prints its own.
	Quiet bool
	// Set names the set of "verify" that ran.
	Set string
	// Part says which shard ran, if the run is sharded.
	Part
	// Begin is when the command started.
	Begin time.Time
	// Checks are the results so far.
	Checks []runner.Check
	// Bar is the progress bar, which is nil unless stderr is a terminal.
	Bar *Progress
	// Spec names the specification that was checked, or is nil.
	Spec *Spec
	// TLC names the TLC that has run, for the JSON object. It may be nil.
	TLC *tlc.Description
	// Causes lists why several runs have not passed, for the JSON object. It may be nil.
	Causes json.RawMessage
	// Relocate, if not nil, rewrites the places in the text and the JSON of the checks that follow.
	Relocate func(text string) string

	// relocations has the Relocate of each check that had one, by its index.
	relocations map[int]func(string) string

	env  *Env
	verb string
	// notBegun says why some checks have not begun, empty if all have.
	notBegun string
	// hidden has the supplied parts of the checks that have no row.
	hidden account.Ledger
}

// NewReport starts the report of a command; verb is its name in the JSON output.
func (e *Env) NewReport(verb string, asJSON bool) *Report {
	return &Report{
		env: e, verb: verb, JSON: asJSON, Begin: time.Now(), Bar: NewProgress(e.Stderr),
		relocations: map[int]func(string) string{},
	}
}

// Run does the sections' jobs on all cores and ends the report.
func (r *Report) Run(ctx context.Context, sections []runner.Section) error {
	r.Do(ctx, sections, runtime.GOMAXPROCS(0))
	return r.End()
}

// Do does the sections' jobs and reports their checks, without a verdict.
func (r *Report) Do(ctx context.Context, sections []runner.Section, jobs int) {
	runner.Run(ctx, sections, jobs, runner.Observer{
		Begun: r.Bar.Jobs, Reported: r.Add,
	})
}

// Add takes up a check and prints its row.
func (r *Report) Add(c runner.Check) { r.AddEarly(c, func(*runner.Check) {}) }

// AddEarly is [Report.Add] for a check whose verdict is final, but whose detail takes more work. It
// prints the row, calls complete, and then prints the detail.
func (r *Report) AddEarly(c runner.Check, complete func(*runner.Check)) {
	if c.Figures == nil {
		c.Figures = runner.Figures{}
	}
	isHidden := c.Minor && !r.Minor && c.Status == runner.Passed
	if !c.NotBegun && !r.JSON && !r.Quiet && !isHidden {
		r.Bar.Clear()
		r.print(Row(c))
	}
	complete(&c)
	if r.Relocate != nil {
		r.relocations[len(r.Checks)] = r.Relocate
	}
	r.Checks = append(r.Checks, c)
	switch {
	case c.NotBegun: // There may be many, and they have nothing to say.
		r.notBegun = c.Reason
		return
	case r.JSON, r.Quiet:
		return
	case isHidden:
		r.hidden.Add(account.Ledger{Parts: c.Supplied})
		return
	}
	r.Bar.Clear()
	switch {
	case !r.Details && c.Status == runner.Passed:
		r.printAccount(account.Ledger{Parts: c.Supplied})
	case r.Uncut:
		r.print(indent(c.Detail, math.MaxInt))
	default:
		r.print(Indent(c.Detail))
	}
}

func (r *Report) print(text string) {
	if r.Relocate != nil {
		text = r.Relocate(text)
	}
	fmt.Fprint(r.env.Stdout, text)
}

// Ahead prints a heading for a check that has not ended yet.
func (r *Report) Ahead(heading string) {
	r.Bar.Clear()
	r.print(heading + "\n")
}

// Below prints further detail under the latest row or heading.
func (r *Report) Below(detail string) {
	r.Bar.Clear()
	r.print(indent(detail, math.MaxInt))
}

func (r *Report) printAccount(l account.Ledger) {
	if r.Accounts {
		r.print(Indent(lists.Join(l.Lines(), "\n", Escape)))
	}
}

// End prints the verdict and returns it as the command's error.
func (r *Report) End() error {
	r.Bar.Clear()
	r.printAccount(r.hidden)
	if r.notBegun != "" && !r.JSON {
		fmt.Fprintf(r.env.Stdout, "the other checks did not start: %s\n", r.notBegun)
	}
	if r.Spec != nil && !r.JSON {
		if skipped := r.Spec.SkippedCfgs; len(skipped) > 0 {
			fmt.Fprintf(r.env.Stdout, "not checked: %s\n", Escape(AboutSkippedCfgs(skipped)))
		}
		fmt.Fprintf(r.env.Stdout, "spec: %s\n", Escape(r.Spec.String()))
	}
	verdict := runner.Judge(r.Checks)
	seconds := time.Since(r.Begin).Seconds()
	var err error
	if r.JSON {
		r.env.reported = true
		err = writeJSON(r.env.Stdout, r.object(verdict, seconds))
	} else {
		_, err = fmt.Fprintln(r.env.Stdout, summary(r.Checks, verdict, seconds))
	}
	if err != nil {
		return fmt.Errorf("write report: %w", err)
	}
	return VerdictError{Status: verdict}
}

// object is what --json prints.
type object struct {
	Tool    string `json:"tool"`
	Version string `json:"version"`
	Verb    string `json:"verb"`
	Set     string `json:"set,omitempty"`
	Part
	Passed  bool             `json:"passed"`
	Seconds float64          `json:"seconds"`
	Checks  []relocated      `json:"checks"`
	Spec    *Spec            `json:"spec,omitempty"`
	TLC     *tlc.Description `json:"tlc,omitempty"`
	// Causes is set only for several runs of "trace conform --spec".
	Causes json.RawMessage `json:"causes,omitempty"`
	// Error says why the command ended without a report.
	Error string `json:"error,omitempty"`
}

// ReportError prints the JSON object of a command that an error has ended before its report, so
// that a program always finds one object. It prints nothing after a report, or for a nil error.
func (e *Env) ReportError(verb string, err error) {
	if _, judged := errors.AsType[VerdictError](err); err == nil || judged || e.reported {
		return
	}
	_ = writeJSON(e.Stdout, object{ // Standard error gets the error in any case.
		Tool: "viewstamp", Version: runner.Version(), Verb: verb, Checks: []relocated{},
		Error: runner.OneLine(err.Error()),
	})
}

func (r *Report) object(verdict runner.Status, seconds float64) object {
	checks := []relocated{}
	for i, c := range r.Checks {
		checks = append(checks, relocated{c, r.relocations[i]})
	}
	causes := r.Causes
	if r.Relocate != nil && causes != nil {
		causes = json.RawMessage(r.Relocate(string(causes)))
	}
	return object{
		Tool: "viewstamp", Version: runner.Version(), Verb: r.verb, Set: r.Set, Part: r.Part,
		Passed: verdict == runner.Passed, Seconds: float64(int(seconds*1000)) / 1000,
		Checks: checks, Spec: r.Spec, TLC: r.TLC, Causes: causes,
	}
}

// relocated is a check with the function that rewrites its places, or nil.
type relocated struct {
	check    runner.Check
	relocate func(string) string
}

// MarshalJSON writes the check.
func (r relocated) MarshalJSON() ([]byte, error) {
	var text strings.Builder
	if err := writeJSON(&text, r.check); err != nil || r.relocate == nil {
		return []byte(text.String()), err
	}
	return []byte(r.relocate(text.String())), nil
}

func writeJSON(to io.Writer, o any) error {
	encoder := json.NewEncoder(to)
	encoder.SetEscapeHTML(false)
	return encoder.Encode(o)
}

// Row is a check as one line of the table, with the reason and the command that
// reproduces it below where it is not passed.
func Row(c runner.Check) string {
	line := fmt.Sprintf("%-9s  %-34s  %-7s  %s", c.Status, Escape(c.Name), c.Engine,
		Figures(c.Figures))
	if c.Goal != "" {
		line += " (goal " + Escape(c.Goal) + ")"
	} else if c.Module != "" {
		line += " (module " + Escape(c.Module) + ")"
	}
	text := fmt.Sprintf("%-110s %7.1f s\n", line, c.Seconds)
	if c.Status == runner.Passed {
		return text
	}
	text += "           " + Escape(c.Reason) + "\n"
	if c.Status != runner.Skipped {
		text += "           reproduce: " + Escape(c.Reproduce) + "\n"
	}
	return text
}

// detailLinesMax bounds what a table shows of one check's detail.
const detailLinesMax = 400

// Indent formats the detail of a check to stand below its row.
func Indent(text string) string { return indent(text, detailLinesMax) }

func indent(text string, linesMax int) string {
	if text == "" {
		return ""
	}
	lines := strings.Split(strings.TrimRight(text, "\n"), "\n")
	if more := len(lines) - linesMax; more > 0 {
		lines = append(lines[:linesMax], fmt.Sprintf("... %d more lines", more))
	}
	for i, line := range lines { // A detail may quote file names and users' data.
		lines[i] = lists.Join(strings.Split(line, "\t"), "\t", Escape)
	}
	return "           " + strings.Join(lines, "\n           ") + "\n"
}

// summary is the line below the table.
func summary(checks []runner.Check, verdict runner.Status, seconds float64) string {
	count := runner.Count(checks)
	text := fmt.Sprintf("%s: %d of %d checks passed", strings.ToUpper(string(verdict)),
		count[runner.Passed], len(checks))
	for _, status := range []runner.Status{runner.Failed, runner.Undecided, runner.Skipped} {
		if count[status] > 0 {
			text += fmt.Sprintf(", %d %s", count[status], status)
		}
	}
	if count[runner.Skipped] > 0 {
		text += " (not counted as passed)"
	}
	return text + fmt.Sprintf("; %.1f s", seconds)
}

// Total prints what all checks counted together, where there are several.
func (r *Report) Total() {
	if r.JSON || len(r.Checks) < 2 {
		return
	}
	sum := runner.Figures{}
	for _, c := range r.Checks {
		sum.Add(c.Figures)
	}
	r.Bar.Clear()
	fmt.Fprintf(r.env.Stdout, "total: %s\n", Figures(sum))
}
