package client

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	"go.uber.org/multierr"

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

func (t *tool) clientSend(f *clientFlags) *cobra.Command {
	command := &cobra.Command{
		Use:   "send STREAM TOPIC [FILE]",
		Short: "send the lines of a file or of standard input",
		Long: clientLong(
			`Send each line as a message, in order, and print the offsets. Without --partition
the lines go to the partitions in turn. After a lost connection or a failover a batch is resent and
appended once. If the cluster cannot deduplicate it, the outcome is reported as unknown, unless
--repeat allows a duplicate. The command stops at the first batch that fails, or at a signal.
If it has appended messages by then, it prints their number and exits with status 3.`,
			"echo hello | viewstamp client send shop orders",
			"viewstamp client send shop orders lines.txt --partition 0"),
		Args: args("STREAM", "TOPIC", "[FILE]"),
	}
	partition := command.Flags().Int64("partition", -1, "partition to send to; -1: all, round-robin")
	repeat := command.Flags().Bool("repeat", false, "resend even where that may duplicate messages")
	command.RunE = func(command *cobra.Command, given []string) error {
		if *partition > 1<<32-1 {
			return cli.Usage(command, "--partition %d, expected at most %d", *partition, 1<<32-1)
		}
		input := command.InOrStdin()
		if len(given) == 3 && given[2] != "-" {
			file, err := os.Open(given[2])
			if err != nil {
				return cli.Usage(command, "%v", err)
			}
			defer func() { _ = file.Close() }() // It was only read.
			input = file
		}
		return t.withClient(command, f, func(ctx context.Context, c *client.Client) error {
			to, err := partitions(ctx, c, f.ident(given[0]), f.ident(given[1]), *partition)
			if err != nil {
				return err
			}
			return t.send(ctx, c, f, to, input, *repeat)
		})
	}
	return command
}

var errPartial = errors.New("only a part was sent")

// sentLine says how many messages a partition got; First and Last are offsets.
type sentLine struct {
	Partition uint32 `json:"partition"`
	Messages  int    `json:"messages"`
	First     uint64 `json:"first"`
	Last      uint64 `json:"last"`
}

// send sends lines through a producer for each partition.
func (t *tool) send(
	ctx context.Context, c *client.Client, f *clientFlags, to []client.Partition,
	input io.Reader, repeat bool,
) error {
	producers := make([]*client.Producer, len(to))
	results := make([][]<-chan client.Sent, len(to))
	ctx, fail := context.WithCancelCause(ctx)
	defer fail(nil)
	for i := range to {
		producers[i] = c.NewProducerUntil(ctx, fail, to[i], client.ProducerOptions{Repeat: repeat})
	}
	piped, pipe := io.Pipe() // Unlike a read of the input, a read of the pipe can be interrupted.
	go func() { _, err := io.Copy(pipe, input); pipe.CloseWithError(err) }()
	context.AfterFunc(ctx, func() { _ = piped.Close() })
	lines := bufio.NewScanner(piped)
	lines.Buffer(nil, 32<<20)
	var failed error
	for i := 0; failed == nil && ctx.Err() == nil && lines.Scan(); i++ {
		at := i % len(to)
		result, err := producers[at].Send(bytes.Clone(lines.Bytes()))
		if failed = err; err == nil {
			results[at] = append(results[at], result)
		}
	}
	if err := lines.Err(); errors.Is(err, bufio.ErrTooLong) {
		failed = multierr.Combine(failed, errors.New("a line is too large, expected at most 32 MiB"))
	} else if err != nil && ctx.Err() == nil {
		failed = multierr.Combine(failed, fmt.Errorf("read lines: %w", err))
	}
	for _, p := range producers {
		failed = multierr.Combine(failed, p.Close(context.WithoutCancel(ctx)))
	}
	failed = multierr.Combine(failed, context.Cause(ctx))
	report, sent := []sentLine{}, 0
	for i := range to {
		line, err := gather(to[i].ID, results[i])
		if errors.Is(err, client.ErrUnknown) && !errors.Is(failed, client.ErrUnknown) {
			failed = multierr.Combine(failed, err)
		}
		if sent += line.Messages; line.Messages > 0 {
			report = append(report, line)
		}
	}
	if failed != nil && sent > 0 {
		failed = fmt.Errorf("%w (%d messages); for the rest, %w", errPartial, sent, failed)
	}
	return multierr.Combine(failed, t.print(f, map[string]any{"sent": report}, func() {
		for _, l := range report {
			fmt.Fprintf(t.Stdout, "partition %d: %d messages, offsets %d to %d\n", l.Partition,
				l.Messages, l.First, l.Last)
		}
	}))
}

// gather waits for results; the first error stands for all of them.
func gather(partition uint32, results []<-chan client.Sent) (sentLine, error) {
	line := sentLine{Partition: partition}
	var failed error
	for _, result := range results {
		sent := <-result
		if failed = cmp.Or(failed, sent.Err); sent.Err != nil {
			continue
		} else if line.Messages == 0 {
			line.First = sent.Offset
		}
		line.Messages++
		line.Last = sent.Offset
	}
	return line, failed
}

// readFlags say what poll and tail read.
type readFlags struct {
	partition             *int64
	from, level, consumer string
	count                 uint32
}

func (r *readFlags) add(flags *pflag.FlagSet, from string) {
	r.partition = flags.Int64("partition", -1, "the partition; -1: all")
	flags.StringVar(&r.from, "from", from, "first, last, next or an offset")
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
		offset, err := strconv.ParseUint(r.from, 10, 64)
		if err != nil {
			return from, 0, cli.Usage(command, "--from %q, expected first, last, next or an offset", r.from)
		}
		from = client.PollFrom{Strategy: protocol.FromOffset, Value: offset}
	}
	level, err := levelOf(command, r.level)
	return from, level, err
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
notice on standard error says where to continue. 'tail --from first' reads all messages.`,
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
