package reportcmd

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"unicode"

	"go.uber.org/multierr"

	"github.com/viewstamp/viewstamp/cmd/internal/cli"
	"github.com/viewstamp/viewstamp/internal/judge/states"
	"github.com/viewstamp/viewstamp/internal/util/input"
	"github.com/viewstamp/viewstamp/internal/verdict/runner"
)

// fileBytesMax bounds the text of one file.
const fileBytesMax = 1 << 30

// shard is the JSON report of one shard.
type shard struct {
	cli.Part
	testReport
	Tool, Verb, Set string
	Seconds         float64
	Checks          []runner.Check
	Spec            *cli.Spec

	file string
}

// readAll returns the reports in all files, ordered by shard.
func readAll(files []string) ([]shard, error) {
	var all []shard
	for _, file := range files {
		text, err := input.Open(file)
		if err != nil {
			return nil, err
		}
		shards, err := read(text, file)
		if err = multierr.Combine(err, text.Close()); err != nil {
			return nil, fmt.Errorf("%s: %w", file, err)
		}
		all = append(all, shards...)
	}
	slices.SortStableFunc(all, func(a, b shard) int { return a.Shard.Index - b.Shard.Index })
	return all, nil
}

func read(text io.Reader, file string) (shards []shard, err error) {
	limited := &io.LimitedReader{R: text, N: fileBytesMax}
	for decoder := json.NewDecoder(limited); ; {
		s := shard{file: file}
		switch err = decoder.Decode(&s); {
		case limited.N == 0:
			return nil, fmt.Errorf("the text is larger than the limit of %d MiB", fileBytesMax>>20)
		case errors.Is(err, io.EOF) && len(shards) > 0:
			return shards, nil
		case errors.Is(err, io.EOF), errors.Is(err, io.ErrUnexpectedEOF):
			return nil, errors.New("the report is empty or cut off, so its shard did not finish; " +
				"read the shard's standard error and run it again")
		case err == nil:
			err = s.validate()
		}
		if err != nil {
			return nil, fmt.Errorf("report %d: %w; expected the standard output of a run with "+
				"--shard I/N --json", len(shards)+1, err)
		}
		shards = append(shards, s)
	}
}

func (s *shard) validate() error {
	if s.Tool != "viewstamp" || s.Shard == nil || s.Whole == nil || !s.Shard.Valid() {
		return errors.New("found JSON that is not the report of a shard")
	}
	if s.Verb == verbTest {
		s.Checks = []runner.Check{s.check(s.Whole.Command)}
	} else if s.Checks == nil {
		return errors.New("found no list of checks")
	}
	statuses := []runner.Status{runner.Passed, runner.Failed, runner.Skipped, runner.Undecided}
	for _, c := range s.Checks {
		if !slices.Contains(statuses, c.Status) {
			return fmt.Errorf("check %q has the unknown status %q", c.Name, c.Status)
		}
	}
	return nil
}

// testReport is the report of "viewstamp test", which has one result and no list of checks.
type testReport struct {
	Status               runner.Status
	Reproduce, Undecided string
	Violation, Deviation *struct{ Class, Rule, Message string }
	Coverage             testCoverage
}

// testCoverage is the coverage in such a report.
type testCoverage struct {
	// fields has all its fields.
	fields map[string]any
	// ignored has the counts of the rules of --ignore.
	ignored []states.Ignored
}

func (c *testCoverage) UnmarshalJSON(text []byte) error {
	typed := struct{ Ignored *[]states.Ignored }{&c.ignored}
	return multierr.Combine(json.Unmarshal(text, &c.fields), json.Unmarshal(text, &typed))
}

const verbTest = "test"

// testMaxima are the figures of "viewstamp test" that do not add up over shards.
var testMaxima = []string{"longest_log", "highest_view"}

// check returns the result as a check whose figures are the counts of the coverage.
func (r testReport) check(command string) runner.Check {
	c := runner.Done(verbTest, runner.EngineSim, runner.Figures{}, cmp.Or(r.Reproduce, command))
	c.Status, c.Reason = r.Status, r.Undecided
	if f := cmp.Or(r.Violation, r.Deviation); f != nil {
		c.Fail("%s (%s): %s", f.Class, f.Rule, f.Message)
	} else if c.Status == runner.Undecided && r.Undecided == "" {
		c.Status = runner.Passed // This shard committed no op; join judges that over the whole.
	}
	for name, value := range r.Coverage.fields {
		if count, ok := value.(float64); ok {
			c.Figures[name] = count
		}
	}
	for _, counts := range r.Coverage.ignored {
		c.Figures.Add(counts.Figures())
	}
	delivered, _ := r.Coverage.fields["delivered"].(map[string]any)
	for _, value := range delivered {
		count, _ := value.(float64)
		c.Figures["delivered"] += count
	}
	return c
}

// printable keeps the control characters of a file from reaching the terminal.
func printable(c runner.Check) runner.Check {
	clean := func(text string) string {
		return strings.Map(func(r rune) rune {
			if unicode.IsControl(r) {
				return unicode.ReplacementChar
			}
			return r
		}, text)
	}
	c.Name, c.Engine = clean(c.Name), clean(c.Engine)
	c.Reason, c.Reproduce = clean(c.Reason), clean(c.Reproduce)
	figures := runner.Figures{}
	for name, value := range c.Figures {
		figures[clean(name)] = value
	}
	c.Figures = figures
	return c
}
