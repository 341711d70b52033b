package partial

import (
	"fmt"
	"slices"

	"github.com/viewstamp/viewstamp/internal/util/lists"
	"github.com/viewstamp/viewstamp/traces"
)

// recordedEpoch is an epoch with the place of the first event that gave its voters.
type recordedEpoch struct{ text, place string }

func epochText(e *traces.Epoch) string {
	if e == nil {
		return ""
	}
	return fmt.Sprintf("voters %v from view %d", e.Voters, e.FirstView)
}

// separateBoots forgets a replica when its incarnation changes. A new node may get the number of a
// removed one, which may even still run, so only the events of one boot are comparable.
func (s *step) separateBoots() {
	if boot := s.e.After.Incarnation; boot != s.r.incarnation || s.e.Action == traces.ActionRestart {
		s.g.restart(s.r)
		s.r.incarnation, s.r.viewKnown, s.r.logViewKnown = boot, false, false
	}
}

// epoch checks an event against the voters of its epoch (R30).
func (s *step) epoch() {
	s.sameVoters()
	switch s.e.Action {
	case traces.ActionClientRequest, traces.ActionPrimaryCommit, traces.ActionBecomePrimary:
		s.acts()
	case traces.ActionMergeVotes:
		s.elected()
	case traces.EventTakeCheckpoint, traces.EventInstall:
		s.sameChecksum()
	}
}

// sameVoters checks that all replicas of all groups give an epoch the same voters.
func (s *step) sameVoters() {
	epoch := s.e.Epoch
	if len(epoch.Voters) == 0 {
		return
	}
	if first, known := s.c.epochs.byOp[uint64(epoch.Number)]; known {
		equal(s, OnePrimary, "epoch", epochText(epoch), first.text,
			"this epoch was recorded at "+first.place)
	} else {
		s.c.epochs.put(uint64(epoch.Number), recordedEpoch{epochText(epoch), s.place()})
	}
}

// elected checks that a view change counts a majority of the voters, and no learner.
func (s *step) elected() {
	voters, quorum := s.e.Epoch.Voters, s.e.Args.Quorum
	if len(voters) == 0 || len(quorum) == 0 || !s.e.Says("args.quorum") {
		s.leave(OnePrimary)
		return
	}
	votes := lists.Count(voters, func(voter int) bool { return slices.Contains(quorum, voter) })
	s.require(OnePrimary, votes == len(quorum) && 2*votes > len(voters), "args.quorum",
		"a majority of the voters and no other replica", "the epoch has "+epochText(s.e.Epoch))
}
