package tlccfg

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestACommentIsAnExpectationOrAnErrorOrOnlyAComment(t *testing.T) {
	t.Parallel()
	read := func(comment string) (Expectation, error) {
		return Parse("INVARIANT Alone\n" + comment + "\nPROPERTY Ends").
			Expected(func() []string { return []string{"Unlisted"} })
	}
	for want, comments := range map[string][]string{
		"Alone": {
			`\* EXPECT Alone`, "\t\\*EXPECT  Alone \r", `\* expect: violation Alone`,
			`\* expect: violated Alone`, `\* expect: VIOLATES Alone`, `\* EXPECT: Alone`,
			"\\* EXPECTED TO FAIL\n\\* EXPECT Alone", "\\* EXPECT Alone\n\\* expect: fail",
		},
		"Ends": {
			`\* EXPECT Ends`, "\\* EXPECT Ends\n\\* expect: violated Ends",
			`\* expect: violation temporal`,
			`\* EXPECT: violation TEMPORAL Ends`, `\* EXPECT violation Temporal`,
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
	} {
		got, err := read(comment)
		assert.NoError(t, err, comment)
		assert.Equal(t, Expectation{Unread: []int{2}}, got, comment)
	}
	for want, comments := range map[string][]string{
		"violation of Alone, but": {`\* expect: violation temporal Alone`},
		"does not check it": {
			`\* EXPECT Unlisted`, `\* expect: violation Alome`, `\* EXPECT Aloen`, `\* EXPECT alone`,
			`\* EXPECT: Unlisted`, `\* EXPECT: Unlistde`, "CHECK_DEADLOCK FALSE \\* EXPECT Deadlock",
		},
		"3: the cfg expects": {"\\* EXPECT Alone\n\\* EXPECT Ends"},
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
