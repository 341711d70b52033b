package explore

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/viewstamp/viewstamp/internal/util/lists"
	"github.com/viewstamp/viewstamp/internal/verdict/candidates"
)

// ErrNotABehaviour means that a trace has a state which the model cannot reach at that step.
var ErrNotABehaviour = errors.New("the trace is not a behaviour of the model")

// ErrUndecided means that the logs do not fit the model, but that the cause may be an inexact clock
// or a truncated log, and not a bug of the system.
var ErrUndecided = errors.New("the logs allow no verdict")

// Followed is a behaviour of a model that fits a recorded trace.
type Followed[S any, A Action] struct {
	// Path is the behaviour. It breaks an invariant only if every behaviour that fits the trace does.
	// After [ErrNotABehaviour] it fits the entries before the rejected one.
	Path []Step[S, A]
	// Entries counts the entries that name an action or give a variable.
	Entries int
	// Unchecked describes the parts of the trace or the model that were not compared, in one phrase
	// each.
	Unchecked []string
}

// ReadITF is [Follow] for a trace that records every step. It returns the path.
func ReadITF[S any, A Action](r io.Reader, m Model[S, A]) ([]Step[S, A], error) {
	if m.Canonical == nil {
		return nil, fmt.Errorf("read ITF for model %q: set Canonical, which writes a state", m.Name)
	}
	followed, err := Follow(context.Background(), r, m, 0)
	if err != nil {
		return nil, err
	}
	return followed.Path, nil
}

// Follow validates a recorded trace: it looks for a behaviour of the model that fits it.
//
// The trace is in the Informal Trace Format, or a sequence of JSON objects, or one action on each
// line. An entry may name its action, with or without arguments, and may give any of the variables
// that Model.Canonical writes. An entry with an action is one step. An entry without one is one
// step or none. The argument unlogged is the largest number of unrecorded steps that may precede
// each entry. A last line that is cut off is left out.
//
// Follow first takes the entries in the order of the file. The file may also consist of the logs of
// several nodes. So if the file's order fails, Follow may split the trace by node, and continue as
// [FollowLogs] does. It does that if each entry names its node, and the entries' clocks go
// backwards somewhere in the file.
//
// If no behaviour fits, the error wraps [ErrNotABehaviour] and names the entry. If too many states
// fit, it wraps [ErrTooLarge]. Any error other than these and [ErrUndecided] means that the input
// is not a trace of this model.
func Follow[S any, A Action](
	ctx context.Context, r io.Reader, m Model[S, A], unlogged int,
) (result *Followed[S, A], err error) {
	return FollowLogs(ctx, []Log{{Reader: r}}, m, FollowOptions{Unlogged: unlogged})
}

// Log is the recorded trace of one node.
type Log struct {
	// Name identifies the log in errors. It may be empty if there is only one log.
	Name string
	io.Reader
	// IsTruncated says that the end of the text is known to be missing.
	IsTruncated bool
}

// FollowOptions say how incomplete the logs of a run may be, and how inexact their clocks.
type FollowOptions struct {
	// Unlogged is the largest number of unrecorded steps before each entry.
	Unlogged int
	// Skew is the largest difference between the wall clocks of two nodes. It is nil if that is
	// unknown.
	Skew *time.Duration
}

// FollowLogs is [Follow] for the logs of the nodes of one run. Each log keeps its own order. Among
// the logs, it tries every order that the entries' clocks allow. If the skew is unknown, entries
// that have only wall-clock times are taken in the order of those times.
//
// The error wraps [ErrUndecided] if the entries fit only in an order that contradicts those times.
// The error also wraps ErrUndecided if one log is truncated, and that log's lost step may be why an
// entry of another log does not fit.
func FollowLogs[S any, A Action](
	ctx context.Context, logs []Log, m Model[S, A], options FollowOptions,
) (result *Followed[S, A], err error) {
	f := &validator[S, A]{
		model: m.Unreduced(), unlogged: options.Unlogged, skew: options.Skew, actions: map[string]bool{},
	}
	defer catch(&err, func() []Step[S, A] { return f.current.path() })
	initial, err := f.begin()
	if err != nil {
		return nil, fmt.Errorf("follow a trace in model %q: %w", m.Name, err)
	}
	ignored := map[string]bool{}
	files, err := readFiles(logs, actionType(m), f.variables, ignored)
	if err != nil {
		return nil, err
	}
	if len(files) == 1 {
		if result, err = f.newResult(files, ignored); err != nil {
			return nil, err
		}
		err = f.follow(ctx, initial, inFileOrder(files[0]), result, math.MaxInt)
		if !errors.Is(err, ErrNotABehaviour) {
			return result, err
		}
	}
	streams, sorted, clockErr := byNode(files, ignored)
	switch {
	case len(files) == 1 && len(streams) <= 1:
		return result, err
	case clockErr != nil:
		return nil, clockErr
	}
	if result, err = f.newResult(files, ignored); err != nil {
		return nil, err
	}
	err = f.followStreams(ctx, initial, streams, result)
	// A logger may have swapped some lines, so try each node's entries in the order of their clocks.
	// followStreams has changed f.skew, which must be reset first.
	if errors.Is(err, ErrNotABehaviour) && sorted != nil {
		again, _ := f.newResult(files, ignored) // The same call has just succeeded.
		f.skew = options.Skew
		if f.followStreams(ctx, initial, sorted, again) == nil {
			again.Unchecked = append(again.Unchecked, "the order of the file, since only that of the "+
				"clocks fits")
			return again, nil
		}
	}
	return result, err
}

// newResult returns a result whose field Unchecked lists the parts of the files that will not be
// compared.
func (f *validator[S, A]) newResult(
	files []logFile, ignored map[string]bool,
) (*Followed[S, A], error) {
	entries := lists.Map(files, func(file logFile) []entry { return file.entries })
	clauses, err := f.unchecked(slices.Concat(entries...), ignored)
	for _, file := range files {
		if file.cut != "" {
			clauses = append(clauses, file.cut+", which is cut off")
		}
	}
	return &Followed[S, A]{Unchecked: clauses}, err
}

// follow validates every interleaving of the streams that the clocks allow, and completes the
// result. A stream is a sequence of entries whose order is known, and a position is a prefix of
// each stream. If only one order is possible, follow visits one position for each entry. The
// argument spare is the number of further positions that it may visit. Beyond that, it gives up
// with errTooMany.
func (f *validator[S, A]) follow(
	ctx context.Context, initial []*candidate[S, A], streams []stream, result *Followed[S, A],
	spare int,
) error {
	f.foreign, f.reach = 0, make([]int, len(streams))
	level := []position[S, A]{{at: make([]int, len(streams)), candidates: initial}}
	for range lists.Sum(streams, func(s stream) int { return len(s.entries) }) {
		next, err := f.advanceAll(ctx, level, streams)
		if spare -= len(level) - 1; err == nil && spare < 0 {
			err = errTooMany
		}
		if err != nil {
			result.Path = level[0].candidates[0].path()
			return err
		}
		level = next
		result.Entries++
	}
	final := level[0].candidates
	unbroken := slices.IndexFunc(final, func(c *candidate[S, A]) bool { return !c.broken })
	result.Path = final[max(unbroken, 0)].path()
	if f.foreign > 0 {
		result.Unchecked = append(result.Unchecked,
			fmt.Sprintf("labels that name no enabled action, beside whole states: %d", f.foreign))
	}
	return nil
}

// candidate is the end of a behaviour that fits the trace so far.
type candidate[S any, A Action] struct {
	Step[S, A]
	before *candidate[S, A]
	// broken says that a state of the behaviour breaks an invariant.
	broken bool
}

func (c *candidate[S, A]) path() (path []Step[S, A]) {
	for ; c != nil; c = c.before {
		path = append(path, c.Step)
	}
	slices.Reverse(path)
	return path
}

type validator[S any, A Action] struct {
	model     Model[S, A]
	unlogged  int
	variables []string
	// skew is the largest difference between two wall clocks. While it is nil, wall-clock times do not
	// order the entries. followStreams may replace an unknown skew by zero, and then by larger values.
	skew *time.Duration
	// reach has, for each stream, the largest number of its entries that any behaviour has fitted.
	reach []int
	// actions has the names of the actions that were enabled so far. foreign counts the entries whose
	// action was ignored, because it has none of these names and the entry gives the whole state.
	actions map[string]bool
	foreign int
	// current is the candidate that the model is working on.
	current *candidate[S, A]
	err     error // The first error in parsing the model's canonical text.
}

// begin returns the initial candidates, and learns the model's variables.
func (f *validator[S, A]) begin() ([]*candidate[S, A], error) {
	if err := f.model.validate(); err != nil {
		return nil, err
	}
	initial, err := f.model.initial()
	if err == nil && f.model.Canonical != nil {
		_, f.variables, err = itfState(f.model.Canonical(nil, initial[0]))
	}
	return lists.Map(initial, func(s S) *candidate[S, A] {
		return f.judged(&candidate[S, A]{Step: Step[S, A]{State: s}})
	}), err
}

// unchecked describes the variables that the trace omits, and the fields and entries that the model
// cannot use. It returns an error if the validation would compare nothing, or if a field looks like
// a misspelt variable.
func (f *validator[S, A]) unchecked(
	entries []entry, ignored map[string]bool,
) (clauses []string, err error) {
	empty := lists.Count(entries, entry.isEmpty)
	fields := slices.Sorted(maps.Keys(ignored))
	absent := lists.Filter(f.variables, func(name string) bool {
		return !slices.ContainsFunc(entries, func(e entry) bool { return e.values[name] != nil })
	})
	known := cmp.Or(strings.Join(f.variables, ", "), "none, without Model.Canonical")
	switch {
	case empty == len(entries) && empty > 0 && entries[0].isITF:
		return nil, fmt.Errorf("no state has a variable of the model (%s): %w", known, ErrNotABehaviour)
	case empty == len(entries):
		return nil, fmt.Errorf("found no action and no variable of the model (%s); expected %s", known,
			traceForms)
	}
	for _, field := range fields {
		for _, name := range absent {
			if strings.EqualFold(strings.ReplaceAll(field, "_", ""), strings.ReplaceAll(name, "_", "")) {
				return nil, fmt.Errorf("found the field %q, expected the variable %q; rename it", field, name)
			}
		}
	}
	if len(absent) > 0 {
		clauses = append(clauses, "variables that the trace never gives: "+strings.Join(absent, ", "))
	}
	if len(fields) > 0 {
		clauses = append(clauses, fmt.Sprintf("fields that are no variables of the model: %q", fields))
	}
	if empty > 0 {
		clauses = append(clauses, fmt.Sprintf("entries without an action or a variable: %d", empty))
	}
	return clauses, nil
}

func (f *validator[S, A]) judged(c *candidate[S, A]) *candidate[S, A] {
	f.current = c
	c.broken = c.before != nil && c.before.broken ||
		FirstViolation(f.model, []Step[S, A]{c.Step}) != nil
	return c
}

func (f *validator[S, A]) key(c *candidate[S, A]) string {
	return string(f.model.Key(fmt.Append(nil, c.broken), c.State))
}

// successors returns the steps from a candidate. Their invariants are not evaluated yet.
func (f *validator[S, A]) successors(c *candidate[S, A]) (next []*candidate[S, A]) {
	f.current = c
	f.model.Next(c.State, func(a A, s S) {
		f.actions[a.Name()] = true
		next = append(next, &candidate[S, A]{Step: Step[S, A]{a, s}, before: c})
	})
	return next
}

// differing returns the variables to which the entry gives other values than the candidate has.
func (f *validator[S, A]) differing(c *candidate[S, A], e entry) []string {
	if len(e.values) == 0 {
		return nil
	}
	f.current = c
	state, _, err := itfState(f.model.Canonical(nil, c.State))
	f.err = cmp.Or(f.err, err)
	return e.differing(state)
}

// errTooMany means that the trace records too little to limit the number of candidates.
var errTooMany = fmt.Errorf("more than %d states fit the trace, so record more variables or "+
	"actions: %w", candidates.Max, ErrTooLarge)

// advance returns the candidates after an entry. last is the previous entry of the same stream, if
// any.
func (f *validator[S, A]) advance(
	ctx context.Context, now []*candidate[S, A], e, last entry,
) ([]*candidate[S, A], error) {
	// First add the states that up to f.unlogged unrecorded steps can reach.
	for range f.unlogged {
		size := len(now)
		now = candidates.Advance(now, func(c *candidate[S, A]) []*candidate[S, A] {
			return append([]*candidate[S, A]{c}, lists.Map(f.successors(c), f.judged)...)
		}, f.key)
		if len(now) > candidates.Max {
			return nil, errTooMany
		} else if len(now) == size {
			break
		}
	}
	steps := map[*candidate[S, A]][]*candidate[S, A]{}
	for _, c := range now {
		steps[c] = f.successors(c)
	}
	label := e.label
	e, stays, moves := f.interpret(e, last)
	// nearest has the differing variables of the state that comes closest to the entry. The error
	// names them if no state fits.
	var nearest []string
	fit := func(c *candidate[S, A]) bool {
		differing := f.differing(c, e)
		if nearest == nil || len(differing) < len(nearest) {
			nearest = differing
		}
		return len(differing) == 0
	}
	next := candidates.Advance(now, func(c *candidate[S, A]) (fitting []*candidate[S, A]) {
		for _, step := range steps[c] {
			if moves && (e.label == "" || standsFor(e, step.Action)) && fit(step) {
				fitting = append(fitting, f.judged(step))
			}
		}
		if stays && fit(c) {
			fitting = append(fitting, c)
		}
		return fitting
	}, f.key)
	switch err := cmp.Or(f.err, ctx.Err()); {
	case err != nil:
		return nil, err
	case len(next) > candidates.Max:
		return nil, errTooMany
	case len(next) > 0:
		return next, nil
	case label != "" && moves && (nearest == nil || e.label == ""):
		return nil, fmt.Errorf("%q is not enabled: %w", label, ErrNotABehaviour)
	}
	problem := "the model has other values of " + strings.Join(nearest, ", ")
	if e.label == "" && moves {
		problem = "no enabled action leads to it; at best, " + problem
	}
	return nil, fmt.Errorf("%s: %w", problem, ErrNotABehaviour)
}

// interpret reports whether an entry may describe the current state without a step (stays), and
// whether it may describe a step (moves). It also returns the entry, without its label (the name of
// the action) if that label names no step of the model. That is so for an initial state, for an
// action that the system refused, and for a name that only the tool which wrote an ITF trace knows.
// An entry that has the whole state and equals the previous entry may describe a step or none.
func (f *validator[S, A]) interpret(e, last entry) (_ entry, stays, moves bool) {
	first, isITF := last.isEmpty(), e.isITF
	name, _, _ := strings.Cut(e.label, "(")
	known := f.actions[strings.TrimSpace(name)]
	whole := len(e.values) > 0 && len(e.values) == len(f.variables)
	repeated := whole && e.label == last.label && itfText(e.values) == itfText(last.values)
	switch {
	case e.isForbidden, first && isITF && whole,
		first && !known && strings.HasPrefix(strings.ToLower(name), "init"):
		e.label = ""
		return e, true, false
	case isITF && whole && !known && e.label != "": // Another tool has its own names for the steps.
		e.label = ""
		f.foreign++
	}
	return e, e.label == "" || repeated, true
}
