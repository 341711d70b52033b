package steplog

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// The search for an original has these bounds. What it has not matched by then is no copy.
const (
	comparisonsMax = 20_000_000
	mergesMax      = 64
)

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

func (s shape) size() int { return len(lists.Filter(s[:], func(has bool) bool { return has })) }

func (t traits) only(s shape) traits {
	for i := range t {
		if !s[i] {
			t[i] = ""
		}
	}
	return t
}

// repeats reports whether t is a copy of an original. It may leave out a part, such as the time.
func (t traits) repeats(original traits) bool { return t == original.only(t.shape()) }

// Steps is the steps that were read from some logs.
type Steps struct {
	logs [][]traits
	// hasBareStates says that some step has no action.
	hasBareStates bool
}

// StepsOf returns the steps of some logs.
func StepsOf(logs []*Log) (s Steps) {
	for _, log := range logs {
		steps := lists.Filter(log.steps(), func(e *Event) bool { return !e.IsForbidden })
		s.logs = append(s.logs, lists.Map(steps, traitsOf))
		s.hasBareStates = s.hasBareStates ||
			slices.ContainsFunc(steps, func(e *Event) bool { return e.Action == "" })
	}
	return s
}

// among returns the skipped events that count as steps. A field of a config may have the name of a
// variable, so a bare state is a step only among such steps.
func (s Steps) among(skipped []*Event) []*Event {
	return lists.Filter(skipped, func(e *Event) bool {
		return !e.IsForbidden && (e.Action != "" || s.hasBareStates)
	})
}

// Lacking returns the skipped lines that are left over if each step of s excuses one of its copies.
func (s Steps) Lacking(skipped []*Event) []*Event {
	skipped = s.among(skipped)
	byShape := map[shape]map[traits][]*Event{}
	var shapes []shape
	for _, e := range skipped {
		t := traitsOf(e)
		if byShape[t.shape()] == nil {
			byShape[t.shape()], shapes = map[traits][]*Event{}, append(shapes, t.shape())
		}
		byShape[t.shape()][t] = append(byShape[t.shape()][t], e)
	}
	// A copy that says more has fewer originals, so it goes first.
	slices.SortStableFunc(shapes, func(a, b shape) int { return cmp.Compare(b.size(), a.size()) })
	isCopy := map[*Event]bool{}
	for _, original := range slices.Concat(s.logs...) {
		for _, of := range shapes {
			if copies := byShape[of][original.only(of)]; len(copies) > 0 {
				isCopy[copies[0]], byShape[of][original.only(of)] = true, copies[1:]
				break
			}
		}
	}
	return lists.Filter(skipped, func(e *Event) bool { return !isCopy[e] })
}

// BeyondCopy returns the steps of a skipped file from the first one with which it is no copy. A
// copy has consecutive steps of one log. If the logs are one run, it may also merge them from
// their starts, as a console does.
func (s Steps) BeyondCopy(skipped []*Event, isOneRun bool) []*Event {
	skipped = s.among(skipped)
	file := lists.Map(skipped, traitsOf)
	copied := s.excerpted(file)
	if isOneRun && copied < len(file) {
		copied = max(copied, s.merged(file))
	}
	return skipped[copied:]
}

// excerpted returns how many of a file's first steps follow each other in some log.
func (s Steps) excerpted(file []traits) (longest int) {
	left := comparisonsMax
	for _, log := range s.logs {
		for start := 0; start+longest < len(log) && longest < len(file) && left > 0; start++ {
			n := 0
			for n < len(file) && start+n < len(log) && file[n].repeats(log[start+n]) {
				n++
			}
			longest, left = max(longest, n), left-n
		}
	}
	return longest
}

// merged returns how many of a file's first steps are a merge of the starts of the logs.
func (s Steps) merged(file []traits) int {
	merges := [][]int{make([]int, len(s.logs))} // Each has the number of steps taken from each log.
	for n, step := range file {
		var longer [][]int
		for _, taken := range merges {
			for i, log := range s.logs {
				if taken[i] < len(log) && step.repeats(log[taken[i]]) {
					next := slices.Clone(taken)
					next[i]++
					longer = append(longer, next)
				}
			}
		}
		if len(longer) == 0 {
			return n
		}
		merges = lists.Distinct(longer, func(taken []int) string { return fmt.Sprint(taken) })
		merges = merges[:min(len(merges), mergesMax)]
	}
	return len(file)
}
