package prove

import (
	"maps"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/verdict/runner"
)

// variants has a correct proof, and definitions that a test puts in the place of others. One parse
// then serves all cases.
const variants = `CONSTANT Nodes
VARIABLES ready, done
Careful == FALSE
Init == ready = {} /\ done = FALSE
Join(n) == ready' = ready \cup {n} /\ UNCHANGED done
Finish == ready = Nodes /\ done' = TRUE /\ UNCHANGED ready
Next == Finish \/ \E n \in Nodes : Join(n)
Scope == Nodes \in SUBSET Int
Shapes == ready \subseteq Nodes /\ done \in BOOLEAN
AllReady == done => ready = Nodes
Inductive == Shapes /\ AllReady
Safety == AllReady
Impossible == Nodes \in SUBSET (1..3) /\ Cardinality(Nodes) > 3
Unbounded == Nodes \in SUBSET Int /\ \A k \in Nat : k * k < 100 + Cardinality(Nodes)
Three == Nodes \in SUBSET Int /\ Cardinality(Nodes) >= 3
Seven == Nodes \in SUBSET Int /\ Cardinality(Nodes) >= 7
Twelve == Nodes = 1..12
High == Nodes \in SUBSET (100..200) /\ Nodes # {}
Overriding == Nodes \in SUBSET Int /\ Careful = TRUE
Strings == Nodes \in SUBSET STRING
Never == done /\ ready # Nodes /\ UNCHANGED <<ready, done>>
Later == done /\ UNCHANGED <<ready, done>>
MajorityIsAll == \A S \in SUBSET Nodes : 2 * Cardinality(S) > Cardinality(Nodes) => S = Nodes
OneIsAll == ready # {} => ready = Nodes
Meet == Overlap(Nodes)
Few == Cardinality(ready) < 4
Typo == [type |-> done].kind
RECURSIVE Count(_)
Count(S) == IF S = {} THEN 0 ELSE 1 + Count(S \ {CHOOSE n \in S : TRUE})
Counted == Count(ready) >= 0
Divide(n) == 1 \div n >= 0 /\ UNCHANGED <<ready, done>>
Dividing == \E n \in Nodes : Divide(n)
Vast == done => \A k \in 1..4000000 : k > 0
Low == \A n \in ready : n < 100
Square == \A n \in Nat : n * n # 1000000
Handful == Cardinality(ready) < 50
Sum == Cardinality(ready) - 3 - 3 <= 3
Third == Cardinality(ready) \div 3 <= 3
Late == Nodes \in SUBSET (IF Careful THEN {} ELSE {1}) /\ Careful \in BOOLEAN
Least == ready # {} => \E a \in ready : \A b \in ready : a <= b`

// replaced returns the module in which each key stands for the definition that its value names.
func replaced(m *Module, changes map[string]string) *Module {
	changed := new(*m)
	changed.definitions = maps.Clone(m.definitions)
	for name, other := range changes {
		d := m.definitions[other]
		if name != defScope {
			d = &definition{name: name, body: d.call(), source: d.source}
		}
		changed.definitions[name] = d
	}
	return changed
}

func TestAVerdictSaysWhatItRestsOn(t *testing.T) {
	t.Parallel()
	m := parseFiles(t, moduleFiles(variants), "M")
	type changes = map[string]string
	for name, c := range map[string]struct {
		changes changes
		status  runner.Status
		text    string
	}{
		"impossible Scope": {changes{defScope: "Impossible"}, runner.Undecided, "no constants and"},
		"Scope holds for small numbers only": {
			changes{defScope: "Unbounded"}, runner.Undecided, "no constants and",
		},
		"large Scope":   {changes{defScope: "Seven"}, runner.Undecided, "raise --size"},
		"large numbers": {changes{defScope: "High"}, runner.Passed, "AllReady"},
		"fixed Scope":   {changes{defScope: "Twelve"}, runner.Passed, "AllReady"},
		"strings":       {changes{defScope: "Strings"}, runner.Passed, "AllReady"},
		"no action":     {changes{defNext: "Never"}, runner.Failed, "no action is ever enabled"},
		"no first step": {changes{defNext: "Later"}, runner.Undecided, "enables an action"},
		"axiom false of three": {
			changes{defAxioms: "MajorityIsAll"}, runner.Failed, "axiom MajorityIsAll is false",
		},
		"axiom in a Scope of three": {
			changes{defScope: "Three", defAxioms: "OneIsAll"}, runner.Failed, "axiom OneIsAll is false",
		},
		"axiom in a large Scope": {
			changes{defScope: "Seven", defAxioms: "OneIsAll"}, runner.Failed, "(Nodes) = 7",
		},
		"vast axiom":       {changes{defAxioms: "Vast"}, runner.Passed, "any size: Vast"},
		"axiom of 100":     {changes{defAxioms: "Low"}, runner.Failed, "axiom Low is false"},
		"axiom of 1000":    {changes{defAxioms: "Square"}, runner.Failed, "Square is false"},
		"axiom of 50":      {changes{defAxioms: "Handful"}, runner.Failed, "(ready) = 50"},
		"axiom of a sum":   {changes{defAxioms: "Sum"}, runner.Failed, "(ready) = 10"},
		"axiom of a third": {changes{defAxioms: "Third"}, runner.Failed, "(ready) = 12"},
		"true axiom": {
			changes{defAxioms: "Meet"}, runner.Passed, "axioms proved for sets of any size: Meet",
		},
		"assumed axiom":          {changes{defAxioms: "Least"}, runner.Passed, "assumed: axiom Least"},
		"counterexample of four": {changes{defSafety: "Few"}, runner.Failed, "does not imply Few"},
		"override": {
			changes{defScope: "Overriding"}, runner.Passed, "Scope overrides Careful == FALSE (M.tla:5)",
		},
		"missing field": {changes{defSafety: "Typo"}, runner.Failed, "M.tla:29 reads the field kind"},
		"recursion":     {changes{defSafety: "Counted"}, runner.Failed, "M.tla:31 calls Count"},
		"parameter":     {changes{defNext: "Dividing"}, runner.Failed, "M.tla:33 divides"},
	} {
		t.Run(name, func(t *testing.T) {
			got, err := verdict(t, replaced(m, c.changes), Options{})
			require.NoError(t, err)
			assert.Equal(t, c.status, got.Status, got.Reason)
			assert.Contains(t, got.Reason+got.Detail, c.text)
		})
	}
	_, err := verdict(t, replaced(m, changes{defScope: "Late"}), Options{})
	assert.ErrorContains(t, err, "Scope uses Careful before it gives it its values")
}
