package scaffold

import (
	"errors"

	"github.com/viewstamp/viewstamp/model/explore"
)

// Invariant is an [explore.Property] whose check takes the state by reference.
type Invariant[S any] = struct {
	Name  string
	Check func(s *S) error
}

// Always returns the invariants as the properties of a model.
func Always[S any](invariants []Invariant[S]) (all []explore.Property[S]) {
	for _, p := range invariants {
		check := func(s S) error { return p.Check(&s) }
		all = append(all, explore.Property[S]{Name: p.Name, Check: check})
	}
	return all
}

// Goals collects the situations that a search must reach.
type Goals[S any] []explore.Goal[S]

// Add adds a goal if the bounds make it possible.
func (g *Goals[S]) Add(possible bool, name string, reached func(s *S) bool) {
	if possible {
		*g = append(*g, explore.Goal[S]{Name: name, Reached: func(s S) bool { return reached(&s) }})
	}
}

// Holds returns an invariant that fails with a fixed reason.
func Holds[S any](name, violation string, holds func(s *S) bool) explore.Property[S] {
	err := errors.New(violation)
	return explore.Property[S]{Name: name, Check: func(s S) error {
		if holds(&s) {
			return nil
		}
		return err
	}}
}
