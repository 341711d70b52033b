package clientcmd

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/viewstamp/viewstamp/cmd/internal/cli"
	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/internal/broker/topicconfig"
	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// streamLine is a stream as JSON.
type streamLine struct {
	ID       uint32 `json:"id"`
	Name     string `json:"name"`
	Topics   uint32 `json:"topics"`
	Messages uint64 `json:"messages"`
	Bytes    uint64 `json:"bytes"`
	Created  string `json:"created"`
}

func streamOf(h protocol.StreamHeader) streamLine {
	return streamLine{
		ID: h.ID, Name: h.Name, Topics: h.Topics, Messages: h.Messages, Bytes: h.Bytes,
		Created: moment(h.Created),
	}
}

// moment is a time in microseconds since 1970 as people read it.
func moment(micros uint64) string {
	return time.UnixMicro(int64(min(micros, 1<<62))).UTC().Format(time.RFC3339Nano)
}

// topicLine is a topic as JSON.
type topicLine struct {
	ID         uint32   `json:"id"`
	Name       string   `json:"name"`
	Partitions uint32   `json:"partitions"`
	Messages   uint64   `json:"messages"`
	Bytes      uint64   `json:"bytes"`
	Created    string   `json:"created"`
	Durability string   `json:"durability"`
	Options    []string `json:"options"`
}

func topicOf(h protocol.TopicHeader) topicLine {
	line := topicLine{
		ID: h.ID, Name: h.Name, Partitions: h.Partitions, Messages: h.Messages, Bytes: h.Bytes,
		Created: moment(h.Created), Options: []string{},
	}
	options := lists.Map(slices.Concat(h.Options, h.Derived), protocol.Option.String)
	line.Options, line.Durability = append(line.Options, options...), policyOf(options)
	return line
}

// policyOf returns a topic's durability policy. Messages and offsets share one log, so either
// option makes both persisted.
func policyOf(options []string) string {
	if slices.Contains(options, protocol.OptionDurability+"=persisted") ||
		slices.Contains(options, protocol.OptionOffsetDurability+"=persisted") {
		return "persisted"
	}
	return "replicated"
}

func (s streamLine) cells() []any { return []any{s.ID, s.Name, s.Topics, s.Messages, s.Bytes} }

func (s topicLine) cells() []any {
	return []any{s.ID, s.Name, s.Partitions, s.Messages, s.Bytes, s.Durability}
}

// optionFlag adds --option, whose values are in options when the command runs.
func optionFlag(command *cobra.Command, options *[]protocol.Option) {
	texts := command.Flags().StringArray("option", nil, "topic option as key=value; may be repeated")
	command.PreRunE = func(command *cobra.Command, _ []string) error {
		for _, text := range *texts {
			key, value, ok := strings.Cut(text, "=")
			if !ok || key == "" || value == "" {
				return cli.Usage(command, "--option %q, expected key=value", text)
			}
			option := protocol.TextOption(key, value)
			if err := topicconfig.CheckUnit(option); err != nil { // A node of 0.11.0 would accept it.
				return cli.Usage(command, "--%v", err)
			}
			*options = append(*options, option)
		}
		return nil
	}
}

func (t *tool) clientStream(f *clientFlags) *cobra.Command {
	return cli.Parent("stream", "create, list, purge and delete streams", "",
		t.leaf(f, "create NAME", "create a stream", func(ctx context.Context, c call) error {
			h, err := c.CreateStream(ctx, c.args[0])
			return c.say(err, streamOf(h), "created stream %s, id %d", h.Name, h.ID)
		}),
		t.leaf(f, "list", "list the streams", func(ctx context.Context, c call) error {
			streams, err := c.Streams(ctx)
			return list(c, "streams", "ID\tNAME\tTOPICS\tMESSAGES\tBYTES", streams, streamOf, err)
		}),
		t.leaf(f, "rename STREAM NAME", "rename a stream", func(ctx context.Context, c call) error {
			return c.did(c.UpdateStream(ctx, c.id(0), c.args[1]), "renamed", "stream to")
		}),
		t.leaf(f, "purge STREAM", "delete the messages of all topics of a stream",
			func(ctx context.Context, c call) error {
				return c.did(c.PurgeStream(ctx, c.id(0)), "purged", "stream")
			}),
		t.leaf(f, "delete STREAM", "delete a stream with its topics and messages",
			func(ctx context.Context, c call) error {
				return c.did(c.DeleteStream(ctx, c.id(0)), "deleted", "stream")
			}))
}

func (t *tool) clientTopic(f *clientFlags) *cobra.Command {
	var options []protocol.Option
	var partitions, added, deleted uint32
	var name string
	add := t.leaf(f, "create STREAM NAME", "create a topic", func(ctx context.Context, c call) error {
		d, err := c.CreateTopic(ctx, c.id(0), c.args[1], partitions, options...)
		return c.say(err, topicOf(d.TopicHeader), "created topic %s, id %d, %d partitions",
			d.Name, d.ID, d.Partitions)
	}, `Options include message_expiry="7 days", keep_unread=true and segment_size="64 MiB".`)
	add.Flags().Uint32Var(&partitions, "partitions", 1, "number of partitions")
	optionFlag(add, &options)
	update := t.leaf(f, "update STREAM TOPIC", "change the name, options or partitions of a topic",
		func(ctx context.Context, c call) error {
			if added > 0 {
				return c.did(c.CreatePartitions(ctx, c.id(0), c.id(1), added), "updated", "topic")
			}
			if deleted > 0 {
				return c.did(c.DeletePartitions(ctx, c.id(0), c.id(1), deleted), "updated", "topic")
			}
			return c.did(c.UpdateTopic(ctx, c.id(0), c.id(1), name, options...), "updated", "topic")
		}, "The options message_expiry, max_topic_size, keep_unread and compression_algorithm can "+
			"change.", "keep_unread protects a single consumer in a partition only from its first "+
			"commit there.")
	update.Flags().StringVar(&name, "name", "", "new name")
	update.Flags().Uint32Var(&added, "add-partitions", 0, "number of partitions to add")
	update.Flags().Uint32Var(&deleted, "delete-partitions", 0,
		"number of partitions to delete with their messages, from the last one")
	optionFlag(update, &options)
	// No update is done by half.
	update.MarkFlagsMutuallyExclusive("add-partitions", "delete-partitions", "name")
	update.MarkFlagsMutuallyExclusive("add-partitions", "delete-partitions", "option")
	update.MarkFlagsOneRequired("name", "option", "add-partitions", "delete-partitions")
	return cli.Parent("topic", "create, list, update, purge and delete topics", "", add, update,
		t.leaf(f, "list STREAM", "list the topics of a stream", func(ctx context.Context, c call) error {
			topics, err := c.Topics(ctx, c.id(0))
			const columns = "ID\tNAME\tPARTITIONS\tMESSAGES\tBYTES\tDURABILITY"
			return list(c, "topics", columns, topics, topicOf, err)
		}),
		t.leaf(f, "purge STREAM TOPIC", "delete the messages of a topic",
			func(ctx context.Context, c call) error {
				return c.did(c.PurgeTopic(ctx, c.id(0), c.id(1)), "purged", "topic")
			}),
		t.leaf(f, "delete STREAM TOPIC", "delete a topic with its messages",
			func(ctx context.Context, c call) error {
				return c.did(c.DeleteTopic(ctx, c.id(0), c.id(1)), "deleted", "topic")
			}))
}
