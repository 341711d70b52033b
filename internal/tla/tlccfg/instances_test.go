package tlccfg_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/tla/sany"
	"github.com/viewstamp/viewstamp/internal/tla/tlatest"
	"github.com/viewstamp/viewstamp/internal/tla/tlc"
	"github.com/viewstamp/viewstamp/internal/tla/tlccfg"
	"github.com/viewstamp/viewstamp/internal/util/longtest"
	"github.com/viewstamp/viewstamp/internal/verdict/account"
)

// In each case, Inv holds as the modules are written, and is violated if TLC applies the line. So
// TLC itself shows whether it ignores the line.
func TestAnAssignmentIsCalledIgnoredOnlyIfTLCIgnoresIt(t *testing.T) {
	t.Parallel()
	longtest.Skip(t)
	tools, release := tlatest.Tools(t).Pooled()
	defer func() { assert.NoError(t, release()) }()
	modules := map[string]string{
		"Common": "Bound == 2\nNoVal == 0",
		"Count": "EXTENDS Naturals, Common\nVARIABLE n\nLimit == 2\n" +
			"Inv == n < 4 /\\ Limit < 4 /\\ Bound < 4 /\\ NoVal = 0 /\\ 7 \\in Nat",
		"Middle": "VARIABLE n\nINSTANCE Count",
		"Hiding": "LOCAL INSTANCE Common\nVARIABLE n\nInv == Bound = 2",
	}
	const (
		unnamed = "EXTENDS Naturals, Common\nVARIABLE n\nINSTANCE Count"
		named   = "VARIABLE n\nC == INSTANCE Count\nInv == C!Inv"
		nested  = "VARIABLE n\nINSTANCE Middle"
		hiding  = "EXTENDS Common\nVARIABLE n\nINSTANCE Hiding"
	)
	trees := map[string]*sany.Tree{}
	for _, tc := range []struct{ root, line, remedy string }{
		{unnamed, "Limit <- Large", "Limit <- [Count] Large"},
		{unnamed, "Limit = 9", "Limit = [Count] 9"},
		{unnamed, "Limit <- [Count] Large", ""},
		{unnamed, "Limit = [Count] 9", ""},
		{unnamed, "Limit <- Large Limit <- [Count] Large", ""},
		{unnamed, "Nat <- Small", ""},
		{unnamed, "NoVal = NoVal", ""},
		{named, "Limit = 9", "Limit = [Count] 9"},
		{nested, "Bound <- Large", ""},
		{nested, "Limit <- [Middle] Large", "Limit <- [Count] Large"},
		{nested, "Limit <- [Count] Large", ""},
		{hiding, "Bound <- Large", "Bound <- [Common] Large"},
		{hiding, "Bound <- [Common] Large", ""},
		{"EXTENDS Count", "Limit <- Large", ""},
		{"EXTENDS Count\nOld == INSTANCE Count\nMore == Old!Limit + 7", "Limit <- More", ""},
	} {
		modules["Root"] = tc.root + "\nLarge == 9\nSmall == {0}\nInit == n = 0\nNext == n' = n"
		job := tlc.Job{
			Module: "Root", Files: map[string][]byte{}, Workers: 1, Short: true,
			Config: "INIT Init NEXT Next INVARIANT Inv CONSTANT " + tc.line,
		}
		for name, text := range modules {
			job.Files[name+".tla"] = []byte("---- MODULE " + name + " ----\n" + text + "\n====\n")
		}
		if trees[tc.root] == nil {
			text, err := tools.Export(t.Context(), job)
			require.NoError(t, err, tc)
			trees[tc.root], err = sany.Read(text)
			require.NoError(t, err, tc)
		}
		var l account.Ledger
		tlccfg.Parse(job.Config).AccountForConstants(&l, trees[tc.root], job.Module)
		_, remedy, _ := strings.Cut(l.ObjectionToFailure(), "; write ")
		assert.Equal(t, tc.remedy, strings.TrimSuffix(remedy, ", or remove the line"), tc)

		run, err := tools.Check(t.Context(), job)
		require.NoError(t, err, tc)
		assert.Equal(t, tc.remedy != "", run.Status == tlc.Clean, tc)
	}
}
