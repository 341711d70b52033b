package clientcmd

import (
	"context"
	"errors"
	"fmt"
	"os"

	"github.com/spf13/cobra"

	"github.com/viewstamp/viewstamp/impl/client"
	"github.com/viewstamp/viewstamp/impl/protocol"
)

// VIEWSTAMP_TOKEN may be left in a shell's environment. A command that names a user must not then
// act with the permissions of the token's owner.

var errOtherUser = errors.New("VIEWSTAMP_TOKEN belongs to another user")

// checkTokenOwner refuses a token that is not that of the user whom the command names. A password
// file names the user too, because it is that of --user or of its default.
func (f *clientFlags) checkTokenOwner(
	ctx context.Context, c *client.Client, command *cobra.Command,
) error {
	namesUser := command.Flags().Changed("user") || os.Getenv("VIEWSTAMP_USER") != ""
	if f.token == "" || !namesUser && f.passwordFile == "" {
		return nil
	}
	var own protocol.ConnectionDetails
	reply, err := c.Query(ctx, protocol.CodeGetMe, nil)
	if err == nil {
		err = protocol.Decode(reply, &own)
	}
	var owner protocol.UserDetails
	if err == nil {
		owner, _, err = c.User(ctx, protocol.ID(own.User))
	}
	if err != nil {
		return fmt.Errorf("find the owner of VIEWSTAMP_TOKEN: %w", err)
	}
	if owner.Name != f.user {
		return fmt.Errorf("%w: to %q, and not to %q; unset it, or omit --user, VIEWSTAMP_USER and "+
			"--password-file", errOtherUser, owner.Name, f.user)
	}
	return nil
}
