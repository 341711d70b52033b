package vsrtest

import (
	"math/rand/v2"
	"slices"

	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// chooser plays random steps. Each seed draws its own mix of faults (swarm testing), because a
// bug often needs some faults to be frequent and others to be absent.
type chooser struct {
	*cluster
	random *rand.Rand
	// These are the probabilities of each fault or input in a step. clientCount is the number of
	// clients that send requests.
	loss, duplication, reordering, requests, ticks, timeouts, restarts float64
	clientCount                                                        int
	// period is the mean number of steps between changes of the network partition; 0 means no
	// partitions.
	period int
	// cut marks the links that deliver nothing for now, by sender and receiver. slow is a kind of
	// message that is held back.
	cut  [][]bool
	slow string
}

// newChooser draws the probabilities of the faults for the run c. Different values of stream give
// different random sequences for the same seed.
func newChooser(c *cluster, stream uint64) *chooser {
	source := rand.NewPCG(c.schedule.Seed, 0x7673727465737421+stream) //nolint:forbidigo // Seeded.
	//nolint:forbidigo // The one source of this package, seeded by the run.
	x := &chooser{cluster: c, random: rand.New(source)}
	scale := 3 / float64(max(len(c.nodes), 3)) // Larger groups need more deliveries for an op.
	x.loss, x.duplication = pick(x, 0, 0, 0.05, 0.2), pick(x, 0, 0.02, 0.1)
	x.reordering = pick(x, 0, 0.2, 1)
	x.requests, x.ticks = scale*pick(x, 0.05, 0.15, 0.3), scale*pick(x, 0.01, 0.05)
	x.timeouts = scale * scale * pick(x, 0.005, 0.02, 0.05)
	x.restarts = scale * pick(x, 0.005, 0.02, 0.05)
	x.clientCount, x.period = pick(x, 1, 2, 3, 4), pick(x, 0, 4, 8, 16)*len(c.nodes)
	for range c.nodes {
		x.cut = append(x.cut, make([]bool, len(c.nodes)))
	}
	return x
}

func pick[T any](x *chooser, values ...T) T { return values[x.random.IntN(len(values))] }

func (x *chooser) chance(p float64) bool { return x.random.Float64() < p }

func (x *chooser) replica() int { return x.random.IntN(len(x.nodes)) }

// run plays about the given number of random steps.
func (x *chooser) run(steps int) {
	for end := len(x.events) + steps; len(x.events) < end && !x.over(); {
		if x.period > 0 && x.random.IntN(x.period) == 0 {
			x.partition()
		}
		switch {
		case x.chance(x.requests):
			x.request()
		case x.chance(x.ticks):
			x.play(Step{Type: Tick, Replica: x.replica()})
		case x.chance(x.timeouts):
			x.timeout()
		case x.schedule.Recovery != NoRestarts && x.chance(x.restarts):
			x.restart()
		case len(x.packets) > 0 && x.chance(x.duplication):
			// Deliver any earlier message, however old, even if it has been delivered before.
			if p := pick(x, x.packets...); p.from != p.To {
				x.deliver(p, false)
			}
		// If no message can move, give some replica an input, so that the run goes on.
		case !x.network():
			pick(x, x.request, x.request, x.tick, x.tick, x.timeout)()
		}
	}
}

// network delivers or loses one message. It returns false if no message can move.
func (x *chooser) network() bool {
	open := lists.Filter(x.inFlight, func(p *packet) bool {
		return !x.cut[p.from][p.To] && (x.slow == "" || p.Kind != x.slow)
	})
	if len(open) == 0 {
		return false
	}
	p := open[0]
	if x.chance(x.reordering) {
		p = pick(x, open...)
	}
	if p.from != p.To && x.chance(x.loss) {
		x.remove(p)
		x.lost++
	} else {
		x.deliver(p, x.chance(x.loss))
	}
	return true
}

// primary usually returns a replica that believes that it is the primary. It returns a random
// replica if there is none, and in one of ten calls.
func (x *chooser) primary() int {
	primaries := lists.Filter(x.all(), x.leads)
	if len(primaries) == 0 || x.chance(0.1) {
		return x.replica()
	}
	return pick(x, primaries...)
}

func (x *chooser) request() { x.requestAt(x.primary()) }

// requestAt sends a new request, a retry or a delayed copy of an earlier request.
func (x *chooser) requestAt(replica int) {
	c := x.client(clientName(x.random.IntN(min(x.clientCount, len(x.clients)+1))))
	number := c.next()
	if number > 1 && x.chance(0.15) {
		number = max(number-pick(x, 1, 1, 2, 1+x.random.IntN(number)), 1)
	}
	x.play(Step{Type: Request, Replica: replica, Client: c.name, Number: number})
}

func (x *chooser) tick() { x.play(Step{Type: Tick, Replica: pick(x, x.primary(), x.replica())}) }

// timeout prefers a replica that does not hear its primary, as a real timer would.
func (x *chooser) timeout() {
	r := x.replica()
	for range x.nodes {
		if x.cut[x.states[r].View%len(x.nodes)][r] {
			break
		}
		r = x.replica()
	}
	x.play(Step{Type: Timeout, Replica: r})
}

func (x *chooser) restart() {
	if x.schedule.Recovery == Durable && x.chance(0.2) {
		for r := range x.nodes {
			x.play(Step{Type: Restart, Replica: r})
		}
		return
	}
	x.restartAt(x.replica())
}

// partition chooses anew which links are cut and which kind of message is held back. The messages
// on the links that were cut until now are either dropped, or left to arrive late.
func (x *chooser) partition() {
	if x.chance(0.6) {
		x.lost += len(x.inFlight)
		x.inFlight = slices.DeleteFunc(x.inFlight, func(p *packet) bool { return x.cut[p.from][p.To] })
		x.lost -= len(x.inFlight)
	}
	x.slow = ""
	if len(x.packets) > 0 && x.chance(0.25) {
		x.slow = pick(x, x.packets...).Kind
	}
	n := len(x.nodes)
	minority := make([]bool, n)
	minority[pick(x, x.primary(), x.replica())] = true
	for range (n-1)/2 - 1 {
		minority[x.replica()] = true
	}
	// "split" cuts the minority off in both directions. "one way" keeps it from receiving. "links"
	// cuts random links.
	shape := pick(x, "healed", "split", "split", "split", "one way", "links")
	for from := range n {
		for to := range n {
			across := minority[from] != minority[to]
			x.cut[from][to] = from != to && (shape == "split" && across ||
				shape == "one way" && across && minority[to] || shape == "links" && x.chance(0.3))
		}
	}
	if shape != "healed" {
		x.partitions++
	}
}
