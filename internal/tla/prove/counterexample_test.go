package prove

import (
	"regexp"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/verdict/runner"
)

// unbounded has claims whose value a search among small values cannot compute.
const unbounded = `VARIABLES x, seen, log, owner
Init == x = 0 /\ seen = {} /\ log = <<>> /\ owner = [n \in {0, 2} |-> n]
Next == UNCHANGED <<x, seen, log, owner>>
Shapes == x \in Nat /\ seen \subseteq Nat /\ log \in Seq(Nat) /\ owner \in [{0, 2} -> Nat]
Inductive == Shapes
Safety == Shapes
Exceeded == \E k \in Nat : k > x + 100
Extended == \E s \in Seq({0}) : Len(s) > Len(log) + 20
Paired == \E p \in Nat \X Nat : p[1] > p[2] + 100
SameChoice == (CHOOSE a \in {"p", "q"} : TRUE) = (CHOOSE a \in {"q", "p"} : TRUE)
FirstChoice == (CHOOSE a \in {"p", "q"} : TRUE) = "q"
Empty == seen = {}
EmptyFarOut == \A k \in Nat : k > 100 => Empty
Forbids == Shapes /\ EmptyFarOut
Logged == \A k \in Nat : Cardinality({n \in seen : n = k}) > 0 => k \in 1..Len(log) /\ log[k] = k
Owned == \A k \in Nat : k < 3 /\ k # 1 => owner[k] = k
Allows == Shapes /\ Logged /\ Owned
Even == \E k \in Nat : k + k = x
Short == \A s \in Seq({0}) : Len(s) <= x
SomeExceeded == Cardinality(seen) > 1 => Exceeded
SomeExtended == Cardinality(seen) > 1 => Extended`

func TestOnlyARealCounterexampleFailsAProof(t *testing.T) {
	t.Parallel()
	m := parseFiles(t, moduleFiles(unbounded), "M")
	for _, c := range []struct {
		invariant, claim string
		status           runner.Status
	}{
		{"Shapes", "Exceeded", runner.Undecided},
		{"Shapes", "Extended", runner.Undecided},
		{"Shapes", "Paired", runner.Undecided},
		{"Shapes", "SameChoice", runner.Undecided},
		{"Forbids", "Empty", runner.Undecided},
		{"Shapes", "FirstChoice", runner.Failed},
		{"Allows", "Empty", runner.Failed},
		{"Shapes", "Even", runner.Failed},
		{"Shapes", "Short", runner.Failed},
	} {
		changed := replaced(m, map[string]string{defSafety: c.claim})
		if c.invariant != defShapes {
			changed.definitions[defInductive] = m.definitions[c.invariant]
		}
		// The solver gives up at once, so the verdict is that of the search.
		only := regexp.MustCompile("^Inductive/" + c.claim + "$")
		got, err := verdict(t, changed, Options{Limit: 1, Size: 2, Only: only})
		require.NoError(t, err)
		assert.Equal(t, c.status, got.Status, "%s, %s: %s", c.invariant, c.claim, got.Reason)
		assert.Contains(t, got.Detail, "not proved: Inductive/"+c.claim)
	}

	// Counting proves this axiom, so the search among small numbers cannot cast doubt on it.
	got, err := verdict(t, replaced(m, map[string]string{defAxioms: "SomeExceeded"}), Options{Size: 2})
	require.NoError(t, err)
	assert.Contains(t, got.Detail, "axioms proved for sets of any size: SomeExceeded")

	// This one is true too, but only its test on sets of one element is conclusive.
	assumed := replaced(m, map[string]string{defAxioms: "SomeExtended"})
	got, err = verdict(t, assumed, Options{Size: 2})
	require.NoError(t, err)
	assert.Equal(t, runner.Undecided, got.Status, got.Reason)
	assert.Contains(t, got.Reason, "the axiom SomeExtended may be false")
}
