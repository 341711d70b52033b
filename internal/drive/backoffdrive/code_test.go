package backoffdrive

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/viewstamp/viewstamp/internal/models/backoff"
	"github.com/viewstamp/viewstamp/internal/runtime/placement"
)

// These tests visit every state of the model, with the server's constants. The production code
// takes the same steps. In each state it must allow a move exactly if the model does.

// preferred is the preferred node of the group.
const preferred = 2

// pair is a state of the model, with the production code after the same steps.
type pair struct {
	model  backoff.State
	code   placement.Backoff
	period uint64
}

// follow tells the production code of a step.
func (p *pair) follow(k backoff.ActionKind) {
	switch k {
	case backoff.Pass:
		p.period++
	case backoff.HandOver:
		p.code.HandedOver(preferred, p.period)
	case backoff.Return:
		p.code.Returned(p.period)
	case backoff.Restart:
		p.code.Restarted(preferred)
	}
}

// firstDifference returns the first state in which the code decides otherwise than the model, or
// "".
func firstDifference(bugs ...backoff.Bug) string {
	config := backoff.Config{
		Trial: placement.TrialPeriods, Factor: placement.WaitFactor,
		MaxWait: placement.WaitPeriodsMax, Bugs: bugs,
	}
	// The code may differ after two steps that lead to the same state, so each step is followed.
	type edge struct {
		from backoff.State
		by   backoff.ActionKind
		to   backoff.State
	}
	followed := map[edge]bool{}
	for queue := []pair{{}}; len(queue) > 0; queue = queue[1:] {
		at := queue[0]
		allows := at.code.Allows(preferred, at.period)
		if !at.model.Away && allows != config.MayMove(at.model) {
			return fmt.Sprintf("in %+v, the code allows a move: %t", at.model, allows)
		}
		for _, k := range backoff.ActionNames.All() {
			state, enabled := config.Step(at.model, k)
			if e := (edge{at.model, k, state}); enabled && !followed[e] {
				followed[e] = true
				next := pair{state, at.code, at.period}
				next.follow(k)
				queue = append(queue, next)
			}
		}
	}
	return ""
}

func TestTheCodeAllowsAMoveExactlyIfTheModelDoes(t *testing.T) {
	t.Parallel()
	assert.Empty(t, firstDifference())
}

// The negative control.
func TestTheCodeDiffersFromEachMutant(t *testing.T) {
	t.Parallel()
	for _, bug := range backoff.Bugs() {
		assert.NotEmpty(t, firstDifference(bug), bug)
	}
}
