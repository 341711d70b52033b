package modeltest

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/viewstamp/viewstamp/internal/models/scaffold"
	"github.com/viewstamp/viewstamp/model/explore"
)

// Check searches the model. It ends the test if the search itself fails.
func Check[S any, A explore.Action](t testing.TB, m explore.Model[S, A]) *explore.Result[S, A] {
	t.Helper()
	result, err := explore.Check(t.Context(), m, explore.Options{})
	if err != nil {
		t.Fatal(err)
	}
	return result
}

// Holds requires a complete search that finds no violation and reaches each of the model's goals.
func Holds[S any, A explore.Action](t testing.TB, m explore.Model[S, A]) *explore.Result[S, A] {
	t.Helper()
	r := Check(t, m)
	switch {
	case r.Violation != nil:
		t.Fatalf("%s is violated: %s", r.Violation.Property, r.Violation.Reason)
	case !r.Complete || len(r.Unreached()) > 0:
		t.Fatalf("the search never reaches the goals %v (complete: %t)", r.Unreached(), r.Complete)
	}
	return r
}

// Clean requires that the model [Holds], has goals, and has so many distinct states at that depth.
// It skips a large search under -short.
func Clean[S any, A explore.Action](t testing.TB, m explore.Model[S, A], distinct, depth int,
) *explore.Result[S, A] {
	t.Helper()
	if testing.Short() && distinct > 20_000 {
		t.Skip("long; make test-full runs it")
	}
	r := Holds(t, m)
	if r.Distinct != distinct || r.Depth != depth || len(r.Goals) == 0 {
		t.Fatalf("found %d states at depth %d and %d goals, expected %d at depth %d and a goal",
			r.Distinct, r.Depth, len(r.Goals), distinct, depth)
	}
	return r
}

// Caught requires that the model, which has a mutant on, violates the invariant, and that the
// shortest counterexample has so many states.
func Caught[S any, A explore.Action](
	t testing.TB, m explore.Model[S, A], invariant string, states int,
) {
	t.Helper()
	m.Always = Pick(t, m, invariant)
	switch v := Check(t, m).Violation; {
	case v == nil:
		t.Fatalf("the mutant survived: %s holds", invariant)
	case len(v.Path) != states:
		t.Fatalf("the counterexample has %d states, expected %d", len(v.Path), states)
	case v.Reason == "" || m.Always[0].Check(v.Path[states-1].State) == nil:
		t.Fatalf("%s gives no reason for the last state of its counterexample", invariant)
	}
}

// Labels requires that no two calls share a label or an operator, and that each step of the model
// has a call. It returns the number of steps by action name.
func Labels[S any, A explore.Action](
	t testing.TB, m explore.Model[S, A], calls []scaffold.ActionCall,
) map[string]int {
	t.Helper()
	labels, operators, taken := map[string]bool{}, map[string]bool{}, map[string]int{}
	for _, call := range calls {
		if labels[call.Label] || operators[call.Operator] {
			t.Fatalf("label %s or operator %s occurs twice", call.Label, call.Operator)
		}
		labels[call.Label], operators[call.Operator] = true, true
	}
	Each(m, func(s S) {
		m.Next(s, func(a A, _ S) {
			if taken[a.Name()]++; !labels[a.String()] {
				t.Fatalf("step %s has no call", a)
			}
		})
	})
	return taken
}

// AllTaken requires that [Labels] has counted a step of each kind of action.
func AllTaken[K fmt.Stringer](t testing.TB, taken map[string]int, kinds []K) {
	t.Helper()
	for _, kind := range kinds {
		if taken[kind.String()] == 0 {
			t.Errorf("%s is never taken", kind)
		}
	}
}

// Texts requires that states with different keys have different canonical texts. It returns the
// number of states.
func Texts[S any, A explore.Action](t testing.TB, m explore.Model[S, A]) int {
	t.Helper()
	texts := map[string]bool{}
	Each(m, func(s S) {
		text := string(m.Canonical(nil, s))
		if texts[text] {
			t.Fatalf("two states have one text: %s", text)
		}
		texts[text] = true
	})
	return len(texts)
}

// Refuses requires that each change makes a valid config invalid. The key of a change is a part of
// the error, which must have one line. Each builder must panic at each invalid config.
func Refuses[C interface{ Validate() error }, M, K any](
	t testing.TB, valid C, model func(C) M, calls func(C) K, changes map[string]func(*C),
) {
	t.Helper()
	if err := valid.Validate(); err != nil {
		t.Fatalf("the config is invalid before any change: %v", err)
	}
	for _, want := range slices.Sorted(maps.Keys(changes)) {
		c := valid
		changes[want](&c)
		if got := fmt.Sprint(c.Validate()); !strings.Contains(got, want) || strings.Contains(got, "\n") {
			t.Errorf("the error is %q, expected one line with %q", got, want)
		}
		if !panics(func() { model(c) }) || !panics(func() { calls(c) }) {
			t.Errorf("a builder accepts a config although %s", want)
		}
	}
}

func panics(f func()) (panicked bool) {
	defer func() { panicked = recover() != nil }()
	f()
	return false
}
