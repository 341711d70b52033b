package core

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestACommittedOpIsGivenUpOnlyIfNoVoterHoldsIt(t *testing.T) {
	t.Parallel()
	var empty *Entry
	first := empty.extended(0, 0)
	second := first.extended(0, 0)
	for name, tc := range map[string]struct {
		voter Replica
		want  Op
	}{
		"no voter holds it":      {Replica{Stored: Set{first}}, 1},
		"a voter has stored it":  {Replica{Stored: Set{first, second}}, 2},
		"a checkpoint covers it": {Replica{Checkpoint: 2}, 2},
	} {
		s := New(&Config{Replicated: true})
		s.Committed, s.Replicas[1] = second, tc.voter
		s.send(0).Commit = 2
		s.giveUpLostOps(Only(0)|Only(1), 1, first)
		assert.Equal(t, tc.want, s.Committed.Len(), name)
		assert.Equal(t, tc.want, s.In(0).Commit, name)
	}
}

// The voters of view 1 merge late. View 2 has meanwhile committed op 2, with other voters.
func TestALateMergeGivesUpNoOpOfALaterView(t *testing.T) {
	t.Parallel()
	var empty *Entry
	first := empty.extended(0, 0)
	s := New(&Config{Replicated: true})
	s.Committed = first.extended(2, 0)
	s.send(0).Commit, s.send(2).Commit = 1, 2
	s.giveUpLostOps(Only(0)|Only(1), 1, first)
	assert.Equal(t, Op(2), s.Committed.Len())
}
