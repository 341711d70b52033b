package benchnode

import (
	"context"
	"fmt"
	"net"
	"slices"

	"go.uber.org/multierr"

	"github.com/viewstamp/viewstamp/impl/client"
	"github.com/viewstamp/viewstamp/impl/protocol"
)

// The consumers of the row "polls" each read one partition, in batches of so many messages.
const (
	pollConsumers    = 4
	pollMessages     = 250
	pollMessageBytes = 1000
)

// variant is a running cluster with other clients.
type variant struct {
	*ours
	title string
	// connect returns the client with the given number.
	connect func(ctx context.Context, number int) (Client, error)
}

func (v variant) name() string { return v.title }

// close does nothing, because the cluster is a target too.
func (v variant) close() error { return nil }

func (v variant) clients(ctx context.Context, count int) (all []Client, err error) {
	for number := range count {
		c, err := v.connect(ctx, number)
		if err != nil {
			return all, err
		}
		all = append(all, c)
	}
	return all, nil
}

// measurePolls compares linearizable polls at a partition's primary, at a backup, and in NATS.
func measurePolls(ctx context.Context, o Options, megabytes int) (lines []Line, err error) {
	o.Bytes, o.messages, o.partitions = pollMessageBytes, pollMessages, pollConsumers
	b, err := Start(ctx, o)
	if err != nil {
		return nil, err
	}
	defer multierr.AppendInvoke(&err, multierr.Close(b))
	if err := b.fill(ctx, max(megabytes, pollConsumers)); err != nil {
		return nil, err
	}
	if err := b.startPeer(ctx, peerKind{"nats", "peer-nats", "pull"}); err != nil {
		return nil, err
	}
	reading := *b
	reading.options.Bytes, reading.options.messages = 0, 0 // A request carries no messages.
	reading.targets = []target{
		b.ours.readers("primary", 0, borrow),
		b.ours.readers("backup", 1, borrow),
		b.targets[1],
		b.ours.readers("keeping", 0, pollAndKeep),
	}
	report, err := reading.Run(ctx, pollConsumers)
	if err != nil {
		return nil, err
	}
	all := report.Compared
	return []Line{
		{"polls", all[2].Share, "x nats", "", o.Rounds, all},
		{"polls/backup", 1 / all[1].Share, "x primary", "", o.Rounds, nil},
		{"polls/keeping", 1 / all[3].Share, "x primary", ">= 0.8", o.Rounds, nil},
	}, nil
}

// pollMethod polls once, and passes the messages to a function.
type pollMethod func(context.Context, *client.Consumer, func([]client.Message) error) error

func borrow(ctx context.Context, c *client.Consumer, use func([]client.Message) error) error {
	return c.Borrow(ctx, use)
}

// pollAndKeep polls as an application does that keeps its messages, and so cannot borrow them.
func pollAndKeep(ctx context.Context, c *client.Consumer, use func([]client.Message) error) error {
	messages, err := c.Poll(ctx)
	if err != nil {
		return err
	}
	return use(messages)
}

// readers returns consumers that connect so many nodes beyond the one that they have chosen.
func (o *ours) readers(title string, beyond int, poll pollMethod) variant {
	nodes := o.cluster.ClientAddresses
	dial := func(ctx context.Context, address string) (net.Conn, error) {
		node := (slices.Index(nodes, address) + beyond) % len(nodes)
		return new(net.Dialer).DialContext(ctx, "tcp", nodes[node])
	}
	return variant{o, title, func(ctx context.Context, number int) (Client, error) {
		c, err := client.Open(ctx, client.Options{Addresses: nodes, Token: o.token, Dial: dial})
		if err != nil {
			return nil, err
		}
		of := client.Partition{
			Stream: protocol.Named(streamName), Topic: protocol.Named(topicName), ID: uint32(number),
		}
		last, err := c.Poll(ctx, of, protocol.Consumer{}, client.PollFrom{Strategy: protocol.FromLast},
			1, false, client.Linearizable)
		if err != nil {
			c.Close()
			return nil, err
		}
		consumer := c.NewConsumer(of, client.ConsumerOptions{Count: pollMessages})
		return &reader{Client: c, consumer: consumer, poll: poll, last: last.Current}, nil
	}}
}

// reader reads a partition from its start to its end, again and again.
type reader struct {
	*client.Client
	consumer *client.Consumer
	poll     pollMethod
	last     uint64 // The offset of the partition's last message.
}

// Submit polls one batch.
func (r *reader) Submit(ctx context.Context, _ []byte) error {
	return r.poll(ctx, r.consumer, r.check)
}

func (r *reader) check(messages []client.Message) error {
	if len(messages) != pollMessages {
		return fmt.Errorf("polled %d messages, expected %d", len(messages), pollMessages)
	}
	if messages[pollMessages-1].Offset == r.last {
		r.consumer.Seek(0)
	}
	return nil
}
