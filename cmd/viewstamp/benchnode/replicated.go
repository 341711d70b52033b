package benchnode

import (
	"context"

	"go.uber.org/multierr"

	"github.com/viewstamp/viewstamp/impl/protocol"
)

// measureReplicated compares large sends to a replicated topic with those to a persisted one.
func measureReplicated(ctx context.Context, o Options) (lines []Line, err error) {
	const producers, replicatedTopic = 4, "replicated"
	o.Bytes, o.messages, o.partitions = 1000, 250, producers
	b, err := Start(ctx, o)
	if err != nil {
		return nil, err
	}
	defer multierr.AppendInvoke(&err, multierr.Close(b))
	admin, err := b.ours.open(ctx)
	if err != nil {
		return nil, err
	}
	defer admin.Close()
	if _, err := admin.CreateTopic(ctx, admin.to.Stream, replicatedTopic, producers); err != nil {
		return nil, err
	}
	sendingTo := func(title, topic string) variant {
		return variant{b.ours, title, func(ctx context.Context, number int) (Client, error) {
			c, err := b.ours.open(ctx)
			c.to.Topic, c.to.ID = protocol.Named(topic), uint32(number)
			return c, err
		}}
	}
	both := *b
	both.targets = []target{
		sendingTo("replicated", replicatedTopic), sendingTo("persisted", topicName),
	}
	report, err := both.Run(ctx, producers)
	if err != nil {
		return nil, err
	}
	all := report.Compared
	return []Line{{"replicated", all[1].Share, "x persisted", ">= 1", o.Rounds, all}}, nil
}
