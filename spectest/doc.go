// Package spectest lets a TLA+ specification drive Go code in a test. For a program in another
// language, use 'viewstamp trace gen --spec' and 'viewstamp trace replay --exec'.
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
// or goroutines. docs/conformance/replay.md has the rules, the limits, and the Go type for each
// kind of TLA+ value.
package spectest
