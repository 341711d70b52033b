//go:build linux

package main

import (
	"syscall"
	"time"
)

// In these scenarios two of five nodes have different faults. Node 1 is the next primary of the
// groups that node 0 loses, so those groups meet both.

// frozenAndDeaf gives node 0 a disk that hangs, and node 1 a closed mesh port.
func frozenAndDeaf(c *cluster) {
	c.serveFromImages()
	c.endure(func() {
		c.freezeDisk(c.nodes[0])
		c.deafen(c.nodes[1:2])
	}, nil)
	c.thaw()
	c.finish()
}

// frozenRelay leaves node 0 only its link to node 1, whose disk hangs.
func frozenRelay(c *cluster) {
	c.serveFromImages()
	c.endure(func() {
		c.keepLinks(func(a, b *node) bool { return a.id != 0 && b.id != 0 || a.id+b.id == 1 })
		c.freezeDisk(c.nodes[1])
	}, nil)
	c.thaw()
	c.finish()
}

// stallsAndPauses lets the disk of node 0 hang for 2 s in every 8 s. In between, node 1 pauses too
// briefly to count as down. Its first pause begins after resumeMax. A pause across that limit would
// miss the verdict, which takes the end of a group's first stall for the time when writes resumed.
func stallsAndPauses(c *cluster) {
	c.serveFromImages()
	c.endure(func() {}, func() {
		c.freezeDisk(c.nodes[0])
		c.sleep(2 * time.Second)
		c.thaw()
		c.sleep(3500 * time.Millisecond)
		c.signal(syscall.SIGSTOP, c.nodes[1])
		c.sleep(time.Second)
		c.signal(syscall.SIGCONT, c.nodes[1])
		c.sleep(1500 * time.Millisecond)
	})
	c.finish()
}
