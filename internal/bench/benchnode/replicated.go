package benchnode

import (
	"context"
	"fmt"

	"go.uber.org/multierr"

	"github.com/viewstamp/viewstamp/impl/protocol"
)

// compareUnsynced compares the sends to a replicated topic with those to a persisted one, on nodes
// that skip syncs. It returns a line for each count of clients.
func compareUnsynced(ctx context.Context, o Options, clients []int) (lines []Line, err error) {
	const replicatedTopic = "replicated"
	o.settings = []string{"storage.skip_sync=true"}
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
	partitions := max(o.partitions, 1)
	_, err = admin.CreateTopic(ctx, admin.to.Stream, replicatedTopic, uint32(partitions),
		protocol.TextOption(protocol.OptionDurability, "replicated"))
	if err != nil {
		return nil, err
	}
	sendingTo := func(title, topic string) variant {
		return variant{b.ours, title, func(ctx context.Context, number int) (Client, error) {
			c, err := b.ours.open(ctx)
			c.to.Topic, c.to.ID = protocol.Named(topic), uint32(number%partitions)
			return c, err
		}}
	}
	both := *b
	both.targets = []target{
		sendingTo("replicated", replicatedTopic), sendingTo("persisted", topicName),
	}
	for _, count := range clients {
		report, err := both.Run(ctx, count)
		if err != nil {
			return nil, err
		}
		all, name := report.Compared, fmt.Sprint("replicated/small/", count)
		lines = append(lines, Line{name, all[1].Share, "x persisted", ">= 1", o.Rounds, all})
	}
	return lines, nil
}
