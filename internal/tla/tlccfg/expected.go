package tlccfg

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/viewstamp/viewstamp/internal/util/lists"
	"github.com/viewstamp/viewstamp/internal/util/suggest"
)

// A cfg can expect a violation. It says so in a comment, so that TLC and editors still read it.

// What a cfg can expect besides the violation of a named property.
const (
	deadlock = "Deadlock"
	// Assertion stands for a false Assert.
	Assertion = "Assert"
	// AnyProperty stands for any of several names under PROPERTY.
	AnyProperty = "a temporal property"
	// Anything stands for any invariant or property, a deadlock, or a false Assert.
	Anything = "any property"
)

// The forms of an expectation. All but the first are common in public repositories.
var (
	// expectsName captures the word after EXPECT.
	expectsName = regexp.MustCompile(`^\\\*\s*EXPECT(?:\s*:\s*|\s+)(\w+)\s*$`)
	// expectsViolationOf captures a kind of property, which may be empty, and a name.
	expectsViolationOf = regexp.MustCompile(`(?i)^\\\*\s*expect(?:\s*:|\s)\s*` +
		`violat(?:ion|ed|es)\s+(?:(temporal|invariant)\s+)?(\w+)\s*$`)
	// expectsViolation is the form for a cfg that has only one property.
	expectsViolation = regexp.MustCompile(
		`(?i)^\\\*\s*expect(?:ed)?\s*:\s*violat(?:ion|ed)\s*($|\()`)
	expectsFailure = regexp.MustCompile(
		`(?i)^\\\*\s*(?:expected\s+to\s+fail|expect\s*:\s*fail)\s*($|[(:.])`)
	// beginsWithExpect matches a comment that the user may take for an expectation.
	beginsWithExpect = regexp.MustCompile(`(?i)^\W*expect`)
)

// The comments that the user may take for a goal ([Config.Goals]).
var (
	beginsWithReach = regexp.MustCompile(`(?i)^\W*reach\b`)
	// reachesName captures the word after REACH.
	reachesName = regexp.MustCompile(`^\\\*\s*REACH\W+(\w+)`)
)

// Expectation is what the comments of a cfg expect.
type Expectation struct {
	// Property is the property whose violation is expected, or "". It may also be Deadlock,
	// [Assertion], [AnyProperty] or [Anything].
	Property string
	// Unread has the lines of the comments that begin with "expect", and are in no known form.
	Unread []int
	// UnreadGoals has the lines of the comments that begin with the word "reach", and are no goals.
	UnreadGoals []int
}

// Expected reads the comments. definitions returns the names that the modules define. An error
// begins with the line's number.
func (c Config) Expected(definitions func() []string) (e Expectation, err error) {
	for _, comment := range c.Comments {
		if beginsWithReach.MatchString(comment.Text) && c.goalOf(comment) == "" {
			match := reachesName.FindStringSubmatch(comment.Text)
			if match != nil && slices.Contains(definitions(), match[1]) {
				return Expectation{}, fmt.Errorf(`%d: this comment names %s, but is no goal; write `+
					`"\* REACH %[2]s" alone on its line`, c.Line(comment), match[1])
			}
			e.UnreadGoals = append(e.UnreadGoals, c.Line(comment))
		}
		if !beginsWithExpect.MatchString(comment.Text) {
			continue
		}
		name, err := c.expectedBy(comment.Text, definitions)
		switch {
		case err != nil:
			return Expectation{}, fmt.Errorf("%d: %w", c.Line(comment), err)
		case name == "":
			e.Unread = append(e.Unread, c.Line(comment))
		case e.Property == "", e.Property == Anything:
			e.Property = name
		case name != e.Property && name != Anything:
			return Expectation{}, fmt.Errorf("%d: the cfg expects violations of %s and of %s, but a "+
				"search ends at the first; write one cfg for each", c.Line(comment), e.Property, name)
		}
	}
	return e, nil
}

// expectable returns the names whose violation a search can find.
func (c Config) expectable() []string {
	names := append(c.Names(Invariant, Property), Assertion)
	if c.ChecksDeadlock() {
		names = append(names, deadlock)
	}
	return names
}

// expectedBy reads one comment. It returns "" for one that is in no known form.
func (c Config) expectedBy(comment string, definitions func() []string) (string, error) {
	if match := expectsViolationOf.FindStringSubmatch(comment); match != nil {
		return c.violationOf(match[1], match[2])
	}
	word := ""
	if match := expectsName.FindStringSubmatch(comment); match != nil {
		word = match[1]
	}
	isMeant := func(name string) bool {
		return strings.EqualFold(word, name) || suggest.IsNear(word, name)
	}
	switch properties := lists.Unique(c.Names(Invariant, Property)); {
	case slices.Contains(c.expectable(), word):
		return word, nil
	case expectsFailure.MatchString(comment):
		return Anything, nil
	case expectsViolation.MatchString(comment) && len(properties) == 1:
		return properties[0], nil
	case word != "" &&
		slices.ContainsFunc(slices.Concat(c.expectable(), []string{deadlock}, definitions()), isMeant):
		return "", notChecked(word)
	}
	return "", nil
}

// violationOf reads the words after "violation". kind may be empty.
func (c Config) violationOf(kind, name string) (string, error) {
	names, properties := c.expectable(), lists.Unique(c.Names(Property))
	if strings.EqualFold(kind, "temporal") {
		names = properties
	}
	alike := lists.Filter(lists.Unique(names), func(other string) bool {
		return strings.EqualFold(name, other)
	})
	switch isTemporal := kind == "" && strings.EqualFold(name, "temporal"); {
	case slices.Contains(names, name):
		return name, nil
	case len(alike) == 1:
		return alike[0], nil
	case isTemporal && len(properties) == 1:
		return properties[0], nil
	case isTemporal && len(properties) > 1:
		return AnyProperty, nil
	case isTemporal:
		return "", notChecked(AnyProperty)
	}
	return "", notChecked(name)
}

func notChecked(name string) error {
	return fmt.Errorf("the cfg expects a violation of %s, but does not check it; name one of its "+
		"invariants or properties", name)
}
