package metadata

import "github.com/viewstamp/viewstamp/impl/protocol"

// action is an operation that needs a permission.
type action uint8

const (
	actCreateStream action = iota + 1
	actChangeStream        // update, delete, purge
	actListStreams
	actReadStream
	actCreateTopic
	actChangeTopic // update, delete, purge; partitions, segments
	actReadTopic   // also list topics, and use consumer groups (but see MayDeleteGroup)
	actChangeUsers
	actReadUsers
	actReadServer
	actChangeServers
	actPoll
	actSend
)

// allowed reports whether the user may perform act on the stream s and the topic t, which are nil
// if the action concerns none. The root may do everything. An unknown or inactive user may do
// nothing.
//
// The rules are Apache Iggy's: a global permission applies to every stream, and a stream's
// permission applies to each of its topics. The permission to manage includes those to read, poll
// and send.
func (m *Machine) allowed(user uint32, act action, s *stream, t *topic) bool {
	if user == RootID {
		return true
	}
	u, found := m.users.byID(user)
	if !found || u.status != protocol.UserActive || u.permissions == nil {
		return false
	}
	if everywhere(u.permissions.GlobalPermissions, act) {
		return true
	}
	if s == nil {
		return false
	}
	for i := range u.permissions.Streams {
		p := &u.permissions.Streams[i]
		if p.Stream == s.id {
			return inStream(p, act) || t != nil && inTopic(p, t.id, act)
		}
	}
	return false
}

// MayUseServers reports whether a user may list the cluster's nodes or, if changes is set, also
// change them.
func (m *Machine) MayUseServers(user uint32, changes bool) bool {
	return m.allowed(user, actChangeServers, nil, nil) ||
		!changes && m.allowed(user, actReadServer, nil, nil)
}

// everywhere reports whether a user's global permissions allow an action.
func everywhere(p protocol.GlobalPermissions, act action) bool {
	topics := p.ManageStreams || p.ManageTopics
	switch act {
	case actCreateStream, actChangeStream:
		return p.ManageStreams
	case actListStreams, actReadStream:
		return p.ManageStreams || p.ReadStreams
	case actCreateTopic, actChangeTopic:
		return topics
	case actReadTopic:
		return topics || p.ReadStreams || p.ReadTopics
	case actChangeUsers:
		return p.ManageUsers
	case actReadUsers:
		return p.ManageUsers || p.ReadUsers
	case actReadServer:
		return p.ManageServers || p.ReadServers
	case actChangeServers:
		return p.ManageServers
	case actPoll:
		return topics || p.ReadStreams || p.ReadTopics || p.Poll
	case actSend:
		return topics || p.Send
	}
	return false
}

func inStream(p *protocol.StreamPermissions, act action) bool {
	topics := p.ManageStream || p.ManageTopics
	switch act {
	case actChangeStream:
		return p.ManageStream
	case actReadStream:
		return p.ManageStream || p.ReadStream
	case actCreateTopic, actChangeTopic:
		return topics
	case actReadTopic:
		return topics || p.ReadStream || p.ReadTopics
	case actPoll:
		return topics || p.ReadStream || p.ReadTopics || p.Poll
	case actSend:
		return topics || p.Send
	case actCreateStream, actListStreams, actChangeUsers, actReadUsers, actReadServer,
		actChangeServers:
	}
	return false
}

func inTopic(p *protocol.StreamPermissions, id uint32, act action) bool {
	for _, t := range p.Topics {
		switch {
		case t.Topic != id:
		case act == actChangeTopic:
			return t.ManageTopic
		case act == actReadTopic:
			return t.ManageTopic || t.ReadTopic
		case act == actPoll:
			return t.ManageTopic || t.ReadTopic || t.Poll
		case act == actSend:
			return t.ManageTopic || t.Send
		}
	}
	return false
}

// MayDeleteGroup returns why a user's request to delete a consumer group must stay out of the log,
// or OK. Unless the cluster imitates Apache Iggy, the user needs the permission to manage the
// topic, because the deletion lets retention remove the messages that the group has not read. This
// check cannot be part of the op's execution, which requires only the permission to read. A
// stricter check there would change the results of ops that earlier releases have logged.
func (m *Machine) MayDeleteGroup(user uint32, body []byte) protocol.Status {
	var ref protocol.GroupRef
	if m.iggy || m.allowed(user, actChangeTopic, nil, nil) || protocol.Decode(body, &ref) != nil {
		return protocol.StatusOK // The op refuses a body that cannot be read.
	}
	// Refuse the request if the topic is missing. The topic might exist when the op is executed, and
	// the user would then have passed no check.
	t, status := m.findTopic(protocol.TopicRef{Stream: ref.Stream, Topic: ref.Topic})
	if status == protocol.StatusOK && !m.allowed(user, actChangeTopic, t.stream, t) {
		return protocol.StatusUnauthorized
	}
	return status
}
