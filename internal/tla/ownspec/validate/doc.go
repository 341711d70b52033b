// Package validate decides whether logs are a behaviour of a user's TLA+ specification.
//
// A log may leave out arguments and state, and the logs of several nodes may leave their order
// open. [Run] therefore searches, depth first, for one behaviour that explains every line. A point
// of the search is a state of the specification with a position in each log. Where the logs leave
// little choice, the search evaluates one step for each line.
//
// For example, a.jsonl has Lock(a) and Unlock(a), and b.jsonl has Lock(b). The search takes
// Lock(a), finds that Lock(b) does not fit yet, takes Unlock(a), and then Lock(b). The logs pass.
//
// # Why a pass is right
//
// A pass rests on one behaviour that was found. Its first state satisfies the initial predicate
// (start.go). TLC has evaluated each of its steps as a step of the next-state relation, and has
// checked the logged values and the cfg's claims. Each line has one step, in an order that the
// clocks allow (search.go). Symmetry, caches and horizons only decide which behaviours are tried.
//
// # Why a rejection is right
//
// A rejection needs a search of all points that can be reached. The search skips a point only if
// it has tried one with the same position whose state is equal, or differs by a renaming that
// neither the specification nor the remaining lines can see (horizon.go). Whatever else limits the
// search makes the verdict undecided, or is named in it: the time, a line that is cut off, a member
// of an infinite set that was not logged, --gap and the clocks (revise.go).
//
// With ignored guards, all this holds for the specification in which those guards are true
// (ignore.go).
//
// Where the lines of a file and their clocks disagree, attempts.go chooses the order.
//
// The point that explains most lines then shows which line is at fault, and why. blame.go and
// doubt.go run further experiments for that, but they only change the text.
package validate
