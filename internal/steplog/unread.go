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

// A file or a line that is skipped may have a step. If it only repeats what was read, as a backup
// or a debug line does, nothing is lost. Otherwise a pass would be about a part of the run.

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
