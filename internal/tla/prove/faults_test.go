package prove

import (
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/tla/prove/logic"
)

// followMerge takes steps in the translation of MergeProof, for three replicas and the policy
// "replicated". It returns the property that the last state violates, or the first impossible step.
func followMerge(t *testing.T, m *Module, steps string) (broken, refused string) {
	t.Helper()
	in := newInterpreter(t, newSystem(m, nil))
	for _, name := range in.unknown {
		in.values[name] = logic.Int(3)
		if in.constants[name].Sort() == logic.True.Sort() {
			in.values[name] = logic.Bool(name == "Together" || name == "Abstention")
		}
	}
	in.values["Policy"], in.values["MaxOp"] = logic.Text("replicated"), logic.Int(1)
	state := in.initialStates()[0].to
	for label := range strings.FieldsSeq(steps) {
		edges := in.successors(state)
		i := slices.IndexFunc(edges, func(e edge) bool { return in.label(e) == label })
		if i < 0 {
			return "", label
		}
		state = edges[i].to
	}
	return in.violated(state, defSafety), ""
}

func TestTheProofOfMergeCountsOnlyUnrepairedFaults(t *testing.T) {
	t.Parallel()
	const (
		commit = "ClientRequest(0) ReceivePrepare(2) PrimaryCommit(0) "
		// Replica 1 keeps a vote in which replica 2 lacks the op, although view 2 repairs replica 2.
		stale = commit + `Rot(2,1) SendDoViewChange({1,2},1) SendDoViewChange({0,2},2)
			MergeVotes(2,{0,2}) RepairMerged(2,1) BecomePrimary(2)
			Wipe(0) Abstain(0,1) MergeVotes(1,{0,1,2}) BecomePrimary(1)`
	)
	for steps, want := range map[string]string{
		commit + `Wipe(2) ReceiveStartView(2,0) RepairPrepare(2,1)
			Rot(0,1) RepairPrepare(0,1) Wipe(2)`: "",
		commit + "Wipe(2) ReceiveStartView(2,0) Rot(0,1)": "Rot(0,1)",
		stale: "Wipe(0)",
	} {
		broken, refused := followMerge(t, proofOf(t, "Merge"), steps)
		assert.Empty(t, broken, steps)
		assert.Equal(t, want, refused, steps)
	}

	files := edited(t, proofFiles(t, "Merge"), "MergeProof.tla", "m.replica # r", "TRUE")
	broken, refused := followMerge(t, parseFiles(t, files, "MergeProof"), stale)
	require.Empty(t, refused)
	assert.Equal(t, "CommittedKept", broken, "the condition on votes is needed")
}
