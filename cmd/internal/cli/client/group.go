package client

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/viewstamp/viewstamp/cmd/internal/cli"
	"github.com/viewstamp/viewstamp/impl/client"
	"github.com/viewstamp/viewstamp/impl/protocol"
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
	command := &cobra.Command{
		Use:   "group",
		Short: "consumer groups: create, list, show, delete and join them",
		Long: clientLong(`A consumer group shares the partitions of a topic among its members: each
message is read by one of them. The group's offsets stay when members come and go.`,
			"viewstamp client group create shop orders billing",
			"viewstamp client group join shop orders billing"),
		RunE: cli.Group,
		Args: cobra.ArbitraryArgs,
	}
	command.AddCommand(t.groupCreate(f), t.groupList(f), t.groupShow(f), t.groupDelete(f),
		t.groupJoin(f))
	return command
}

func (t *tool) groupCreate(f *clientFlags) *cobra.Command {
	return &cobra.Command{
		Use:   "create STREAM TOPIC NAME",
		Short: "create a consumer group",
		Long: clientLong("Create a consumer group of a topic.",
			"viewstamp client group create shop orders billing"),
		Args: args("STREAM", "TOPIC", "NAME"),
		RunE: func(command *cobra.Command, given []string) error {
			return t.withClient(command, f, func(ctx context.Context, c *client.Client) error {
				d, err := c.CreateGroup(ctx, ident(given[0]), ident(given[1]), given[2])
				if err != nil {
					return err
				}
				return t.print(f, groupOf(d.GroupHeader), func() {
					fmt.Fprintf(t.Stdout, "created group %s, id %d\n", d.Name, d.ID)
				})
			})
		},
	}
}

func (t *tool) groupList(f *clientFlags) *cobra.Command {
	return &cobra.Command{
		Use:   "list STREAM TOPIC",
		Short: "list the consumer groups of a topic",
		Long:  clientLong("List the consumer groups of a topic."),
		Args:  args("STREAM", "TOPIC"),
		RunE: func(command *cobra.Command, given []string) error {
			return t.withClient(command, f, func(ctx context.Context, c *client.Client) error {
				groups, err := c.Groups(ctx, ident(given[0]), ident(given[1]))
				if err != nil {
					return err
				}
				lines := []groupLine{}
				for _, h := range groups {
					lines = append(lines, groupOf(h))
				}
				return t.print(f, map[string]any{"groups": lines}, func() {
					t.table("ID\tNAME\tPARTITIONS\tMEMBERS", func(line func(string, ...any)) {
						for _, g := range lines {
							line("%d\t%s\t%d\t%d", g.ID, g.Name, g.Partitions, g.Members)
						}
					})
				})
			})
		},
	}
}

// memberLine is a member of a consumer group as JSON.
type memberLine struct {
	ID         uint32   `json:"id"`
	Partitions []uint32 `json:"partitions"`
}

func (t *tool) groupShow(f *clientFlags) *cobra.Command {
	return &cobra.Command{
		Use:   "show STREAM TOPIC GROUP",
		Short: "show the members of a consumer group and their partitions",
		Long:  clientLong("Show the members of a consumer group with their partitions."),
		Args:  args("STREAM", "TOPIC", "GROUP"),
		RunE: func(command *cobra.Command, given []string) error {
			return t.withClient(command, f, func(ctx context.Context, c *client.Client) error {
				d, found, err := c.Group(ctx, groupRef(given), client.Linearizable)
				if err == nil && !found {
					err = fmt.Errorf("no group %q of topic %q in stream %q", given[2], given[1], given[0])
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
				return t.print(f, answer, func() {
					t.table("MEMBER\tPARTITIONS", func(line func(string, ...any)) {
						for _, m := range members {
							line("%d\t%v", m.ID, m.Partitions)
						}
					})
				})
			})
		},
	}
}

func (t *tool) groupDelete(f *clientFlags) *cobra.Command {
	return &cobra.Command{
		Use:   "delete STREAM TOPIC GROUP",
		Short: "delete a consumer group",
		Long:  clientLong("Delete a consumer group. Its members stop receiving messages."),
		Args:  args("STREAM", "TOPIC", "GROUP"),
		RunE: func(command *cobra.Command, given []string) error {
			return t.withClient(command, f, func(ctx context.Context, c *client.Client) error {
				if err := c.DeleteGroup(ctx, groupRef(given)); err != nil {
					return err
				}
				return t.print(f, map[string]any{"deleted": given[2]}, func() {
					fmt.Fprintf(t.Stdout, "deleted group %s\n", given[2])
				})
			})
		},
	}
}

func groupRef(given []string) protocol.GroupRef {
	return protocol.GroupRef{
		Stream: ident(given[0]), Topic: ident(given[1]), Group: ident(given[2]),
	}
}
