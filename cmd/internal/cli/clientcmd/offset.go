package clientcmd

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/spf13/cobra"

	"github.com/viewstamp/viewstamp/cmd/internal/cli"
	"github.com/viewstamp/viewstamp/impl/client"
	"github.com/viewstamp/viewstamp/impl/protocol"
)

// offsetFlags say whose offsets to show, and how to change them.
type offsetFlags struct {
	partition                     int64
	consumer, group, store, level string
	remove                        bool
}

// offsetChange is what the command does to each partition. It does nothing if only who is set.
type offsetChange struct {
	// who owns the offsets.
	who protocol.Consumer
	// store is the argument of --store: an offset, a time, or the last message.
	store client.PollFrom
	// remove deletes the offset.
	remove bool
}

func (t *tool) clientOffset(f *clientFlags) *cobra.Command {
	command := &cobra.Command{
		Use:   "offset STREAM TOPIC --consumer NAME | --group NAME",
		Short: "show, store or delete a consumer's offset",
		Long: clientLong(`Show the stored offsets of a consumer or a consumer group; with --store or
--delete, change them. A group's offset can be changed only while the group has no members, and not
in the Iggy profile. The stored offset is that of the last message read.

'--store last' skips the backlog. With a time, reading continues at the first message at or after
that time, or at the end if there is none. If that message has offset 0, the stored offset is
deleted. Both forms change all partitions unless --partition names one, and skip those that never
had a message. A time that is more than a minute ahead is refused. If only some partitions could
be changed, the command exits with status 3.

`+appendTimeHelp,
			"viewstamp client offset shop orders --consumer billing",
			"viewstamp client offset shop orders --consumer billing --partition 0 --store 41",
			"viewstamp client offset shop orders --group packers --store 2025-01-31T08:00:00Z",
			"viewstamp client offset shop orders --group packers --store last",
			"viewstamp client offset shop orders --group packers --partition 0 --delete"),
		Args: args("STREAM", "TOPIC"),
	}
	var o offsetFlags
	flags := command.Flags()
	flags.Int64Var(&o.partition, "partition", -1, "the partition; -1: all that exist now")
	flags.StringVar(&o.consumer, "consumer", "", "whose offset")
	flags.StringVar(&o.group, "group", "", "a consumer group, in place of --consumer")
	flags.StringVar(&o.store, "store", "-1", "store an offset, last, or "+timeHelp+"; -1: nothing")
	flags.BoolVar(&o.remove, "delete", false, "delete the offset")
	flags.StringVar(&o.level, "level", "linearizable", levelHelp)
	command.RunE = func(command *cobra.Command, given []string) error {
		change, err := o.change(f.by)
		if err != nil {
			return cli.Usage(command, "%v", err)
		}
		level, err := levelOf(command, o.level)
		if err != nil {
			return err
		}
		return t.withClient(command, f, func(ctx context.Context, c *client.Client) error {
			of, err := partitions(ctx, c, f.ident(given[0]), f.ident(given[1]), o.partition)
			if err != nil {
				return err
			}
			if err := change.applyToAll(ctx, call{c, t, f, given}, of); err != nil {
				return err
			}
			return t.offsets(ctx, c, f, of, change.who, level)
		})
	}
	return command
}

// change reads the flags. Its errors are those of usage.
func (o *offsetFlags) change(by string) (offsetChange, error) {
	kind, flag, text := protocol.Single, "--consumer", o.consumer
	if o.group != "" {
		kind, flag, text = protocol.Group, "--group", o.group
	}
	name, badName := identifier(text, by)
	store, err := parseStore(o.store)
	switch {
	case o.group != "" && o.consumer != "":
		err = errors.New("--consumer and --group cannot be combined; give one of them")
	case badName != nil:
		err = fmt.Errorf("%s: %w", flag, badName)
	case o.partition > 1<<32-1:
		err = fmt.Errorf("--partition %d, expected at most %d", o.partition, int64(1<<32-1))
	case store.Strategy != 0 && o.remove:
		err = errors.New("--store and --delete cannot be combined; give one of them")
	case (store.Strategy == protocol.FromOffset || o.remove) && o.partition < 0:
		err = errors.New("--store with an offset and --delete need --partition")
	case store.Strategy != 0 && o.partition < -1:
		err = fmt.Errorf("--partition %d, expected 0 or more, or -1 for all", o.partition)
	}
	return offsetChange{protocol.Consumer{Kind: kind, ID: name}, store, o.remove}, err
}

// parseStore reads --store. The result is zero if nothing is to be stored.
func parseStore(text string) (client.PollFrom, error) {
	switch offset, err := strconv.ParseInt(text, 0, 64); {
	case text == "last":
		return client.PollFrom{Strategy: protocol.FromLast}, nil
	case err == nil && offset == -1:
		return client.PollFrom{}, nil
	case err == nil && offset >= 0:
		return client.PollFrom{Strategy: protocol.FromOffset, Value: uint64(offset)}, nil
	}
	from, err := fromTime(text)
	if err != nil {
		return from, fmt.Errorf("--store %q: expected an offset of 0 or more, last, or %s", text,
			timeHelp)
	}
	// Local time with a Z is in the future east of Greenwich. A minute allows for clocks that differ.
	if now := time.Now(); time.UnixMicro(int64(from.Value)).After(now.Add(time.Minute)) {
		return from, fmt.Errorf("--store %s is in the future, and the time is now %s; check the time "+
			"zone, or skip the whole backlog with --store last", text, now.UTC().Format(time.RFC3339))
	}
	return from, nil
}

var errPartlyChanged = errors.New("only some offsets were changed")

// applyToAll changes the partitions in order, and stops at the first that fails.
func (o offsetChange) applyToAll(ctx context.Context, c call, all []client.Partition) error {
	hasChanged := false
	for _, p := range all {
		changed, err := o.apply(ctx, c, p)
		if errors.Is(err, client.StatusError(protocol.StatusMemberNotFound)) {
			err = fmt.Errorf("%w; only a member can change the offset while the group has "+
				"members, so stop them first (the Iggy profile always needs a member)", err)
		}
		switch {
		case err != nil && hasChanged:
			return fmt.Errorf("%w (those below partition %d), so run the command again: %w",
				errPartlyChanged, p.ID, err)
		case err != nil:
			return err
		}
		hasChanged = hasChanged || changed
	}
	return nil
}

// apply changes one partition. It returns false if it has left the partition as it was.
func (o offsetChange) apply(ctx context.Context, c call, p client.Partition) (bool, error) {
	switch {
	case o.remove:
		return true, c.DeleteOffset(ctx, p, o.who)
	case o.store.Strategy == 0:
		return false, nil
	case o.store.Strategy == protocol.FromOffset:
		return true, c.StoreOffset(ctx, p, o.who, o.store.Value)
	}
	next, hadMessages, err := nextToRead(ctx, c.Client, p, o.store)
	if err != nil || !hadMessages {
		return false, err
	}
	if next > 0 {
		return true, c.StoreOffset(ctx, p, o.who, next-1)
	}
	err = c.DeleteOffset(ctx, p, o.who)
	if err != nil && !errors.Is(err, client.StatusError(protocol.StatusOffsetNotFound)) {
		return false, err
	}
	if o.who.Kind == protocol.Single && c.keepsUnread(ctx) {
		fmt.Fprintf(c.tool.Stderr, "viewstamp: warning: partition %d now has no stored offset, so "+
			"keep_unread does not protect its messages until the first commit there\n", p.ID)
	}
	return err == nil, nil
}

// nextToRead returns the offset of the first message at or after a time. If there is none, or no
// time is given, it returns the offset after the last message.
func nextToRead(
	ctx context.Context, c *client.Client, p client.Partition, at client.PollFrom,
) (next uint64, hadMessages bool, _ error) {
	peek := func(from client.PollFrom) (client.Polled, error) {
		return c.Poll(ctx, p, protocol.Consumer{}, from, 1, false, client.Linearizable)
	}
	newest, err := peek(client.PollFrom{Strategy: protocol.FromLast})
	if err != nil || len(newest.Messages) == 0 && newest.Current == 0 {
		return 0, false, err
	}
	if at.Strategy == protocol.FromLast {
		return newest.Current + 1, true, nil
	}
	found, err := peek(at)
	if len(found.Messages) > 0 {
		return found.Messages[0].Offset, true, nil
	}
	return found.Current + 1, true, err
}

// keepsUnread reports whether the command's topic has keep_unread. It serves only warnings, so a
// user who may not read the topic's options gets false.
func (c call) keepsUnread(ctx context.Context) bool {
	details, _, err := c.Topic(ctx, c.id(0), c.id(1), client.Linearizable)
	return err == nil && slices.ContainsFunc(details.Options, func(o protocol.Option) bool {
		return o.String() == protocol.OptionKeepUnread+"=true"
	})
}

// offsetLine is a consumer's offset as JSON; Stored is null if there is none.
type offsetLine struct {
	Partition uint32  `json:"partition"`
	Stored    *uint64 `json:"stored"`
}

// offsets prints what is stored.
func (t *tool) offsets(
	ctx context.Context, c *client.Client, f *clientFlags, of []client.Partition,
	who protocol.Consumer, level client.Level,
) error {
	lines := []offsetLine{}
	for _, p := range of {
		reply, found, err := c.StoredOffset(ctx, p, who, level)
		if err != nil {
			return err
		}
		line := offsetLine{Partition: p.ID}
		if found {
			line.Stored = &reply.Stored
		}
		lines = append(lines, line)
	}
	return list(call{tool: t, flags: f}, "offsets", "PARTITION\tOFFSET", lines, same, nil)
}

func (l offsetLine) cells() []any { return []any{l.Partition, orNone(l.Stored)} }
