package ownspec_test

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/viewstamp/viewstamp/internal/tla/ownspec/stepper"
	"github.com/viewstamp/viewstamp/internal/tla/tlatest"
	"github.com/viewstamp/viewstamp/internal/tla/tlccfg"
	"github.com/viewstamp/viewstamp/internal/verdict/account"
)

// Each slip in the name of a constant must leave the question undecided, and name what was meant.
func TestEachConstantOfACfgIsUsedOrListed(t *testing.T) {
	t.Parallel()
	spec := tlatest.Start(t, stepper.Source{Path: "../../../examples/election"})
	accountOf := func(assignments string) *account.Ledger {
		spec.Config = tlccfg.Parse("CONSTANTS " + assignments)
		return new(spec.Account(false))
	}
	const right = "MaxTerm"
	rapid.Check(t, func(r *rapid.T) {
		at := rapid.IntRange(0, len(right)-1).Draw(r, "at")
		wrong := right[:at] + rapid.SampledFrom([]string{"", "z", right[at:at+1] + "z"}).Draw(r, "slip") +
			right[at+1:]
		require.Contains(r, accountOf(wrong+" = 3").ObjectionToFailure(), "write "+right)
		beside := accountOf(wrong + " = 3 " + right + " = 3")
		require.Empty(r, beside.Objection())
		require.Contains(r, beside.Lines()[0], "CONSTANT "+wrong)
	})
	assert.NotContains(t, fmt.Sprint(accountOf("a = a Node = {a} MaxTerm = 3").Lines()), "CONSTANT")
}
