// Package spectest lets a TLA+ specification drive Go code in a test. It is the library behind
// 'viewstamp trace gen --spec' and 'viewstamp trace replay --exec'.
//
// Give [Run] a function for each action of the specification, and one that reports the state:
//
//	func TestLock(t *testing.T) {
//		spectest.Run(t, "testdata/Lock.cfg", func() spectest.Driver {
//			lock := NewLock()
//			return spectest.Driver{
//				Actions: map[string]any{"Acquire": lock.Acquire, "Release": lock.Release},
//				State:   func() any { return map[string]any{"holder": lock.Holder()} },
//			}
//		}, spectest.Options{})
//	}
//
// Run picks each input in the state that the code has reached: first those nearest to the initial
// state, then random walks. It also sends the inputs that a guard forbids. After each call it
// compares the state, the messages that were sent, and whether the code has refused. A failure is
// shrunk to few inputs, printed and saved. Run needs a JDK, and fails without one.
//
// The code chooses whatever its function is not told. If an action has \E n \in S, and its function
// takes no struct with a field N, then each n that the action allows is right.
//
// [Options.Internal] lets one call be several steps, and [Options.Bubble] is for code with timers
// or goroutines. docs/reference/spectest.md has the rules and the limits.
//
// # Values
//
// Arguments, messages and the state are converted much as by encoding/json, with its tags and its
// interfaces for marshalling.
//
//	TLA+                    Go
//	number, boolean         an integer, bool
//	string, model value     string
//	sequence                a slice or an array
//	set                     a slice without repetitions, map[T]bool or map[T]struct{}
//	function                a map, whose keys may be arrays or structs; a slice for 1..n or 0..n-1
//	record                  a struct or a map
//
// Nil is the empty set, sequence or function. The name of a struct's field fits that of a record or
// a variable whatever their case and underscores. One struct may serve several kinds of record: a
// field that a record lacks must be zero.
package spectest
