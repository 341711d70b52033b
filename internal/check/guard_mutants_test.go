package check

import (
	"context"
	"os"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/spec"
	"github.com/viewstamp/viewstamp/internal/tla/tlatest"
	"github.com/viewstamp/viewstamp/internal/tla/tlc"
	"github.com/viewstamp/viewstamp/internal/util/lists"
)

func weigh(t *testing.T, module, config string) *Worth {
	t.Helper()
	// The folder has the unedited module, which TLC must not take for the edited one.
	const dir = "testdata/worth"
	text, err := os.ReadFile(dir + "/" + module + ".tla")
	require.NoError(t, err)
	worth, err := Mutation{
		Cfg: spec.Cfg{Module: module}, States: 1,
		Options: Options{
			Files: map[string][]byte{module + ".tla": text}, Dir: dir,
			Config: config,
		},
		Doubt:    func(context.Context, map[string][]byte, *tlc.Outcome) string { return "" },
		Progress: func(int, int) {},
	}.Weigh(t.Context(), tlatest.Tools(t))
	require.NoError(t, err)
	return worth
}

func TestNoClassRestsOnACountAColumnOrASubscript(t *testing.T) {
	t.Parallel()
	worth := weigh(t, "Traps", "SPECIFICATION Spec INVARIANT Safe PROPERTY Still CHECK_DEADLOCK FALSE")
	classes := map[string]string{}
	for _, f := range worth.Guards {
		classes[f.Formula] = f.Class
	}
	assert.Equal(t, ClassUnnoticed, classes["up"], worth.Text())
	assert.Equal(t, ClassCaught, classes["~~up"], worth.Text())
	assert.Contains(t, worth.Text(), "only the steps that change v count")
}

func TestEachFormOfGuardGetsItsClass(t *testing.T) {
	t.Parallel()
	worth := weigh(t, "Forms", "SPECIFICATION Spec INVARIANT Safe PROPERTY Typing Later")
	assert.Equal(t, `guards whose loss no property notices:
  Short (Forms.tla:8): on
    2 states instead of 1
  Lines (Forms.tla:13): n > 7 + Len(<<")">>)
    2 states instead of 1
guards whose loss adds no state and no step within these constants:
  Lines (Forms.tla:15): n < 99
guards whose loss is caught:
  Parens (Forms.tla:11): (x + 1) = (9)
    Safe is violated in state 2
  Asserts (Forms.tla:19): x = 9
    an Assert is false in state 1, or in a step from it
guards whose loss breaks only the invariant of types:
  Typed (Forms.tla:17): x = 9
    TypeOK is violated in state 2
undecided guards:
  Grows (Forms.tla:18): x > 9
    the search ends at 5000 states
  Fails (Forms.tla:20): x = 9
    TLC fails: Forms.tla:20: Attempted to apply Head to the empty sequence.
skipped guards:
  Idle (Forms.tla:21): x < 9
    a property reads it
skipped tests of pc: 1
premises that never hold:
  Safe (Forms.tla:26): on
    under the premise x = 0
  Safe (Forms.tla:26): x = 5
  Later (Forms.tla:27): x = 1
    it stands under no [], so only the first state counts
`, worth.Text())
}

func TestNoGapIsCalledRedundant(t *testing.T) {
	t.Parallel()
	worth := weigh(t, "Locker", "SPECIFICATION Spec INVARIANT Known CHECK_DEADLOCK FALSE")
	assert.Equal(t, `guards whose loss no property notices:
  Rent (Locker.tla:6): owner = "nobody"
    the same states, with new steps between them: 6
  Serve (Locker.tla:11): pc["cook"] = "Done"
    12 states instead of 1
guards whose loss adds no state and no step within these constants:
  Open (Locker.tla:7): owner # "nobody"
  Open (Locker.tla:7): owner \in Guest
skipped tests of pc: 3
`, worth.Text())

	worth = weigh(t, "Vault", "SPECIFICATION Spec CONSTANTS Clerk = {c1, c2} Boss = c1 "+
		"INVARIANT OnlyBoss SYMMETRY Same CHECK_DEADLOCK FALSE")
	assert.Contains(t, worth.Text(), "c = Boss\n    OnlyBoss is violated in state 3; only a search")
}

func TestAnInvariantIsEmptyIfAForeignStringHidesItsOtherParts(t *testing.T) {
	t.Parallel()
	const empty = "Filtered NotBoth Either Twice Counted Listed"
	worth := weigh(t, "Oven", "SPECIFICATION Spec CONSTANT Tray = {t1, t2} INVARIANTS "+empty+
		" NeverBurnt Neither NoneBurnt Typed Named")
	findings := lists.Filter(worth.Premises, func(f *Finding) bool { return f.Class == ClassEmpty })
	assert.Equal(t, empty, lists.Join(findings, " ", func(f *Finding) string { return f.Property }))
	assert.Contains(t, worth.Text(), `never has "bakng"; it has "baking"`)
}
