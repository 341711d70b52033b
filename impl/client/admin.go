package client

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/internal/broker/topicconfig"
)

// An operator changes users, tokens and topics after they were created, and needs to know how far a
// consumer lags. This file has those requests. Its reads of the metadata are linearizable, so a
// caller sees each change that was acknowledged before.

// Users lists all users.
func (c *Client) Users(ctx context.Context) ([]protocol.UserHeader, error) {
	var reply protocol.UserList
	_, err := c.main.call(ctx, Linearizable.code(protocol.CodeListUsers), nil, &reply)
	return reply.Users, err
}

// User returns a user with its permissions; found is false if there is none.
func (c *Client) User(
	ctx context.Context, user protocol.Identifier,
) (reply protocol.UserDetails, found bool, err error) {
	found, err = c.main.call(ctx, Linearizable.code(protocol.CodeGetUser),
		&protocol.UserRef{User: user}, &reply)
	return reply, found, err
}

// UpdateUser renames, activates or deactivates a user. Nil fields stay as they are. A client that
// renames its own user logs in with the new name from then on, as [Client.ChangePassword] describes
// for a new password.
func (c *Client) UpdateUser(ctx context.Context, update protocol.UpdateUser) error {
	err := c.change(ctx, protocol.CodeUpdateUser, &update)
	if _, password, isOwn := c.credentials.of(update.User); isOwn && update.Name != nil {
		return c.adoptCredentials(ctx, *update.Name, password, err)
	}
	return err
}

// SetPermissions replaces all permissions of a user. Nil removes them. To change only some, use
// [Client.EditPermissions].
func (c *Client) SetPermissions(
	ctx context.Context, user protocol.Identifier, permissions *protocol.Permissions,
) error {
	return c.change(ctx, protocol.CodeUpdatePermissions,
		&protocol.UpdatePermissions{User: user, Permissions: permissions})
}

// ChangePassword replaces a user's password. The argument current is that user's present password,
// also if an administrator asks. A client that changes its own password uses the new one from then
// on. Other clients of that user need [Client.SetCredentials].
//
// If the outcome of a change of its own password is unknown, the client tries a login with the new
// password, and keeps that password if it works. The context may end before that login, and the
// client then keeps the old password. So if a later call fails with a [*LoginError], call
// SetCredentials.
func (c *Client) ChangePassword(
	ctx context.Context, user protocol.Identifier, current, next string,
) error {
	err := c.change(ctx, protocol.CodeChangePassword,
		&protocol.ChangePassword{User: user, Current: current, New: next})
	if name, _, isOwn := c.credentials.of(user); isOwn {
		return c.adoptCredentials(ctx, name, next, err)
	}
	return err
}

// Tokens lists the access tokens of the client's own user.
func (c *Client) Tokens(ctx context.Context) ([]protocol.TokenInfo, error) {
	var reply protocol.TokenList
	_, err := c.main.call(ctx, Linearizable.code(protocol.CodeListTokens), nil, &reply)
	return reply.Tokens, err
}

// DeleteToken revokes an access token of the client's own user.
func (c *Client) DeleteToken(ctx context.Context, name string) error {
	return c.change(ctx, protocol.CodeDeleteToken, &protocol.TokenRef{Name: name})
}

// UpdateTopic renames a topic, unless name is empty, and sets the given options. The other options
// keep their values.
func (c *Client) UpdateTopic(
	ctx context.Context, stream, topic protocol.Identifier, name string, options ...protocol.Option,
) error {
	current, found, err := c.Topic(ctx, stream, topic, Linearizable)
	if err != nil {
		return err
	}
	// A request with the id and the present name would undo a concurrent rename. One that finds the
	// topic by that name is rejected instead.
	target := topic
	if found && name == "" {
		target = protocol.Named(current.Name)
	}
	// The request always has a name, which by default is the present one. If the topic does not exist,
	// any name will do, because the cluster refuses the request.
	err = c.change(ctx, protocol.CodeUpdateTopic, &protocol.UpdateTopic{
		Stream: stream, Topic: target, Options: options,
		Name: cmp.Or(name, current.Name, topic.String()),
	})
	if target != topic && isRejected(err, protocol.StatusTopicNameNotFound) {
		return c.UpdateTopic(ctx, stream, topic, name, options...)
	}
	return explainOptions(err, func() error {
		return topicconfig.CheckOptions(options, slices.Concat(current.Options, current.Derived))
	})
}

// explainOptions adds a cause to the error of a refused request. For an invalid option, the cause
// is the result of check, which names the allowed values. For too many partitions, it is the limit.
func explainOptions(err error, check func() error) error {
	var refused *Error
	if !errors.As(err, &refused) {
		return err
	}
	badOption := slices.Contains([]protocol.Status{
		protocol.StatusInvalidFormat, protocol.StatusInvalidTopicSize, protocol.StatusUnknownOption,
		protocol.StatusInvalidOption,
	}, refused.Outcome.Status)
	if badOption && refused.Outcome.Cause == nil {
		refused.Outcome.Cause = check()
	} else if refused.Outcome.Status == protocol.StatusTooManyPartitions {
		refused.Outcome.Cause = fmt.Errorf("expected at most %d in a topic, and no more in the cluster "+
			"than a node has memory for; the nodes' key run.partitions_max overrides that bound, up to %d",
			topicconfig.TopicPartitionsMax, topicconfig.PartitionsMax)
	}
	return err
}

// DeletePartitions deletes the last partitions of a topic, with their messages.
func (c *Client) DeletePartitions(
	ctx context.Context, stream, topic protocol.Identifier, count uint32,
) error {
	return c.change(ctx, protocol.CodeDeletePartitions,
		&protocol.ChangePartitions{Stream: stream, Topic: topic, Count: count})
}

// Lag is how far a consumer is behind in one partition.
type Lag struct {
	Partition uint32 `json:"partition"`
	// Stored is the consumer's offset, or nil if it has none.
	Stored *uint64 `json:"stored"`
	// Messages counts the retained messages after Stored.
	Messages uint64 `json:"lag"`
}

// Lag returns the lag of a consumer or a consumer group in each partition of a topic. It counts
// every message that was acknowledged before the call.
func (c *Client) Lag(
	ctx context.Context, stream, topic protocol.Identifier, consumer protocol.Consumer,
) ([]Lag, error) {
	details, found, err := c.Topic(ctx, stream, topic, Linearizable)
	if err == nil && !found {
		err = Outcome{
			Verdict: Failed, Code: protocol.CodeGetTopic, Status: protocol.StatusResourceNotFound,
		}.Err()
	}
	lags := []Lag{}
	for _, p := range details.States {
		of, lag := Partition{stream, topic, p.ID}, Lag{Partition: p.ID}
		at, found, err := c.StoredOffset(ctx, of, consumer, Linearizable)
		from := PollFrom{Strategy: protocol.FromFirst}
		if found {
			lag.Stored, from = &at.Stored, PollFrom{protocol.FromOffset, at.Stored + 1}
		}
		// Poll for the end of the partition. The counters in details will not do: they come from one
		// node, which may be behind the partition's primary.
		next, pollErr := c.Poll(ctx, of, protocol.Consumer{}, from, 1, false, Linearizable)
		if err := cmp.Or(err, pollErr); err != nil {
			return nil, err
		}
		if len(next.Messages) > 0 {
			lag.Messages = next.Current + 1 - next.Messages[0].Offset
		}
		lags = append(lags, lag)
	}
	return lags, err
}
