package prove

import (
	"regexp"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// idioms has true claims in forms that public specifications use. For each claim X, the claim NotX
// differs a little and is false.
const idioms = `VARIABLES x, S, T
Init == x = 0 /\ S = {} /\ T = {}
Put(target, value) == target = value
Next == Put(x', x + 1) /\ UNCHANGED <<S, T>>
Shapes == x \in Nat /\ S \subseteq Int /\ T \subseteq Int
Inductive == Shapes
Safety == Shapes
Removal == x \in S => Cardinality(S \ {x}) = Cardinality(S) - 1
NotRemoval == Cardinality(S \ {x}) = Cardinality(S) - 1
Rest == T \subseteq S => Cardinality(S \ T) = Cardinality(S) - Cardinality(T)
NotRest == Cardinality(S \ T) = Cardinality(S) - Cardinality(T)
Two == Cardinality(S) = 2 => \A a, b, c \in S : a = b \/ b = c \/ a = c
NotTwo == Cardinality(S) = 2 => \A a, b, c \in S : a = b \/ b = c
Product == Cardinality(S \X {1, 2}) = 2 * Cardinality(S)
NotProduct == Cardinality(S \X {1, x}) = 2 * Cardinality(S)
Even == (\E k \in Nat : 2 * k = x) => \E k \in Nat : k * 2 = x + 2
NotEven == (\E k \in Nat : 2 * k = x) => \E k \in Nat : k * 2 = x - 2
Nearest == S # {} => (CHOOSE a \in S : /\ \A b \in S : a % 3 <= b % 3) \in S
NotNearest == S # {} => (CHOOSE a \in S : /\ \A b \in S : a % 3 < b % 3) \in S
Unused == (\A a \in S : x > 0) => S = {} \/ x > 0
NotUnused == (\A a \in S : x > 0) => x > 0
Parts == Shapes /\ \A a \in S : x >= 0 => Removal /\ Two
NotParts == Shapes /\ \A a \in S : x >= 0 => Removal /\ NotTwo /\ Two`

func TestCommonIdiomsAreProvedAndTheirFalseVariantsRefuted(t *testing.T) {
	t.Parallel()
	m, solver := parseFiles(t, moduleFiles(idioms), "M"), findSolver(t)
	open := func(claim string) []Open {
		only := regexp.MustCompile("^(Put/Shapes|(defined|Inductive)/" + claim + ")$")
		changed := replaced(m, map[string]string{defSafety: claim})
		r, err := Prove(t.Context(), solver, changed, Options{Limit: DefaultLimit / 20, Only: only})
		require.NoError(t, err, claim)
		require.Equal(t, 3, r.Obligations, claim)
		return r.Open
	}
	for _, claim := range []string{
		"Removal", "Rest", "Two", "Product", "Even", "Nearest", "Unused", "Parts",
	} {
		assert.Empty(t, open(claim), claim)
		if left := open("Not" + claim); assert.NotEmpty(t, left, "Not%s", claim) {
			assert.NotEmpty(t, left[0].Counterexample, "Not%s", claim)
		}
	}
}
