package account_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/verdict/account"
)

func TestAPartThatNoCodeHandlesPreventsAPass(t *testing.T) {
	t.Parallel()
	var l account.Ledger
	l.Enter("INVARIANT", "Inv", "").Check()
	l.Enter("axiom", "Meet", "M.tla:3").Assume("it held on small sets")
	l.Enter("VIEW", "View", "").Excuse("it concerns a search")
	require.Empty(t, l.Objection())
	l.Enter("theorem", "T", "M.tla:7")
	require.Equal(t, "theorem T (M.tla:7) was not checked: the checker does not know this form",
		l.Objection())

	var tallied account.Ledger
	tallied.Tally(account.Part{Kind: "field", Name: "x"})
	require.NotEmpty(t, tallied.Objection(), "a part without a status is unchecked")
}

func TestRepeatedPartsAreCountedAndShareALine(t *testing.T) {
	t.Parallel()
	var one, both account.Ledger
	for _, name := range []string{"pid", "a\nb", "pid"} {
		one.Tally(account.Part{Kind: "field", Name: name, Status: account.Excused, Reason: "ignored"})
	}
	one.Tally(account.Part{Kind: "field", Name: "args", Status: account.Checked})
	both.Add(one)
	both.Add(one)
	require.Equal(t, []string{"not checked: field pid (4), a b (2): ignored"}, both.Lines())
	require.Equal(t, 2, one.Parts[0].Count)
}
