package clientcmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/viewstamp/viewstamp/impl/client"
	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/internal/util/suggest"
)

const permissionsHelp = `PERMISSIONS are separated by commas. Each scope has its own:
  cluster  send, poll, and read_ or manage_ with topics, streams, users or servers
  stream   send, poll, read_topics, manage_topics, read_stream, manage_stream
  topic    send, poll, read_topic, manage_topic
A revocation in one scope leaves the permissions of the others in effect.`

// scope maps the names of the permissions of the cluster, a stream or a topic to their fields.
type scope map[string]*bool

func clusterScope(p *protocol.Permissions) scope {
	return scope{
		"manage_servers": &p.ManageServers, "read_servers": &p.ReadServers, "send": &p.Send,
		"manage_users": &p.ManageUsers, "read_users": &p.ReadUsers, "poll": &p.Poll,
		"manage_streams": &p.ManageStreams, "read_streams": &p.ReadStreams,
		"manage_topics": &p.ManageTopics, "read_topics": &p.ReadTopics,
	}
}

func streamScope(p *protocol.StreamPermissions) scope {
	return scope{
		"manage_stream": &p.ManageStream, "read_stream": &p.ReadStream, "send": &p.Send,
		"manage_topics": &p.ManageTopics, "read_topics": &p.ReadTopics, "poll": &p.Poll,
	}
}

func topicScope(p *protocol.TopicPermissions) scope {
	return scope{
		"manage_topic": &p.ManageTopic, "read_topic": &p.ReadTopic, "send": &p.Send, "poll": &p.Poll,
	}
}

// entry returns the first item that matches, after it has appended fresh if none does.
func entry[T any](items *[]T, fresh T, matches func(T) bool) *T {
	if !slices.ContainsFunc(*items, matches) {
		*items = append(*items, fresh)
	}
	return &(*items)[slices.IndexFunc(*items, matches)]
}

// permissionsOf returns the user that the first argument names. Its permissions are not nil.
func permissionsOf(ctx context.Context, c call) (protocol.UserDetails, error) {
	user, found, err := c.User(ctx, c.id(0))
	if err == nil && !found {
		err = fmt.Errorf("no user %q; 'user list' shows all", c.args[0])
	}
	user.Permissions = cmp.Or(user.Permissions, &protocol.Permissions{})
	return user, err
}

// errUnchanged ends an edit that would change nothing.
var errUnchanged = errors.New("the permissions are unchanged")

// permit sets or clears the permissions that the arguments name.
func permit(ctx context.Context, c call, value bool) error {
	user, err := permissionsOf(ctx, c)
	if err != nil {
		return err
	}
	err = c.EditPermissions(ctx, c.id(0), func(p *protocol.Permissions) error {
		fields, err := namedScope(ctx, c, p)
		if err != nil {
			return err
		}
		changed, err := fields.set(c.args[1], value)
		if err == nil && !changed && user.ID != 0 { // The cluster decides about root.
			return errUnchanged
		}
		return err
	})
	if errors.Is(err, errUnchanged) {
		return c.say(nil, map[string]any{"unchanged": user.Name},
			"user %s is unchanged; 'user permissions' lists each scope", user.Name)
	}
	return c.say(err, map[string]any{"updated": user.Name}, "updated user %s", user.Name)
}

// namedScope returns the scope in p that the arguments name, and adds it if p lacks it.
func namedScope(ctx context.Context, c call, p *protocol.Permissions) (scope, error) {
	if len(c.args) <= 2 {
		return clusterScope(p), nil
	}
	s, found, err := c.Stream(ctx, c.id(2), client.Linearizable)
	if !found {
		return nil, cmp.Or(err, fmt.Errorf("no stream %q", c.args[2]))
	}
	stream := entry(&p.Streams, protocol.StreamPermissions{Stream: s.ID},
		func(p protocol.StreamPermissions) bool { return p.Stream == s.ID })
	if len(c.args) == 3 {
		return streamScope(stream), nil
	}
	t, found, err := c.Topic(ctx, c.id(2), c.id(3), client.Linearizable)
	if !found {
		return nil, cmp.Or(err, fmt.Errorf("no topic %q in stream %q", c.args[3], c.args[2]))
	}
	return topicScope(entry(&stream.Topics, protocol.TopicPermissions{Topic: t.ID},
		func(p protocol.TopicPermissions) bool { return p.Topic == t.ID })), nil
}

// set gives a value to the permissions in a list with commas, and reports whether any has changed.
func (s scope) set(names string, value bool) (changed bool, err error) {
	for name := range strings.SplitSeq(names, ",") {
		known, err := suggest.Pick("permission", name, slices.Sorted(maps.Keys(s)))
		if err != nil && (strings.HasSuffix(name, "_topic") || strings.HasSuffix(name, "_stream")) {
			return false, fmt.Errorf("%q does not apply here: a permission that ends in _topic needs "+
				"STREAM and TOPIC, and one that ends in _stream needs only STREAM", name)
		} else if err != nil {
			return false, err
		}
		changed, *s[known] = changed || *s[known] != value, value
	}
	return changed, nil
}

// permissionLine is the permissions of one scope as JSON. Stream and Topic are ids, or "*".
type permissionLine struct {
	Stream      string   `json:"stream"`
	Topic       string   `json:"topic"`
	Permissions []string `json:"permissions"`
}

func (l permissionLine) cells() []any {
	return []any{l.Stream, l.Topic, strings.Join(l.Permissions, ",")}
}

func showPermissions(ctx context.Context, c call) error {
	user, err := permissionsOf(ctx, c)
	var lines []permissionLine
	add := func(stream, topic string, s scope) {
		maps.DeleteFunc(s, func(_ string, set *bool) bool { return !*set && user.ID != 0 }) // 0 is root.
		if len(s) > 0 {
			lines = append(lines, permissionLine{stream, topic, slices.Sorted(maps.Keys(s))})
		}
	}
	id := func(n uint32) string { return "#" + strconv.FormatUint(uint64(n), 10) }
	add("*", "*", clusterScope(user.Permissions))
	for _, stream := range user.Permissions.Streams {
		add(id(stream.Stream), "*", streamScope(&stream))
		for _, topic := range stream.Topics {
			add(id(stream.Stream), id(topic.Topic), topicScope(&topic))
		}
	}
	return list(c, "permissions", "STREAM\tTOPIC\tPERMISSIONS", lines, same, err)
}
