package clientcmd

import (
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/viewstamp/viewstamp/impl/client"
	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/internal/util/wake"
)

// A poll occupies the client's connection to a node until it is answered. A partition that does not
// answer would therefore hold up the others, even with a goroutine of its own. So a live tail gives
// each read a short timeout, and skips a partition that misses it. A second client probes all such
// partitions until they answer.

const (
	// listDelay is the time from a round of reads to the next listing of the partitions.
	listDelay = time.Second
	// probeLimit is long, because probes queue for a connection and each must get its turn.
	probeLimit = time.Hour
)

// liveTail is a tail that waits for new messages. Only the goroutine of follow changes the places.
type liveTail struct {
	*tail
	wholeTopic bool
	background sync.WaitGroup
	listed     chan listing
	probed     chan *place

	mu     sync.Mutex
	prober *client.Client // It is nil until a partition stalls.
}

type listing struct {
	partitions []client.Partition
	err        error
}

// follow prints messages until the context ends or the limit is reached.
func (t *tail) follow(ctx context.Context, wholeTopic bool) error {
	f := liveTail{
		tail: t, wholeTopic: wholeTopic, listed: make(chan listing), probed: make(chan *place),
	}
	ctx, stop := context.WithCancel(ctx)
	defer func() {
		stop()
		f.background.Wait()
		if f.prober != nil {
			f.prober.Close()
		}
	}()
	listDue := make(chan struct{}, 1)
	if wholeTopic {
		of := t.places[0].partition
		f.background.Go(func() { f.list(ctx, of.Stream, of.Topic, listDue) })
	}
	for {
		some, err := f.round(ctx)
		wake.Up(listDue)
		if err == nil && !some && !f.done() {
			err = f.wait(ctx)
		}
		if err == nil {
			err = f.collect()
		}
		if ctx.Err() != nil || f.done() {
			return nil
		}
		if err != nil {
			return err
		}
	}
}

// round reads each partition that is not stalled.
func (f *liveTail) round(ctx context.Context) (some bool, _ error) {
	for _, p := range slices.Clone(f.places) {
		if p.stalled {
			continue
		}
		got, err := f.read(ctx, p)
		some = some || got
		switch id := p.partition.ID; {
		case ctx.Err() != nil || f.done():
			return some, ctx.Err()
		case errors.Is(err, client.StatusError(protocol.StatusPartitionReplaced)):
			fmt.Fprintf(f.tool.Stderr, replacedNotice, id)
		case f.wholeTopic && errors.Is(err, client.StatusError(protocol.StatusPartitionNotFound)):
			fmt.Fprintf(f.tool.Stderr, "viewstamp: partition %d was deleted\n", id)
			f.places = slices.DeleteFunc(f.places, func(other *place) bool { return other == p })
		case transient(err):
			fmt.Fprintf(f.tool.Stderr, "viewstamp: partition %d: %v; trying again\n", id, err)
			p.stalled = true
			f.background.Go(func() { f.probe(ctx, p) })
		case err != nil:
			return some, err
		}
	}
	return some, nil
}

func transient(err error) bool { return errors.As(err, new(*client.Error)) && !final(err) }

// read is a step with a short timeout: by default 3 s, in which the client notices a frozen node.
// A slow read gives the next one twice its time, so that a slow partition still makes progress.
func (f *liveTail) read(ctx context.Context, p *place) (some bool, err error) {
	began := time.Now()
	ctx, cancel := context.WithTimeout(ctx, max(p.timeout, f.flags.timeout/10))
	defer cancel()
	some, err = f.step(ctx, p)
	p.timeout = min(2*time.Since(began), f.flags.timeout)
	return some, err
}

// wait returns when a partition may have new messages, was added, or is no longer stalled.
func (f *liveTail) wait(ctx context.Context) error {
	var consumers []*client.Consumer
	for _, p := range f.places {
		if !p.stalled {
			consumers = append(consumers, p.consumer)
		}
	}
	ctx, stop := context.WithCancel(ctx)
	woke := make(chan struct{})
	defer func() { stop(); <-woke }() // Wait uses the consumers until it returns.
	go func() {
		defer close(woke)
		_ = f.client.Wait(ctx, consumers...) // The caller checks whether the context has ended.
	}()
	for {
		select {
		case <-woke:
			return nil
		case p := <-f.probed:
			p.stalled = false
			return nil
		case l := <-f.listed:
			if l.err != nil || f.addListed(l) {
				return l.err
			}
		}
	}
}

// collect takes the results of the background work, because a busy tail never waits.
func (f *liveTail) collect() error {
	for {
		select {
		case p := <-f.probed:
			p.stalled = false
		case l := <-f.listed:
			f.addListed(l)
			return l.err
		default:
			return nil
		}
	}
}

func (f *liveTail) addListed(l listing) bool {
	return f.add(l.partitions, client.PollFrom{Strategy: protocol.FromFirst})
}

// list lists the partitions after each signal on due. Adding a partition ends a wait, but only one
// that has begun. The delay lets the wait begin first, and bounds the cost for a busy topic.
func (f *liveTail) list(
	ctx context.Context, stream, topic protocol.Identifier, due <-chan struct{},
) {
	for sleep(ctx, listDelay) {
		all, err := partitions(ctx, f.client, stream, topic, -1)
		if transient(err) {
			continue
		}
		select {
		case f.listed <- listing{all, err}:
		case <-ctx.Done():
		}
		select {
		case <-due:
		case <-ctx.Done():
		}
	}
}

// probe hands a stalled partition back once it answers. The next read reports any error.
func (f *liveTail) probe(ctx context.Context, p *place) {
	polling, cancel := context.WithTimeout(ctx, probeLimit)
	defer cancel()
	for sleep(polling, f.options.Interval) {
		c, err := f.openProber(polling)
		if err != nil {
			break
		}
		_, err = c.Poll(polling, p.partition, f.options.ID, p.from, f.options.Count, false,
			f.options.Level)
		if !transient(err) {
			break
		}
	}
	select {
	case f.probed <- p:
	case <-ctx.Done():
	}
}

func (f *liveTail) openProber(ctx context.Context) (_ *client.Client, err error) {
	ctx, cancel := context.WithTimeout(ctx, f.flags.timeout)
	defer cancel()
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.prober != nil {
		return f.prober, nil
	}
	roster, err := f.client.Roster(ctx) // The nodes of --address may be down by now.
	if err != nil {
		return nil, err
	}
	options := f.flags.opened
	options.Recorder, options.Addresses = nil, slices.Clone(options.Addresses)
	for _, m := range roster.Members {
		if m.TCP != 0 {
			address := net.JoinHostPort(m.Address, strconv.Itoa(int(m.TCP)))
			options.Addresses = append(options.Addresses, address)
		}
	}
	f.prober, err = client.Open(ctx, options)
	return f.prober, err
}
