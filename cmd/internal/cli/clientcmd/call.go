package clientcmd

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/viewstamp/viewstamp/cmd/internal/cli"
	"github.com/viewstamp/viewstamp/impl/client"
	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// call is one run of a command that has logged in.
type call struct {
	*client.Client
	tool  *tool
	flags *clientFlags
	args  []string
}

// leaf returns a command that logs in and calls run. The words of use after the first name its
// arguments, and the long help begins with the short one.
func (t *tool) leaf(f *clientFlags, use, short string, run func(context.Context, call) error,
	more ...string,
) *cobra.Command {
	long := append([]string{strings.ToUpper(short[:1]) + short[1:] + "."}, more...)
	return &cobra.Command{
		Use: use, Short: short, Long: clientLong(strings.Join(long, "\n")),
		Args: args(strings.Fields(use)[1:]...),
		RunE: func(command *cobra.Command, given []string) error {
			return t.withClient(command, f, func(ctx context.Context, c *client.Client) error {
				return run(ctx, call{c, t, f, given})
			})
		},
	}
}

func (c call) id(argument int) protocol.Identifier { return c.flags.ident(c.args[argument]) }

// say returns err if there is one. Otherwise it prints value as JSON, or the formatted line.
func (c call) say(err error, value any, format string, args ...any) error {
	if err != nil {
		return err
	}
	return c.tool.print(c.flags, value, func() {
		fmt.Fprintln(c.tool.Stdout, cli.Escape(fmt.Sprintf(format, args...)))
	})
}

// did reports what was done to the object that the last argument names.
func (c call) did(err error, verb, noun string) error {
	name := c.args[len(c.args)-1]
	return c.say(err, map[string]any{verb: name}, "%s %s %s", verb, noun, name)
}

// tabular is an item of a list.
type tabular interface{ cells() []any }

func same[L tabular](line L) L { return line }

// list prints items as a table, or as JSON under key.
func list[T any, L tabular](c call, key, head string, all []T, line func(T) L, err error) error {
	if err != nil {
		return err
	}
	lines := append([]L{}, lists.Map(all, line)...) // In JSON, nil is no empty array.
	return c.tool.print(c.flags, map[string]any{key: lines}, func() {
		c.tool.Table(head, func(row func(...any)) {
			for _, line := range lines {
				row(line.cells()...)
			}
		})
	})
}

// identifier reads a name, or an id such as "#3" unless by is "name".
func identifier(text, by string) (protocol.Identifier, error) {
	number, isID := strings.CutPrefix(text, "#")
	if !isID || by == "name" {
		if text == "" || len(text) > 255 {
			return protocol.Identifier{}, fmt.Errorf("name of %d bytes, expected 1 to 255", len(text))
		}
		return protocol.Named(text), nil
	}
	id, err := strconv.ParseUint(number, 10, 32)
	if err != nil {
		return protocol.Identifier{}, fmt.Errorf("%q, expected # and a number, or --by name", text)
	}
	return protocol.ID(uint32(id)), nil
}

// ident reads an argument that args has checked.
func (f *clientFlags) ident(text string) protocol.Identifier {
	i, err := identifier(text, f.by)
	if err != nil {
		panic(err)
	}
	return i
}

// finders has the kinds of arguments that refer to an object. Each function looks up the last of
// the identifiers, which follows those of its parents.
var finders = map[string]func(context.Context, *client.Client, []protocol.Identifier) (bool, error){
	"STREAM": func(ctx context.Context, c *client.Client, at []protocol.Identifier) (bool, error) {
		return found(c.Stream(ctx, at[len(at)-1], client.Linearizable))
	},
	"TOPIC": func(ctx context.Context, c *client.Client, at []protocol.Identifier) (bool, error) {
		return found(c.Topic(ctx, at[len(at)-2], at[len(at)-1], client.Linearizable))
	},
	"GROUP": func(ctx context.Context, c *client.Client, at []protocol.Identifier) (bool, error) {
		ref := protocol.GroupRef{Stream: at[0], Topic: at[1], Group: at[2]}
		return found(c.Group(ctx, ref, client.Linearizable))
	},
	"USER": func(ctx context.Context, c *client.Client, at []protocol.Identifier) (bool, error) {
		return found(c.User(ctx, at[0]))
	},
}

func found[T any](_ T, exists bool, err error) (bool, error) { return exists, err }

// args requires arguments of these kinds. Those in brackets are optional.
func args(kinds ...string) cobra.PositionalArgs {
	least := len(kinds) - strings.Count(strings.Join(kinds, ""), "[")
	return func(command *cobra.Command, given []string) error {
		by := command.Flag("by").Value.String()
		switch {
		case len(kinds) == 0:
			return cli.None(command, given)
		case by != "" && by != "name" && by != "id":
			return cli.Usage(command, "--by %q, expected name or id", by)
		case len(given) < least || len(given) > len(kinds):
			return cli.Usage(command, "%s: %d arguments, expected %s", command.CommandPath(),
				len(given), strings.Join(kinds, " "))
		}
		for i, text := range given {
			kind := strings.Trim(kinds[i], "[]")
			if _, err := identifier(text, by); err != nil && finders[kind] != nil {
				return cli.Usage(command, "%s: %v", kind, err)
			}
		}
		return nil
	}
}

// unambiguous refuses an argument such as "#3" if an object has that name and --by is not given.
func (f *clientFlags) unambiguous(c *client.Client, command *cobra.Command) error {
	var path []protocol.Identifier
	for i, text := range command.Flags().Args() {
		kind := strings.Trim(strings.Fields(command.Use)[i+1], "[]")
		if finders[kind] == nil || f.by != "" {
			continue
		}
		if f.ident(text).Kind == protocol.ByID {
			named, err := finders[kind](command.Context(), c, append(path, protocol.Named(text)))
			if named || errors.Is(err, client.StatusError(protocol.StatusUnauthorized)) { // It exists.
				return fmt.Errorf("%s is an id, and also the name of a %s; add --by name or --by id",
					text, strings.ToLower(kind))
			} else if err != nil && !final(err) {
				return err
			}
		}
		path = append(path, f.ident(text))
	}
	return nil
}
