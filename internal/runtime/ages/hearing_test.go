package ages_test

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/members"
	"github.com/viewstamp/viewstamp/internal/runtime/ages"
)

const patienceTicks, never = 25, 1000

func situation(voters int) *ages.Situation {
	return &ages.Situation{Members: members.Founders("c", make([]members.Address, voters))}
}

// endOf returns the tick at which a hearing is over. change runs before each tick.
func endOf(s *ages.Situation, change func(tick int)) int {
	h := ages.Hearing{PatienceTicks: patienceTicks}
	for tick := range never {
		if change(tick); h.Tick(s) == 0 {
			return tick
		}
	}
	return never
}

func unchanged(int) {}

func TestAHearingNeedsAQuorumAndEachVoterThatMayRun(t *testing.T) {
	t.Parallel()
	for voters := 1; voters <= members.NodesMax; voters++ {
		for checked := 1; checked <= voters; checked++ {
			for contact := ages.Unreachable; contact <= ages.Ageless; contact++ {
				s := situation(voters)
				for node := range wire.ReplicaID(voters) {
					s.Checked.AddIf(int(node) < checked && node != s.Self, node)
					s.Contacts[node] = contact
				}
				want := patienceTicks
				switch {
				case checked == voters || contact == ages.Ageless:
					want = 0
				case checked < vsr.QuorumsOf(voters).Replication:
					want = never
				case contact <= ages.Refusing:
					want = 0
				}
				assert.Equal(t, want, endOf(s, unchanged), "%d of %d, contact %d", checked, voters, contact)
			}
		}
	}
}

func TestPatienceBeginsWithTheQuorumAndWithEachProgress(t *testing.T) {
	t.Parallel()
	for at := 1; at < patienceTicks; at++ {
		s := situation(3)
		s.Contacts[2] = ages.Dialing
		assert.Equal(t, 100+at+patienceTicks, endOf(s, func(tick int) {
			s.Checked.AddIf(tick == 100, 1)
			if tick == 100+at {
				s.Contacts[2] = ages.Greeted
			}
		}))
	}
}

// A frozen machine accepts each dial, and each handshake then times out.
func TestAPeerThatIsDialedAgainGetsNoMoreTime(t *testing.T) {
	t.Parallel()
	s := situation(3)
	s.Checked = members.Only(1)
	assert.Equal(t, patienceTicks, endOf(s, func(tick int) {
		s.Contacts[2] = []ages.Contact{ages.Accepted, ages.Dialing}[tick%2]
	}))
}

func TestAPeerBehindARelayIsNotUnreachable(t *testing.T) {
	t.Parallel()
	s := situation(3)
	s.Checked, s.Relayed = members.Only(1), members.Only(2)
	assert.Equal(t, patienceTicks-1, endOf(s, unchanged))
}

func TestABlankNodeWaitsWhileAPeerRefusesIt(t *testing.T) {
	t.Parallel()
	for contact, want := range map[ages.Contact]int{ages.Unreachable: 0, ages.Refusing: never} {
		s := situation(3)
		s.IsBlank, s.Checked, s.Contacts[2] = true, members.Only(1), contact
		assert.Equal(t, want, endOf(s, unchanged))
	}
}

func TestASoleVoterHearsItsLearner(t *testing.T) {
	t.Parallel()
	s := situation(1)
	var err error
	s.Members, err = s.Members.Add(members.Address{Mesh: "b:1"}, 0)
	require.NoError(t, err)
	assert.Zero(t, endOf(s, unchanged))
	s.Contacts[1] = ages.Connected
	assert.Equal(t, 7, endOf(s, func(tick int) { s.Checked.AddIf(tick == 7, 1) }))
}
