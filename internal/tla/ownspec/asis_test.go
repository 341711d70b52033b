package ownspec_test

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/viewstamp/viewstamp/internal/tla/ownspec/stepper"
	"github.com/viewstamp/viewstamp/internal/tla/ownspec/validate"
	"github.com/viewstamp/viewstamp/internal/tla/tlatest"
	"github.com/viewstamp/viewstamp/internal/verdict/runner"
)

type outcome struct {
	status runner.Status
	reason string
}

func TestASpecIsTakenAsItIs(t *testing.T) {
	t.Parallel()
	spec := tlatest.Start(t, stepper.Source{Path: "testdata/asis"})
	assert.Equal(t, []string{"Deposit", "Withdraw", "Audit", "Settle", "Join", "Wait", "Serve"},
		spec.Leaves)
	expect := func(t *testing.T, options validate.Options, first string, cases map[string]outcome) {
		t.Helper()
		for log, want := range cases {
			result := check(t, spec, options, first+"\n"+log)
			assert.Equal(t, want.status, result.Status, "%s: %s", log, result.Reason)
			assert.Contains(t, result.Reason, want.reason, log)
		}
	}
	passed := outcome{status: runner.Passed}
	t.Run("the line gives the members of infinite sets", func(t *testing.T) {
		expect(t, validate.Options{}, `{"action":"Init","balance":70}`, map[string]outcome{
			`{"action":"Deposit","args":[250],"balance":320}`:               passed,
			`{"action":"Withdraw","with":{"n":20},"balance":50}`:            passed,
			`{"action":"Audit","balance":7}`:                                passed,
			`{"action":"Settle","args":[{"sum":5,"to":"a"}],"balance":75}`:  passed,
			`{"action":"Deposit","args":[250],"balance":321}`:               {runner.Failed, "has 320"},
			`{"action":"Deposit","args":[-1]}`:                              {runner.Failed, "logged value"},
			`{"action":"Withdraw","with":{"n":0}}`:                          {runner.Failed, "logged value"},
			`{"action":"Audit","balance":-7}`:                               {runner.Failed, `\in Nat`},
			`{"action":"Deposit","balance":75}`:                             {runner.Undecided, "infinite"},
			`{"action":"Settle","args":[{"sum":5}],"state":{"balance":75}}`: {runner.Undecided, "infinite"},
		})
		expect(t, validate.Options{}, `{"action":"Init","balance":-1}`, map[string]outcome{
			"Join": {runner.Failed, "no initial state fits"},
		})
	})
	t.Run("an action may be an argument", func(t *testing.T) {
		expect(t, validate.Options{}, `{"action":"Init","balance":0}`, map[string]outcome{
			"Join(a)\nWait(a)\nJoin(b)\nServe":          passed,
			"Join(a)\nJoin(a)":                          {runner.Failed, `o \notin owners`},
			`{"action":"Join","state":{"queue":["a"]}}`: {runner.Failed, "the log has queue"},
		})
	})
	t.Run("a log may begin in mid-run", func(t *testing.T) {
		const first = `{"action":"Serve","balance":5,"owners":["b"],"queue":["b","a"],"seen":[0,5]}`
		expect(t, validate.Options{Resumes: true}, first, map[string]outcome{
			`{"action":"Serve","queue":["a"]} {"action":"Join","owners":["a","b"]}`: passed,

			"Join(b)":             {runner.Failed, `o \notin owners`},
			"Serve\nServe\nServe": {runner.Failed, "n1:4"},
		})
		const rich = `{"action":"Init","balance":1000,"owners":[],"queue":[],"seen":[]}`
		expect(t, validate.Options{Resumes: true}, rich, map[string]outcome{
			"Join": {runner.Failed, "breaks the invariant Small"},
		})
	})
}

func TestAnOperatorThatAnotherActionCallsIsNoAction(t *testing.T) {
	t.Parallel()
	spec := tlatest.Start(t, stepper.Source{Path: "testdata/helper"})
	assert.Equal(t, []string{"Ask", "Answer"}, spec.Leaves)
}
