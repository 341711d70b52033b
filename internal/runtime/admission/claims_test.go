package admission_test

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/members"
	"github.com/viewstamp/viewstamp/internal/runtime/admission"
)

// A node that was merely down during a change must not stop, because its own dials update its list.
func TestOnlyASoleVoterStopsForAnUnverifiedDialerAndOnlyForALaterVoter(t *testing.T) {
	t.Parallel()
	for founders := 1; founders <= 3; founders++ {
		dialer := wire.ReplicaID(founders)
		first := members.Founders("c", make([]members.Address, founders))
		learning, err := first.Add(members.Address{Mesh: "b:1"}, 0)
		require.NoError(t, err)
		voting, err := learning.Promote(dialer)
		require.NoError(t, err)
		stops := func(own, peer *members.List) bool {
			return admission.CheckUnverified(admission.Meeting{
				Own: admission.Listing{List: own}, Peer: admission.Listing{Node: dialer, List: peer},
			}) != nil
		}
		assert.Equal(t, founders == 1, stops(first, voting), "%d founders", founders)
		assert.False(t, stops(first, learning), "a learner may store a list before the voter does")
		later := *first
		later.Version = voting.Version + 1
		assert.False(t, stops(&later, voting), "a removed voter has an older list")
	}
}
