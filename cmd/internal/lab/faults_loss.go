//go:build linux

package main

import (
	"fmt"
	"strings"
)

// In these scenarios the network loses some packets of the minority, and delivers the others.

// lossyCard loses packets that arrive at the minority, also those of clients.
func lossyCard(c *cluster) {
	c.endureRule(fmt.Sprintf("tcp dport != %d %s drop", adminPort, atRandom(30)))
}

// dyingCard loses so many packets that retransmissions cannot hide it.
func dyingCard(c *cluster) {
	c.endureRule(fmt.Sprintf("tcp dport != %d %s drop", adminPort, atRandom(50)))
}

// failingCard loses so many packets that links and new connections work only now and then.
func failingCard(c *cluster) {
	c.endureRule(fmt.Sprintf("tcp dport != %d %s drop", adminPort, atRandom(75)))
}

// dyingSender loses packets that the minority sends, to peers and to clients.
func dyingSender(c *cluster) { c.endureLossOfSent(65, c.nodes...) }

// dyingReplies loses only those to clients, whose kernels cannot see a lost reply.
func dyingReplies(c *cluster) { c.endureLossOfSent(65) }

// endureLossOfSent loses packets from the minority to the clients and to some nodes. The receivers
// drop them, because a sender would notice a drop of its own.
func (c *cluster) endureLossOfSent(percent int, to ...*node) {
	c.serveThrough(func() {
		for _, n := range c.minority() {
			c.run("nft", fmt.Sprintf("add rule ip lab in ip saddr %s tcp sport != %d %s drop",
				n.machine.address, adminPort, atRandom(percent)))
		}
		for _, n := range to {
			c.drop(n, atRandom(percent), c.minority()...)
		}
	}, nil)
}

// lossyClients loses only the packets that clients send to the minority, which no peer notices.
func lossyClients(c *cluster) {
	c.endureRule(fmt.Sprintf("tcp dport %d %s drop", clientPort, atRandom(30)))
}

// lossyLinks loses packets between the minority and its peers, in both directions.
func lossyLinks(c *cluster) {
	c.serveThrough(func() {
		for _, n := range c.minority() {
			c.drop(n, atRandom(15), c.nodes...)
		}
		for _, n := range c.majority() {
			c.drop(n, atRandom(15), c.minority()...)
		}
	}, nil)
}

// dyingClients loses so many packets of clients that these must leave the minority by themselves.
func dyingClients(c *cluster) {
	c.endureRule(fmt.Sprintf("tcp dport %d %s drop", clientPort, atRandom(60)))
}

// dyingLink loses half of the packets that one healthy node sends to the minority.
func dyingLink(c *cluster) { c.endureFromOnePeer(atRandom(50)) }

// policedLink limits the packet rate from one healthy node to the minority.
func policedLink(c *cluster) { c.endureFromOnePeer("limit rate over 30/second") }

func (c *cluster) endureFromOnePeer(dropped string) {
	c.serveThrough(func() {
		for _, n := range c.minority() {
			c.drop(n, dropped, c.majority()[0])
		}
	}, nil)
}

// smallMTU drops large packets without an ICMP error. Handshakes, pings and heartbeats are small.
func smallMTU(c *cluster) { c.endureSmallMTU(fmt.Sprint("tcp dport != ", adminPort)) }

// smallMTUOfClients does so only on the client port, which no peer notices.
func smallMTUOfClients(c *cluster) { c.endureSmallMTU(fmt.Sprint("tcp dport ", clientPort)) }

func (c *cluster) endureSmallMTU(match string) {
	c.padding = strings.Repeat("x", 2000)
	c.endureRule(match + " meta length > 1400 drop")
}

// deadPath drops half of the connections by their ephemeral port, as if one of two equal-cost paths
// had failed.
func deadPath(c *cluster) {
	const rule = "tcp dport != %d tcp %[2]s & 2 == 2 tcp %[2]s > 30000 drop"
	c.endureRule(fmt.Sprintf(rule, adminPort, "sport"), fmt.Sprintf(rule, adminPort, "dport"))
}
