package suggest

import (
	"regexp"
	"strings"

	"github.com/agnivade/levenshtein"
)

// The lengths from which names count as alike if they differ in one letter, in two missing letters,
// or in any two. Shorter ones, such as Get and Set or stored and started, are usually both meant.
const oneEditFrom, twoMissingFrom, twoEditsFrom = 4, 5, 8

// IsSlip reports whether one name is very probably a misspelling of the other: they differ in case
// and underscores, and in one letter or the order of two neighbours.
func IsSlip(a, b string) bool {
	a, b = letters(a), letters(b)
	switch edits(a, b) {
	case 0:
		return true
	case 1:
		return max(len(a), len(b)) >= oneEditFrom
	case 2:
		return isSwapped(a, b)
	}
	return false
}

// IsNear is [IsSlip], and also accepts two edits, as from fetch to fetched. The names must begin
// alike, which MinSteps and MaxSteps or connected and reconnected do not.
func IsNear(a, b string) bool {
	a, b = letters(a), letters(b)
	if singular(a) == singular(b) {
		return true
	}
	shorter, longer := min(len(a), len(b)), max(len(a), len(b))
	isLongEnough := shorter >= twoEditsFrom || shorter >= twoMissingFrom && longer == shorter+2
	return IsSlip(a, b) || isLongEnough && a[:2] == b[:2] && edits(a, b) == 2
}

// singular undoes the one regular plural that takes three edits, as in MaxRetries.
func singular(name string) string { return strings.ReplaceAll(name, "ies", "y") }

func letters(name string) string { return strings.ReplaceAll(fold(name), "_", "") }

var digits = regexp.MustCompile(`\d+`)

// edits returns the edit distance if that is at most 2, and otherwise a larger number. Names that
// differ only in a number, such as phase1 and phase2, are far apart.
func edits(a, b string) int {
	const far = 3
	switch {
	case a == b:
		return 0
	case len(a) > nameMax, max(len(a)-len(b), len(b)-len(a)) >= far,
		digits.ReplaceAllString(a, "") == digits.ReplaceAllString(b, ""):
		return far
	}
	return levenshtein.ComputeDistance(a, b)
}

func isSwapped(a, b string) bool {
	for i := 1; i < len(a); i++ {
		if a[:i-1]+a[i:i+1]+a[i-1:i]+a[i+1:] == b {
			return true
		}
	}
	return false
}
