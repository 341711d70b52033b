//go:build linux

package main

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/viewstamp/viewstamp/impl/client"
	"github.com/viewstamp/viewstamp/impl/protocol"
)

// powerCutUnderAMember cuts the power of all nodes while a member works on a message that no node
// has synced. A new message then gets the same offset, and the member's commit must not skip it.
func powerCutUnderAMember(c *cluster) {
	power := c.supplyPower()
	c.boot()
	app := createStream(c)
	defer app.Close()
	jobs := createTopic(c, app, "jobs", 1, "durability", "replicated")[0]
	_, err := app.CreateGroup(c.ctx, jobs.Stream, jobs.Topic, "workers")
	c.must(err)
	member, err := app.NewGroupConsumer(c.ctx, protocol.GroupRef{
		Stream: jobs.Stream, Topic: jobs.Topic, Group: protocol.Named("workers"),
	}, client.GroupOptions{})
	c.must(err)

	// pass sends a job, lets the member commit its last one, and waits until it has the new one.
	pass := func(job string) {
		ctx, cancel := context.WithTimeout(c.ctx, time.Minute)
		defer cancel()
		_, err := send(ctx, app, jobs, job)
		c.must(err)
		c.must(member.Commit(ctx))
		for got := false; !got; {
			_, messages, err := member.Next(ctx)
			if err != nil {
				c.must(fmt.Errorf("the member has not got %q: %w", job, err))
			}
			got = string(messages[len(messages)-1].Payload) == job
		}
	}
	pass("first")
	const cutsMax = 8 // A sync can come between the send and the cut.
	for cut := 1; cut <= cutsMax; cut++ {
		c.sleep(time.Second)
		unsynced := fmt.Sprint("before cut ", cut)
		pass(unsynced)
		power.cut(c.nodes...)
		c.start(c.nodes...)
		c.awaitReady(c.nodes...)
		pass(fmt.Sprint("after cut ", cut))
		left, err := readAll(c.ctx, app, jobs)
		c.must(err)
		if !slices.Contains(left, unsynced) {
			c.notef("cut %d took the member's message, and it got the next one", cut)
			return
		}
	}
	c.failf("none of %d cuts took a message, so nothing was checked", cutsMax)
}
