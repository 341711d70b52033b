package vsr

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/runtime/members"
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
