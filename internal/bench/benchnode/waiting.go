package benchnode

import (
	"context"
	"fmt"
	"time"

	"go.uber.org/multierr"
	"golang.org/x/sync/errgroup"

	"github.com/viewstamp/viewstamp/impl/client"
)

const (
	// waitingPartitions spreads the consumers of the row "waiting" over the nodes.
	waitingPartitions = 6
	// waitingPerClient consumers share a client, and so the connections for their polls.
	waitingPerClient = 100
	// waitingTurns makes the measurement 2 minutes long by default, so that it includes one renewal
	// of each wait.
	waitingTurns = 60
	// waitingPace lies between the starts of two consumers, each of which logs in.
	waitingPace = 2 * time.Millisecond
)

// waiting reports the CPU time of the busiest node while consumers wait on idle partitions, and how
// long it takes until all of them have a message.
func (b *Bench) waiting(ctx context.Context, consumers int) ([]Line, error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	var all errgroup.Group
	var clients []*ourClient
	defer func() {
		for _, c := range clients {
			c.Close()
		}
	}()
	for i := range consumers {
		if i%waitingPerClient == 0 {
			c, err := b.ours.open(ctx)
			if err != nil {
				return nil, err
			}
			clients = append(clients, c)
		}
		c := clients[len(clients)-1]
		of := c.to
		of.ID = uint32(i % waitingPartitions)
		all.Go(func() error {
			_, err := c.NewConsumer(of, client.ConsumerOptions{}).Next(ctx)
			return err
		})
		time.Sleep(waitingPace)
	}
	time.Sleep(b.options.Counted)
	share, err := b.ours.busiest(waitingTurns * b.options.Counted)
	if err != nil {
		return nil, err
	}

	began := time.Now()
	defer time.AfterFunc(time.Minute, cancel).Stop()
	c := clients[0]
	for c.to.ID = 0; c.to.ID < waitingPartitions && err == nil; c.to.ID++ {
		err = c.Submit(ctx, make([]byte, 256))
	}
	if err := multierr.Combine(err, all.Wait()); err != nil {
		return nil, fmt.Errorf("deliver a message to each waiting consumer: %w", err)
	}
	return []Line{
		{Name: "waiting/cpu", Value: share, Unit: "% of a core"},
		{Name: "waiting/wake", Value: time.Since(began).Seconds(), Unit: "s"},
	}, nil
}
