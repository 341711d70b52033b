// Package boxed has the type of action that the built-in models share once package check has boxed
// them. It is a package of its own so that package explore can recognise that type.
package boxed

// Action holds the action of any model. Its dynamic type is comparable, and is the same for all
// actions of one model.
type Action interface {
	Name() string
	String() string
}
