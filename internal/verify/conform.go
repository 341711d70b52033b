package verify

import (
	"errors"
	"fmt"
	"io"
	"strings"

	"go.uber.org/multierr"

	"github.com/viewstamp/viewstamp/internal/judge/partial"
	"github.com/viewstamp/viewstamp/internal/verdict/runner"
	"github.com/viewstamp/viewstamp/model/vsr"
	"github.com/viewstamp/viewstamp/traces"
	"github.com/viewstamp/viewstamp/traces/conform"
)

// Figures of a conformance check.
const (
	// FigureGroups is the number of groups whose events were seen.
	FigureGroups = "groups"
	// FigureHeld is the number of checks of a partial trace that held.
	FigureHeld = "held"
	// FigureCheckpoints and FigureInstalls count the checkpoints that were taken, and those that
	// replicas had from each other.
	FigureCheckpoints = "checkpoints"
	FigureInstalls    = "installs"
	// FigureCompared is the number of fields of the states that the model was held against.
	FigureCompared = "compared"
)

// ConformTrace asks whether the model explains a recorded trace.
//
// Errors: a trace that cannot be checked at all.
func ConformTrace(t *traces.Trace) (runner.Check, error) {
	c := conformCheck(t.Path)
	report, err := conform.Trace(t)
	if err != nil {
		return runner.Check{}, err
	}
	noteExplained(&c, report)
	return c, nil
}

// ConformReader validates a recorded trace against the model, one event at a time. path names it in
// the result. Open fields are left out of the comparison. The model cannot follow a trace that was
// imported, begins in the middle or has no total order; such a trace is checked against invariants.
// A trace is undecided if its end is missing, if agreement was never checked, or if a disk fault
// may explain its first mismatch. From a change of members on, only invariants are checked, and the
// trace is undecided unless it fails. A trace from version 3 on is validated against Core.tla, with
// disk faults and changes of members, so it is undecided only if its end is missing.
//
// Errors: a trace that cannot be read or checked at all.
func ConformReader(reader *traces.Reader, path string) (runner.Check, error) {
	h := reader.Header()
	if h.Version == traces.VersionEpochs {
		return conformEpochs(reader, path)
	}
	if isPartial(h) {
		return conformPartial(reader, path)
	}
	c := conformCheck(path)
	if otherQuorums(&c, reader.Header(), path) {
		return c, nil
	}
	checker, err := conform.New(reader.Header(), path)
	if err != nil {
		return runner.Check{}, err
	}
	cut, err := eachEvent(reader, func(e traces.Event) bool { return checker.Add(e) == nil })
	if err != nil {
		return runner.Check{}, err
	}
	report := checker.Report()
	if report.Events == 0 && report.Passed() {
		return runner.Check{}, nothing(path, cut)
	}
	noteExplained(&c, report)
	if h.Version >= traces.VersionChoices && report.Mismatch == nil {
		c.Detail = "Core.tla allows every step, with the recorded state and its invariants after each"
	}
	markCut(&c, report.Events, cut)
	return c, nil
}

// isPartial reports whether a trace lacks steps, or an order, that the model needs.
func isPartial(h traces.Header) bool {
	return h.Source == traces.SourceIggySim || h.Continues > 0 || h.Order == traces.OrderReplica
}

// conformEpochs checks a trace whose members may change. The model follows it as far as it can, and
// the invariants apply to all events.
func conformEpochs(reader *traces.Reader, path string) (_ runner.Check, err error) {
	c, h := conformCheck(path), reader.Header()
	var model *conform.Checker
	if !isPartial(h) && h.Replicas >= 1 && h.Replicas <= vsr.NMax {
		if otherQuorums(&c, h, path) {
			return c, nil
		}
		if model, err = conform.New(h, path); err != nil {
			return runner.Check{}, err
		}
	}
	invariants := partial.New(h, path)
	cut, err := eachEvent(reader, func(e traces.Event) bool {
		return (model == nil || model.Add(e) == nil) && invariants.Add(e) == nil
	})
	if err != nil {
		return runner.Check{}, err
	}
	report := conform.Report{Undecided: fmt.Sprintf(
		"the model needs the merged traces of 1 to %d founding nodes, from their first boot", vsr.NMax)}
	if model != nil {
		report = model.Report()
	}
	v := invariants.Verdict()
	if report.Mismatch != nil || report.Passed() && v.Rejection == nil && v.Events > 0 {
		noteExplained(&c, report)
		markCut(&c, report.Events, cut)
		return c, nil
	}
	c, err = partialCheck(v, path, cut)
	if err != nil || c.Status == runner.Failed {
		return c, err
	}
	reason := fmt.Sprintf("the model accepts %d events, and %d more were checked only against "+
		"invariants: %s", report.Events, v.Events-report.Events, report.Undecided)
	if c.Status == runner.Undecided {
		reason += "; " + c.Reason
	}
	c.Status, c.Reason = runner.Undecided, runner.OneLine(reason)
	return c, nil
}

// otherQuorums fails the check of a trace whose header has quorums that the model does not have,
// such as the counterexample of a mutant of them: that is a verdict, and no reason to leave the
// other files of a folder unjudged.
func otherQuorums(c *runner.Check, header traces.Header, path string) bool {
	if n := header.Replicas; n < 1 || n > vsr.NMax {
		return false
	}
	err := conform.Quorums(header, path)
	if err != nil {
		c.Figures = runner.Figures{runner.FigureTraces: 1}
		c.Fail("%v", err)
	}
	return err != nil
}

// readWhole reads a trace into memory. cut is why its end is missing, or nil.
func readWhole(path string) (t *traces.Trace, cut *traces.FormatError, err error) {
	reader, err := traces.Open(path)
	if err != nil {
		return nil, nil, err
	}
	defer func() { err = multierr.Combine(err, reader.Close()) }()
	t, cut, err = readEvents(reader, path)
	if err == nil && len(t.Events) == 0 {
		err = nothing(path, cut)
	}
	return t, cut, err
}

func readEvents(reader *traces.Reader, path string) (*traces.Trace, *traces.FormatError, error) {
	t := &traces.Trace{Header: reader.Header(), Path: path}
	cut, err := eachEvent(reader, func(e traces.Event) bool {
		t.Events = append(t.Events, e)
		return true
	})
	return t, cut, err
}

func conformCheck(path string) runner.Check {
	if path == "" {
		return runner.Check{Name: "conform/trace", Engine: runner.EngineConform, Status: runner.Passed}
	}
	return runner.Check{
		Name: nameOf("conform", path), Engine: runner.EngineConform, Status: runner.Passed,
		Reproduce: "viewstamp trace conform " + path,
	}
}

// noteExplained takes up what the model says.
func noteExplained(c *runner.Check, report conform.Report) {
	c.Figures = runner.Figures{
		runner.FigureTraces: 1, runner.FigureEvents: float64(report.Events),
		runner.FigureStutters: float64(report.Stutters), FigureGroups: float64(report.Groups),
		FigureCompared: float64(report.Compared),
	}
	c.Detail = fmt.Sprintf("%d of %d state fields are compared, at most %d model states match",
		report.Compared, report.Fields, report.States)
	if report.Checkpoints+report.Installs > 0 {
		c.Figures[FigureCheckpoints] = float64(report.Checkpoints)
		c.Figures[FigureInstalls] = float64(report.Installs)
		c.Detail += "\nfor checkpoints only op, checksum, commit and order are compared: the " +
			"model has whole logs"
	}
	if report.Mismatch != nil {
		reason, detail, _ := strings.Cut(report.Mismatch.String(), "\n")
		c.Fail("%s", reason)
		c.Detail, c.Step = detail, report.Mismatch.Step
	} else if report.Undecided != "" {
		c.Status, c.Reason = runner.Undecided, runner.OneLine(report.Undecided)
	}
}

// conformPartial checks a trace that the model cannot follow against invariants.
func conformPartial(reader *traces.Reader, path string) (runner.Check, error) {
	checker := partial.New(reader.Header(), path)
	cut, err := eachEvent(reader, func(e traces.Event) bool { return checker.Add(e) == nil })
	if err != nil {
		return runner.Check{}, err
	}
	return partialCheck(checker.Verdict(), path, cut)
}

// partialCheck turns the verdict of the invariants into a check.
func partialCheck(v partial.Verdict, path string, cut *traces.FormatError) (runner.Check, error) {
	c := conformCheck(path)
	if v.Events == 0 && v.Rejection == nil {
		return runner.Check{}, nothing(path, cut)
	}
	c.Figures = runner.Figures{
		runner.FigureTraces: 1, runner.FigureEvents: float64(v.Events), FigureGroups: float64(v.Groups),
		FigureHeld: float64(v.Held()),
	}
	c.Detail = v.String()
	switch {
	case v.Rejection != nil:
		reason, detail, _ := strings.Cut(v.Rejection.String(), "\n")
		c.Fail("%s", reason)
		c.Detail, c.Step = detail+"\n"+c.Detail, v.Rejection.Step
	case v.Held() == 0:
		c.Status, c.Reason = runner.Undecided, "the trace contains nothing that could be checked"
	case !v.CheckedAgreement():
		c.Status = runner.Undecided
		c.Reason = "agreement was never checked: the trace has no op that two replicas report"
	default:
		markCut(&c, v.Events, cut)
	}
	return c, nil
}

// eachEvent takes all events of a trace, until take returns false. cut is why the end of the
// trace is missing, or nil.
func eachEvent(
	reader *traces.Reader, take func(traces.Event) bool,
) (cut *traces.FormatError, err error) {
	for {
		e, err := reader.Next()
		switch {
		case errors.Is(err, io.EOF):
			return nil, nil
		case errors.As(err, &cut) && cut.Truncated:
			return cut, nil
		case err != nil:
			return nil, err
		case !take(e):
			return nil, nil
		}
	}
}

// markCut makes a check of a trace whose end is missing undecided, if what is there was explained.
func markCut(c *runner.Check, events int, why *traces.FormatError) {
	if why != nil && c.Status == runner.Passed {
		c.Status = runner.Undecided
		c.Reason = runner.OneLine(fmt.Sprintf("accepted up to line %d; then %s", events+1, why.Error()))
	}
}

func nothing(path string, cut *traces.FormatError) error {
	if cut != nil {
		return cut
	}
	return &traces.FormatError{
		Path: path, Line: 1, Got: "no event", Want: "at least one event to check",
	}
}
