//go:build linux

package main

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/viewstamp/viewstamp/impl/client"
	server "github.com/viewstamp/viewstamp/internal/broker/node"
	"github.com/viewstamp/viewstamp/traces"
)

// slowLink sends messages of 15 MB beside the load, while each node can send 100 Mbit/s.
func slowLink(c *cluster) {
	c.needsPrograms("tc")
	for _, n := range c.nodes {
		c.needs("traffic shaping", c.try(n.machine.command("tc", "qdisc", "add", "dev", "eth0", "root",
			"tbf", "rate", "100mbit", "burst", "256kb", "latency", "50ms")...))
	}
	c.settings = []string{"storage.wal_file=32 MiB", "storage.wal_max=512 MiB"}
	c.serve()
	producer := connect(c, nil)
	big, text := createTopic(c, producer, "big", 1)[0], strings.Repeat("x", 15_000_000)
	sent, slowest := 0, time.Duration(0)
	c.endure(func() {}, func() {
		began := time.Now()
		if _, err := send(c.ctx, producer, big, text); err != nil {
			c.failf("send 15 MB: %v", err)
		}
		sent, slowest = sent+1, max(slowest, time.Since(began))
		c.sleep(2 * time.Second)
	})
	c.notef("%d large sends, the slowest in %.1f s", sent, slowest.Seconds())
	c.finish()
}

// leadsTopic reports whether a node is the primary of a partition of a topic.
func leadsTopic(n *node, topic string) bool {
	return slices.ContainsFunc(adminStatus(n).Groups, func(g server.GroupStatus) bool {
		return g.Place != nil && g.Place.Topic == topic && int(g.Primary) == n.id
	})
}

// count returns how many messages the partitions retain.
func count(c *cluster, reader *client.Client, partitions []client.Partition) (messages int) {
	for _, p := range partitions {
		texts, err := readAll(c.ctx, reader, p)
		c.must(err)
		messages += len(texts)
	}
	return messages
}

func fill(c *cluster, producer *client.Client, partitions []client.Partition, each int) {
	for _, p := range partitions {
		for range each {
			_, err := send(c.ctx, producer, p, strings.Repeat("x", 1000))
			c.must(err)
		}
	}
}

// clockAhead runs the minority with clocks that are 30 days ahead. That must expire no message
// early, and none late.
func clockAhead(c *cluster) {
	if c.Programs.ClockAhead == "" {
		c.needs("a build with the tag clockahead", errors.New("-server names another program"))
	}
	c.settings = []string{"run.retention=1s"}
	c.serve()
	admin := connect(c, nil)
	week := createTopic(c, admin, "week", len(c.nodes), "message_expiry", "7 days")
	short := createTopic(c, admin, "short", len(c.nodes), "message_expiry", "5s")
	fill(c, admin, week, 20)
	use := func(program string) {
		for _, n := range c.minority() {
			n.program = []string{program}
			c.restart(n)
		}
	}
	use(c.Programs.ClockAhead)
	for _, n := range c.majority() { // Each hands its primaries over.
		c.restart(n)
	}
	if slices.ContainsFunc(c.minority(), func(n *node) bool { return leadsTopic(n, "week") }) {
		c.notef("a wrong clock led a partition with an expiry")
	}
	c.endure(func() { fill(c, admin, short, 1) }, nil)
	// This also notices a build in which the tag has no effect.
	if !c.logged(`level=(WARN|ERROR).*clock`, c.nodes...) {
		c.failf("no node has warned of a wrong clock")
	}
	use(c.Programs.Server)
	if kept := count(c, admin, week); kept != 20*len(week) {
		c.failf("%d of %d fresh messages are left in a topic that keeps 7 days", kept, 20*len(week))
	}
	fill(c, admin, short, 1)
	if !c.within(20*time.Second, func() bool { return count(c, admin, short) == 0 }) {
		c.failf("messages of a topic that keeps 5 s are still there after 20 s")
	}
	c.finish()
}

// failedWriteBack lets the write-back of a segment fail, and the kernel then evict its inode, which
// forgets the error. The disk is an image on a tmpfs that is full for a while.
func failedWriteBack(c *cluster) {
	const messages = 200
	c.needsPrograms("fallocate", "fstrim", "chattr")
	n, pool := c.nodes[0], filepath.Join(c.Scratch, "pool")
	image, filler := filepath.Join(pool, "image"), filepath.Join(pool, "filler")
	c.must(os.Mkdir(pool, 0o700))
	c.must(syscall.Mount("tmpfs", pool, "tmpfs", 0, fmt.Sprint("size=", imageBytes+20<<20)))
	allocate := func() { c.run("fallocate", "-l", fmt.Sprint(imageBytes), image) }
	c.makeImage(image, imageBytes)
	allocate()
	c.needs("loop devices", c.mountImage(image, n))
	c.boot()
	admin := createStream(c)
	topic := createTopic(c, admin, "persisted", 1, "durability", "persisted")
	fill(c, admin, topic, 1)
	c.sleep(1500 * time.Millisecond)
	c.run("sync", "--file-system", n.directory)

	c.run("fstrim", n.directory)
	if c.try("dd", "if=/dev/zero", "bs=1M", "count=512", "of="+filler) == nil {
		c.failf("the tmpfs did not fill up")
	}
	fill(c, admin, topic, messages) // The blocks of the WAL exist, so these are acknowledged.
	c.sleep(2 * time.Second)
	c.must(os.Remove(filler))
	allocate()
	segments, err := filepath.Glob(filepath.Join(n.directory, "groups/*/segments/*.log"))
	c.must(err)
	for _, change := range []string{"+x", "-x"} { // It evicts the inode, as memory pressure would.
		c.run(append([]string{"chattr", change}, segments...)...)
	}

	c.stop(n)
	c.recordFault(n, traces.FaultSnapshot)
	c.run("umount", n.directory)
	c.must(c.mountImage(image, n))
	c.start(n)
	c.awaitReady(n)
	c.result.Verified = messages + 1
	if kept := count(c, connect(c, nil), topic); kept != messages+1 {
		c.failf("%d of %d acknowledged messages are left", kept, messages+1)
	}
}
