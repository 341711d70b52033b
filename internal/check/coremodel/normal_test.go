package coremodel

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

// The text of Core only requires that some quorum exists. A trace also says which replicas the
// server has counted, so no comparison with the text can show these guards.
func TestACommitCountsOnlyVotersThatHaveAcknowledged(t *testing.T) {
	t.Parallel()
	for other, want := range map[int]Refusal{
		1: "",
		2: "the quorum counts a replica that has not acknowledged the op in this view",
		3: "the quorum counts a learner",
	} {
		s := New(&Config{FirstSpan: 9, Span: 9, Voters: map[View]Replicas{0: 0b111}})
		for _, kind := range []Kind{Create, Request, StoreAppend} {
			assert.Empty(t, s.Apply(&Step{Kind: kind}))
		}
		s.send(0).Acks[1], s.send(0).Acks[3] = 1, 1
		assert.Equal(t, want, s.Apply(&Step{Kind: Commit, Quorum: Only(0) | Only(other)}))
	}
}

// During an upgrade the text allows a vote without a seal. A boot that has asked for one must wait.
func TestAReplicaThatSealsItsViewsVotesInNoOther(t *testing.T) {
	t.Parallel()
	s := New(&Config{
		FirstSpan: 9, Span: 9, Voters: map[View]Replicas{0: 0b111}, Seals: true, Upgrades: true,
	})
	assert.Empty(t, s.mayVote(&Step{}, 1, 0b11))
	assert.NotEmpty(t, s.mayVote(&Step{Sealed: true}, 1, 0b11))
}
