//go:build linux

package main

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/viewstamp/viewstamp/impl/client"
	"github.com/viewstamp/viewstamp/impl/protocol"
)

const (
	writePause, metadataPause, readPause = stallGap / 10, stallGap / 5, 400 * time.Millisecond
	writeTimeout, readTimeout            = 8 * time.Second, 1500 * time.Millisecond
)

// brokerLoad has a producer for each partition of a persisted and a replicated topic, a client that
// changes the metadata, and a linearizable reader at each node.
type brokerLoad struct {
	c          *cluster
	partitions []*loadedPartition
	metadata   *ledger
	stop       context.CancelFunc
	clients    sync.WaitGroup
}

type loadedPartition struct {
	client.Partition
	*ledger
	name   string
	synced bool
}

func (broker) startLoad(c *cluster, groups int) load {
	ctx, stop := context.WithCancel(c.ctx)
	l := &brokerLoad{c: c, metadata: newLedger(), stop: stop}
	admin := createStream(c)
	for _, durability := range []string{"persisted", "replicated"} {
		for _, p := range createTopic(c, admin, durability, groups/2, "durability", durability) {
			l.partitions = append(l.partitions, &loadedPartition{
				p, newLedger(), fmt.Sprintf("%s/%d", durability, p.ID), durability == "persisted",
			})
		}
	}
	for _, p := range l.partitions {
		producer := connect(c, nil)
		l.repeat(ctx, writePause, writeTimeout, func(ctx context.Context, i int) {
			text := fmt.Sprintf("%s message %d", p.name, i)
			if i%(1+c.unpadded) == 0 {
				text += c.padding
			}
			p.produce(ctx, producer, text)
		})
	}
	for _, n := range c.nodes {
		reader := connect(c, n)
		l.repeat(ctx, readPause, readTimeout, func(ctx context.Context, i int) {
			l.partitions[i%len(l.partitions)].consume(ctx, reader)
		})
	}
	renamed, err := admin.CreateStream(ctx, "stream")
	c.must(err)
	l.repeat(ctx, metadataPause, writeTimeout, func(ctx context.Context, i int) {
		if admin.UpdateStream(ctx, protocol.ID(renamed.ID), fmt.Sprint("stream", i)) == nil {
			l.metadata.wrote(write{outcome: acknowledged})
		}
	})
	return l
}

// repeat calls do until the context ends. The call in flight then completes.
func (l *brokerLoad) repeat(
	ctx context.Context, pause, timeout time.Duration, do func(ctx context.Context, i int),
) {
	l.clients.Go(func() {
		for i := 0; ctx.Err() == nil; i++ {
			limited, cancel := context.WithTimeout(l.c.ctx, timeout)
			do(limited, i)
			cancel()
			time.Sleep(pause)
		}
	})
}

func (p *loadedPartition) produce(ctx context.Context, c *client.Client, text string) {
	offset, err := send(ctx, c, p.Partition, text)
	switch {
	case err == nil:
		p.wrote(write{text, acknowledged, offset})
	case errors.Is(err, client.ErrUnknown):
		p.wrote(write{text: text, outcome: unknown})
	default:
		p.wrote(write{text: text, outcome: refused})
	}
}

func (p *loadedPartition) consume(ctx context.Context, c *client.Client) {
	_, owed := p.state()
	polled, err := c.Poll(ctx, p.Partition, protocol.Consumer{},
		client.PollFrom{Strategy: protocol.FromLast}, 4, false, client.Linearizable)
	if err != nil {
		return // A faulty node need not answer.
	}
	var first uint64
	var texts []string
	for i, m := range polled.Messages {
		first, texts = m.Offset-uint64(i), append(texts, string(m.Payload))
	}
	p.readTail(owed, first, texts)
}

func (l *brokerLoad) successes() map[string][]time.Time {
	all := map[string][]time.Time{}
	all["the metadata"], _ = l.metadata.state()
	for _, p := range l.partitions {
		all[p.name], _ = p.state()
	}
	return all
}

func (l *brokerLoad) verify(syncedOnly bool) (writes int, problems []string) {
	l.stop()
	l.clients.Wait()
	reader := connect(l.c, nil)
	for _, p := range l.partitions {
		if syncedOnly && !p.synced {
			continue
		}
		log, err := readAll(l.c.ctx, reader, p.Partition)
		if err != nil {
			problems = append(problems, fmt.Sprintf("read %s: %v", p.name, err))
			continue
		}
		successes, _ := p.state()
		writes += len(successes)
		for _, problem := range p.compare(log) {
			problems = append(problems, p.name+" has "+problem)
		}
	}
	return writes, problems
}
