package clientcmd

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"slices"

	"github.com/spf13/cobra"
	"go.uber.org/multierr"

	"github.com/viewstamp/viewstamp/cmd/internal/cli"
	"github.com/viewstamp/viewstamp/impl/client"
	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/internal/broker/keys"
)

// sendFlags say where send puts each line.
type sendFlags struct {
	partition      int64
	key, separator string
	repeat         bool
}

// check refuses flags that contradict each other, or that no node would accept.
func (s *sendFlags) check(command *cobra.Command) error {
	hasKey, hasSeparator := command.Flags().Changed("key"), command.Flags().Changed("key-separator")
	switch err := keys.Check([]byte(s.key)); {
	case s.partition > 1<<32-1:
		return cli.Usage(command, "--partition %d, expected at most %d", s.partition, 1<<32-1)
	case hasKey && hasSeparator, (hasKey || hasSeparator) && s.partition >= 0:
		return cli.Usage(command, "expected only one of --partition, --key and --key-separator")
	case hasKey && err != nil:
		return cli.Usage(command, "--key: %v", err)
	case hasSeparator && s.separator == "":
		return cli.Usage(command, "--key-separator is empty, expected the text that follows a key")
	}
	return nil
}

// errEmptyLine is a router's answer for a line that has neither a key nor data, and is skipped.
var errEmptyLine = errors.New("the line is empty")

// router returns the partition of a line, given the number of lines before it.
type router func(ctx context.Context, before int, line []byte) (client.Partition, error)

// targets returns the partitions that get the lines in turn: that of --partition, or all.
func (s *sendFlags) targets(
	ctx context.Context, c *client.Client, stream, topic protocol.Identifier,
) ([]client.Partition, error) {
	all, err := c.PartitionsOf(ctx, stream, topic)
	switch {
	case err != nil || s.partition < 0:
		return all, err
	case s.partition >= int64(len(all)):
		return nil, fmt.Errorf("%w: --partition is %d, expected 0 to %d",
			client.StatusError(protocol.StatusPartitionNotFound), s.partition, len(all)-1)
	}
	return all[s.partition : s.partition+1], nil
}

func (s *sendFlags) router(
	ctx context.Context, c *client.Client, stream, topic protocol.Identifier,
) (router, error) {
	if s.key == "" && s.separator == "" {
		targets, err := s.targets(ctx, c, stream, topic)
		return func(_ context.Context, before int, _ []byte) (client.Partition, error) {
			return targets[before%len(targets)], nil
		}, err
	}
	// Any key shows whether the topic exists, so a wrong name fails before the first line arrives.
	if _, err := c.PartitionOfKey(ctx, stream, topic, []byte("any")); err != nil {
		return nil, err
	}
	return func(ctx context.Context, before int, line []byte) (client.Partition, error) {
		if s.key != "" {
			return c.PartitionOfKey(ctx, stream, topic, []byte(s.key))
		}
		if before == 0 { // An editor's byte order mark would give the first line another key.
			line = bytes.TrimPrefix(line, []byte("\ufeff"))
		}
		if len(line) == 0 {
			return client.Partition{}, errEmptyLine
		}
		key, _, found := bytes.Cut(line, []byte(s.separator))
		if !found {
			return client.Partition{}, fmt.Errorf("line %d has no key, expected one before %q", before+1,
				s.separator)
		}
		if err := keys.Check(key); err != nil {
			return client.Partition{}, fmt.Errorf("line %d: %w", before+1, err)
		}
		return c.PartitionOfKey(ctx, stream, topic, key)
	}, nil
}

func (t *tool) clientSend(f *clientFlags) *cobra.Command {
	command := &cobra.Command{
		Use:   "send STREAM TOPIC [FILE]",
		Short: "send the lines of a file or of standard input",
		Long: clientLong(
			`Send each line as a message, in order, and print the offsets. Without --partition
or a key, the lines go to the partitions in turn. Each run begins at partition 0, so give short
runs a key to spread them. The lines of one key go to one partition. A message does not store its
key, so --key-separator sends the whole line. It skips empty lines.
After a lost connection or a failover a batch is resent and
appended once. If the cluster cannot deduplicate it, the outcome is reported as unknown, unless
--repeat allows a duplicate. The command stops at the first batch that fails, or at a signal.
If it has appended messages by then, it prints their number and exits with status 3.`,
			"echo hello | viewstamp client send shop orders",
			"viewstamp client send shop orders lines.txt --partition 0",
			"viewstamp client send shop orders orders.csv --key-separator ,"),
		Args: args("STREAM", "TOPIC", "[FILE]"),
	}
	var s sendFlags
	flags := command.Flags()
	flags.Int64Var(&s.partition, "partition", -1, "partition to send to; -1: all, round-robin")
	flags.StringVar(&s.key, "key", "", "key that chooses the partition of all lines")
	flags.StringVar(&s.separator, "key-separator", "", "text that ends the key at each line's start")
	flags.BoolVar(&s.repeat, "repeat", false, "resend even where that may duplicate messages")
	command.RunE = func(command *cobra.Command, given []string) error {
		if err := s.check(command); err != nil {
			return err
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
			stream, topic := f.ident(given[0]), f.ident(given[1])
			route, err := s.router(ctx, c, stream, topic)
			if err != nil {
				return fmt.Errorf("topic %s in stream %s: %w", topic, stream, err)
			}
			return t.send(ctx, c, f, route, input, s.repeat)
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
	ctx context.Context, c *client.Client, f *clientFlags, route router, input io.Reader, repeat bool,
) error {
	producers, results := map[uint32]*client.Producer{}, map[uint32]*tally{}
	ctx, fail := context.WithCancelCause(ctx)
	defer fail(nil)
	piped, pipe := io.Pipe() // Unlike a read of the input, a read of the pipe can be interrupted.
	go func() { _, err := io.Copy(pipe, input); pipe.CloseWithError(err) }()
	context.AfterFunc(ctx, func() { _ = piped.Close() })
	lines := bufio.NewScanner(piped)
	lines.Buffer(nil, 32<<20)
	var failed error
	for i := 0; failed == nil && ctx.Err() == nil && lines.Scan(); i++ {
		to, err := route(ctx, i, lines.Bytes())
		if errors.Is(err, errEmptyLine) {
			continue
		}
		if failed = err; err != nil {
			break
		}
		if producers[to.ID] == nil {
			producers[to.ID] = c.NewProducerUntil(ctx, fail, to, client.ProducerOptions{Repeat: repeat})
			results[to.ID] = &tally{line: sentLine{Partition: to.ID}}
		}
		result, err := producers[to.ID].Send(bytes.Clone(lines.Bytes()))
		if failed = err; err == nil {
			results[to.ID].add(result)
		}
	}
	if err := lines.Err(); errors.Is(err, bufio.ErrTooLong) {
		failed = multierr.Combine(failed, errors.New("a line is too large, expected at most 32 MiB"))
	} else if err != nil && ctx.Err() == nil {
		failed = multierr.Combine(failed, fmt.Errorf("read lines: %w", err))
	}
	used := slices.Sorted(maps.Keys(producers))
	for _, id := range used {
		_ = producers[id].Close(context.WithoutCancel(ctx)) // A failed send has ended ctx.
	}
	failed = multierr.Combine(failed, context.Cause(ctx))
	report, sent := []sentLine{}, 0
	for _, id := range used {
		line, err := results[id].wait()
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

// tally sums up the results of one partition. It keeps nothing for a line whose result has come.
type tally struct {
	// line counts the messages that were appended.
	line sentLine
	// failed is the first error, which stands for all of them.
	failed error
	// pending has the results that are not counted yet, in order.
	pending []<-chan client.Sent
}

// add takes the result of a further line, and counts those that have come.
func (t *tally) add(result <-chan client.Sent) {
	t.pending = append(t.pending, result)
	for len(t.pending) > 0 {
		select {
		case sent := <-t.pending[0]:
			t.count(sent)
			t.pending = t.pending[1:]
		default:
			return
		}
	}
}

// wait returns the sum once all results have come.
func (t *tally) wait() (sentLine, error) {
	for _, result := range t.pending {
		t.count(<-result)
	}
	return t.line, t.failed
}

func (t *tally) count(sent client.Sent) {
	if sent.Err != nil {
		t.failed = cmp.Or(t.failed, sent.Err)
		return
	}
	if t.line.Messages == 0 {
		t.line.First = sent.Offset
	}
	t.line.Messages++
	t.line.Last = sent.Offset
}
