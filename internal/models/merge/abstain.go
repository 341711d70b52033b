package merge

import (
	"fmt"

	"github.com/viewstamp/viewstamp/internal/models/scaffold"
)

// Beside an untrusted log, only the votes of all replicas decide a view change. A wiped replica has
// no log to vote with, so it abstains (R16).

// blank is MergeVote!Blank.
func (v *Vote) blank() bool { return !v.Trusted && v.LogView == 0 && v.Log.Length == 0 }

// droppedForAbstainer is MergeVote!DroppedForAbstainer.
func (r Rules) droppedForAbstainer(e Evidence) bool {
	return r.abstention && !r.bug.NoLastResort && e.Rotten == 0 && e.blank
}

// abstains is Merge!Abstains.
func (m *machine) abstains() bool { return m.Abstention && !m.bug.WipedStaysSilent }

// abstain is Merge!Abstain.
func (m *machine) abstain(s *State, r, v uint8, yield yielder) {
	if !m.abstains() || s.Replicas[r].Status != Wiped || v == 0 || m.primary(v) == r {
		return
	}
	entered := scaffold.Count(uint8(m.N), func(other uint8) bool {
		return other != r && s.Replicas[other].View >= v
	})
	if entered < m.rules.Quorums.ViewChange && !m.bug.AbstainsEarly {
		return
	}
	next := *s
	next.Votes[v].add(m.voteOf(s, r))
	m.forget(&next)
	if next.Votes[v] != s.Votes[v] {
		yield(Action{Kind: Abstain, Replica: r, Number: v}, next)
	}
}

// replacementDecided is Merge!ReplacementDecided: power losses do not block a replacement.
func (m *machine) replacementDecided(s *State) error {
	if !m.Abstention || s.Count.Rot > 0 {
		return nil
	}
	votes, wiped := make([]Vote, 0, ReplicasMax), 0
	for r := range uint8(m.N) {
		isWiped := s.Replicas[r].Status == Wiped
		if isWiped {
			wiped++
		}
		if !isWiped || m.abstains() {
			votes = append(votes, m.voteOf(s, r))
		}
	}
	if wiped == 0 || wiped > m.N-m.rules.Quorums.ViewChange {
		return nil
	}
	if d := m.rules.Decide(votes, nil); d.Outcome != Ready {
		return fmt.Errorf("a disk is being replaced, and all possible votes come to %s", d.Outcome)
	}
	return nil
}
