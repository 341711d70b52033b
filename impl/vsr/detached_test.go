package vsr

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/viewstamp/viewstamp/impl/wire"
)

// chainIn is a log whose ops were prepared in these views.
func chainIn(views ...wire.View) (headers []wire.PrepareHeader) {
	for i, view := range views {
		p := wire.Prepare{Header: wire.PrepareHeader{
			Op: wire.Op(i + 1), View: view, Parent: log{headers: headers}.headChecksum(),
		}}
		p.Seal()
		headers = append(headers, p.Header)
	}
	return headers
}

// R12, R14: spec mutants detached_ignored, detached_of_any_view, canonical_below_commit.
func TestWhatTheCanonicalLogGoesOnWith(t *testing.T) {
	t.Parallel()
	whole, superseded, forked := chainIn(0, 1, 1, 1), chainIn(0, 0), chainIn(0, 0, 1)
	vote := func(logView wire.View, bodies string, detached ...wire.PrepareHeader) *wire.DoViewChange {
		v := untrusted(voteOf(0, bodies))
		v.LogView, v.Headers, v.Detached = logView, whole[:len(bodies)], detached
		return v
	}
	for name, tc := range map[string]struct {
		a, b *wire.DoViewChange
		head int
	}{
		"what each voter has of it": {vote(1, "s", whole[2]), vote(1, "ss", whole[3]), 4},
		"not beyond a gap in all":   {vote(1, "s", whole[3]), vote(1, "ss", whole[3]), 2},
		"not an older view":         {vote(1, "s"), vote(0, "", superseded[1]), 1},
		"its view beside an older":  {vote(1, "s"), vote(0, "", superseded[1], whole[1]), 2},
		"not another parent":        {vote(1, "ss"), vote(0, "", forked[2]), 2},
		"a detached body proves":    {vote(1, "sf"), vote(1, "", whole[1]), 2},
		"what a lower log view has executed": {
			vote(1, "s", whole[2]), committed(vote(0, "ss"), 2), 3,
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			m := votesOf(2, PolicyReplicated, tc.a, tc.b).Decide()
			assert.Equal(t, OutcomeReady, m.Outcome)
			assert.Equal(t, whole[:tc.head], m.Headers)
		})
	}
}

func TestOnlyAnUntrustedVoteHasDetachedPreparesAndOnlyThoseThatItHolds(t *testing.T) {
	t.Parallel()
	whole := chainIn(0, 1, 1, 1, 2)
	unplaced := slices.Concat(whole[4:], whole[2:])
	r := &Replica{logView: 2, log: log{headers: whole[:1]}}
	for i := range unplaced {
		r.bodies.add(unplaced[i].ID())
	}
	r.bootDetached(unplaced)
	assert.Empty(t, r.newVote().Detached)
	r.untrusted = true
	r.bootDetached(unplaced)
	assert.Equal(t, whole[2:], r.newVote().Detached)
	r.bodies.remove(whole[2].ID())
	assert.Equal(t, whole[3:], r.newVote().Detached)
	r.adoptMissing(r.log)
	assert.Empty(t, r.newVote().Detached)
}
