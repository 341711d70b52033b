package client

import (
	"context"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"io"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/viewstamp/viewstamp/cmd/internal/cli"
	"github.com/viewstamp/viewstamp/impl/client"
	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/internal/util/lists"
	lin "github.com/viewstamp/viewstamp/linearizability"
)

// writeHistory writes what was seen of partitions.
func (t *tool) writeHistory(path string, recorder *client.Recorder) error {
	if path == cli.Dash {
		return lin.WriteHistory(t.Data(), recorder.History(lin.Partition))
	}
	return lin.WriteFile(path, recorder.History(lin.Partition))
}

// messageLine is a message as JSON.
type messageLine struct {
	Partition uint32 `json:"partition"`
	Offset    uint64 `json:"offset"`
	Timestamp string `json:"timestamp"`
	// Payload is there if it is text, else Base64.
	Payload *string `json:"payload,omitempty"`
	Base64  string  `json:"payload_base64,omitempty"`
}

func messageOf(partition uint32, m client.Message) messageLine {
	line := messageLine{
		Partition: partition, Offset: m.Offset, Timestamp: moment(m.Timestamp),
	}
	if utf8.Valid(m.Payload) {
		line.Payload = new(string(m.Payload))
	} else {
		line.Base64 = base64.StdEncoding.EncodeToString(m.Payload)
	}
	return line
}

// partitions are those that were asked for: one, or all of the topic.
func partitions(
	ctx context.Context, c *client.Client, stream, topic protocol.Identifier, asked int64,
) ([]client.Partition, error) {
	if asked >= 0 {
		return []client.Partition{{Stream: stream, Topic: topic, ID: uint32(asked)}}, nil
	}
	details, found, err := c.Topic(ctx, stream, topic, client.Linearizable)
	if err != nil {
		return nil, err
	}
	if !found {
		return nil, fmt.Errorf("no topic %s in stream %s", topic, stream)
	}
	var all []client.Partition
	for _, s := range details.States {
		all = append(all, client.Partition{Stream: stream, Topic: topic, ID: s.ID})
	}
	if len(all) == 0 {
		return nil, fmt.Errorf("topic %s has no partitions", topic)
	}
	return all, nil
}

// readFlags say what poll and tail read.
type readFlags struct {
	partition             *int64
	from, level, consumer string
	count                 uint32
}

func (r *readFlags) add(flags *pflag.FlagSet, from string) {
	r.partition = flags.Int64("partition", -1, "the partition; -1: all")
	flags.StringVar(&r.from, "from", from, "first, last, next, an offset, or "+timeHelp)
	flags.StringVar(&r.level, "level", "linearizable", levelHelp)
	flags.StringVar(&r.consumer, "consumer", "", "consumer whose stored offset 'next' continues "+
		"from")
	flags.Uint32Var(&r.count, "count", 10, "maximum number of messages")
}

// start reads --from and --level.
func (r *readFlags) start(command *cobra.Command) (client.PollFrom, client.Level, error) {
	from := client.PollFrom{}
	switch r.from {
	case "first":
		from.Strategy = protocol.FromFirst
	case "last":
		from.Strategy = protocol.FromLast
	case "next":
		from.Strategy = protocol.FromNext
		if r.consumer == "" {
			return from, 0, cli.Usage(command, "--from next needs --consumer NAME")
		}
	default:
		if offset, err := strconv.ParseUint(r.from, 10, 64); err == nil {
			from = client.PollFrom{Strategy: protocol.FromOffset, Value: offset}
		} else if from, err = fromTime(r.from); err != nil {
			return from, 0, cli.Usage(command, "--from %q, expected first, last, next or an offset, or %s",
				r.from, timeHelp)
		}
	}
	level, err := levelOf(command, r.level)
	return from, level, err
}

const timeHelp = "a time in RFC 3339, such as 2027-01-31T08:00:00Z"

const appendTimeHelp = "A time means the moment at which the cluster appended a message. The " +
	"timestamp that 'poll --json'\nprints is the producer's, and is usually a little earlier."

// fromTime returns the position of the first message at or after a time.
func fromTime(text string) (client.PollFrom, error) {
	// RFC 3339 also allows lower case, and a space in place of the T, as date --rfc-3339 prints it.
	at, err := time.Parse(time.RFC3339, strings.Replace(strings.ToUpper(text), " ", "T", 1))
	if err != nil {
		return client.PollFrom{}, err
	}
	roundedUp := at.Add(time.Microsecond - time.Nanosecond).UnixMicro()
	return client.PollFrom{Strategy: protocol.FromTimestamp, Value: uint64(max(roundedUp, 0))}, nil
}

const levelHelp = "linearizable, or local (one node's state, which may be stale)"

// levelOf reads --level.
func levelOf(command *cobra.Command, text string) (client.Level, error) {
	switch text {
	case "linearizable":
		return client.Linearizable, nil
	case "local":
		return client.Local, nil
	}
	return 0, cli.Usage(command, "--level %q, expected linearizable or local", text)
}

func (r *readFlags) who() protocol.Consumer {
	if r.consumer == "" {
		return protocol.Consumer{}
	}
	return protocol.Consumer{Kind: protocol.Single, ID: protocol.Named(r.consumer)}
}

func (t *tool) clientPoll(f *clientFlags) *cobra.Command {
	var r readFlags
	command := &cobra.Command{
		Use:   "poll STREAM TOPIC",
		Short: "read messages once",
		Long: clientLong(`Read up to --count messages of each partition, and print them. One poll
returns at most 4 MiB of a partition (64 MiB in the Iggy profile). If that leaves messages out, a
notice on standard error says where to continue. 'tail --from first' reads all messages.

`+appendTimeHelp,
			"viewstamp client poll shop orders --from first --count 100",
			"viewstamp client poll shop orders --partition 0 --from next --consumer billing --commit"),
		Args: args("STREAM", "TOPIC"),
	}
	r.add(command.Flags(), "first")
	commit := command.Flags().Bool("commit", false,
		"store the offset before the messages are printed (at most once)")
	command.RunE = func(command *cobra.Command, given []string) error {
		from, level, err := r.start(command)
		switch {
		case err != nil:
			return err
		case *commit && r.consumer == "":
			return cli.Usage(command, "--commit needs --consumer NAME")
		}
		// The node's own commit is atomic, but never lowers the offset, as another --from may ask.
		claims := *commit && from.Strategy == protocol.FromNext
		return t.withClient(command, f, func(ctx context.Context, c *client.Client) error {
			of, err := partitions(ctx, c, f.ident(given[0]), f.ident(given[1]), *r.partition)
			if err != nil {
				return err
			}
			lines, notices := []messageLine{}, ""
			for _, p := range of {
				polled, err := c.Poll(ctx, p, r.who(), from, r.count, claims, level)
				if err != nil {
					return err
				}
				for _, m := range polled.Messages {
					lines = append(lines, messageOf(p.ID, m))
				}
				n := len(polled.Messages)
				if n == 0 {
					notices += beyondNotice(p.ID, from, polled)
					continue
				}
				last := polled.Messages[n-1].Offset
				if uint32(n) < r.count && last < polled.Current {
					notices += fmt.Sprintf("viewstamp: one poll returned only %d messages, and there "+
						"are more; continue with --partition %d --from %d\n", n, p.ID, last+1)
				}
				if *commit && !claims {
					if err := c.StoreOffset(ctx, p, r.who(), last); err != nil {
						return err
					}
				}
			}
			defer fmt.Fprint(t.Stderr, notices) // After the messages, where it is seen.
			return t.print(f, map[string]any{"messages": lines}, func() {
				for _, m := range lines {
					fmt.Fprint(t.Stdout, m.text(f.raw))
				}
			})
		})
	}
	return command
}

// beyondNotice explains an empty poll from an offset that the partition has not reached.
func beyondNotice(partition uint32, from client.PollFrom, polled client.Polled) string {
	if from.Strategy != protocol.FromOffset || from.Value <= polled.Current+1 {
		return ""
	}
	return fmt.Sprintf("viewstamp: partition %d: offset %d lies beyond the newest, which is %d\n",
		partition, from.Value, polled.Current)
}

// text returns the message as a line. Unless raw, control characters other than tabs are escaped.
func (m messageLine) text(raw bool) string {
	payload := m.Base64
	if m.Payload != nil {
		payload = *m.Payload
	}
	if !raw {
		payload = lists.Join(strings.Split(payload, "\t"), "\t", cli.Escape)
	}
	return fmt.Sprintf("%d/%d  %s\n", m.Partition, m.Offset, payload)
}

// line prints one message, as JSON on a line of its own if that is wanted.
func (t *tool) line(f *clientFlags, m messageLine) error {
	var err error
	if f.json {
		err = json.NewEncoder(t.Stdout).Encode(m)
	} else {
		_, err = io.WriteString(t.Stdout, m.text(f.raw))
	}
	if err != nil {
		return fmt.Errorf("write message: %w", err)
	}
	return nil
}
