package broker

import (
	"fmt"
	"strings"

	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/wire"
)

// This file writes to the node's diagnostic log who has changed the metadata. An entry shows names
// and IDs, and never a secret.

// permissionsTextMax bounds the characters that an entry spends on a user's permissions.
const permissionsTextMax = 2000

// audit logs a request that has changed the metadata. It skips rejected requests. It also skips
// joining and leaving a consumer group, which are routine for a consumer.
func (s *Session) audit(m *wire.Request, reply *wire.Reply) {
	var result protocol.Result
	code := protocol.CodeOf(m.Operation)
	body := protocol.RequestOf(code)
	if body == nil || code == protocol.CodeJoinGroup || code == protocol.CodeLeaveGroup {
		return
	}
	if swap := swapOf(m); swap != nil {
		body = &swap.UpdatePermissions
	} else if protocol.Decode(m.Body, body) != nil {
		return
	}
	if protocol.Decode(reply.Body, &result) != nil || len(result.Rejections) > 0 {
		return
	}
	entry := auditEntry{"change", code.String(), "by_user", s.user, "address", s.conn.address}
	entry = entry.withStreamChange(body).withUserChange(body)
	s.broker.config.Log.Info("administrative change", entry...)
}

// auditEntry holds the alternating keys and values of one structured log line.
type auditEntry []any

func (e auditEntry) withStreamChange(body protocol.Body) auditEntry {
	switch r := body.(type) {
	case *protocol.CreateStream:
		return e.withName(r.Name, r.Options)
	case *protocol.UpdateStream:
		return e.with("stream", r.Stream).withName(r.Name, r.Options)
	case *protocol.StreamRef:
		return e.with("stream", r.Stream)
	case *protocol.CreateTopic:
		return e.with("stream", r.Stream).withName(r.Name, r.Options)
	case *protocol.UpdateTopic:
		return e.withTopic(r.Stream, r.Topic).withName(r.Name, r.Options)
	case *protocol.TopicRef:
		return e.withTopic(r.Stream, r.Topic)
	case *protocol.ChangePartitions:
		return append(e.withTopic(r.Stream, r.Topic), "count", fmt.Sprint(r.Count))
	case *protocol.DeleteSegments:
		return e.withTopic(r.Stream, r.Topic)
	case *protocol.CreateGroup:
		return e.withTopic(r.Stream, r.Topic).withName(r.Name, nil)
	case *protocol.GroupRef:
		return e.withTopic(r.Stream, r.Topic).with("group", r.Group)
	}
	return e
}

func (e auditEntry) withUserChange(body protocol.Body) auditEntry {
	switch r := body.(type) {
	case *protocol.CreateUser:
		return e.withName(r.Name, nil)
	case *protocol.UpdateUser:
		e = e.with("user", r.User)
		if r.Name != nil {
			e = e.withName(*r.Name, nil)
		}
		if r.Status != nil {
			e = append(e, "active", *r.Status == protocol.UserActive)
		}
	case *protocol.UserRef:
		return e.with("user", r.User)
	case *protocol.ChangePassword:
		return e.with("user", r.User)
	case *protocol.UpdatePermissions:
		text := fmt.Sprintf("%.*s", permissionsTextMax, permissionsText(r.Permissions))
		return append(e.with("user", r.User), "permissions", text)
	case *protocol.CreateToken:
		return e.withName(r.Name, nil)
	case *protocol.TokenRef:
		return e.withName(r.Name, nil)
	}
	return e
}

// with adds an object as the request has identified it. For example, the key "stream" logs a name
// as "stream", and an ID as "stream_id".
func (e auditEntry) with(key string, id protocol.Identifier) auditEntry {
	if id.Kind == protocol.ByID {
		return append(e, key+"_id", id.String())
	}
	return append(e, key, id.Name)
}

func (e auditEntry) withTopic(stream, topic protocol.Identifier) auditEntry {
	return e.with("stream", stream).with("topic", topic)
}

func (e auditEntry) withName(name string, options []protocol.Option) auditEntry {
	if name != "" {
		e = append(e, "name", name)
	}
	if len(options) > 0 {
		e = append(e, "options", fmt.Sprint(options))
	}
	return e
}

// permissionsText lists what is granted, such as "read_servers; stream 1 topic 2: poll send".
func permissionsText(p *protocol.Permissions) string {
	if p == nil {
		return "none"
	}
	var scopes []string
	add := func(scope string, grants ...grant) {
		var names []string
		for _, g := range grants {
			if g.isGranted {
				names = append(names, g.name)
			}
		}
		if len(names) > 0 {
			scopes = append(scopes, scope+strings.Join(names, " "))
		}
	}
	add("",
		grant{"manage_servers", p.ManageServers}, grant{"read_servers", p.ReadServers},
		grant{"manage_users", p.ManageUsers}, grant{"read_users", p.ReadUsers},
		grant{"manage_streams", p.ManageStreams}, grant{"read_streams", p.ReadStreams},
		grant{"manage_topics", p.ManageTopics}, grant{"read_topics", p.ReadTopics},
		grant{"poll", p.Poll}, grant{"send", p.Send})
	for _, s := range p.Streams {
		add(fmt.Sprintf("stream %d: ", s.Stream),
			grant{"manage_stream", s.ManageStream}, grant{"read_stream", s.ReadStream},
			grant{"manage_topics", s.ManageTopics}, grant{"read_topics", s.ReadTopics},
			grant{"poll", s.Poll}, grant{"send", s.Send})
		for _, t := range s.Topics {
			add(fmt.Sprintf("stream %d topic %d: ", s.Stream, t.Topic),
				grant{"manage_topic", t.ManageTopic}, grant{"read_topic", t.ReadTopic},
				grant{"poll", t.Poll}, grant{"send", t.Send})
		}
	}
	if len(scopes) == 0 {
		return "none"
	}
	return strings.Join(scopes, "; ")
}

type grant struct {
	name      string
	isGranted bool
}
