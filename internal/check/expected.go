package check

import (
	"errors"
	"strings"

	"github.com/viewstamp/viewstamp/internal/tla/tlc"
	"github.com/viewstamp/viewstamp/internal/tla/tlccfg"
	"github.com/viewstamp/viewstamp/internal/verdict/runner"
)

// A user's cfg that expects a violation is first checked like any other, so that each doubt about
// a violation applies to it. Only then is the verdict turned around.

const expectedNone = ", expected no violation"

// Violates reports whether a run that can be trusted violates a property, which may be
// [tlccfg.Anything].
func (o *Outcome) Violates(property string) bool {
	isAny := property == tlccfg.Anything
	if (isAny || property == tlccfg.Assertion) && isFalseAssertion(o.Err) {
		return o.Status == runner.Failed
	}
	return o.Status == runner.Failed && o.Err == nil && o.Counterexample != nil &&
		(isAny || o.Counterexample.Property == property)
}

// isFalseAssertion reports whether a run of TLC has ended in a false Assert.
func isFalseAssertion(err error) bool {
	failure, ok := errors.AsType[*tlc.RunError](err)
	return ok && strings.Contains(failure.Message, "argument of Assert evaluated to FALSE")
}

// Expect judges an outcome again, for a cfg that expects the violation of a property. isMet says
// that the outcome's counterexample is a trusted one of that property.
func (o *Outcome) Expect(property string, isMet bool) {
	expected := "expected a violation of " + property
	if property == tlccfg.Anything {
		expected = "expected a violation"
	}
	switch {
	case isMet && o.Err != nil:
		o.Detail = "as expected, an Assert is false: " + o.Reason + "\n"
		o.Status, o.Reason, o.Err = runner.Passed, "", nil
	case isMet:
		o.Status, o.Reason = runner.Passed, ""
		o.Detail += "as expected, " + o.Counterexample.violation() + "\n"
	case o.Status == runner.Passed:
		o.Status, o.Reason = runner.Failed, "the search found no violation, "+expected
	case strings.Contains(o.Reason, expectedNone):
		o.Reason = strings.Replace(o.Reason, expectedNone, ", "+expected, 1)
	case o.Status != runner.Skipped:
		o.Reason += "; " + expected
	}
}
