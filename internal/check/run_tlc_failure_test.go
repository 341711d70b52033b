package check

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/viewstamp/viewstamp/internal/tla/tlc"
	"github.com/viewstamp/viewstamp/internal/verdict/runner"
)

func TestOnlyAnErrorInTheSpecificationFailsARunWithoutAVerdict(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		err  tlc.RunError
		want runner.Status
	}{
		"killed":     {tlc.RunError{ExitStatus: -1}, runner.Undecided},
		"terminated": {tlc.RunError{ExitStatus: 143}, runner.Undecided},
		"no memory": {
			tlc.RunError{ExitStatus: 153, Message: "Java ran out of memory."}, runner.Undecided,
		},
		"unknown": {
			tlc.RunError{Message: "The property Rises is not correctly defined."}, runner.Undecided,
		},
		"overflow": {
			tlc.RunError{Message: "Attempted to apply *: Overflow when computing"}, runner.Undecided,
		},
		"assumption": {tlc.RunError{Message: "Assumption line 3 of module M is false."}, runner.Failed},
		"an initial state, in a distributed run": {
			tlc.RunError{
				ExitStatus: 1,
				Message:    "Error: Invariant Begun is violated. While working on the initial state: x = 0",
			},
			runner.Failed,
		},
		"a wrong type": {
			tlc.RunError{ExitStatus: 75, Message: "Attempted to compare integer 1 with non-integer"},
			runner.Failed,
		},
	} {
		assert.Equal(t, tc.want, Outcome{}.failedRun("M", nil, &tc.err).Status, name)
	}
}
