package provecmd_test

import (
	"fmt"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/viewstamp/viewstamp/cmd/internal/cli"
	"github.com/viewstamp/viewstamp/cmd/internal/cli/clitest"
)

// counterProof takes a bound of the counter, and the value that must follow 2. Only 3 is right for
// both.
const counterProof = `---- MODULE MProof ----
EXTENDS Naturals
VARIABLE x
Init == x = 0
Step == x < 3 /\ x' = x + 1
Next == Step
Spec == Init /\ [][Next]_x /\ WF_x(Step)
Shapes == x \in Nat
Low == x <= %d
Inductive == Shapes /\ Low
Safety == Low
Ends == Spec => (x = 2 ~> x = %d)
Liveness == Ends
EndsRank == 0
EndsDueStep == TRUE
====
`

// This test is short, so that the gate sees a proof fail. TLC's confirmation is off, because it
// would reject these claims even if the prover accepted everything.
func TestTheProverAloneRejectsFalseClaims(t *testing.T) {
	t.Parallel()
	skipWithoutTools(t)
	for name, c := range map[string]struct {
		bound, goal, status int
		text                string
	}{
		"true claims":       {3, 3, cli.StatusPassed, "Ends"},
		"a false invariant": {2, 3, cli.StatusFailed, "does not keep Low"},
		"false liveness":    {3, 4, cli.StatusFailed, "Ends"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			file := clitest.Write(t, "MProof.tla", fmt.Sprintf(counterProof, c.bound, c.goal))
			status, text := proveWith(t, "--confirm", "0", "--spec", filepath.Dir(file))
			assert.Equal(t, c.status, status, text)
			assert.Contains(t, text, c.text)
		})
	}
}
