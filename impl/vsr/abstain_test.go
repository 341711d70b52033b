package vsr

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/wire"
)

// leaves delivers a StartViewChange, and returns what the replica sends.
func (r *reader) leaves(from wire.ReplicaID, view wire.View) []Envelope {
	return r.step(Receive{Message: &wire.StartViewChange{View: view, Replica: from}}).Messages
}

func TestAWipedReplicaAbstainsOnceAQuorumHasLeft(t *testing.T) {
	t.Parallel()
	r := wiped(t, 2, 3)
	r.leaves(0, 1)
	require.Empty(t, r.leaves(1, 1), "the cluster may be below feature level 2")
	r.step(Receive{Message: &wire.PreVote{View: 1, Replica: 0}})
	require.Empty(t, r.leaves(1, 4), "one replica is no quorum")
	sent := r.leaves(0, 4)
	require.Len(t, sent, 1)
	require.Equal(t, wire.ReplicaID(1), sent[0].To)
	vote, err := wire.Decode(wire.Encode(sent[0].Message))
	require.NoError(t, err)
	require.True(t, isBlank(vote.(*wire.DoViewChange)))
	require.True(t, r.Wiped())
	require.Zero(t, r.view)

	r.leaves(0, 5)
	require.Empty(t, r.leaves(1, 5), "it would lead that view")
}

// Its blank vote would hide the ops that it acknowledged in the earlier view.
func TestAReplicaThatHasAbstainedAdoptsNoEarlierView(t *testing.T) {
	t.Parallel()
	r := wiped(t, 2, 3)
	r.step(EnablePreVote{})
	r.offer(0, 0)
	r.leaves(0, 1)
	require.NotEmpty(t, r.leaves(1, 1))
	require.Nil(t, r.inView(1, 0).StoreState)
	r.offer(0, 0)
	require.Nil(t, r.inView(1, 0).StoreState)
	r.offer(1, 0)
	require.NotNil(t, r.inView(0, 1).StoreState)
	r.leaves(0, 3)
	require.Empty(t, r.leaves(1, 3), "it is adopting a view")
}

func TestAnOpWithoutABodyIsDroppedForAnAbstainer(t *testing.T) {
	t.Parallel()
	headers := []wire.PrepareHeader{chainOf(1)[0].Header}
	for name, c := range map[string]struct {
		abstention, faulty bool
		want               Outcome
	}{
		"a torn op":               {abstention: true, want: OutcomeReady},
		"an op that is corrupt":   {abstention: true, faulty: true, want: OutcomeBlocked},
		"below the feature level": {want: OutcomeBlocked},
	} {
		torn := &wire.DoViewChange{
			Replica: 1, Untrusted: true, Headers: headers, Present: wire.Bits{false},
			Nack: wire.Bits{false}, Faulty: wire.Bits{c.faulty},
		}
		votes := votesOf(3, PolicyPersisted,
			&wire.DoViewChange{Replica: 0}, torn, &wire.DoViewChange{Replica: 2, Untrusted: true})
		votes.abstention = c.abstention
		require.Equal(t, c.want, votes.Decide().Outcome, name)
	}
}
