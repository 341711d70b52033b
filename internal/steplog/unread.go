package steplog

import (
	"bytes"
	"io"
	"maps"
	"slices"
	"strings"

	"github.com/viewstamp/viewstamp/internal/util/input"
	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// A file or a line that is skipped may have a step. If it only repeats a step that was read, as a
// backup or a debug line does, nothing is lost. Otherwise a pass would be about a part of the run.

// binaryProbe is the number of bytes at the start of a file in which text has no zero.
const binaryProbe = 8 << 10

// StepsIn returns the steps in a file that is not read as a log. It passes over all that is no
// step, and over what follows the size limit of a log. m may be nil.
func StepsIn(path string, names *Vocabulary, m *Mapping) ([]*Event, error) {
	file, err := input.Open(path)
	if err != nil {
		return nil, err
	}
	defer func() { _ = file.Close() }() // It was only read.
	// The text before an error, as in an archive that is cut off, can still have steps.
	text, _ := io.ReadAll(io.LimitReader(file, binaryProbe))
	if bytes.IndexByte(bytes.Trim(text, "\x00"), 0) >= 0 {
		return nil, nil
	}
	rest, _ := io.ReadAll(io.LimitReader(file, sizeMax))
	records, _, _ := splitRecords(append(text, rest...), false, anyLines) // No line is an error.
	// A word on a line of its own is a step in a list of such words, and not in a README.
	isProse := slices.ContainsFunc(records, func(r record) bool { return r.isText })
	var steps []*Event
	for _, r := range records {
		if !r.isLabel || !isProse {
			steps = append(steps, m.stepsOf(path, r, names)...)
		}
	}
	return steps, nil
}

// stepsOf returns what a record, or the objects within its text, would add to a log. It leaves the
// counts of the mapping alone. m may be nil.
func (m *Mapping) stepsOf(path string, r record, names *Vocabulary) []*Event {
	records := []record{r}
	if r.isText {
		records = lists.Map(r.within, func(fields map[string]any) record {
			return record{line: r.line, fields: maps.Clone(fields)}
		})
	}
	log := &Log{Path: path}
	for _, r := range records {
		if m == nil {
			_ = log.add(r, names) // What cannot be read is no step.
		} else {
			_ = m.forTrials().add(log, r, names)
		}
	}
	return append(log.steps(), log.Unread...)
}

// forTrials returns a copy of the mapping whose counts nobody reads.
func (m *Mapping) forTrials() *Mapping {
	if m.trial == nil {
		m.trial = &Mapping{SkipUnknown: m.SkipUnknown, Actions: m.Actions}
		m.trial.Rules = lists.Map(m.Rules, func(r *rule) *rule { return new(*r) })
		_ = m.trial.Prepare(m.path) // It has succeeded for the same rules.
	}
	return m.trial
}

// inOtherCase returns the action that a line names in another case, as acquire does Acquire. It
// returns "" if the mapping has a word of its own for that action.
func (m *Mapping) inOtherCase(action string, names *Vocabulary) string {
	meant := firstAlike(action, slices.Sorted(maps.Keys(names.Actions)), strings.EqualFold)
	if slices.Contains(slices.Collect(maps.Values(m.Actions)), meant) ||
		slices.ContainsFunc(m.Rules, func(r *rule) bool { return r.Action == meant }) {
		return ""
	}
	return meant
}

// traits is what a line says, as text. A part that the line leaves out is empty.
type traits [6]string

func traitsOf(e *Event) (t traits) {
	t[0], t[1] = e.Action, e.Node
	clock := e.Clock
	if e.Likely != nil {
		clock = e.Likely.Clock
	}
	if len(e.Args)+len(e.With) > 0 {
		t[2] = Text([]any{e.Args, e.With})
	}
	if len(e.State) > 0 {
		t[3] = Text(e.State)
	}
	if clock.Logical != nil {
		t[4] = Text(clock.Logical)
	}
	if t[5] = string(clock.number); t[5] == "" && !clock.Wall.IsZero() {
		t[5] = clock.Wall.UTC().String()
	}
	return t
}

// shape says which traits a line has.
type shape [len(traits{})]bool

func (t traits) shape() (s shape) {
	for i, trait := range t {
		s[i] = trait != ""
	}
	return s
}

func (t traits) only(s shape) traits {
	for i := range t {
		if !s[i] {
			t[i] = ""
		}
	}
	return t
}

// Steps is the steps that were read from some logs.
type Steps struct {
	logs []*Log
	// byShape has, for each shape that was asked about, those traits of each step.
	byShape map[shape]map[traits]bool
}

// StepsOf returns the steps of some logs.
func StepsOf(logs []*Log) Steps { return Steps{logs, map[shape]map[traits]bool{}} }

// Lacking returns those of some skipped steps that repeat none of s. A copy may leave out a part of
// its original, such as the time.
func (s Steps) Lacking(skipped []*Event) []*Event {
	// A field of a config may have the name of a variable. It is a step only among such steps.
	hasBareStates := len(skipped) > 0 && s.has(shape{true}, traits{})
	return lists.Filter(skipped, func(e *Event) bool {
		t := traitsOf(e)
		return !e.IsForbidden && (e.Action != "" || hasBareStates) && !s.has(t.shape(), t)
	})
}

func (s Steps) has(of shape, t traits) bool {
	if s.byShape[of] == nil {
		s.byShape[of] = map[traits]bool{}
		for _, log := range s.logs {
			for _, e := range log.steps() {
				s.byShape[of][traitsOf(e).only(of)] = true
			}
		}
	}
	return s.byShape[of][t]
}
