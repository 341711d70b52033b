package core

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// Replica 2 dies with 100 ops. The others go on to op 10,000, and then it returns.
func TestADeadReplicaKeepsOnlyItsOwnOpsFromBeingForgotten(t *testing.T) {
	t.Parallel()
	s := New(&Config{FirstSpan: 1 << 20, Span: 1 << 20, Voters: map[View]Replicas{0: 0b111}})
	take := func(kind Kind, replica int, e *Entry) {
		t.Helper()
		step := Step{Kind: kind, Replica: replica, Entry: e, Quorum: 0b011, Commit: e.Len()}
		require.Empty(t, s.Apply(&step), "%s(%d) at op %d", kind, replica, e.Len())
		require.Empty(t, s.ViolationsAfter(&step))
	}
	for replica := range 3 {
		take(Create, replica, nil)
	}
	var all Set
	for op := 1; op <= 10_000; op++ {
		take(Request, 0, nil)
		e := s.Replicas[0].Tip
		all = append(all, e)
		take(StoreAppend, 0, e)
		for backup := 1; backup == 1 || backup == 2 && op <= 100; backup++ {
			take(BeginAppend, backup, e)
			take(StoreAppend, backup, e)
			take(Acknowledge, backup, e)
		}
		take(Commit, 0, e)
		take(LearnCommit, 1, e)
		for replica := range 2 {
			take(BeginExecute, replica, e)
			take(Execute, replica, e)
			take(TakeCheckpoint, replica, e)
		}
		if op%500 == 0 {
			all = s.Forget(all, 10)
		}
	}
	assert.Len(t, all, 110+11)
	assert.Len(t, s.Replicas[0].Written, len(all))
	assert.True(t, s.Committed.Has(s.Replicas[2].Log))
	assert.False(t, s.Committed.Has(s.Replicas[2].Log.Parent.extended(1, 0)))
	assert.Empty(t, s.Violations())
	take(BeginAppend, 2, s.Committed.Prefix(101))
}
