package vsrtest

import (
	"fmt"
	"slices"

	"github.com/viewstamp/viewstamp/internal/lists"
	"github.com/viewstamp/viewstamp/internal/states"
)

const (
	// patience is the number of rounds without progress after which a run is stuck. It leaves room
	// for implementations that count ticks or back off.
	patience = 100
	// roundMax bounds the deliveries between two rounds, for nodes that never fall silent.
	roundMax = 2000
	// floodMax is the number of messages in flight at which the fault-free phase gives up.
	floodMax = 20000
)

var (
	ruleProgress = states.Rule{
		Name: "progress", Section: "8.2",
		Text: "Without faults, all replicas become normal in one view and execute every request.",
	}
	ruleReply = states.Rule{
		Name: "reply-again", Section: "4.1",
		Text: "The primary answers a repeat of a client's latest request once it is executed.",
	}
)

// settle is the fault-free phase. The outstanding requests must be executed everywhere, and then
// one new request. They come in that order because a new request can hide a missing retransmission.
func (c *cluster) settle(patience int) {
	c.faultSteps = len(c.events)
	c.loseAll()
	var outstanding []Step
	for _, x := range c.clients {
		if !x.answered {
			outstanding = append(outstanding, Step{Type: Request, Client: x.name, Number: x.number})
		}
	}
	if c.finish(outstanding, patience) {
		c.finish([]Step{{Type: Request, Client: "a", Number: c.client("a").next()}}, patience)
	}
}

// finish plays rounds until the requests are done, and reports whether they are. A round repeats
// the requests and ticks every replica. Timeouts are sent only while the replicas are not all
// normal in one view, and seldom enough for a view change to complete in between.
func (c *cluster) finish(requests []Step, patience int) bool {
	idle, timeouts, best := 0, 0, c.progress()
	for round := 1; !c.over(); round++ {
		c.drain()
		missing := c.missing(requests)
		switch now := c.progress(); {
		case c.over():
			return false
		case missing == nil:
			return true
		case len(c.inFlight) > floodMax:
			c.undecided = fmt.Sprintf("seed %d: the nodes keep more than %d messages in flight "+
				"without faults", c.schedule.Seed, floodMax)
			return false
		case now > best && round < 10*patience:
			idle, best = 0, now
		case idle >= patience*len(c.nodes) || idle >= patience && c.united():
			missing.Message += fmt.Sprintf(" after %d fault-free rounds:%s", idle, c.describe())
			c.stuck = missing
			return false
		}
		idle++
		if !c.united() && idle >= 3+timeouts*(timeouts+23)/8 { // Ever longer pauses.
			timeouts++
			c.timeOut(timeouts%2 == 0)
			if c.drain(); c.united() {
				idle, timeouts = 0, 0
			}
			if round > 10*patience {
				idle = patience * len(c.nodes) // The replicas keep falling apart again.
			}
		}
		c.round(requests)
	}
	return false
}

func (c *cluster) round(requests []Step) {
	for _, s := range requests {
		if x := c.client(s.Client); x.answered && x.number == s.Number &&
			c.lagging(Entry(s.Client, s.Number)) < 0 {
			continue
		}
		for s.Replica = range c.nodes {
			c.play(s)
		}
	}
	c.drain()
	for r := range c.nodes {
		c.play(Step{Type: Tick, Replica: r})
	}
}

// timeOut fires the view change timer of all replicas, or of those that are out of step.
func (c *cluster) timeOut(all bool) {
	top := slices.MaxFunc(c.states, func(a, b State) int { return a.View - b.View }).View
	for r := range c.nodes {
		if s := c.states[r]; (all || s.Status != Normal || s.View < top) && !c.united() {
			c.play(Step{Type: Timeout, Replica: r})
		}
	}
}

// drain delivers messages in the order in which they were sent.
func (c *cluster) drain() {
	for i := 0; i < roundMax && len(c.inFlight) > 0 && !c.over(); i++ {
		c.deliver(c.inFlight[0], false)
	}
}

// united reports whether all replicas are normal in one view.
func (c *cluster) united() bool {
	return !slices.ContainsFunc(c.states, func(s State) bool {
		return s.Status != Normal || s.View != c.states[0].View
	})
}

func (c *cluster) progress() int {
	return lists.Sum(c.states, func(s State) int { return len(s.Log) + states.State(s).Applied() })
}

// lagging returns a replica that has not executed a request, or -1.
func (c *cluster) lagging(entry string) int {
	for r := range c.nodes {
		if !c.executed(r, entry) {
			return r
		}
	}
	return -1
}

// missing returns what keeps the phase from ending, or nil.
func (c *cluster) missing(requests []Step) *Finding {
	found := func(class Class, rule states.Rule, format string, args ...any) *Finding {
		return finding(class, &states.Finding{Rule: rule, Message: fmt.Sprintf(format, args...)})
	}
	if !c.united() {
		return found(Liveness, ruleProgress, "the replicas are not all normal in one view")
	}
	for _, s := range requests {
		if entry := Entry(s.Client, s.Number); c.lagging(entry) >= 0 {
			return found(Liveness, ruleProgress, "replica %d has not executed request %s",
				c.lagging(entry), entry)
		}
	}
	for _, s := range requests {
		if !c.client(s.Client).answered {
			return found(Deviation, ruleReply, "request %s is executed everywhere, but its client "+
				"has no reply", Entry(s.Client, s.Number))
		}
	}
	return nil
}

// changes returns the first steps of the fault-free phase that changed a replica's state.
func (c *cluster) changes() []Event {
	const shown = 15
	var changes []Event
	last := slices.Repeat([]string{State{Status: Normal}.String()}, len(c.nodes))
	for i := 0; i < len(c.events) && len(changes) < shown; i++ {
		e := c.events[i]
		if now := e.State.String(); now != last[e.Step.Replica] {
			if last[e.Step.Replica] = now; i >= c.faultSteps {
				changes = append(changes, e)
			}
		}
	}
	return changes
}
