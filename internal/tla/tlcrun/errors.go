package tlcrun

import (
	"regexp"
)

// limitOfTLC matches errors that say nothing about the specification. A set that TLC cannot list is
// correct TLA+, and a search may need more memory than Java has.
var limitOfTLC = regexp.MustCompile(
	`(non-?|not |not both |must be |is )enumerable|cannot be enumerated|` +
		`ran out of memory|OutOfMemoryError|Out Of Memory|[Cc]an(not|'t) (only )?(handle|enumerate)|` +
		`can only|does not support|unbounded (\\[AE]|CHOOSE|quantifier)|Overflow when|` +
		`[Tt]oo many (elements|possible)|Cannot decide|cannot check if|cannot be evaluated|` +
		`overridden value|Attempted to enumerate (S|a set of the form|\{)|` +
		`either undefined or not an operator`)

// faultOfSpec matches the errors that show a fault of the specification: a false assumption,
// assertion or postcondition, an expression without a value, and a state that is missing or
// incomplete. Distributed TLC also reports a violation in an initial state as such an error,
// without a trace.
var faultOfSpec = regexp.MustCompile(`Attempted to|Assumption .* is false|argument of Assert|` +
	`not completely specified|no state satisfies|argument of .* (should|must) be|domain|` +
	`(?i:non-?boolean|expected a boolean)|out of bounds|is 0\b|gets no value|` +
	`Postcondition .* is false|_POSSIBLE .* never witnessed|` +
	`is violated\. While working on the initial state`)

// defectOfTLC matches the errors of TLC or Java themselves.
var defectOfTLC = regexp.MustCompile(`^Java ended with|gave no reason|probably a TLC bug|` +
	`(NullPointer|ClassCast|IndexOutOfBounds)Exception|(NoClassDefFound|NoSuch\w+|StackOverflow)Error`)

// IsFaultOfTLC reports whether an error's message shows a limit or a defect of TLC.
func IsFaultOfTLC(message string) bool {
	return limitOfTLC.MatchString(message) || defectOfTLC.MatchString(message)
}

// IsFaultOfSpec reports whether a message shows a fault of the specification, unless it is TLC's.
func IsFaultOfSpec(message string) bool { return faultOfSpec.MatchString(message) }
