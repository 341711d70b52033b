package tlccfg

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestACommentIsAnExpectationOrAnErrorOrOnlyAComment(t *testing.T) {
	t.Parallel()
	read := func(comment string) (Expectation, error) {
		return Parse("INVARIANT Alone\n" + comment + "\nPROPERTY Ends").
			Expected(func() []string { return []string{"Unlisted", "Pass", "No"} })
	}
	for want, comments := range map[string][]string{
		"Alone": {
			`\* EXPECT Alone`, "\t\\*EXPECT  Alone \r", `\* expect: violation Alone`,
			`\* expect: violated Alone`, `\* expect: VIOLATES Alone`, `\* EXPECT: Alone`,
			"\\* EXPECTED TO FAIL\n\\* EXPECT Alone", "\\* EXPECT Alone\n\\* expect: fail",
			`\* expect: fail Alone`, `\* EXPECT: invariant Alone`, `\* expect: Alone`,
			`\* expect: Invariant Alone is violated.`, `\* Expected: "Alone" fails (see (2) below)`,
			`\* expected violation of 'Alone' (a remark that goes on`, `\* EXPECTED: Alone violated`,
		},
		"Ends": {
			`\* EXPECT Ends`, "\\* EXPECT Ends\n\\* expect: violated Ends",
			`\* expect: violation temporal`,
			`\* EXPECT: violation TEMPORAL Ends`, `\* EXPECT violation Temporal`,
			`\* EXPECT: liveness`, `\* expect: Temporal properties were violated`,
			`\* expect: Action property Ends is violated`,
		},
		"Deadlock":  {`\* EXPECT Deadlock`, `\* EXPECT: violation DEADLOCK`},
		Assertion:   {`\* EXPECT Assert`, `\* expect: violation assert`},
		AnyProperty: {"PROPERTY Starts \\* expect: violation temporal"},
		Anything: {
			`\* EXPECTED TO FAIL`, `\* EXPECTED TO FAIL (mutation): no fence`, `\* Expected to fail.`,
			`\* expected to fail: no fence`, `\* expect: fail`, `\* EXPECT: FAIL`, "\\*expect:fail \r",
		},
		"": {`\* We expect Alone to fail`, "(* Off:\n\\* EXPECT Alone\n*)"},
	} {
		for _, comment := range comments {
			got, err := read(comment)
			assert.NoError(t, err, comment)
			assert.Equal(t, Expectation{Property: want}, got, comment)
		}
	}
	for _, comment := range []string{
		`\* EXPECT success`, `\* expect: holds`, `\* Expect Alone to hold`, `\* EXPECT Renamed`,
		`\* expect Alone`, `(* EXPECT Alone *)`, `\* EXPECT Alone Ends`, `\* expect: violated`,
		`\* Expected to fail only with four nodes`, `\* expect: failure`, `\* EXPECTED RESULTS`,
		`\* EXPECT: pass`, `\* EXPECT: Unlistde`, `\* Expected: No violation`, `\* Expected: Alone`,
		`\* Expected: Alone (holds)`, `\* EXPECT Alone (holds)`, `\* expect: Alone is not violated`,
		`\* expect: pass 30 checks 2`, `\* expects Alone violated`, `\* expect: Alone выполняется`,
		`\* EXPECT`, `\* EXPECT: invariant`, `\* Expected: violation of`,
		`\* expect: fail invariant`, `\* Expected violation candidates:`,
		`\* Expected violation: none`, `\* Expected violation Modes:`, `\* EXPECT violation unknown`,
	} {
		got, err := read(comment)
		assert.NoError(t, err, comment)
		assert.Equal(t, Expectation{Unread: []int{2}}, got, comment)
	}
	for want, comments := range map[string][]string{
		"violation of Alone, but": {`\* expect: violation temporal Alone`},
		"does not check it": {
			`\* EXPECT Unlisted`, `\* expect: violation Alome`, `\* EXPECT Aloen`,
			`\* expect: fail Renamed`, `\* Expected: Unlisted is violated`, `\* expect: Aloen fails`,
			`\* expect: violation Invariant`,
			`\* EXPECT: Unlisted`, "CHECK_DEADLOCK FALSE \\* EXPECT Deadlock",
		},
		"did you mean Alone?": {
			`\* Expected violation: Alome`, `\* Expected violation: alome`, `\* expect: fail MCAlone`,
			`\* Expected violation Alome:`,
		},
		"did you mean MCUnlisted?": {"INVARIANT MCUnlisted \\* EXPECT Unlisted"},
		"did you mean MC_Safe?":    {"INVARIANT MC_Safe \\* expect: fail Safe"},
		"name one of its":          {`\* Expected violation: Renamed`, `\* Expected violation: None`},
		`write "\* EXPECT Alone"`:  {`\* EXPECT alone`, `\* expect: alone`},
		"3: the cfg expects":       {"\\* EXPECT Alone\n\\* EXPECT Ends"},
	} {
		for _, comment := range comments {
			_, err := read(comment)
			assert.ErrorContains(t, err, want, comment)
		}
	}
}

func TestACommentThatResemblesAGoalIsNotIgnored(t *testing.T) {
	t.Parallel()
	read := func(comment string) (Expectation, error) {
		return Parse("INVARIANT Alone\n" + comment).Expected(func() []string { return []string{"Done"} })
	}
	for _, comment := range []string{
		`\* REACH: Done`, `\* REACH Done \* why`, `\* REACH Done, Other`, `INIT Init \* REACH Done`,
	} {
		_, err := read(comment)
		assert.ErrorContains(t, err, `2: this comment names Done, but is no goal`, comment)
	}
	for _, comment := range []string{
		`\* REACH: Dnoe`, `\* reach Done`, `\* Reach Done in two steps`, `(* REACH Done *)`,
		`\* \* REACH Done`, `\* REACH`, `\* REACH x > 1`,
	} {
		got, err := read(comment)
		assert.NoError(t, err, comment)
		assert.Equal(t, Expectation{UnreadGoals: []int{2}}, got, comment)
	}
	for _, comment := range []string{`\* REACH Done`, `\* Reachable states`, `\* We reach Done`} {
		got, err := read(comment)
		assert.NoError(t, err, comment)
		assert.Zero(t, got, comment)
	}
}

func TestAViolationNeedsNoNameIfTheCfgHasOneProperty(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]string{
		`\* expect: violation`:                                                 "Alone",
		`\* Expected: VIOLATED (without the fence).`:                           "Alone",
		"\\* Expected: VIOLATED (a remark that goes on\n\\* in the next line)": "Alone",

		`PROPERTY Ends \* Expected: VIOLATED`:   "",
		`\* Expected: violated with four nodes`: "",
	} {
		got, err := Parse(text + "\nINVARIANT Alone").Expected(func() []string { return nil })
		assert.NoError(t, err, text)
		assert.Equal(t, want, got.Property, text)
	}
}

func TestAPropertyMayHaveAWordOfTheRuleAsItsName(t *testing.T) {
	t.Parallel()
	read := func(text string) (Expectation, error) {
		return Parse(text).Expected(func() []string { return []string{"Liveness"} })
	}
	for comment, want := range map[string]string{
		`\* EXPECT Liveness`: "Liveness", `\* expect: violation Liveness`: "Liveness",
		`\* EXPECT: liveness`: AnyProperty, `\* EXPECT Fail`: "Fail",
		`\* expect: Invariant Invariant is violated`: "Invariant",
		`\* expect: Invariant Safe is violated`:      "Safe",
	} {
		got, err := read("INVARIANT Invariant Safe Fail PROPERTY Liveness Ends " + comment)
		assert.NoError(t, err, comment)
		assert.Equal(t, want, got.Property, comment)
	}
	_, err := read(`PROPERTY Ends \* EXPECT Liveness`)
	assert.ErrorContains(t, err, "violation of Liveness, but does not check it")
}
