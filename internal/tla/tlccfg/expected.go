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

// The forms of an expectation that need no name. A comment with a name is a [claim].
var (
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
	said := claimOf(comment)
	switch properties := lists.Unique(c.Names(Invariant, Property)); {
	case said.isExact && slices.Contains(c.expectable(), said.words[0]):
		return said.words[0], nil
	case expectsFailure.MatchString(comment):
		return Anything, nil
	case expectsViolation.MatchString(comment) && len(properties) == 1:
		return properties[0], nil
	case !said.hasFailure() && !said.impliesFailure:
		return "", nil
	}
	switch names := said.names(c.expectable(), definitions); {
	case len(names) == 1:
		return c.violationOf(said, names[0], definitions)
	case len(names) == 0 && (said.has("temporal") || said.has("liveness")):
		return c.anyProperty()
	}
	return "", nil
}

// violationOf returns what a claim with one name expects. It returns "" if that word may be prose.
func (c Config) violationOf(said claim, name string, definitions func() []string) (string, error) {
	checked := c.expectable()
	if said.has("temporal") && !strings.EqualFold(name, "temporal") {
		checked = c.Names(Property)
	}
	alike := lists.Filter(lists.Unique(checked), func(other string) bool {
		return strings.EqualFold(name, other)
	})
	isNear := func(other string) bool { return suggest.IsNear(name, other) }
	switch {
	case slices.Contains(checked, name):
		return name, nil
	case len(alike) == 1 && said.hasFailure(): // "expect: safe" must not expect a violation of Safe.
		return alike[0], nil
	case said.followsFailure(name) && !said.mayBeProse(name):
		return "", c.notChecked(name)
	case (strings.EqualFold(name, "no") || name == "none") && said.hasFailure():
		// Many specs define No, and "none" resembles Done.
		return "", nil
	case len(alike) == 1:
		return "", fmt.Errorf(`this comment has %s in place of %s; to expect its violation, write `+
			`"\* EXPECT %[2]s"`, name, alike[0])
	case slices.ContainsFunc(append(c.expectable(), deadlock), isNear),
		slices.Contains(definitions(), name):
		return "", c.notChecked(name)
	}
	return "", nil
}

// anyProperty returns what stands for any name under PROPERTY.
func (c Config) anyProperty() (string, error) {
	switch properties := lists.Unique(c.Names(Property)); len(properties) {
	case 0:
		return "", c.notChecked(AnyProperty)
	case 1:
		return properties[0], nil
	}
	return AnyProperty, nil
}

// notChecked refuses a name, and suggests a checked one that resembles it. A model's module often
// defines MCName for the Name of the spec.
func (c Config) notChecked(name string) error {
	remedy := "name one of its invariants or properties"
	near := lists.Filter(c.expectable(), func(other string) bool {
		return other != name && (suggest.IsNear(name, other) ||
			suggest.IsNear("MC"+name, other) || suggest.IsNear(name, "MC"+other))
	})
	if len(near) > 0 {
		remedy = "did you mean " + suggest.Nearest(name, near) + "?"
	}
	return fmt.Errorf("the cfg expects a violation of %s, but does not check it; %s", name, remedy)
}
