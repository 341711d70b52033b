package clientcmd

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"github.com/viewstamp/viewstamp/cmd/internal/cli"
	"github.com/viewstamp/viewstamp/impl/client"
	"github.com/viewstamp/viewstamp/impl/protocol"
)

func (t *tool) clientTail(f *clientFlags) *cobra.Command {
	var r readFlags
	command := &cobra.Command{
		Use:   "tail STREAM TOPIC",
		Short: "print the newest messages, and optionally follow new ones",
		Long: clientLong(`Print the last messages of a topic's partitions. With --follow, keep printing
new messages until a signal or until --limit is reached. The command continues across a failover.

Without --partition, --follow also reads partitions that are added, from their first message, and
reports those that are deleted. A partition that does not answer within a tenth of --timeout is
reported and retried in the background, while the others go on.`,
			"viewstamp client tail shop orders --follow",
			"viewstamp client tail shop orders --from first --follow --limit 1000 --json"),
		Args: args("STREAM", "TOPIC"),
	}
	r.add(command.Flags(), "last")
	follow := command.Flags().Bool("follow", false, "keep printing new messages")
	limit := command.Flags().Int("limit", 0, "stop after this many messages; 0: never")
	interval := command.Flags().Duration("interval", 200*time.Millisecond,
		intervalHelp)
	command.RunE = func(command *cobra.Command, given []string) error {
		from, level, err := r.start(command)
		if err != nil {
			return err
		}
		if *interval <= 0 {
			return cli.Usage(command, "--interval %s, expected more than 0", *interval)
		}
		return t.withClient(command, f, func(ctx context.Context, c *client.Client) error {
			of, err := partitions(ctx, c, f.ident(given[0]), f.ident(given[1]), *r.partition)
			if err != nil {
				return err
			}
			tail := tail{tool: t, flags: f, client: c, limit: *limit}
			tail.options = client.ConsumerOptions{
				ID: r.who(), Count: r.count, Level: level, Interval: *interval,
			}
			if r.count > 0 { // A consumer would take 0 for the default.
				tail.add(of, from)
			}
			if *follow {
				return tail.follow(ctx, *r.partition < 0 && r.count > 0)
			}
			return tail.drain(ctx)
		})
	}
	return command
}

// replacedNotice names both causes, because a purge in the Iggy profile replaces the partition.
const replacedNotice = "viewstamp: partition %d was purged or created again; " +
	"reading it from the start\n"

const intervalHelp = "pause between polls, if the server cannot wait for new messages"

const aheadNotice = "viewstamp: partition %d: %v\n"

// tail reads partitions in turn.
type tail struct {
	tool    *tool
	flags   *clientFlags
	client  *client.Client
	options client.ConsumerOptions
	limit   int
	printed int
	places  []*place
}

// place is how far a partition was read.
type place struct {
	partition client.Partition
	consumer  *client.Consumer
	// from follows the last message that was printed.
	from client.PollFrom
	// With --follow, timeout bounds the next read, and a stalled partition is not read.
	timeout time.Duration
	stalled bool
}

// add begins to read the partitions that have no place yet, and reports whether there are any.
func (t *tail) add(all []client.Partition, from client.PollFrom) bool {
	known := map[uint32]bool{}
	for _, p := range t.places {
		known[p.partition.ID] = true
	}
	options := t.options
	options.From = from
	for _, p := range all {
		if !known[p.ID] {
			consumer := t.client.NewConsumer(p, options)
			t.places = append(t.places, &place{partition: p, consumer: consumer, from: from})
		}
	}
	return len(t.places) > len(known)
}

func (t *tail) done() bool { return t.limit > 0 && t.printed >= t.limit }

// drain prints messages until no partition has more.
func (t *tail) drain(ctx context.Context) error {
	for some := true; some; {
		some = false
		for _, p := range t.places {
			got, err := t.step(ctx, p)
			if ctx.Err() != nil || t.done() {
				return nil
			}
			if err != nil {
				return err
			}
			some = some || got
		}
	}
	return nil
}

// final says that another try has the same answer.
func final(err error) bool {
	var e *client.Error
	return errors.As(err, new(*client.LoginError)) || errors.As(err, &e) && e.Outcome.Status != 0 &&
		!e.Outcome.Status.Open() && e.Outcome.Status != protocol.StatusNotCommitted
}

// step prints what there is behind a place, and moves it on.
func (t *tail) step(ctx context.Context, p *place) (some bool, err error) {
	err = p.consumer.Borrow(ctx, func(messages []client.Message) error {
		for _, m := range messages {
			if t.done() {
				break
			}
			if err := t.tool.line(t.flags, messageOf(p.partition.ID, m)); err != nil {
				return err
			}
			t.printed++
			p.from = client.PollFrom{Strategy: protocol.FromOffset, Value: m.Offset + 1}
		}
		some = len(messages) > 0
		return nil
	})
	if errors.Is(err, client.ErrAhead) {
		fmt.Fprintf(t.tool.Stderr, aheadNotice, p.partition.ID, err)
		return false, nil
	}
	return some, err
}
