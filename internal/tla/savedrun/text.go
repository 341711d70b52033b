package savedrun

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/viewstamp/viewstamp/internal/tla/term"
	"github.com/viewstamp/viewstamp/internal/util/input"
	"github.com/viewstamp/viewstamp/internal/util/lists"
)

var (
	// header matches "State 2: <Send line 3...>", the same without "State", and "STATE_2 ==", with
	// which a simulation writes its runs to files.
	header = regexp.MustCompile(`^(?:(?i:State )?(\d+):\s*(?:<(.*))?|STATE_(\d+) ==)$`)
	// backTo matches "Back to state 2: <Send ...>", and "2: Back to state: <Send ...>" of -tool.
	backTo     = regexp.MustCompile(`^(?:(?i:State )?(\d+): )?Back to state(?: (\d+))?(?::? <(.*))?`)
	stuttering = regexp.MustCompile(`^(?:(?i:State )?\d+:\s*)?<?Stuttering>?$`)
	assignment = regexp.MustCompile(`^(/\\\s*)?(\w+)\s*=(?:\s+|$)(.*)`)
	violation  = regexp.MustCompile(`^(?:Error: )?(?:Invariant|Property|(?:Action|Temporal) ` +
		`propert(?:y|ies)) (?:([\w!]+) |.*)(?:is|was|were) violated( by the initial state)?`)
	// progress matches what another thread of TLC may print in the middle of a run.
	progress = regexp.MustCompile(`^(?:Progress[(:]|Checkpointing )`)
	// token matches the brackets of a value, and the strings that may hide some.
	token = regexp.MustCompile(`"(?:\\.|[^"\\])*"|<<|>>|[\[\]{}()]`)
)

// depthOf returns 1 for a token that opens a bracket, -1 for one that closes it, and else 0.
func depthOf(token string) int {
	switch token {
	case "<<", "[", "{", "(":
		return 1
	case ">>", "]", "}", ")":
		return -1
	}
	return 0
}

// printed is a state as text.
type printed struct {
	// number is that of the header, or 0 without one.
	number, line int
	action       string
	names        []string
	// values has the lines of each name's value.
	values [][]string
	// depth counts the open brackets of the last value.
	depth int
}

func (p *printed) isInValue() bool {
	return p != nil && len(p.values) > 0 && (p.depth > 0 || len(p.values[len(p.values)-1]) == 0)
}

// hasNull reports whether a variable is null. That is a model value, or TLC's text for no value.
func (p *printed) hasNull() bool {
	return slices.ContainsFunc(p.values, func(lines []string) bool {
		return slices.Equal(lines, []string{"null"})
	})
}

func (p *printed) continueValue(text string) {
	for _, t := range token.FindAllString(text, -1) {
		p.depth += depthOf(t)
	}
	if last := len(p.values) - 1; text != "" {
		p.values[last] = append(p.values[last], text)
	}
}

// textReader has the state of [readText].
type textReader struct {
	Run
	states []*printed
	// open is the state that the next line may continue, or nil. It joins the states with its first
	// variable, because a module may print a line that looks like a header.
	open *printed
	// size counts the bytes of the values.
	size int
	// hasSecond says that a further counterexample has begun.
	hasSecond bool
	// isIncomplete says that TLC has reported a step that gives some variable no value.
	isIncomplete bool
}

func readText(in io.Reader) (*Run, error) {
	var r textReader
	for lines := input.NewLines(in, sizeMax); !r.hasSecond; {
		line, err := lines.Next()
		if errors.Is(err, io.EOF) {
			break
		} else if err == nil { // Text from a web page has no-break spaces.
			text := strings.TrimSpace(strings.ReplaceAll(string(line), "\u00a0", " "))
			err = r.take(text, lines.Number())
		}
		if err != nil {
			return nil, fmt.Errorf("line %d: %w", lines.Number(), err)
		}
	}
	if r.hasSecond {
		r.Notes = append(r.Notes, "the file has further counterexamples; this is the first")
	} else if r.isCut() {
		return nil, fmt.Errorf("the file ends within the state at line %d; save all of TLC's output",
			r.open.line)
	}
	if last := len(r.states) - 1; r.isIncomplete && last > 0 && r.states[last].hasNull() {
		r.states = r.states[:last]
		r.Notes = append(r.Notes, "the file's last state is left out, because a variable has no value")
	}
	r.convert()
	return &r.Run, nil
}

func (r *textReader) isCut() bool {
	return r.open != nil && len(r.states) > 0 &&
		(r.open.isInValue() || len(r.open.names) < len(r.states[0].names))
}

func (r *textReader) isNumbered() bool { return len(r.states) > 0 && r.states[0].number > 0 }

func (r *textReader) take(text string, line int) error {
	if r.size > sizeMax {
		return errTooLarge
	}
	if text == "" || progress.MatchString(text) {
		return nil
	}
	if m := header.FindStringSubmatch(text); m != nil && !stuttering.MatchString(text) {
		number, _ := strconv.Atoi(m[1] + m[3]) // One that is too large is out of order.
		r.open = &printed{number: number, line: line, action: actionIn(strings.TrimSuffix(m[2], ">"))}
		return nil
	}
	if m := assignment.FindStringSubmatch(text); m != nil {
		return r.takeVariable(m[2], m[3], m[1] != "", line)
	}
	if r.open.isInValue() {
		r.size += len(text)
		r.open.continueValue(text)
		return nil
	}
	return r.takeRemark(text, line)
}

// takeRemark takes a line that is no part of a state.
func (r *textReader) takeRemark(text string, line int) error {
	if r.open != nil && len(r.open.names) > 0 { // A long argument breaks a header into lines.
		r.open = nil
	}
	if m := backTo.FindStringSubmatch(text); m != nil {
		r.Loop, _ = strconv.Atoi(cmp.Or(m[2], m[1]))
		r.LoopAction = actionIn(m[3])
		if r.Loop == 0 {
			return errors.New(`expected the number of a state with "Back to state"`)
		}
	} else if stuttering.MatchString(text) {
		r.Loop = len(r.states)
	} else if strings.Contains(text, "Successor state is not completely specified") {
		r.isIncomplete = !r.isNumbered()
	} else if m := violation.FindStringSubmatch(text); m != nil {
		if !r.isNumbered() {
			r.HasViolation, r.Property = true, m[1]
		}
		if m[2] != "" {
			r.open = &printed{number: 1, line: line}
		}
	}
	return nil
}

// takeVariable takes the first line of a value. TLC prints no /\ if there is only one variable.
func (r *textReader) takeVariable(name, value string, isConjunct bool, line int) error {
	if r.open == nil || slices.Contains(r.open.names, name) ||
		!isConjunct && r.isNumbered() && len(r.open.names) > 0 {
		if r.isNumbered() { // A message of TLC or of the module quotes a state.
			r.open = nil
			return nil
		}
		r.open = &printed{line: line}
	}
	p := r.open
	if len(p.names) == 0 {
		if p.number > 0 && !r.isNumbered() { // Those were quoted too.
			r.states = nil
		}
		if r.hasSecond = p.number == 1 && len(r.states) > 0; r.hasSecond {
			return nil
		}
		if want := len(r.states) + 1; p.number > 0 && p.number != want {
			return errOrder(p.number, want)
		}
		r.states = append(r.states, p)
	}
	p.names, p.values, p.depth = append(p.names, name), append(p.values, nil), 0
	r.size += len(name) + len(value)
	p.continueValue(value)
	return nil
}

// convert parses the values.
func (r *textReader) convert() {
	exact := lists.Map(r.states, func(p *printed) *term.Term {
		parse := func(lines []string) *term.Term { return term.Parse(strings.Join(lines, " ")) }
		return term.NewFunction(lists.Map(p.names, term.NewString), lists.Map(p.values, parse))
	})
	if whole := fromDifferences(exact); whole != nil {
		exact = whole
		r.Notes = append(r.Notes,
			"a variable that a state leaves out keeps its value, as with -difftrace")
	}
	for i, p := range r.states {
		s := State{Action: p.action, Line: p.line}
		s.Set(exact[i])
		r.States = append(r.States, s)
	}
}

// fromDifferences completes states that list only what has changed. It returns nil if no state
// leaves out a variable, or if such a state repeats a value. TLC prints the last state whole.
func fromDifferences(states []*term.Term) []*term.Term {
	isShort := func(s *term.Term) bool { return len(s.Keys) < len(states[0].Keys) }
	if !slices.ContainsFunc(states, isShort) {
		return nil
	}
	whole := []*term.Term{states[0]}
	for i, changed := range states[1:] {
		state := whole[i]
		for k, name := range changed.Keys {
			if old := state.At(name); old == nil || isShort(changed) && old.Text == changed.Parts[k].Text {
				return nil
			}
			state = state.With([]*term.Term{name}, changed.Parts[k])
		}
		whole = append(whole, state)
	}
	return whole
}
