package ownspec_test

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/steplog"
	"github.com/viewstamp/viewstamp/internal/verdict/account"
)

// Each form gets a copy of this text, with its own number in place of each #.
const countingText = `CONSTANT S#
VARIABLES v#, w#
Init# == v# = [all |-> S#, none |-> {}, by |-> [n \in S# |-> {}]] /\ w# \in [S# -> {0}]
Put#(n) == /\ v#' = [v# EXCEPT !.none = @ \cup {n}, !.by[n] = {n}, !.later = S#]
           /\ UNCHANGED w# /\ Cardinality(%s) > 0
Next# == \E n \in S# : Put#(n)
`

func TestACollectedSetIsCountedThroughTheSetsThatComeFromIt(t *testing.T) {
	t.Parallel()
	isCounted := map[string]bool{
		`{m \in S# : m \notin v#.none}`: true,
		`S# \cap {"a", "b"}`:            true,
		`UNION {S#, {}}`:                true,
		`UNION {{m} : m \in S#}`:        true,
		`[S# -> {1, 2}]`:                true,
		`[to : S#]`:                     true,
		`v#.all`:                        true,
		`v#'.later`:                     true,
		`DOMAIN v#.by`:                  true,
		`{m \in DOMAIN w# : w#[m] = 0}`: true,
		`[k \in {1} |-> S#][1]`:         true,
		`CHOOSE s \in {S#} : TRUE`:      true,

		`v#.none`:                    false,
		`v#.by[n]`:                   false,
		`v#.none \ S#`:               false,
		`{m \in v#.none : m \in S#}`: false,
	}
	forms := slices.Sorted(maps.Keys(isCounted))
	var text, first, next, cfg string
	for i, form := range forms {
		own := strings.NewReplacer("#", fmt.Sprint(i)).Replace
		text += own(fmt.Sprintf(countingText, form))
		first, next, cfg = first+own(` /\ Init#`), next+own(` \/ Next#`), cfg+own(` S# = {"a", "b"}`)
	}
	spec := startOn(t, "---- MODULE M ----\nEXTENDS Naturals, FiniteSets\n"+text+
		"Init == TRUE"+first+"\nNext == FALSE"+next+"\n====", "INIT Init NEXT Next CONSTANTS"+cfg)
	for i, form := range forms {
		var l account.Ledger
		line := &steplog.Event{Call: steplog.Call{Action: fmt.Sprint("Put", i), Args: []any{"x"}}}
		require.NoError(t, spec.Collect(spec.Outline, fmt.Sprint("S", i), []*steplog.Event{line}, &l))
		assert.Equal(t, isCounted[form], slices.ContainsFunc(l.Parts, func(p *account.Part) bool {
			return p.Status == account.Unchecked
		}), form)
	}
}
