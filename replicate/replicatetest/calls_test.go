package replicatetest

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/viewstamp/viewstamp/internal/engine"
)

// A correct runtime never breaks its promises, so these are the negative controls of their checks.
func TestCallsAreComparedWithTheLog(t *testing.T) {
	t.Parallel()
	submitOf := func(data string, logged int) *call {
		return &call{Call: engine.Call{Command: []byte(data)}, logged: logged, returned: true}
	}
	const twice, unexplained = "applied twice, or after ErrNotApplied", "no Apply during the call did"
	for name, tc := range map[string]struct {
		succeeded, undecided []*call
		result, want         string
	}{
		"a call for each entry": {[]*call{submitOf("a", 0)}, []*call{submitOf("a", 1)}, "r", ""},
		"an entry too many":     {[]*call{submitOf("a", 0)}, nil, "r", twice},
		"a call after its entry": {
			[]*call{submitOf("a", 0)}, []*call{submitOf("a", 2)}, "r", twice,
		},
		"one unknown for two": {nil, []*call{submitOf("a", 0)}, "r", twice},
		"another result":      {[]*call{submitOf("a", 0)}, nil, "other", unexplained},
		"an old result":       {[]*call{submitOf("a", 2)}, nil, "r", unexplained},
	} {
		s := newSimulation(t, &application{}, 0, &counts{})
		e := entry{command: engine.Command{Data: []byte("a")}, outcome: outcome{result: []byte("r")}}
		s.reference.log, s.calls.undecided = []entry{e, e}, tc.undecided
		for _, c := range tc.succeeded {
			s.calls.submitted(c, []byte(tc.result))
		}
		s.calls.settle()
		assert.Contains(t, s.failure, tc.want, name)
		assert.Equal(t, tc.want == "", s.failure == "", name)
	}
}
