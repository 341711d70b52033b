package placementdrive

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/members"
	"github.com/viewstamp/viewstamp/internal/models/placement"
	production "github.com/viewstamp/viewstamp/internal/runtime/placement"
	"github.com/viewstamp/viewstamp/internal/runtime/replica"
)

// These tests walk the model at random, with the server's constants. The production code receives
// each acknowledgement. In each state it must hand over exactly if the model can.

// newSituation draws the voters, the view and the preferred node.
func newSituation(random *rand.Rand) production.Situation {
	count := 2 + random.IntN(vsr.ReplicaCountMax-1)
	view := random.IntN(20)
	primary := wire.ReplicaID(view % count)
	return production.Situation{
		Own:        vsr.Standing{Leads: true, View: wire.View(view), Primary: primary},
		Voters:     members.Below(count),
		Candidates: members.Below(count),
		Preferred:  wire.ReplicaID((view + 1 + random.IntN(count-1)) % count),
	}
}

// follow tells the production code of a step that has led to a state.
func follow(code *production.Situation, k placement.ActionKind, s placement.State) {
	if k == placement.Acknowledge {
		ack := &wire.PrepareOK{Op: wire.Op(s.Stored), Commit: wire.Op(s.Known)}
		ack.Backlog = production.Backlog(ack, wire.Op(s.Executed))
		code.Reported = production.Reported(ack)
	}
	code.Own.Head = wire.Op(s.Head)
	code.Asleep = s.Executed == s.Head
	code.Unstable = 0
	code.Unstable.AddIf(s.PrimaryUnstable, code.Own.Primary)
	code.Unstable.AddIf(s.SuccessorUnstable, code.Preferred)
}

// firstDifference returns the first state in which the code decides otherwise than the model, or
// "".
func firstDifference(t *testing.T, bugs ...placement.Bug) string {
	t.Helper()
	config := placement.Config{
		MaxOp:    placement.OpsMax,
		Lag:      production.LagOps,
		Pipeline: replica.DefaultLimits().Pipeline,
		Bugs:     bugs,
	}
	for seed := range uint64(100) {
		random := rand.New(rand.NewPCG(seed, 0)) //nolint:forbidigo // The seed determines the run.
		code, state := newSituation(random), placement.State{}
		// Some actions are more frequent in each walk, so that the successor can fall far behind.
		var actions []placement.ActionKind
		for k := placement.Prepare; k < placement.HandOver; k++ {
			for range 1 + random.IntN(4) {
				actions = append(actions, k)
			}
		}
		for range 600 {
			k := actions[random.IntN(len(actions))]
			next, enabled := config.Step(state, k)
			if !enabled {
				continue
			}
			state = next
			follow(&code, k, state)
			view, moves := code.HandOver()
			if _, may := config.Step(state, placement.HandOver); moves != may {
				return fmt.Sprintf("in %+v, the code hands over: %t", state, moves)
			}
			if moves {
				require.Equal(t, code.Preferred, code.Voters.At(uint64(view)))
				require.Less(t, int(view-code.Own.View), code.Voters.Count())
			}
		}
	}
	return ""
}

func TestTheCodeHandsOverExactlyIfTheModelCan(t *testing.T) {
	t.Parallel()
	assert.Empty(t, firstDifference(t))
}

// The negative control.
func TestTheCodeDiffersFromEachMutant(t *testing.T) {
	t.Parallel()
	for _, bug := range placement.Bugs() {
		assert.NotEmpty(t, firstDifference(t, bug), bug)
	}
}
