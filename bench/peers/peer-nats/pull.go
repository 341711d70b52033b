package main

import (
	"context"
	"errors"
	"log"
	"sync"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/viewstamp/viewstamp/bench/peers/internal/peer"
)

// The stream has so many batches, which each consumer reads from the start again and again.
const (
	pullBatches      = 200
	pullMessages     = 250
	pullMessageBytes = 1000
)

// pullers are the pull consumers that no request is using. They have the cheapest settings: no
// acknowledgements, and one replica in memory.
type pullers struct {
	js   jetstream.JetStream
	fill sync.Once
	mu   sync.Mutex
	idle []*puller
}

type puller struct {
	jetstream.Consumer
	batches int
}

// pull reads one batch, and reports whether it was whole. The first call fills the stream.
func (p *pullers) pull() bool {
	p.fill.Do(func() {
		for range pullBatches {
			publish(p.js, make([]byte, pullMessages*pullMessageBytes), pullMessageBytes)
		}
	})
	consumer := p.take()
	count, err := consumer.fetch()
	// A new consumer may be on another server, whose subscription has not reached this one yet.
	for tries := 0; errors.Is(err, nats.ErrNoResponders) && tries < 100; tries++ {
		time.Sleep(10 * time.Millisecond)
		count, err = consumer.fetch()
	}
	if count != pullMessages {
		log.Print(count, " messages: ", err)
		return false
	}
	consumer.batches++
	if consumer.batches < pullBatches { // The server removes a consumer that stays unused.
		p.mu.Lock()
		defer p.mu.Unlock()
		p.idle = append(p.idle, consumer)
	}
	return true
}

// fetch reads one batch, and returns the number of its messages.
func (p *puller) fetch() (count int, err error) {
	fetched := peer.Must(p.Fetch(pullMessages))
	for range fetched.Messages() {
		count++
	}
	return count, fetched.Error()
}

func (p *pullers) take() *puller {
	p.mu.Lock()
	defer p.mu.Unlock()
	if last := len(p.idle) - 1; last >= 0 {
		consumer := p.idle[last]
		p.idle = p.idle[:last]
		return consumer
	}
	config := jetstream.ConsumerConfig{
		AckPolicy: jetstream.AckNonePolicy, Replicas: 1, MemoryStorage: true,
		InactiveThreshold: time.Minute,
	}
	return &puller{Consumer: peer.Must(p.js.CreateConsumer(context.Background(), stream, config))}
}
