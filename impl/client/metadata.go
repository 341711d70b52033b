package client

import (
	"context"
	"fmt"

	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/internal/broker/topicconfig"
)

// Streams, topics, partitions and users are metadata, which the metadata group replicates. Each
// method in this file sends one request over the client's main connection. admin.go has further
// methods of this kind.

// CreateStream creates a stream.
func (c *Client) CreateStream(
	ctx context.Context, name string, options ...protocol.Option,
) (protocol.StreamHeader, error) {
	var reply protocol.StreamHeader
	err := c.cluster.Recorder.create(name, func() (uint32, error) {
		_, err := c.main.call(ctx, protocol.CodeCreateStream,
			&protocol.CreateStream{Name: name, Options: options}, &reply)
		return reply.ID, err
	})
	return reply, explainOptions(err, func() error {
		if len(options) == 0 {
			return nil
		}
		return fmt.Errorf("unknown option %q, expected none for a stream", options[0].Key)
	})
}

// Streams lists all streams. The read is linearizable.
func (c *Client) Streams(ctx context.Context) ([]protocol.StreamHeader, error) {
	var reply protocol.StreamList
	_, err := c.main.call(ctx, Linearizable.code(protocol.CodeListStreams), nil, &reply)
	return reply.Streams, err
}

// Stream returns a stream with its topics; found is false if there is none. The level chooses how
// fresh the answer must be.
func (c *Client) Stream(
	ctx context.Context, stream protocol.Identifier, level Level,
) (reply protocol.StreamDetails, found bool, err error) {
	err = c.cluster.Recorder.lookup(stream, level, func() (uint32, bool, error) {
		found, err = c.main.call(ctx, level.code(protocol.CodeGetStream),
			&protocol.StreamRef{Stream: stream}, &reply)
		return reply.ID, found, err
	})
	return reply, found, err
}

// DeleteStream deletes a stream with its topics and messages.
func (c *Client) DeleteStream(ctx context.Context, stream protocol.Identifier) error {
	return c.cluster.Recorder.remove(stream, func() error {
		return c.change(ctx, protocol.CodeDeleteStream, &protocol.StreamRef{Stream: stream})
	})
}

// UpdateStream renames a stream.
func (c *Client) UpdateStream(
	ctx context.Context, stream protocol.Identifier, name string,
) error {
	return c.change(ctx, protocol.CodeUpdateStream,
		&protocol.UpdateStream{Stream: stream, Name: name})
}

// PurgeStream removes the messages of a stream.
func (c *Client) PurgeStream(ctx context.Context, stream protocol.Identifier) error {
	return c.change(ctx, protocol.CodePurgeStream, &protocol.StreamRef{Stream: stream})
}

// CreateTopic creates a topic with the given number of partitions.
func (c *Client) CreateTopic(
	ctx context.Context, stream protocol.Identifier, name string, partitions uint32,
	options ...protocol.Option,
) (protocol.TopicDetails, error) {
	var reply protocol.TopicDetails
	_, err := c.main.call(ctx, protocol.CodeCreateTopic, &protocol.CreateTopic{
		Stream: stream, Partitions: partitions, Name: name, Options: options,
	}, &reply)
	return reply, explainOptions(err, func() error { return topicconfig.CheckOptions(options, nil) })
}

// Topics lists the topics of a stream. The read is linearizable.
func (c *Client) Topics(
	ctx context.Context, stream protocol.Identifier,
) ([]protocol.TopicHeader, error) {
	var reply protocol.TopicList
	_, err := c.main.call(ctx, Linearizable.code(protocol.CodeListTopics),
		&protocol.StreamRef{Stream: stream}, &reply)
	return reply.Topics, err
}

// Topic returns a topic with its partitions; found is false if there is none.
func (c *Client) Topic(
	ctx context.Context, stream, topic protocol.Identifier, level Level,
) (reply protocol.TopicDetails, found bool, err error) {
	found, err = c.main.call(ctx, level.code(protocol.CodeGetTopic),
		&protocol.TopicRef{Stream: stream, Topic: topic}, &reply)
	return reply, found, err
}

// DeleteTopic removes a topic with its partitions.
func (c *Client) DeleteTopic(ctx context.Context, stream, topic protocol.Identifier) error {
	return c.change(ctx, protocol.CodeDeleteTopic,
		&protocol.TopicRef{Stream: stream, Topic: topic})
}

// PurgeTopic removes the messages of a topic.
func (c *Client) PurgeTopic(ctx context.Context, stream, topic protocol.Identifier) error {
	return c.change(ctx, protocol.CodePurgeTopic,
		&protocol.TopicRef{Stream: stream, Topic: topic})
}

// CreatePartitions adds partitions to a topic.
func (c *Client) CreatePartitions(
	ctx context.Context, stream, topic protocol.Identifier, count uint32,
) error {
	// The request has no options to check, but explainOptions also names the limit on partitions.
	return explainOptions(c.change(ctx, protocol.CodeCreatePartitions,
		&protocol.ChangePartitions{Stream: stream, Topic: topic, Count: count}),
		func() error { return nil })
}

// DeleteSegments deletes up to count of a partition's oldest segments. The last segment stays.
func (c *Client) DeleteSegments(ctx context.Context, of Partition, count uint32) error {
	return c.change(ctx, protocol.CodeDeleteSegments, &protocol.DeleteSegments{
		Stream: of.Stream, Topic: of.Topic, Partition: of.ID, Segments: count,
	})
}

// CreateUser creates a user.
func (c *Client) CreateUser(
	ctx context.Context, user protocol.CreateUser,
) (protocol.UserDetails, error) {
	var reply protocol.UserDetails
	_, err := c.main.call(ctx, protocol.CodeCreateUser, &user, &reply)
	return reply, err
}

// DeleteUser removes a user.
func (c *Client) DeleteUser(ctx context.Context, user protocol.Identifier) error {
	return c.change(ctx, protocol.CodeDeleteUser, &protocol.UserRef{User: user})
}

// CreateToken creates a personal access token for the client's own user, and returns its secret.
func (c *Client) CreateToken(
	ctx context.Context, token protocol.CreateToken,
) (string, error) {
	var reply protocol.RawToken
	_, err := c.main.call(ctx, protocol.CodeCreateToken, &token, &reply)
	return reply.Token, err
}

// change sends a metadata request whose reply has no payload.
func (c *Client) change(ctx context.Context, code protocol.Code, body protocol.Body) error {
	_, err := c.main.call(ctx, code, body, nil)
	// The request may have changed a topic's partitions, so forget how keys map to them. After an
	// error, keep that cache: the cluster may be down, and unable to fill it again.
	if err == nil {
		c.forgetMappings()
	}
	return err
}

// Level is the consistency level of a read (R19).
type Level uint8

const (
	// Linearizable reads see every write that was acknowledged before the read began.
	Linearizable Level = iota + 1
	// Local reads see what one node has executed, which may be stale. They need no quorum.
	Local
)

func (l Level) code(c protocol.Code) protocol.Code {
	if l == Linearizable {
		return c.Linearizable()
	}
	return c
}
