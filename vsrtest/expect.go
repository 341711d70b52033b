package vsrtest

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/viewstamp/viewstamp/internal/judge/states"
	"github.com/viewstamp/viewstamp/internal/util/lists"
)

var expectRule = states.Rule{
	Name: "expect", Text: "What a scenario expects comes about, with ticks and messages alone.",
}

// Expectation is a move expect that has failed, as a saved schedule has it.
type Expectation struct {
	// Facts has the words after expect.
	Facts string `json:"facts"`
	// Place is the name of the scenario and the line.
	Place string `json:"place"`
	// Origin is the view that the facts call 0. They call its primary replica 0.
	Origin int `json:"origin"`
	// Drops lists the messages that the network loses meanwhile.
	Drops []Drop `json:"drops,omitempty"`
}

// Drop is a lasting loss of the messages from some replicas to others.
type Drop struct {
	From []int `json:"from"`
	To   []int `json:"to"`
	// Kinds lists the lost kinds, or with a minus before each the spared ones. Empty means all.
	Kinds []string `json:"kinds,omitempty"`
}

// String describes the loss, such as "from 0 to 1 and 2".
func (d Drop) String() string {
	list := func(replicas []int) string {
		return lists.Join(replicas, " and ", func(r int) string { return fmt.Sprint(r) })
	}
	text := "from " + list(d.From) + " to " + list(d.To)
	if len(d.Kinds) > 0 {
		text += " (" + strings.Join(d.Kinds, " ") + ")"
	}
	return text
}

// String describes what follows the steps of a schedule.
func (e *Expectation) String() string {
	if len(e.Drops) == 0 {
		return "ticks, and no message is lost"
	}
	return "ticks, and only these messages are lost: " + lists.Join(e.Drops, "; ", Drop.String)
}

func (e *Expectation) validate(replicas int) error {
	if e == nil {
		return nil
	}
	p := parser{Scenario: Scenario{Replicas: replicas}}
	p.requested = lists.Map(lists.Span(0, clientsDefault-1), clientName)
	err := p.checkFacts(strings.Fields(e.Facts))
	if e.Origin < 0 || e.Origin > originMax {
		err = errors.New(`its "origin" is no view`)
	}
	for i := 0; i < len(e.Drops) && err == nil; i++ {
		err = checkKinds(e.Drops[i].Kinds)
	}
	if err != nil {
		return fmt.Errorf("the expectation %.80q: %w", e.Facts, err)
	}
	return nil
}

// originMax keeps the sums of a view and a digit within an int of 32 bits.
const originMax = 1 << 30

// meets plays rounds until an expectation holds, and otherwise records a stall. Like each phase, it
// begins with no message in flight, so that a replay needs only the steps before it.
func (c *cluster) meets(e *Expectation, rounds int) bool {
	steps := len(c.events)
	c.loseAll()
	c.origin, c.drops = e.Origin, e.Drops
	situation := c.situation()
	if c.advance(rounds, func() bool { return c.holds(strings.Fields(e.Facts)) }) {
		return true
	}
	if !c.over() {
		c.faultSteps, c.schedule.Expect = steps, e
		c.stuck = newStall(Liveness, expectRule, "expect "+e.Facts, "%s: expect %s: that is not so "+
			"after %d rounds:%s", states.Word(e.Place), e.Facts, rounds, c.describeForScenario())
		c.stuck.situation = situation
	}
	return false
}

// situation describes what shrinking must preserve before an expectation. The other rules hold
// after any steps, but an expectation holds only after those of its scenario: without the timeouts
// before it, "expect 1 leads" would fail on every implementation. So the description has each fact
// about each replica, the inputs that the author has chosen, and the kinds of message that each
// link has carried since the last of those.
func (c *cluster) situation() string {
	var parts, delivered []string
	for _, s := range c.schedule.Steps {
		switch {
		case s.Type == Deliver:
			delivered = append(delivered, fmt.Sprint(s.From, s.Replica, s.Kind))
		case s.Type != Tick:
			delivered = nil
			if s.Client != fillClient {
				parts = append(parts, fmt.Sprint(s.Replica, s))
			}
		}
	}
	for r, s := range c.states {
		parts = append(parts, fmt.Sprint(s.Status, s.View, s.Untrusted))
		for _, x := range c.clients {
			for _, word := range requestFacts {
				if c.isTrueOfRequest(r, word, c.latestRequest(x.name)) {
					parts = append(parts, fmt.Sprint(r, word, x.name))
				}
			}
		}
	}
	slices.Sort(delivered)
	return strings.Join(append(parts, slices.Compact(delivered)...), ";")
}
