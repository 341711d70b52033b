package ownspec_test

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/viewstamp/viewstamp/internal/tla/ownspec/stepper"
	"github.com/viewstamp/viewstamp/internal/tla/ownspec/validate"
	"github.com/viewstamp/viewstamp/internal/tla/tlatest"
	"github.com/viewstamp/viewstamp/internal/verdict/runner"
)

func TestTheUserChoosesTheOrderWhereFileAndClocksDisagree(t *testing.T) {
	t.Parallel()
	spec := tlatest.Start(t, stepper.Source{Path: "testdata/claims"})
	// The step of a must come first. Each line ends with its node and clock.
	a := func(origin string) string {
		return `{"action":"Set","seen":{"#whole":{"a":1}},` + origin + "}\n"
	}
	b := func(origin string) string { return `{"action":"Set","seen":{"a":1,"b":1},` + origin + "}\n" }
	const passed, failed, undecided = runner.Passed, runner.Failed, runner.Undecided
	for name, c := range map[string]struct {
		logs []string
		// want has the verdicts by default, with --strict, by the file and by the clocks.
		want []runner.Status
	}{
		"both fit": {
			[]string{a(`"clock":1`) + b(`"clock":2`)}, []runner.Status{passed, passed, passed, passed},
		},
		"the file fits": {
			[]string{a(`"time":2`) + b(`"time":1`)}, []runner.Status{passed, undecided, passed, failed},
		},
		"the clocks of a node fit": {
			[]string{b(`"node":1,"clock":2`) + a(`"node":1,"clock":1`)},
			[]runner.Status{passed, undecided, failed, passed},
		},
		"the clocks fit without a node": {
			[]string{b(`"clock":2`) + a(`"clock":1`)}, []runner.Status{failed, failed, failed, passed},
		},
		"concatenated": {
			[]string{b(`"node":2,"clock":2`) + a(`"node":1,"clock":1`)},
			[]runner.Status{passed, passed, failed, passed},
		},
		"concurrent": {
			[]string{a(`"vc":[2,0]`) + b(`"vc":[0,1]`)}, []runner.Status{passed, passed, passed, passed},
		},
		"a logger's times": {
			[]string{a(`"@timestamp":2`), b(`"@timestamp":1`)},
			[]runner.Status{passed, undecided, passed, undecided},
		},
	} {
		usual := check(t, spec, validate.Options{}, c.logs...)
		strict := runner.Check{Status: usual.Status}
		usual.Account.Tighten()
		strict.Account(usual.Account)
		assert.Equal(t, c.want, []runner.Status{
			usual.Status, strict.Status,
			check(t, spec, validate.Options{Order: validate.OrderFile}, c.logs...).Status,
			check(t, spec, validate.Options{Order: validate.OrderClocks}, c.logs...).Status,
		}, name)
	}
}
