package clientcmd

import (
	"cmp"
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/viewstamp/viewstamp/cmd/internal/cli"
	"github.com/viewstamp/viewstamp/impl/client"
	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// groupLine is a consumer group as JSON.
type groupLine struct {
	ID         uint32 `json:"id"`
	Name       string `json:"name"`
	Partitions uint32 `json:"partitions"`
	Members    uint32 `json:"members"`
}

func groupOf(h protocol.GroupHeader) groupLine {
	return groupLine{ID: h.ID, Name: h.Name, Partitions: h.Partitions, Members: h.Members}
}

// clientGroup is the commands of consumer groups.
func (t *tool) clientGroup(f *clientFlags) *cobra.Command {
	return cli.Parent("group", "consumer groups: create, list, show, delete and join them",
		clientLong(`A consumer group shares the partitions of a topic among its members: each
message is read by one of them. The group's offsets stay when members come and go.`,
			"viewstamp client group create shop orders billing",
			"viewstamp client group join shop orders billing"),
		t.groupJoin(f),
		t.leaf(f, "create STREAM TOPIC NAME", "create a consumer group",
			func(ctx context.Context, c call) error {
				d, err := c.CreateGroup(ctx, c.id(0), c.id(1), c.args[2])
				return c.say(err, groupOf(d.GroupHeader), "created group %s, id %d", d.Name, d.ID)
			}),
		t.leaf(f, "list STREAM TOPIC", "list the consumer groups of a topic",
			func(ctx context.Context, c call) error {
				groups, err := c.Groups(ctx, c.id(0), c.id(1))
				return list(c, "groups", "ID\tNAME\tPARTITIONS\tMEMBERS", groups, groupOf, err)
			}),
		t.leaf(f, "show STREAM TOPIC GROUP",
			"show the members of a consumer group and their partitions", showGroup),
		t.leaf(f, "delete STREAM TOPIC GROUP", "delete a consumer group",
			func(ctx context.Context, c call) error {
				return c.did(c.DeleteGroup(ctx, f.groupRef(c.args)), "deleted", "group")
			}, "Its members stop receiving messages."))
}

func (g groupLine) cells() []any { return []any{g.ID, g.Name, g.Partitions, g.Members} }

// memberLine is a member of a consumer group as JSON.
type memberLine struct {
	ID         uint32   `json:"id"`
	Partitions []uint32 `json:"partitions"`
}

func showGroup(ctx context.Context, c call) error {
	d, found, err := c.Group(ctx, c.flags.groupRef(c.args), client.Linearizable)
	if err == nil && !found {
		err = fmt.Errorf("no group %q of topic %q in stream %q", c.args[2], c.args[1], c.args[0])
	}
	if err != nil {
		return err
	}
	members := []memberLine{}
	for _, m := range d.Assignments {
		members = append(members, memberLine{ID: m.ID, Partitions: m.Partitions})
	}
	answer := struct {
		groupLine
		Assignments []memberLine `json:"assignments"`
	}{groupOf(d.GroupHeader), members}
	return c.tool.print(c.flags, answer, func() {
		c.tool.Table("MEMBER\tPARTITIONS", func(row func(...any)) {
			for _, m := range members {
				row(m.ID, m.Partitions)
			}
		})
	})
}

func (f *clientFlags) groupRef(given []string) protocol.GroupRef {
	return protocol.GroupRef{
		Stream: f.ident(given[0]), Topic: f.ident(given[1]), Group: f.ident(given[2]),
	}
}

// lagLine is the lag of a consumer or consumer group in a partition as JSON.
type lagLine struct {
	Consumer string `json:"consumer"`
	client.Lag
}

func (l lagLine) cells() []any {
	return []any{l.Consumer, l.Partition, orNone(l.Stored), l.Messages}
}

func orNone(offset *uint64) any {
	if offset == nil {
		return "none"
	}
	return *offset
}

func (t *tool) clientLag(f *clientFlags) *cobra.Command {
	var r readFlags
	command := t.leaf(f, "lag STREAM TOPIC", "show how many messages each consumer group has to read",
		func(ctx context.Context, c call) (err error) {
			groups := []protocol.GroupHeader{{Name: r.consumer}}
			if r.consumer == "" {
				groups, err = c.Groups(ctx, c.id(0), c.id(1))
			}
			var lines []lagLine
			warning := ""
			for _, g := range groups {
				who := cmp.Or(r.who(), protocol.Consumer{Kind: protocol.Group, ID: protocol.ID(g.ID)})
				lags, err := c.Lag(ctx, c.id(0), c.id(1), who)
				if err != nil {
					return err
				}
				for _, lag := range lags {
					lines = append(lines, lagLine{g.Name, lag})
				}
				if who.Kind == protocol.Single {
					warning = unprotectedWarning(g.Name, lags)
				}
			}
			if warning != "" && c.keepsUnread(ctx) {
				defer fmt.Fprint(t.Stderr, warning) // After the table, where it is seen.
			}
			return list(c, "lags", "CONSUMER\tPARTITION\tOFFSET\tLAG", lines, same, err)
		})
	command.Flags().StringVar(&r.consumer, "consumer", "", "show this single consumer instead")
	return command
}

// unprotectedWarning says where keep_unread does not protect a single consumer, or is empty.
func unprotectedWarning(consumer string, lags []client.Lag) string {
	without := lists.Count(lags, func(lag client.Lag) bool { return lag.Stored == nil })
	if without == 0 {
		return ""
	}
	return fmt.Sprintf("viewstamp: warning: %q has no stored offset in %d of %d partitions, so "+
		"keep_unread does not protect its messages there until its first commit\n", consumer, without,
		len(lags))
}
