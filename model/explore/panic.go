package explore

import (
	"cmp"
	"fmt"
	"runtime/debug"
	"strings"
)

// PanicError says that a function of the model panicked.
type PanicError[S any, A Action] struct {
	// Value is the argument of panic, and Stack the stack at that moment.
	Value any
	Stack string
	// Path leads to the state that the function was called with, or whose successor it was given.
	Path []Step[S, A]
}

// Error names the state by the actions that lead to it.
func (e *PanicError[S, A]) Error() string {
	return fmt.Sprintf("the model panics in state %d, %s: %v", len(e.Path), whereabouts(e.Path),
		e.Value)
}

func whereabouts[S any, A Action](path []Step[S, A]) string {
	if len(path) < 2 {
		return "an initial state"
	}
	return "after " + strings.Join(Labels(path), ", ")
}

// catch is deferred around calls of the model. It turns a panic into a [PanicError] with the path
// that is current at that moment.
func catch[S any, A Action](err *error, path func() []Step[S, A]) {
	if value := recover(); value != nil {
		*err = &PanicError[S, A]{Value: value, Stack: string(debug.Stack()), Path: path()}
	}
}

// defect is a bug in the model itself that the search has met in a visited state: a panic, or
// evidence that a model passed to [Symmetric] is not symmetric. fp is the state's fingerprint (its
// hash). The search still finishes the states of the current depth, so that every run reports the
// same defect.
type defect struct {
	depth uint32
	fp    uint64
	// value and stack describe a panic, and asymmetry describes a false claim of symmetry.
	value     any
	stack     string
	asymmetry error
}

// leastDefect chooses which of two defects to report: the one with the smaller depth, and then the
// smaller fingerprint. Either may be nil.
func leastDefect(a, b *defect) *defect {
	if a == nil || b != nil && cmp.Or(cmp.Compare(b.depth, a.depth), cmp.Compare(b.fp, a.fp)) < 0 {
		return b
	}
	return a
}

// survive is deferred around the calls of the model for one state. It recovers from a panic, and
// records it as a defect.
func (w *worker[S, A]) survive(depth uint32, fp uint64) {
	if value := recover(); value != nil {
		w.defect = leastDefect(w.defect,
			&defect{depth: depth, fp: fp, value: value, stack: string(debug.Stack())})
	}
}

func (s *search[S, A]) defect() error {
	var d *defect
	for _, w := range s.workers {
		d = leastDefect(d, w.defect)
	}
	if d == nil {
		return nil
	}
	path, err := s.path(d.fp)
	if err != nil {
		return err
	}
	if original, ok := s.model.originalPath(path); ok {
		path = original
	}
	if d.asymmetry != nil {
		return fmt.Errorf("%w: %s, %w; treat all processes alike, check that rename covers the whole "+
			"state, or remove Symmetric", errNotSymmetric, whereabouts(path), d.asymmetry)
	}
	return &PanicError[S, A]{Value: d.value, Stack: d.stack, Path: path}
}
