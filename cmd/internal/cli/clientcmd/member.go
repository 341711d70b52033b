package clientcmd

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/signal"
	"syscall"
	"time"

	"github.com/spf13/cobra"

	"github.com/viewstamp/viewstamp/cmd/internal/cli"
	"github.com/viewstamp/viewstamp/impl/client"
)

func (t *tool) groupJoin(f *clientFlags) *cobra.Command {
	command := &cobra.Command{
		Use:   "join STREAM TOPIC GROUP",
		Short: "consume a topic as a member of a consumer group",
		Long: clientLong(`Join a consumer group and print the messages of the partitions assigned to this
member, starting after the group's committed offsets. The command leaves the group and ends on a
signal, after --limit messages, or when its output is closed.

Delivery is at least once: an offset is committed only after its message was written out. After a
failure or a reassignment, some messages may be printed again. On Linux the command also waits until
the reader of a pipe has taken the messages. To read a few, use --limit and not head: head takes
more than it prints, and what it takes is committed. The wait has no limit, and the command stays a
member meanwhile, so a program must read the output before it waits for the exit.`,
			"viewstamp client group join shop orders billing --limit 100"),
		Args: args("STREAM", "TOPIC", "GROUP"),
	}
	limit := command.Flags().Int("limit", 0, "stop after this many messages; 0: never")
	interval := command.Flags().Duration("interval", 200*time.Millisecond, intervalHelp)
	command.RunE = func(command *cobra.Command, given []string) error {
		if *interval <= 0 {
			return cli.Usage(command, "--interval %s, expected more than 0", *interval)
		}
		// SIGPIPE would end the process before it has left the group.
		closed := make(chan os.Signal, 1)
		signal.Notify(closed, syscall.SIGPIPE)
		defer signal.Stop(closed)
		return t.withClient(command, f, func(ctx context.Context, c *client.Client) error {
			consumer, err := c.NewGroupConsumer(ctx, f.groupRef(given), client.GroupOptions{
				Interval: *interval,
				OnError:  func(err error) { fmt.Fprintf(t.Stderr, "viewstamp: %v\n", err) },
			})
			if err != nil {
				return err
			}
			m := member{tool: t, flags: f, consumer: consumer, limit: *limit, interval: *interval}
			return m.run(ctx)
		})
	}
	return command
}

// member prints its share of a topic.
type member struct {
	tool     *tool
	flags    *clientFlags
	consumer *client.GroupConsumer
	limit    int
	printed  int
	interval time.Duration
}

// leaveLimit is how long a member that ends takes to commit, and then to leave.
const leaveLimit = 2 * time.Second

func (m *member) run(ctx context.Context) error {
	defer func() {
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), leaveLimit)
		defer cancel()
		_ = m.consumer.Close(ctx) // Else the member loses its place by its absence.
	}()
	reading, stop := context.WithCancel(ctx)
	defer stop()
	go m.watchOutput(reading, stop)
	for !m.done() {
		partition, messages, err := m.consumer.Next(reading)
		if err == nil {
			err = m.deliver(reading, partition, messages)
		}
		outputClosed := errors.Is(err, syscall.EPIPE) && !errors.As(err, new(*client.Error))
		if reading.Err() != nil || outputClosed {
			return nil
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// watchOutput calls stop when the reader of the output has exited.
func (m *member) watchOutput(ctx context.Context, stop func()) {
	for sleep(ctx, m.interval) {
		if _, closed := pipeState(m.tool.Stdout); closed {
			stop()
		}
	}
}

func (m *member) done() bool { return m.limit > 0 && m.printed >= m.limit }

// sleep waits, and reports false if the context ends first.
func sleep(ctx context.Context, d time.Duration) bool {
	timer := time.NewTimer(d)
	defer timer.Stop()
	select {
	case <-timer.C:
		return true
	case <-ctx.Done():
		return false
	}
}

// deliver prints messages up to the limit, and then commits them.
func (m *member) deliver(ctx context.Context, partition uint32, messages []client.Message) error {
	if m.limit > 0 {
		messages = messages[:min(len(messages), m.limit-m.printed)]
	}
	for _, message := range messages {
		if err := m.tool.line(m.flags, messageOf(partition, message)); err != nil {
			return err
		}
		m.printed++
	}
	if err := awaitReader(ctx, m.tool.Stdout); err != nil {
		return err
	}
	// A signal now should not cause these messages to be printed again.
	lasting, cancel := context.WithCancel(context.WithoutCancel(ctx))
	defer cancel()
	defer context.AfterFunc(ctx, func() { time.AfterFunc(leaveLimit, cancel) })()
	if m.done() { // The command is about to end, so it does not outwait an outage.
		defer time.AfterFunc(m.flags.timeout, cancel).Stop()
	}
	return m.consumer.CommitThrough(lasting, partition, messages[len(messages)-1].Offset)
}

// awaitReader waits until the reader of a pipe has taken what was written to it. A write succeeds
// as soon as the pipe's buffer has room, also if the reader then exits without reading it.
//
// Errors: [syscall.EPIPE] if the reader has exited and left bytes behind; the context's.
func awaitReader(ctx context.Context, w io.Writer) error {
	for pause := time.Millisecond; ; pause = min(2*pause, 50*time.Millisecond) {
		switch unread, closed := pipeState(w); {
		case unread == 0:
			return nil
		case closed:
			return syscall.EPIPE
		case ctx.Err() != nil:
			return context.Cause(ctx)
		}
		sleep(ctx, pause)
	}
}
