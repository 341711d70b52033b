//go:build linux

package main

import (
	"fmt"
	"slices"
	"strings"
	"time"
)

// toMesh matches the packets of connections that a peer has opened to a node.
var toMesh = fmt.Sprint("tcp dport ", meshPort)

// deafen closes the mesh port of nodes, as a wrong firewall rule does. They can still send.
func (c *cluster) deafen(nodes []*node) {
	for _, n := range nodes {
		c.drop(n, toMesh, c.nodes...)
	}
}

// isolate cuts all links of the minority.
func (c *cluster) isolate() {
	c.keepLinks(func(a, b *node) bool {
		return slices.Contains(c.majority(), a) && slices.Contains(c.majority(), b)
	})
}

// flap returns a step in which a fault holds for one second of three.
func (c *cluster) flap(inject func()) func() {
	return func() {
		inject()
		c.sleep(time.Second)
		c.heal()
		c.sleep(2 * time.Second)
	}
}

func deafPrimary(c *cluster) {
	c.serveThrough(func() { c.deafen(c.minority()) }, nil)
}

// deafBackup has so few groups that the last nodes lead none.
func deafBackup(c *cluster) {
	c.boot()
	c.startLoad(2)
	backups := c.nodes[len(c.majority()):]
	for _, n := range backups {
		c.await(n.name+" leads no group", func() bool { return c.status(n).leads == 0 })
	}
	c.endure(func() { c.deafen(backups) }, nil)
	c.finish()
}

// mute lets the minority receive, but not send.
func mute(c *cluster) {
	c.serveThrough(func() {
		for _, n := range c.nodes {
			c.drop(n, toMesh, c.minority()...)
		}
	}, nil)
}

// cutOff also requires that the return of the minority interrupts no writes.
func cutOff(c *cluster) {
	c.serve()
	c.endure(c.isolate, nil)
	healed := time.Now()
	c.heal()
	c.awaitReady(c.nodes...)
	c.sleep(resumeMax)
	c.judge("after the return, ", measure(c.load.successes(), healed, time.Now()))
	c.finish()
}

func flappingLink(c *cluster) {
	first, second := c.nodes[0], c.nodes[1]
	c.serveThrough(func() {}, c.flap(func() {
		c.drop(first, "", second)
		c.drop(second, "", first)
	}))
}

func flappingNode(c *cluster) {
	c.serveThrough(func() {}, c.flap(c.isolate))
}

// rotatingCut lets the minority hear only one healthy node, which changes every 6 s. A relay then
// always reaches it.
func rotatingCut(c *cluster) {
	turn := 0
	c.serveThrough(func() {}, func() {
		c.heal()
		for i, peer := range c.majority() {
			if i == turn%len(c.majority()) {
				continue
			}
			for _, n := range c.minority() {
				c.drop(n, "", peer)
			}
		}
		turn++
		c.sleep(6 * time.Second)
	})
}

// briefCuts keeps one healthy node after the other from hearing the minority, each for just long
// enough to end the link.
func briefCuts(c *cluster) {
	turn := 0
	c.serveThrough(func() {}, func() {
		c.drop(c.majority()[turn%len(c.majority())], "", c.minority()...)
		turn++
		c.sleep(750 * time.Millisecond)
		c.heal()
		c.sleep(5250 * time.Millisecond)
	})
}

// looseCable unplugs the minority again and again, each time too briefly to end a link.
func looseCable(c *cluster) {
	c.serveThrough(func() {}, func() {
		for _, n := range c.minority() {
			c.unplug(n.machine)
		}
		c.sleep(400 * time.Millisecond)
		for _, n := range c.minority() {
			c.plug(n.machine)
		}
		c.sleep(time.Second)
	})
}

// star leaves only the links of the last node.
func star(c *cluster) {
	c.serveThrough(func() { c.keepLinks(func(a, _ *node) bool { return a == c.last() }) }, nil)
}

// chain leaves only the links between neighbours.
func chain(c *cluster) {
	c.serveThrough(func() { c.keepLinks(func(a, b *node) bool { return a.id+1 == b.id }) }, nil)
}

// shortChain cuts node 2 off, and leaves the others a chain of links. Its ends are the primary of
// the metadata and the successor of node 2, and no relay joins them.
func shortChain(c *cluster) {
	next := map[int]int{0: 1, 1: 4, 4: 3}
	c.serveThrough(func() {
		c.keepLinks(func(a, b *node) bool {
			id, found := next[a.id]
			return found && id == b.id
		})
	}, nil)
}

// tail leaves the majority its links, and attaches the minority to it as a chain.
func tail(c *cluster) {
	c.serve()
	c.endure(func() {
		c.keepLinks(func(a, b *node) bool {
			return a.id+1 == b.id || slices.Contains(c.majority(), a) && slices.Contains(c.majority(), b)
		})
	}, nil)
	c.awaitReady(c.majority()...)
	c.finish()
}

// newAddress lets the machines of the minority vanish without a reset. Their nodes return on other
// machines, under the same names and with the same data.
func newAddress(c *cluster) {
	const rejoinMax = 30 * time.Second
	c.serve()
	c.endure(func() {
		for _, n := range c.minority() {
			c.unplug(n.machine)
		}
		c.kill(c.minority()...)
		c.sleep(3 * time.Second)
		for _, n := range c.minority() {
			n.machine = c.addMachine()
		}
		c.publishNames()
		c.start(c.minority()...)
		started := time.Now()
		away := func(n *node) bool { return !c.status(n).ready }
		if c.within(rejoinMax, func() bool { return !slices.ContainsFunc(c.minority(), away) }) {
			c.notef("rejoined after %.1f s", time.Since(started).Seconds())
		} else {
			c.failf("the nodes at new addresses were not ready after %s", rejoinMax)
		}
	}, nil)
	c.finish()
}

// betweenNodes matches, for a filter of tc, the packets that toMesh matches.
var betweenNodes = fmt.Sprint("ip dport ", meshPort, " 0xffff")

// congest limits some packets on one end of each cable of the minority to less than the load needs.
// They still arrive, but later and later.
func (c *cluster) congest(match, rate string, tc func(m *machine, object, verb string) []string) {
	c.needsPrograms("tc")
	shape := func(object, verb, rest string) {
		for _, n := range c.minority() {
			words := append(tc(n.machine, object, verb), strings.Fields(rest)...)
			c.needs("traffic shaping", c.try(words...))
		}
	}
	shape("qdisc", "add", "root handle 1: htb")
	shape("class", "add", "parent 1: classid 1:1 htb rate "+rate)
	c.serve()
	c.endure(func() {
		shape("filter", "add", "parent 1: protocol ip u32 match "+match+" flowid 1:1")
	}, nil)
	shape("qdisc", "delete", "root")
	c.finish()
}

func tcInbound(m *machine, object, verb string) []string {
	return []string{"tc", object, verb, "dev", m.name}
}

func tcOutbound(m *machine, object, verb string) []string {
	return m.command("tc", object, verb, "dev", "eth0")
}

func congestedInbound(c *cluster) { c.congest(betweenNodes, "200kbit", tcInbound) }

func congestedOutbound(c *cluster) { c.congest(betweenNodes, "200kbit", tcOutbound) }

// congestedCard also delays the replies to clients, and those to their pings.
func congestedCard(c *cluster) { c.congest("ip dst 0.0.0.0/0", "400kbit", tcOutbound) }

// endureRule applies a rule of nftables to the packets that arrive at the minority.
func (c *cluster) endureRule(rules ...string) {
	c.serveThrough(func() {
		for _, n := range c.minority() {
			for _, rule := range rules {
				c.run(n.machine.command("nft", "add rule ip lab in "+rule)...)
			}
		}
	}, nil)
}

// closedToClients closes the client port of the minority, which stays healthy for its peers.
func closedToClients(c *cluster) { c.endureRule(fmt.Sprintf("tcp dport %d drop", clientPort)) }

// atRandom matches a share of the packets.
func atRandom(percent int) string { return fmt.Sprint("numgen random mod 100 < ", percent) }

// resets keeps ending the connections that peers open to the minority.
func resets(c *cluster) { c.endureRule(toMesh + " " + atRandom(3) + " reject with tcp reset") }

// losePackets drops a share of the packets on every link between nodes, in each direction.
func (c *cluster) losePackets(percent int) {
	for _, n := range c.nodes {
		c.drop(n, atRandom(percent), c.nodes...)
	}
}

// tenPercentLoss is no fault of a minority, and TCP's retransmissions delay all writes. The
// verdict is only that no node takes the loss for a failure.
func tenPercentLoss(c *cluster) {
	c.serve()
	c.observe(func() { c.losePackets(10) }, nil)
	if c.result.ViewChanges > 0 {
		c.failf("%d view changes, expected none", c.result.ViewChanges)
	}
	c.finish()
}

func twentyPercentLoss(c *cluster) {
	c.serve()
	c.result.Verdict = measured
	c.observe(func() { c.losePackets(20) }, nil)
	c.finish()
}

// noQuorum is the negative control: with all links cut, the verdict must be a failure.
func noQuorum(c *cluster) {
	c.serve()
	c.Hold = 2 * resumeMax
	cutAll := func() { c.keepLinks(func(_, _ *node) bool { return false }) }
	if len(c.observe(cutAll, nil).problems(downMax)) == 0 {
		c.failf("the lab did not notice that no write could succeed")
	}
	c.notef("negative control: must be down")
	c.finish()
}
