package clientcmd

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"os"
	"time"

	"github.com/spf13/cobra"
	"golang.org/x/term"

	"github.com/viewstamp/viewstamp/cmd/internal/cli"
	"github.com/viewstamp/viewstamp/impl/protocol"
)

// userLine is a user as JSON.
type userLine struct {
	ID      uint32 `json:"id"`
	Name    string `json:"name"`
	Active  bool   `json:"active"`
	Created string `json:"created,omitempty"`
}

func userOf(h protocol.UserHeader) userLine {
	line := userLine{h.ID, h.Name, h.Status == protocol.UserActive, ""}
	if h.ID != 0 { // Root exists from the beginning, and has no time of creation.
		line.Created = moment(h.Created)
	}
	return line
}

func (u userLine) cells() []any { return []any{u.ID, u.Name, u.Active, u.Created} }

// askPasswords makes a command read one password for each prompt before it logs in. Passwords are
// no arguments, because other users of the machine could see those.
func (t *tool) askPasswords(command *cobra.Command, into *[]string, prompts ...string,
) *cobra.Command {
	command.PreRunE = func(command *cobra.Command, _ []string) (err error) {
		*into, err = ReadPasswords(t.Env, command, prompts...)
		return err
	}
	return command
}

// ReadPasswords reads one line of standard input for each prompt, without an echo on a terminal.
func ReadPasswords(env *cli.Env, command *cobra.Command, prompts ...string) ([]string, error) {
	var passwords []string
	lines := bufio.NewScanner(command.InOrStdin())
	for _, prompt := range prompts {
		var text []byte
		if in, ok := command.InOrStdin().(*os.File); ok && term.IsTerminal(int(in.Fd())) {
			fmt.Fprintf(env.Stderr, "%s: ", prompt)
			text, _ = term.ReadPassword(int(in.Fd())) // It is empty after an error.
			fmt.Fprintln(env.Stderr)
		} else if lines.Scan() {
			text = lines.Bytes()
		}
		if len(text) == 0 || len(text) > 255 {
			return nil, cli.Usage(command, "the %s has %d bytes, expected a line of 1 to 255 on "+
				"standard input", prompt, len(text))
		}
		passwords = append(passwords, string(text))
	}
	return passwords, nil
}

func (t *tool) clientUser(f *clientFlags) *cobra.Command {
	var passwords []string
	setStatus := func(verb string, to protocol.UserStatus) func(context.Context, call) error {
		return func(ctx context.Context, c call) error {
			return c.did(c.UpdateUser(ctx, protocol.UpdateUser{User: c.id(0), Status: &to}), verb, "user")
		}
	}
	return cli.Parent("user", "manage users, their passwords and their permissions", "",
		t.askPasswords(t.leaf(f, "create NAME", "create a user without permissions",
			func(ctx context.Context, c call) error {
				d, err := c.CreateUser(ctx, protocol.CreateUser{
					Name: c.args[0], Password: passwords[0], Status: protocol.UserActive,
				})
				return c.say(err, userOf(d.UserHeader), "created user %s, id %d", d.Name, d.ID)
			}, "Standard input has the password."), &passwords, "new password"),
		t.askPasswords(t.leaf(f, "password USER", "change a user's password",
			func(ctx context.Context, c call) error {
				return c.did(c.ChangePassword(ctx, c.id(0), passwords[0], passwords[1]), "updated", "user")
			}, "Standard input has two lines: that user's current password, and the new one."),
			&passwords, "current password", "new password"),
		t.leaf(f, "list", "list the users", func(ctx context.Context, c call) error {
			users, err := c.Users(ctx)
			return list(c, "users", "ID\tNAME\tACTIVE\tCREATED", users, userOf, err)
		}),
		t.leaf(f, "rename USER NAME", "rename a user", func(ctx context.Context, c call) error {
			err := c.UpdateUser(ctx, protocol.UpdateUser{User: c.id(0), Name: &c.args[1]})
			return c.did(err, "renamed", "user to")
		}),
		t.leaf(f, "disable USER", "suspend a user's logins, tokens and permissions",
			setStatus("disabled", protocol.UserInactive)),
		t.leaf(f, "enable USER", "undo 'user disable'", setStatus("enabled", protocol.UserActive)),
		t.leaf(f, "delete USER", "delete a user", func(ctx context.Context, c call) error {
			return c.did(c.DeleteUser(ctx, c.id(0)), "deleted", "user")
		}),
		t.leaf(f, "permissions USER", "list a user's permissions", showPermissions),
		t.leaf(f, "grant USER PERMISSIONS [STREAM] [TOPIC]", "add permissions to a user",
			func(ctx context.Context, c call) error { return permit(ctx, c, true) }, permissionsHelp),
		t.leaf(f, "revoke USER PERMISSIONS [STREAM] [TOPIC]", "take permissions from a user",
			func(ctx context.Context, c call) error { return permit(ctx, c, false) }, permissionsHelp))
}

// tokenLine is an access token as JSON. Expires is a time, or "never".
type tokenLine struct {
	Name    string `json:"name"`
	Expires string `json:"expires"`
}

func tokenOf(info protocol.TokenInfo) tokenLine {
	if info.Expiry == 0 {
		return tokenLine{info.Name, "never"}
	}
	return tokenLine{info.Name, moment(info.Expiry)}
}

func (l tokenLine) cells() []any { return []any{l.Name, l.Expires} }

func (t *tool) clientToken(f *clientFlags) *cobra.Command {
	var expiry time.Duration
	create := t.leaf(f, "create NAME", "create an access token and print its secret",
		func(ctx context.Context, c call) error {
			if expiry != 0 && expiry < time.Microsecond {
				return errors.New("--expiry is too short, expected at least 1us, or 0 for never")
			}
			secret, err := c.CreateToken(ctx, protocol.CreateToken{
				Name: c.args[0], Expiry: uint64(expiry.Microseconds()),
			})
			return c.say(err, map[string]any{"name": c.args[0], "token": secret}, "%s", secret)
		}, "The secret is shown only once. To log in with it, set VIEWSTAMP_TOKEN.")
	create.Flags().DurationVar(&expiry, "expiry", 0, "lifetime of the token; 0: unlimited")
	return cli.Parent("token", "manage the access tokens of the user who logs in", "", create,
		t.leaf(f, "list", "list the tokens", func(ctx context.Context, c call) error {
			tokens, err := c.Tokens(ctx)
			return list(c, "tokens", "NAME\tEXPIRES", tokens, tokenOf, err)
		}),
		t.leaf(f, "delete NAME", "revoke a token", func(ctx context.Context, c call) error {
			return c.did(c.DeleteToken(ctx, c.args[0]), "deleted", "token")
		}))
}
