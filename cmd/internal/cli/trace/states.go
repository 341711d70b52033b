package trace

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"

	"github.com/viewstamp/viewstamp/cmd/viewstamp/verify"
	"github.com/viewstamp/viewstamp/internal/input"
	"github.com/viewstamp/viewstamp/internal/states"
	"github.com/viewstamp/viewstamp/traces"
)

// headerMax is how far into a file the header of recorded states is looked for.
const headerMax = 64 << 10

// conformFile checks a file in the format that its header names. It opens the file only once,
// because the file may be a pipe.
func conformFile(path string, safetyOnly bool) (_ verify.Check, err error) {
	file, err := input.Open(path)
	if err != nil {
		return verify.Check{}, fmt.Errorf("open trace: %w", err)
	}
	defer func() { err = errors.Join(err, file.Close()) }()
	text := bufio.NewReaderSize(file, headerMax)
	start, _ := text.Peek(headerMax) // The reader of the format meets the error again.
	if header, _, _ := bytes.Cut(bytes.TrimSpace(start), []byte("\n")); states.IsHeader(header) {
		verdict, err := states.CheckRecording(text, path)
		return statesCheck(verdict, path, safetyOnly), err
	}
	reader, err := traces.NewReader(text, path)
	if err != nil {
		return verify.Check{}, err
	}
	return verify.ConformReader(reader, path)
}

func statesCheck(v states.Verdict, path string, safetyOnly bool) verify.Check {
	c := verify.Done("conform/"+path, verify.EngineConform, verify.Figures{
		verify.FigureTraces: 1, verify.FigureEvents: float64(v.Counts.Steps),
		"committed": float64(v.Counts.Committed), "views": float64(v.Counts.ViewChanges + 1),
	}, "viewstamp trace conform "+path)
	if safetyOnly {
		c.Reproduce += " --safety-only"
		v.Deviation = nil
	}
	describe := func(class string, f *states.Finding) (reason, detail string) {
		return fmt.Sprintf("%s:%d: %s: %s", path, f.At, class, f.Message),
			fmt.Sprintf("rule %s (paper, section %s): %s\nstate before: %v\nstate after:  %v",
				f.Rule.Name, f.Rule.Section, f.Rule.Text, f.Before, f.After)
	}
	switch {
	case v.Violation != nil:
		c.Status = verify.Failed
		c.Reason, c.Detail = describe("safety violation", v.Violation)
		if v.Deviation != nil {
			reason, detail := describe("first deviation", v.Deviation)
			c.Detail += "\n" + reason + "\n" + detail
		}
	case v.Deviation != nil:
		c.Status = verify.Failed
		c.Reason, c.Detail = describe("deviation", v.Deviation)
		c.Detail += "\nno safety rule is broken in this run; --safety-only ignores deviations"
	case v.Undecided != "":
		c.Status, c.Reason = verify.Undecided, v.Undecided
	}
	return c
}
