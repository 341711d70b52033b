package vsr

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/members"
)

func TestAnEmptyOpeningViewShowsNoLoss(t *testing.T) {
	t.Parallel()
	first := members.EpochNumber(1).First()
	d := Displaced{Before: 3, committed: wire.PrepareID{Op: 9, Checksum: wire.ChecksumOf(nil)}}
	assert.Equal(t, FateUnknown, d.FateIn(&wire.StartView{View: first}))
	assert.Equal(t, FateLost, d.FateIn(&wire.StartView{View: first + 1}))
}

// Only the old voter may have the body of a change, and each view change has time for one request.
func TestASoleVoterAsksEveryPeerAcrossItsViews(t *testing.T) {
	t.Parallel()
	const self = 2
	r := &Replica{
		config:     Config{Replica: self, Members: &members.List{}},
		membership: membership{nodes: members.Below(6), epoch: 1, voters: members.Only(self)},
	}
	var asked members.Nodes
	for used := range wire.View(5) {
		r.view = r.epoch.First() + 1 + used
		r.rotation.begin(r.rotationView(), 7)
		asked |= members.Only(r.repairPeer())
		r.rotation.asked++
	}
	assert.Equal(t, r.peers(), asked)
}

// A replica that was paused enters epoch 1, and learns during that write that the epoch is retired.
// The new list has no voters for it, and a quorum of no voters would be the replica alone.
func TestAReplicaKeepsTheVotersOfAnEpochThatIsRetiredAsItEnters(t *testing.T) {
	t.Parallel()
	listOf := func(epochs ...members.EpochNumber) *members.List {
		list := members.Founders("test", make([]members.Address, 3))
		list.Epochs = nil
		for _, number := range epochs {
			list.Epochs = append(list.Epochs, members.Epoch{Number: number, Voters: members.Below(3)})
		}
		return list
	}
	for _, seals := range []bool{true, false} {
		r := running(t, 2)
		if seals {
			r.Step(EnableSeals{})
		}
		r.SetMembers(listOf(0, 1))
		write := r.Step(received(&wire.StartView{View: members.EpochNumber(1).First()})).StoreSuperblock
		require.NotNil(t, write)
		r.SetMembers(listOf(2))
		r.Step(SuperblockStored{*write})
		r.Step(Tick{})
		require.Equal(t, StatusViewChange, r.status)
		assert.False(t, r.seal.done, "it has sealed the view alone")
		assert.Nil(t, r.vote, "it has voted alone")
	}
}

// Two new voters have only logs from before the change. The old voters may have committed more, so
// the merge must wait for a vote with the opening log (R30).
func TestTheFirstViewOfAnEpochNeedsAVoteWithItsOpeningLog(t *testing.T) {
	t.Parallel()
	a, b := voteWith(0, chainOf(1), wire.Bits{true}), voteWith(1, chainOf(1), wire.Bits{true})
	votes := votesOf(3, PolicyPersisted, a, b)
	votes.epoch = 1
	a.View, b.View = votes.epoch.First()+1, votes.epoch.First()+1
	assert.Equal(t, OutcomeAwaitingQuorum, votes.Decide().Outcome)
	b.LogView = votes.epoch.First()
	assert.Equal(t, OutcomeReady, votes.Decide().Outcome)
}
