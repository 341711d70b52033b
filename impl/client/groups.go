package client

import (
	"context"
	"fmt"

	"github.com/viewstamp/viewstamp/impl/protocol"
)

// A consumer group shares a topic's partitions among its members. A member is a metadata session,
// so a client is one member however many goroutines use it, and its polls for a group go over its
// main connection.

// CreateGroup creates a consumer group for a topic.
func (c *Client) CreateGroup(
	ctx context.Context, stream, topic protocol.Identifier, name string,
) (protocol.GroupDetails, error) {
	var reply protocol.GroupDetails
	_, err := c.main.call(ctx, protocol.CodeCreateGroup,
		&protocol.CreateGroup{Stream: stream, Topic: topic, Name: name}, &reply)
	return reply, err
}

// Groups lists the consumer groups of a topic. The read is linearizable.
func (c *Client) Groups(ctx context.Context, stream, topic protocol.Identifier) (
	[]protocol.GroupHeader, error,
) {
	var reply protocol.GroupList
	_, err := c.main.call(ctx, Linearizable.code(protocol.CodeListGroups),
		&protocol.TopicRef{Stream: stream, Topic: topic}, &reply)
	return reply.Groups, err
}

// DeleteGroup removes a consumer group.
func (c *Client) DeleteGroup(ctx context.Context, group protocol.GroupRef) error {
	return c.change(ctx, protocol.CodeDeleteGroup, &group)
}

// Group returns a consumer group with its members and their partitions; found is false if there
// is none.
func (c *Client) Group(ctx context.Context, group protocol.GroupRef, level Level) (
	reply protocol.GroupDetails, found bool, err error,
) {
	found, err = c.main.call(ctx, level.code(protocol.CodeGetGroup), &group, &reply)
	return reply, found, err
}

// JoinGroup makes the client a member. It stays one until it leaves, logs out, or reaches no node
// for longer than the nodes allow. The client keeps a member's connection alive by itself.
func (c *Client) JoinGroup(ctx context.Context, group protocol.GroupRef) error {
	err := c.change(ctx, protocol.CodeJoinGroup, &group)
	if verdictOf(err) != Failed {
		c.noteMembership(group, true)
	}
	return explainJoin(group, err)
}

// explainJoin adds the group's name to the error of a join that failed because the group accepts no
// further member. The status for a full group is a generic one, so explainJoin also adds the cause.
func explainJoin(group protocol.GroupRef, err error) error {
	if !hasStatus(err, protocol.StatusNoMemberID, protocol.StatusFeatureUnavailable) {
		return err
	}
	if hasStatus(err, protocol.StatusFeatureUnavailable) {
		err = fmt.Errorf("%w; the group has as many members as it may have, so stop one", err)
	}
	return fmt.Errorf("consumer group %s of topic %s in stream %s: %w", group.Group, group.Topic,
		group.Stream, err)
}

// LeaveGroup ends the membership.
func (c *Client) LeaveGroup(ctx context.Context, group protocol.GroupRef) error {
	c.noteMembership(group, false)
	return c.change(ctx, protocol.CodeLeaveGroup, &group)
}

// SyncGroup returns which partitions the client may read as a member.
func (c *Client) SyncGroup(ctx context.Context, group protocol.GroupRef) (
	protocol.Assignment, error,
) {
	var reply protocol.Assignment
	_, err := c.main.call(ctx, Linearizable.code(protocol.CodeSyncGroup), &group, &reply)
	return reply, err
}
