package tlccfg

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/viewstamp/viewstamp/internal/util/suggest"
)

// A cfg can expect a violation. It says so in a comment, so that TLC and editors still read it.

const deadlock = "Deadlock"

var (
	// expectation matches the forms that are read. The second is common in public repositories.
	expectation = regexp.MustCompile(
		`^\\\*\s*(?:EXPECT\s+(\w+)|(?i:expect:\s*violat(?:ion|ed|es))\s+(\w+))\s*$`)
	// opening matches each comment that may be meant as an expectation. It captures the first word
	// that can be a name.
	opening = regexp.MustCompile(`(?i)^\W*expect(?:s|ed)?\b\W*` +
		`(?:(?:an?|the|to|of|be|violat\w*|fail\w*|temporal|invariant|property)\b\W*)*(\w*)`)
	// claimsViolation matches a label that asks for a violation, whatever follows.
	claimsViolation = regexp.MustCompile(`(?i)^\W*expect\s*:\s*(violat|liveness\W*$)`)
	// claimsPass matches prose such as "Expect TypeOK to hold".
	claimsPass = regexp.MustCompile(`(?i)\b(holds?|pass(es)?|satisfied|free|no errors?)\b`)
	// claimsFailure matches words for a violation, and deniesFailure such words after a negation.
	claimsFailure = regexp.MustCompile(`(?i)violat|fail|not (hold|pass|satisfied)`)
	deniesFailure = regexp.MustCompile(`(?i)\b(no|not|never|without)\W+(\w+\W+){0,2}(violat|fail)`)
)

// Expected returns the property whose violation a comment expects, or "". That may be Deadlock.
// isDefined reports whether the modules define a name. An error begins with the line's number.
func (c Config) Expected(isDefined func(name string) bool) (expected string, err error) {
	checked := c.Names(Invariant, Property)
	if c.ChecksDeadlock() {
		checked = append(checked, deadlock)
	}
	for _, comment := range c.Comments {
		name, err := expectedBy(comment.Text, checked, isDefined)
		switch {
		case err != nil:
			return "", fmt.Errorf("%d: %w", c.Line(comment), err)
		case name == "":
		case expected != "" && expected != name:
			return "", fmt.Errorf("%d: the cfg expects violations of %s and of %s, but a search ends "+
				"at the first; write one cfg for each", c.Line(comment), expected, name)
		default:
			expected = name
		}
	}
	return expected, nil
}

// expectedBy reads one comment. It returns "" for one that is only a comment.
func expectedBy(comment string, checked []string, isDefined func(string) bool) (string, error) {
	if match := expectation.FindStringSubmatch(comment); match != nil {
		switch name := match[1] + match[2]; {
		case slices.Contains(checked, name):
			return name, nil
		case match[2] != "", name == deadlock, isDefined(name), isMisspelt(name, checked):
			return "", fmt.Errorf("the cfg expects a violation of %s, but does not check it; name "+
				"one of its invariants or properties", name)
		}
	}
	match := opening.FindStringSubmatch(comment)
	if match == nil {
		return "", nil
	}
	isNamed := func(name string) bool { return strings.EqualFold(name, match[1]) }
	at := slices.IndexFunc(checked, isNamed)
	name := "NAME"
	switch {
	case at >= 0 && !expectsPass(strings.Replace(comment, match[1], "", 1)):
		name = checked[at]
	case !claimsViolation.MatchString(comment):
		return "", nil
	}
	return "", fmt.Errorf(`cannot read this comment as an expectation; write "\* EXPECT %s" and `+
		`nothing more, or begin the comment with another word`, name)
}

// isMisspelt leaves a name in another case to the rule for near misses.
func isMisspelt(name string, checked []string) bool {
	return slices.ContainsFunc(checked, func(other string) bool {
		return !strings.EqualFold(name, other) && suggest.IsNear(name, other)
	})
}

// expectsPass reports whether prose about a property says that all is well.
func expectsPass(prose string) bool {
	return deniesFailure.MatchString(prose) ||
		claimsPass.MatchString(prose) && !claimsFailure.MatchString(prose)
}
