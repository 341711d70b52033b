//go:build linux

package main

import (
	"fmt"
	"os"
	"time"

	"github.com/viewstamp/viewstamp/impl/client"
	"github.com/viewstamp/viewstamp/impl/protocol"
)

// With default settings, a power cut of all nodes must take no acknowledged message or offset,
// whoever has created the topic. Nothing else writes in these scenarios, because a sync for any
// other group would cover the topic too.

// defaultsScenarios differ in the creator of the topic.
var defaultsScenarios = []scenario{
	{title: "defaults-new", run: cutsWithDefaults(createNewTopic)},
	{title: "defaults-old", run: cutsWithDefaults(createTopicInLastRelease)},
	{title: "defaults-iggy", run: cutsWithDefaults(createTopicWithIggy)},
}

// plainTopic is the only partition of a topic without options.
var plainTopic = client.Partition{
	Stream: protocol.Named(streamName), Topic: protocol.Named("plain"),
}

// createNewTopic boots the cluster, and creates that topic with the Go client.
func createNewTopic(c *cluster) {
	c.boot()
	admin := createStream(c)
	defer admin.Close()
	createTopic(c, admin, plainTopic.Topic.Name, 1)
}

// createTopicInLastRelease does the same in the last release, and then upgrades the nodes.
func createTopicInLastRelease(c *cluster) {
	c.omitRecording("nodes of a release take part")
	for _, n := range c.nodes {
		n.program = []string{c.Programs.Release}
	}
	createNewTopic(c)
	for _, n := range c.nodes {
		n.program = []string{c.Programs.Server}
		c.restart(n)
	}
}

// iggyPython has Apache Iggy's SDK. "make lab" installs it.
const iggyPython = "out/python/bin/python"

// iggyScript takes a connection string, a stream and a topic.
const iggyScript = `
import asyncio, os, sys
from apache_iggy import IggyClient
async def main():
    client = IggyClient.from_connection_string(sys.argv[1])
    await client.connect()
    await client.create_stream(sys.argv[2])
    await client.create_topic(sys.argv[2], sys.argv[3], 1)
asyncio.run(main())
os._exit(0)
`

// createTopicWithIggy is createNewTopic with Apache Iggy's Python SDK.
func createTopicWithIggy(c *cluster) {
	_, err := os.Stat(iggyPython)
	c.needs("Apache Iggy's Python SDK", err)
	c.boot()
	c.run(iggyPython, "-c", iggyScript,
		fmt.Sprintf("iggy://root:%s@%s", rootPassword, c.nodes[0].at(clientPort)), streamName,
		plainTopic.Topic.Name)
}

// cutsWithDefaults returns a scenario that cuts the power right after each burst of writes.
func cutsWithDefaults(create func(*cluster)) func(*cluster) {
	return func(c *cluster) {
		power := c.supplyPower()
		c.skipsSync = false
		create(c)
		app, sent := connect(c, nil), newLedger()
		defer app.Close()
		for round := range int(c.Hold / holdPerCut) {
			c.sleep(time.Second)
			stored := writeBurst(c, app, sent, round)
			power.cut(c.nodes...)
			c.start(c.nodes...)
			c.awaitReady(c.nodes...)
			found, _, err := app.StoredOffset(c.ctx, plainTopic, plainReader, client.Linearizable)
			c.must(err)
			if found.Stored != stored {
				c.failf("cut %d has taken the offset back from %d to %d", round+1, stored, found.Stored)
			}
		}
		log, err := readAll(c.ctx, app, plainTopic)
		c.must(err)
		for _, problem := range sent.compare(log) {
			c.failf("the topic has %s", problem)
		}
		c.result.Verified = len(sent.writes)
	}
}

var plainReader = protocol.Consumer{Kind: protocol.Single, ID: protocol.Named("reader")}

// writeBurst sends messages and stores their offsets, and returns the last of those. An even round
// ends with a send, and an odd one with an offset.
func writeBurst(c *cluster, app *client.Client, sent *ledger, round int) (stored uint64) {
	const messages = 100
	for i := range messages {
		text := fmt.Sprintf("message %d of round %d", i, round)
		offset, err := send(c.ctx, app, plainTopic, text)
		c.must(err)
		sent.wrote(write{text, acknowledged, offset})
		if i < messages-1 || round%2 == 1 {
			c.must(app.StoreOffset(c.ctx, plainTopic, plainReader, offset))
			stored = offset
		}
	}
	return stored
}
