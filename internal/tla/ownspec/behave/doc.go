// Package behave tests a user's program against behaviours of the user's TLA+ specification.
//
// One loop (generate.go) picks each input in the state that its follower has reached. In
// [Replayer.Drive], which the package spectest calls, the follower is the program. In [Generate] it
// is a file, which always obeys, and [Replayer.Replay] later sends that file to a program. A
// [Replayer] compares the state that the program reports and its outputs, and shrinks a failure.
//
// The steps that the specification allows never show that a program lacks a check. The loop
// therefore also offers inputs that a guard forbids (see forbidden.go), and the program must leave
// its state as it is.
//
// # Why a failure is right
//
// The replayer keeps every state of the specification that fits the program's answers so far.
// Suppose that Pick may set x to 1 or 2, and that the program does not report x. Both states are
// kept. If the next answer shows y = x + 1 = 3, only the second remains. The program fails only
// when no state remains, so no behaviour of the specification explains its answers.
//
// An input counts as forbidden only if it is forbidden in all kept states. If the specification
// says nothing about an input in one of them, the input is not sent, and the report counts it.
// A forbidden input may also fit the step of another action; run.go says how that stays right.
package behave
