package benchnode

import (
	"context"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/viewstamp/viewstamp/impl/client"
	"github.com/viewstamp/viewstamp/impl/protocol"
)

// deliveryPause lies between two sends, so that the consumer is waiting when the next one begins.
const deliveryPause = 5 * time.Millisecond

// delivery compares the time from a send's acknowledgement until a waiting consumer has the message
// with the time of the send itself.
func (b *Bench) delivery(ctx context.Context) ([]Line, error) {
	producer, err := b.ours.open(ctx)
	if err != nil {
		return nil, err
	}
	defer producer.Close()
	other, err := b.ours.open(ctx)
	if err != nil {
		return nil, err
	}
	defer other.Close()
	consumer := other.NewConsumer(other.to, client.ConsumerOptions{
		From: client.PollFrom{Strategy: protocol.FromLast}, Count: 1,
	})
	var sends, deliveries []time.Duration
	counted := time.Now().Add(b.options.Warm)
	for end := counted.Add(b.options.Counted); time.Now().Before(end) || len(sends) == 0; {
		if _, err := consumer.Poll(ctx); err != nil { // It skips the message of an earlier round.
			return nil, err
		}
		send, delivery, err := deliverOne(ctx, producer, consumer)
		if err != nil {
			return nil, err
		}
		if time.Now().After(counted) {
			sends, deliveries = append(sends, send), append(deliveries, delivery)
		}
	}
	systems := []Comparison{percentiles("delivery", deliveries), percentiles("send", sends)}
	ratio := float64(systems[0].P99) / float64(systems[1].P99)
	return []Line{{"delivery", ratio, "x send p99", "<= 2", 0, systems}}, nil
}

// deliverOne sends one message to a consumer that waits. A consumer that has the message before the
// producer has the acknowledgement counts as no delay.
func deliverOne(ctx context.Context, producer Client, consumer *client.Consumer) (
	send, delivery time.Duration, err error,
) {
	var began, acknowledged, received time.Time
	both, ctx := errgroup.WithContext(ctx)
	both.Go(func() error {
		_, err := consumer.Next(ctx)
		received = time.Now()
		return err
	})
	both.Go(func() error {
		time.Sleep(deliveryPause)
		began = time.Now()
		err := producer.Submit(ctx, make([]byte, 256))
		acknowledged = time.Now()
		return err
	})
	err = both.Wait()
	return acknowledged.Sub(began), max(received.Sub(acknowledged), 0), err
}

func percentiles(name string, all []time.Duration) Comparison {
	slices.Sort(all)
	return Comparison{Name: name, P50: all[len(all)/2], P99: all[len(all)*99/100]}
}
