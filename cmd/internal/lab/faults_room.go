//go:build linux

package main

import (
	"context"
	"fmt"
	"strings"
	"time"

	server "github.com/viewstamp/viewstamp/internal/broker/node"
)

const (
	// roomMiB is the size of each disk. It holds a topic of topicMiB once, but not twice.
	roomMiB, topicMiB = 1500, 640
	// sendPauseMax is how long a send may take while a node has no room to catch up.
	sendPauseMax = 5 * time.Second
)

// noRoomToCatchUp stops a node while retention replaces all messages of a topic. The node then
// cannot hold the new ones beside its own, and must not fill the disks of its peers.
func noRoomToCatchUp(c *cluster) {
	usual := server.DefaultConfig().Storage
	c.settings = append(c.settings, fmt.Sprint("storage.wal_file=", usual.WALFile),
		fmt.Sprint("storage.wal_max=", usual.WALMax))
	for _, n := range c.nodes {
		c.makeImage(n.directory+".image", roomMiB<<20)
		c.needs("loop devices", c.mountImage(n.directory+".image", n))
	}
	c.boot()
	admin := createStream(c)
	defer admin.Close()
	large := createTopic(c, admin, "large", 1, "max_topic_size", fmt.Sprint(topicMiB, " MiB"))[0]
	message := strings.Repeat("x", 1<<20)
	produce := func(mib int) (longest time.Duration) {
		for range mib {
			began := time.Now()
			ctx, cancel := context.WithTimeout(c.ctx, patience)
			_, err := send(ctx, admin, large, message)
			cancel()
			c.must(err)
			longest = max(longest, time.Since(began))
			c.sleep(time.Until(began.Add(25 * time.Millisecond)))
		}
		return longest
	}

	stuck := c.nodes[0]
	produce(topicMiB + 60)
	c.stop(stuck)
	produce(topicMiB + 60)
	c.start(stuck)
	longest := produce(2 * topicMiB)
	c.notef("the longest send took %.1f s", longest.Seconds())
	if longest > sendPauseMax {
		c.failf("a send took %s, expected at most %s", longest, sendPauseMax)
	}
	if !c.logged("cannot catch up, because it has no room", stuck) {
		c.failf("%s does not log that it has no room to catch up", stuck.name)
	}
	c.await(stuck.name+" raises the alert", func() bool { return adminStatus(stuck).StorageFull })
	if !c.logged("level=WARN .* holder=transfer replica=0", c.majority()...) {
		c.failf("no peer logs that it has ended a transfer to %s", stuck.name)
	}

	c.logf("the topic is purged, and the producer goes on")
	c.must(admin.PurgeTopic(c.ctx, large.Stream, large.Topic))
	produce(100)
	c.logf("the disk of %s: %+v", stuck.name, adminStatus(stuck).Disk)
	c.awaitReady(c.nodes...)
}
