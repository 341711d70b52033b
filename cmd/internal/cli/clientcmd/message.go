package clientcmd

import (
	"context"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	"go.uber.org/multierr"

	"github.com/viewstamp/viewstamp/cmd/internal/cli"
	"github.com/viewstamp/viewstamp/impl/client"
	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// messageLine is a message as JSON.
type messageLine struct {
	Partition uint32 `json:"partition"`
	Offset    uint64 `json:"offset"`
	Timestamp string `json:"timestamp"`
	// Payload is there if it is text, else Base64.
	Payload *string `json:"payload,omitempty"`
	Base64  string  `json:"payload_base64,omitempty"`

	// bytes is the payload for the text form.
	bytes []byte
}

func messageOf(partition uint32, m client.Message) messageLine {
	line := messageLine{
		Partition: partition, Offset: m.Offset, Timestamp: moment(m.Timestamp), bytes: m.Payload,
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
If --commit fails at a later partition, the command prints the messages that it has committed, and
exits with status 3. If the output cannot be written, the status is 3 too, and the error names the
committed offsets.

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
		return t.withClient(command, f, func(ctx context.Context, c *client.Client) error {
			of, err := partitions(ctx, c, f.ident(given[0]), f.ident(given[1]), *r.partition)
			if err != nil {
				return err
			}
			p := poll{flags: &r, from: from, level: level, commits: *commit, lines: []messageLine{}}
			failed := p.readAll(ctx, c, of)
			if failed != nil && (!p.commits || len(p.lines) == 0) {
				return failed
			} else if failed != nil { // No later poll returns the committed messages.
				failed = fmt.Errorf("%w, for the messages that are printed: %w", errPartlyChanged, failed)
			}
			defer fmt.Fprint(t.Stderr, p.notices) // After the messages, where it is seen.
			return multierr.Combine(failed, p.print(t, f))
		})
	}
	return command
}

// poll is one run of the command of that name.
type poll struct {
	// flags, from and level say what to read.
	flags *readFlags
	from  client.PollFrom
	level client.Level
	// commits reports that the run stores the offset of each partition that it has read.
	commits bool

	// lines are the messages to print. With commits, their offsets are stored, or may be.
	lines []messageLine
	// committed describes the offsets of those lines, for each partition, if the run commits.
	committed []string
	// notices is the text for standard error.
	notices string
}

// print prints the messages. If that fails after a commit, the error says how to get them again.
func (p *poll) print(t *tool, f *clientFlags) error {
	err := t.print(f, map[string]any{"messages": p.lines}, func() {
		for _, m := range p.lines {
			fmt.Fprint(t.Stdout, m.text(f.raw))
		}
	})
	if errors.Is(err, cli.ErrUnwritten) && len(p.committed) > 0 {
		return fmt.Errorf("%w; the command has committed %s; read those messages again with "+
			"--partition and --from OFFSET", err, strings.Join(p.committed, ", "))
	}
	return err
}

// readAll reads the partitions in order, and stops at the first that fails.
func (p *poll) readAll(ctx context.Context, c *client.Client, all []client.Partition) error {
	// The node's own commit is atomic, but never lowers the offset, as another --from may ask.
	claims, who := p.commits && p.from.Strategy == protocol.FromNext, p.flags.who()
	for _, partition := range all {
		polled, err := c.Poll(ctx, partition, who, p.from, p.flags.count, claims, p.level)
		if err != nil {
			return err
		}
		n := len(polled.Messages)
		if n == 0 {
			p.notices += beyondNotice(partition.ID, p.from, polled)
			continue
		}
		last := polled.Messages[n-1].Offset
		if p.commits && !claims {
			err = c.StoreOffset(ctx, partition, who, last)
		}
		if err == nil || errors.Is(err, client.ErrUnknown) {
			for _, m := range polled.Messages {
				p.lines = append(p.lines, messageOf(partition.ID, m))
			}
			if p.commits {
				p.committed = append(p.committed, fmt.Sprintf("offsets %d to %d of partition %d",
					polled.Messages[0].Offset, last, partition.ID))
			}
		}
		if err != nil {
			return err
		}
		if uint32(n) < p.flags.count && last < polled.Current {
			p.notices += fmt.Sprintf("viewstamp: one poll returned only %d messages, and there "+
				"are more; continue with --partition %d --from %d\n", n, partition.ID, last+1)
		}
	}
	return nil
}

// beyondNotice explains an empty poll from an offset that the partition has not reached.
func beyondNotice(partition uint32, from client.PollFrom, polled client.Polled) string {
	if from.Strategy != protocol.FromOffset || from.Value <= polled.Current+1 {
		return ""
	}
	return fmt.Sprintf("viewstamp: partition %d: offset %d lies beyond the newest, which is %d\n",
		partition, from.Value, polled.Current)
}

// text returns the message as a line. Unless raw, it escapes control characters other than tabs,
// and bytes that are not UTF-8.
func (m messageLine) text(raw bool) string {
	payload := string(m.bytes)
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
