package coremodel

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// Each run begins with op 1 at the replicas 0 and 1 of three.
func TestARunLeavesTheProofOnlyByBreakingAnAssumption(t *testing.T) {
	t.Parallel()
	type move struct {
		kind    Kind
		replica int
	}
	rot := func(r int) []move { return []move{{Damage, r}, {LoseBody, r}} }
	repair := []move{{BeginFill, 1}, {StoreFill, 1}}
	elect := []move{
		{BeginViewChange, 0},
		{EnterViewChange, 0},
		{BeginViewChange, 1},
		{EnterViewChange, 1},
		{SendVote, 0},
		{SendVote, 1},
	}
	for name, tc := range map[string]struct {
		parts [][]move
		want  Excess
	}{
		"one voter has lost a body":     {[][]move{rot(1), elect}, ""},
		"two voters have lost a body":   {[][]move{rot(0), rot(1), elect}, DamagedQuorum},
		"one of two has repaired it":    {[][]move{rot(0), rot(1), repair, elect}, ""},
		"one replica loses its disk":    {[][]move{{{Wipe, 1}}}, ""},
		"two replicas lose their disks": {[][]move{{{Wipe, 1}, {Wipe, 2}}}, ""},
		"a vote counts a lost disk":     {[][]move{elect[:4], {{Wipe, 1}, {SendVote, 0}}}, HastyVote},
		"a disk is lost after a vote":   {[][]move{elect[:5], {{Wipe, 0}, {SendVote, 1}}}, ""},
	} {
		s := New(&Config{FirstSpan: 10, Span: 10, Voters: map[View]Replicas{0: 0b111}})
		var limits Limits
		take := func(moves ...move) {
			for _, m := range moves {
				step := Step{Kind: m.kind, Replica: m.replica, Entry: s.In(0).Tip, Fault: FaultLog}
				if m.kind == BeginViewChange {
					step.View = 1
				}
				require.Empty(t, s.Apply(&step), "%s: %v", name, m)
				limits.Note(s, &step)
			}
		}
		take(move{Create, 0}, move{Create, 1}, move{Create, 2}, move{Request, 0})
		take(move{StoreAppend, 0}, move{BeginAppend, 1}, move{StoreAppend, 1})
		for _, part := range tc.parts {
			take(part...)
		}
		assert.Equal(t, tc.want, limits.Excess, name)
	}
}
