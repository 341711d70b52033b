//go:build linux

package main

import (
	"math/rand/v2"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/viewstamp/viewstamp/traces"
)

// holdPerCut is how much of the flag -hold stands for one power cut.
const holdPerCut = 8 * time.Second

// powerSupply gives each node a disk with a volatile write cache.
type powerSupply struct {
	c     *cluster
	disks map[*node]*cacheDisk
	// dropped counts the cached sectors that the cuts have lost.
	dropped int
}

// supplyPower also lets the nodes skip syncs, so that a cut can take acknowledged writes.
func (c *cluster) supplyPower() *powerSupply {
	c.skipsSync = true
	p := &powerSupply{c: c, disks: map[*node]*cacheDisk{}}
	for _, n := range c.nodes {
		c.makeImage(n.directory+".image", imageBytes)
		c.needs("FUSE and loop devices", p.attach(n))
		c.cleanups = append(c.cleanups, func() {
			c.kill(n)
			_ = c.try("umount", n.directory) // A failed trial may have left it unmounted.
		})
	}
	return p
}

func (p *powerSupply) attach(n *node) error {
	disk, err := mountCacheDisk(n.directory+".image", n.directory+".fuse")
	if err != nil {
		return err
	}
	p.disks[n] = disk
	return p.c.mountImage(disk.device, n)
}

// cut takes the power from nodes at once, and then mounts their disks again.
func (p *powerSupply) cut(nodes ...*node) {
	c := p.c
	c.signal(syscall.SIGKILL, nodes...) // First, because syncs seem to succeed after the cut.
	for _, n := range nodes {
		sectors, err := p.disks[n].cut()
		c.must(err)
		p.dropped += sectors
	}
	for _, n := range nodes {
		c.kill(n)
		if c.skipsSync { // Otherwise the cut excuses no loss.
			c.recordFault(n, traces.FaultCache)
		}
		c.run("umount", n.directory)
		c.await("the disk is released", func() bool { return p.disks[n].unmount() == nil })
		c.must(p.attach(n))
	}
}

// repeatCuts calls round several times under load, each time with the nodes in a random order.
// All nodes must become ready after each round.
func (c *cluster) repeatCuts(round func(power *powerSupply, shuffled []*node)) {
	power := c.supplyPower()
	c.serve()
	rounds := int(c.Hold / holdPerCut)
	for range rounds {
		c.sleep(time.Second + rand.N(3*time.Second))
		nodes := slices.Clone(c.nodes)
		rand.Shuffle(len(nodes), func(i, j int) { nodes[i], nodes[j] = nodes[j], nodes[i] })
		round(power, nodes)
		c.awaitReady(c.nodes...)
	}
	c.notef("%d cuts dropped %d cached sectors", rounds, power.dropped)
}

// cutPower cuts the power of that many nodes at once.
func (c *cluster) cutPower(count int) {
	c.repeatCuts(func(power *powerSupply, nodes []*node) {
		power.cut(nodes[:count]...)
		c.start(nodes[:count]...)
	})
}

func powerCutsOfAMinority(c *cluster) {
	c.cutPower(len(c.minority()))
	c.verify(false)
}

func powerCutsOfAll(c *cluster) {
	c.cutPower(len(c.nodes))
	c.verify(true)
}

// powerCutsWithLargeSends mixes sends of 250 kB into the load. Their WAL batches have hundreds of
// sectors, of which a cut can lose any. More of them would fill the small disks.
func powerCutsWithLargeSends(c *cluster) {
	c.padding, c.unpadded = strings.Repeat("x", 250_000), 9
	powerCutsOfAll(c)
}

// powerCutsDuringAReplacement replaces one disk. Before its node is back, so many others lose power
// that the trusted logs are no view-change quorum.
func powerCutsDuringAReplacement(c *cluster) {
	c.repeatCuts(func(power *powerSupply, nodes []*node) {
		replaced, cut := nodes[0], nodes[1:1+len(c.minority())]
		c.kill(replaced)
		c.erase(replaced)
		c.workload.format(c, replaced, true)
		c.awaitWrites()
		power.cut(cut...)
		c.start(cut...)
		c.start(replaced)
	})
	c.verify(true)
}
