// Package validate decides whether logs are a behaviour of a user's TLA+ specification.
//
// A log may leave out arguments and state, and the logs of several nodes may leave their order
// open. [Run] therefore searches, depth first, for one behaviour that explains every line. A point
// of the search is a state of the specification with a position in each log. Where the logs leave
// little choice, the search evaluates one step for each line.
//
// A rejection needs a search of all points that can be reached. The point that explains most lines
// then shows which line is at fault, and why (see blame.go).
package validate
