package client

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/viewstamp/viewstamp/impl/protocol"
)

// EditPermissions changes some permissions of a user, and undoes no concurrent change. It reads the
// permissions, lets edit change them, and writes them back only if they are still the same.
// Otherwise it begins again, so edit may run several times. Its argument is never nil. If edit
// returns an error, nothing is written, and EditPermissions returns that error.
//
// It needs the permission manage_users. While the metadata's primary runs release 0.14.0 or
// earlier, it fails and changes nothing. Apache Iggy's nodes cannot compare the permissions, so
// with Unnumbered the write has no condition.
func (c *Client) EditPermissions(
	ctx context.Context, user protocol.Identifier, edit func(*protocol.Permissions) error,
) error {
	ctx, cancel := c.withDefaultTimeout(ctx)
	defer cancel()
	for {
		read, found, err := c.User(ctx, user)
		if !found {
			return cmp.Or(err, Outcome{
				Verdict: Failed, Code: protocol.CodeUpdatePermissions,
				Status: protocol.StatusResourceNotFound,
			}.Err())
		}
		edited, err := clonePermissions(read.Permissions)
		if err == nil {
			err = edit(edited)
		}
		if err != nil {
			return err
		}
		if c.cluster.Unnumbered {
			return c.SetPermissions(ctx, protocol.ID(read.ID), edited)
		}
		err = c.change(ctx, protocol.CodeUpdatePermissions, &protocol.SwapPermissions{
			UpdatePermissions: protocol.UpdatePermissions{User: protocol.ID(read.ID), Permissions: edited},
			ExpectedName:      read.Name, Expected: read.Permissions,
		})
		if isRejected(err, protocol.StatusInvalidFormat) {
			return fmt.Errorf("%w; the permissions are too many, or the primary runs release 0.14.0 or "+
				"earlier, and must be upgraded", err)
		}
		if !isRejected(err, protocol.StatusResourceNotFound) { // That is the answer to a mismatch.
			return err
		}
	}
}

// clonePermissions returns a deep copy, which is empty for nil.
func clonePermissions(p *protocol.Permissions) (*protocol.Permissions, error) {
	var clone protocol.UpdatePermissions
	encoded, err := protocol.Encode(&protocol.UpdatePermissions{User: protocol.ID(0), Permissions: p})
	if err == nil {
		err = protocol.Decode(encoded, &clone)
	}
	return cmp.Or(clone.Permissions, &protocol.Permissions{}), err
}

// isRejected reports whether a request has certainly failed with a status.
func isRejected(err error, status protocol.Status) bool {
	refused, is := errors.AsType[*Error](err)
	return is && refused.Outcome.Verdict == Failed && refused.Outcome.Status == status
}
