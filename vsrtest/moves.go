package vsrtest

import (
	"slices"
	"strings"

	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// This file has the network and the elections of scenarios. performance.go interprets their moves.

// scriptRounds is the number of ticks for which a move waits for the effect of a timer.
const scriptRounds = 4

// everyone is the set of all replicas.
const everyone = "*"

// missingKinds returns the kinds of message that the scripts select by name, but that the nodes
// seem to call something else. For example, if ops were committed and no Prepare was delivered, the
// nodes must have another name for it.
func (v Coverage) missingKinds() []string {
	var needed []string
	if v.Committed > 0 {
		needed = append(needed, "Prepare", "PrepareOK")
	}
	if v.ViewChanges > 0 {
		needed = append(needed, "StartViewChange", "DoViewChange", "StartView")
	}
	if v.Recoveries > 0 && v.diskless {
		needed = append(needed, "Recovery", "RecoveryResponse")
	}
	return slices.DeleteFunc(needed, func(kind string) bool { return v.Delivered[kind] > 0 })
}

// findOrigin sets the view that scripts call view 0. It first lets a group that begins in a view
// change or in recovery start its first view.
func (c *cluster) findOrigin() {
	group := c.newPhase(nil, patience)
	for i := 0; i < scriptRounds && !group.united(); i++ {
		c.roundWithin(everyone, nil)
	}
	c.origin = c.topView(c.all())
}

// playing returns the real replica that a script calls role. A script's replica 0 is the primary of
// the view c.origin.
func (c *cluster) playing(role int) int { return (c.origin + role) % len(c.nodes) }

// request lets a client send its current request.
func (c *cluster) request(client string, replica int) {
	c.play(Step{Type: Request, Replica: replica, Client: client, Number: c.client(client).next()})
}

// drop loses some messages from now on, and those in flight too.
func (c *cluster) drop(d Drop) {
	if len(d.From) == 0 || len(d.To) == 0 {
		return
	}
	c.drops = append(slices.Clip(c.drops), d)
	c.lost += lists.Count(c.inFlight, c.isDropped)
	c.inFlight = slices.DeleteFunc(c.inFlight, c.isDropped)
}

// isDropped reports whether a scenario loses a message. One to its own sender is never lost.
func (c *cluster) isDropped(p *packet) bool {
	return p.from != p.To && slices.ContainsFunc(c.drops, func(d Drop) bool {
		return slices.Contains(d.From, p.from) && slices.Contains(d.To, p.To) && allows(d.Kinds, p.Kind)
	})
}

// advance delivers the messages in order, and ticks the replicas between so many rounds. It asks
// isDone before each step, and reports whether that has ended it.
func (c *cluster) advance(rounds int, isDone func() bool) bool {
	for round := 0; ; round++ {
		for left := roundMax; left > 0 && len(c.inFlight) > 0 && !c.over(); left-- {
			if isDone() {
				return true
			}
			c.deliver(c.inFlight[0], false)
		}
		for r := range c.nodes {
			if isDone() {
				return true
			} else if round == rounds || c.over() || len(c.inFlight) > floodMax {
				return false
			}
			c.play(Step{Type: Tick, Replica: r})
		}
	}
}

// deliverOld plays the moves late, first and last. It reports whether there was such a message.
func (c *cluster) deliverOld(verb, sides string, kinds []string) bool {
	packets, served := slices.Clone(c.packets), map[[2]int]bool{}
	if verb == "last" {
		slices.Reverse(packets)
	}
	for _, p := range packets {
		link := [2]int{p.from, p.To}
		if c.within(sides[:1], p.from) && c.within(sides[1:], p.To) && allows(kinds, p.Kind) &&
			!served[link] {
			served[link] = verb != "late"
			c.deliver(p, false)
		}
	}
	return len(served) > 0
}

func (c *cluster) side(set string) []int {
	return lists.Filter(c.all(), func(r int) bool { return c.within(set, r) })
}

// within reports whether a replica is on one of the sides of a set. Replica 3 belongs to side 0,
// replica 4 to side 1, replica 5 to side 0, and so on. So any two of the three sides are a quorum.
func (c *cluster) within(set string, replica int) bool {
	role := (replica + len(c.nodes) - c.playing(0)) % len(c.nodes)
	if role > 2 && !c.namesReplicas {
		role = (role + 1) % 2
	}
	return set == everyone || strings.ContainsRune(set, rune('0'+role))
}

// allows reports whether the list K of a move selects a kind. An empty list selects every kind.
func allows(kinds []string, kind string) bool {
	if len(kinds) == 0 || kinds[0][0] == '-' {
		return !slices.Contains(kinds, "-"+kind)
	}
	return slices.Contains(kinds, kind)
}

// runWithin plays the move run. It bounds the deliveries, in case the nodes never stop sending.
func (c *cluster) runWithin(set string, kinds []string) { c.runTowards(0, set, kinds) }

// runTowards is runWithin on the way to a view. It leaves the heartbeats of earlier views in
// flight. With the pre-vote, each of those would make the backups give up their view change.
func (c *cluster) runTowards(view int, set string, kinds []string) {
	for range 50 * len(c.nodes) {
		i := slices.IndexFunc(c.inFlight, func(p *packet) bool {
			isOldHeartbeat := c.preVote && p.Kind == c.heartbeat && c.states[p.from].View < view
			return c.within(set, p.from) && c.within(set, p.To) && allows(kinds, p.Kind) && !isOldHeartbeat
		})
		if i < 0 {
			return
		}
		c.deliver(c.inFlight[i], false)
	}
}

func (c *cluster) roundWithin(set string, kinds []string) {
	c.tickAll(c.side(set))
	c.runWithin(set, kinds)
}

// elect plays the move elect. Once the new primary has entered the view, the function also ticks
// the replicas of the set, because a replica may need a timer to vote or to fetch a body. It stops
// when the view has started, so that the scenario decides what comes next, and reports whether it
// has.
func (c *cluster) elect(view int, set string, kinds []string) bool {
	primary := &c.states[view%len(c.nodes)]
	// A timeout usually advances a replica by one view, so this allows one more try than is needed.
	// With the pre-vote, each view on the way may first have to start, which takes a try of its own.
	tries := view - c.origin + 1
	if c.preVote {
		tries += max(view-c.origin-1, 0)
	}
	for range tries {
		before := primary.View
		for _, r := range c.side(set) {
			if c.states[r].View < view {
				c.play(Step{Type: Timeout, Replica: r})
			}
		}
		c.runTowards(view, set, kinds)
		if c.preVote && primary.View == before && before < view {
			c.tickAll(c.side(set)) // A pre-vote counts only once its sender is in the view change.
			c.runTowards(view, set, kinds)
		}
		for i := 0; i < scriptRounds && primary.Status == ViewChange && primary.View == view; i++ {
			c.roundWithin(set, kinds)
		}
		if primary.Status == Normal && primary.View >= view {
			return true
		}
	}
	return false
}
