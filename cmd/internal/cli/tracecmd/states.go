package tracecmd

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"strings"

	"go.uber.org/multierr"

	"github.com/viewstamp/viewstamp/internal/judge/export"
	"github.com/viewstamp/viewstamp/internal/judge/states"
	"github.com/viewstamp/viewstamp/internal/util/input"
	"github.com/viewstamp/viewstamp/internal/verdict/account"
	"github.com/viewstamp/viewstamp/internal/verdict/runner"
	"github.com/viewstamp/viewstamp/internal/verify"
	"github.com/viewstamp/viewstamp/traces"
)

// headerMax is how far into a file the header of recorded states is looked for.
const headerMax = 64 << 10

// conformFile checks a file in the format that its header names, and draws it if html names a page.
// It opens the file only once, because the file may be a pipe.
func (t *tool) conformFile(
	ctx context.Context, path, html string, ignored ignoredRules,
) (c runner.Check, err error) {
	file, err := input.Open(path)
	if err != nil {
		return c, fmt.Errorf("open trace: %w", err)
	}
	defer func() { err = multierr.Combine(err, file.Close()) }()
	var source io.Reader = file
	var read bytes.Buffer
	if html != "" {
		source = io.TeeReader(file, &read)
	}
	text := bufio.NewReaderSize(source, headerMax)
	start, _ := text.Peek(headerMax) // The reader of the format meets the error again.
	var trace *traces.Trace
	if header, _, _ := bytes.Cut(bytes.TrimSpace(start), []byte("\n")); states.IsHeader(header) {
		verdict, err := states.CheckRecording(text, path, ignored.names...)
		if c = statesCheck(verdict, path, ignored); err != nil || html == "" {
			return c, err
		}
		trace = statesTrace(&read, &c)
	} else {
		reader, err := traces.NewReader(text, path)
		if err != nil {
			return c, err
		}
		if c, err = verify.ConformReader(reader, path); err != nil || html == "" {
			return c, err
		}
		if reader, err = traces.NewReader(io.MultiReader(&read, file), path); err != nil {
			return c, err
		}
		trace = &traces.Trace{Header: reader.Header()}
		for e, end := reader.Next(); end == nil; e, end = reader.Next() {
			trace.Events = append(trace.Events, e)
		}
	}
	trace.Path = path
	page := export.Page{Undecided: c.ReasonIfUndecided()}
	if c.Status == runner.Failed {
		page.Failures = []export.Failure{{
			Step: max(c.Step, 1), Title: "The checker rejects this step", Why: c.Reason + "\n" + c.Detail,
		}}
	}
	if trace.Header.Source == states.Format {
		page.Offset = 1 // The checker names lines, and the header is line 1.
	}
	return c, t.WriteOutput(ctx, html, func(w io.Writer) error { return page.Write(w, trace) })
}

// statesTrace turns the lines that the checker accepted, and the one that it rejected, into events
// without an action. A blank line becomes a stutter, so that each event keeps its line.
func statesTrace(text io.Reader, c *runner.Check) *traces.Trace {
	t := &traces.Trace{Header: traces.Header{Source: states.Format, Open: strings.Fields(
		"log_view view_durable log_view_durable contiguous in_doubt pipeline incarnation stop")}}
	lines := input.NewLines(text, states.LineMax)
	for line, err := lines.Next(); err == nil; line, err = lines.Next() {
		var l struct {
			states.State
			Replica, Replicas int
			// The page does not show these, and the checker ignores values of other types.
			Applied, Hollow, Unstored, Untrusted json.RawMessage
		}
		if json.Unmarshal(line, &l) != nil || c.Step > 0 && lines.Number() > c.Step+1 {
			break
		}
		if t.Header.Replicas == 0 {
			t.Header.Replicas = l.Replicas
			continue
		}
		e := traces.Event{Group: "0", Replica: l.Replica, After: traces.ReplicaState{
			Status: l.Status, View: uint32(l.View), OpHead: uint64(l.LastOp()),
			CommitMin: uint64(l.LastExecuted()), CommitMax: uint64(l.Commit),
		}}
		if n := len(l.Log); n > 0 {
			e.After.HeadChecksum = l.Log[n-1]
		}
		for e.Step = len(t.Events) + 1; e.Step < lines.Number(); e.Step++ {
			e.Action, e.Stutter = "State", e.Step < lines.Number()-1
			t.Events = append(t.Events, e)
		}
	}
	return t
}

func statesCheck(v states.Verdict, path string, ignored ignoredRules) runner.Check {
	c := runner.Done("conform/"+path, runner.EngineConform, runner.Figures{
		runner.FigureTraces: 1, runner.FigureEvents: float64(v.Counts.Steps),
		"committed": float64(v.Counts.Committed), "views": float64(v.Counts.ViewChanges + 1),
	}, "viewstamp trace conform "+path)
	var ledger account.Ledger
	v.Deviation = ignored.apply(v, &c, &ledger)
	describe := func(class string, f *states.Finding) (reason, detail string) {
		return fmt.Sprintf("%s:%d: %s: %s", path, f.At, class, f.Message),
			fmt.Sprintf("rule %s (paper, section %s): %s\nstate before: %v\nstate after:  %v",
				f.Rule.Name, f.Rule.Section, f.Rule.Text, f.Before, f.After)
	}
	switch {
	case v.Violation != nil:
		c.Status, c.Step = runner.Failed, v.Violation.At-1
		c.Reason, c.Detail = describe("safety violation", v.Violation)
		if v.Deviation != nil {
			reason, detail := describe("first deviation", v.Deviation)
			c.Detail += "\n" + reason + "\n" + detail
		}
	case v.Deviation != nil:
		c.Status, c.Step = runner.Failed, v.Deviation.At-1
		c.Reason, c.Detail = describe("deviation", v.Deviation)
		c.Detail += "\nno safety rule is broken in this run; --safety-only ignores deviations"
	case v.Undecided != "":
		c.Status, c.Reason = runner.Undecided, v.Undecided
	}
	for _, field := range v.Ignored {
		ledger.Enter("field", field, path).Suspect(states.IgnoredNote(field))
	}
	c.Account(ledger)
	return c
}
