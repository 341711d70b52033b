// Package behave tests a user's program against behaviours of the user's TLA+ specification.
//
// [Generate] finds behaviours that together cover the specification. A [Replayer] sends their steps
// to a program, compares the state that the program reports, and shrinks a failure.
//
// A behaviour has only steps that the specification allows, so it never shows that a program lacks
// a check. Behaviours therefore also offer inputs that a guard forbids (see forbidden.go), and the
// program must leave its state as it is.
package behave
