package corecheck_test

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/internal/judge/corecheck"
	"github.com/viewstamp/viewstamp/internal/runtime/record"
	"github.com/viewstamp/viewstamp/traces"
)

// In these runs something happens twice, and the trace is altered at the second time. What the
// checker has kept from the first time must not excuse that.

func newVoters(t *testing.T) *group {
	t.Helper()
	g := &group{t: t, judge: corecheck.New(3)}
	for r := range 3 {
		g.boot(r, vsr.Recovered{Formatted: true})
		g.input(r, vsr.EnableSeals{})
	}
	return g
}

// rejection returns why a new checker rejects the run, after alter has changed each event of an
// action from an index on. An event for which alter returns false is dropped.
func (g *group) rejection(from int, action string, alter func(*traces.Event) bool) string {
	c := corecheck.New(3)
	for at, e := range g.events {
		if e.Choices != nil {
			e.Choices = new(*e.Choices)
		}
		if at >= from && e.Action == action && !alter(&e) {
			continue
		}
		if wrong := c.Add(&e); wrong != "" {
			return wrong
		}
	}
	return ""
}

// The second read arrives after round 1 has begun, and before any backup has answered that round.
func TestARoundDoesNotConfirmALaterRead(t *testing.T) {
	t.Parallel()
	g := newVoters(t)
	g.queue = []delivery{{0, vsr.ReadRequest{ID: 1, Level: vsr.ReadLinearizable}}}
	g.input(0, vsr.ReadRequest{ID: 2, Level: vsr.ReadLinearizable})
	wrong := g.rejection(0, "ConfirmView", func(e *traces.Event) bool { return e.Choices.Round == 1 })
	assert.Contains(t, wrong, "no replication quorum has confirmed the view")
}

// changeViewTwice returns the index of the first event of the second view change.
func (g *group) changeViewTwice() (second int) {
	for _, r := range []int{1, 2} {
		second = len(g.events)
		g.input(r, vsr.LeaveView{})
		g.tick(10)
		require.True(g.t, g.cores[r].Standing().Leads)
	}
	return second
}

func TestAnAnswerToAnEarlierQuestionSealsNoView(t *testing.T) {
	t.Parallel()
	g := newVoters(t)
	wrong := g.rejection(g.changeViewTwice(), "ConfirmSeal", func(e *traces.Event) bool {
		e.Choices.Round--
		return true
	})
	assert.Contains(t, wrong, "no view-change quorum has answered")
}

func TestASecondVoteIsComparedToo(t *testing.T) {
	t.Parallel()
	g := newVoters(t)
	second := g.changeViewTwice()
	for field, change := range map[string]func(*traces.Event){
		"commit":    func(e *traces.Event) { e.Choices.Commit++ },
		"log_view":  func(e *traces.Event) { e.Choices.LogView-- },
		"untrusted": func(e *traces.Event) { e.Choices.Untrusted = true },
	} {
		wrong := g.rejection(second, traces.ActionSendDoViewChange, func(e *traces.Event) bool {
			change(e)
			return true
		})
		assert.Contains(t, wrong, "the vote's "+field)
	}
}

// Replica 2 loses power twice, and each time it loses its whole log.
func TestASecondBootNeedsItsOwnFaultAndIncarnation(t *testing.T) {
	t.Parallel()
	g, second := newVoters(t), 0
	g.request(0, 1, 1, 2)
	for range 2 {
		second = len(g.events)
		g.validate(record.Fault(2, traces.FaultCache))
		g.boot(2, vsr.Recovered{Untrusted: true})
		g.tick(100)
	}
	wrong := g.rejection(second, traces.EventFault, func(*traces.Event) bool { return false })
	assert.Contains(t, wrong, "Restart is not enabled")

	first := slices.IndexFunc(g.events, func(e traces.Event) bool {
		return e.Action == traces.ActionRestart
	})
	created := slices.IndexFunc(g.events, func(e traces.Event) bool { return e.Replica == 2 })
	for _, earlier := range []int{first, created} {
		wrong = g.rejection(second, traces.ActionRestart, func(e *traces.Event) bool {
			e.After.Incarnation = g.events[earlier].After.Incarnation
			return true
		})
		assert.Contains(t, wrong, "the incarnation of an earlier boot")
	}
}
