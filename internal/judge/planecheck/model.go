package planecheck

import (
	"fmt"
	"hash/maphash"
	"slices"
)

// Kind is what an operation asks for.
type Kind string

// Operations of the metadata plane. A new topic has one partition.
const (
	CreateTopic     Kind = "create_topic"
	DeleteTopic     Kind = "delete_topic"
	Lookup          Kind = "lookup"
	Purge           Kind = "purge"
	AddPartition    Kind = "add_partition"
	RemovePartition Kind = "remove_partition"
	CreateGroup     Kind = "create_group"
	DeleteGroup     Kind = "delete_group"
	Join            Kind = "join"
	Leave           Kind = "leave"
	Grant           Kind = "grant"
	Revoke          Kind = "revoke"
)

// Requests to partition 0. Poll reads all messages; Store and Load concern the group's offset.
const (
	Send  Kind = "send"
	Poll  Kind = "poll"
	Store Kind = "store"
	Load  Kind = "load"
)

// Kinds lists all kinds.
func Kinds() []Kind {
	return []Kind{
		CreateTopic, DeleteTopic, Lookup, Purge, AddPartition, RemovePartition, CreateGroup,
		DeleteGroup, Join, Leave, Grant, Revoke, Send, Poll, Store, Load,
	}
}

// Result is how an operation ended.
type Result string

// The results. An operation with result Unknown may take effect at any time after its call.
const (
	OK          Result = "ok"
	Unknown     Result = "unknown"
	Exists      Result = "exists"
	NoTopic     Result = "no_topic"
	NoPartition Result = "no_partition"
	NoGroup     Result = "no_group"
	NoOffset    Result = "no_offset"
	NotMember   Result = "not_member"
	NotAssigned Result = "not_assigned"
	Denied      Result = "denied"
)

// ClientsMax bounds the numbers of clients.
const ClientsMax = 64

// Operation is one request with its answer.
type Operation struct {
	// Client is below [ClientsMax]. Guest says that it is logged in as the restricted user.
	Client int
	Guest  bool
	Kind   Kind
	Result Result
	// Call and Return are times of one clock. Return is ignored if the result is [Unknown].
	Call, Return int64
	// Offset is the one that a send was given, that was stored or loaded, or that of the first
	// message of a poll.
	Offset uint64
	// Messages are those of a poll, or the one of a send.
	Messages []string
}

// String returns the operation in one line.
func (o Operation) String() string {
	return fmt.Sprintf("%s of client %d at %d..%d: %s, offset %d, messages %q", o.Kind, o.Client,
		o.Call, o.Return, o.Result, o.Offset, o.Messages[:min(len(o.Messages), 5)])
}

// state is the topic. Steps share the messages and never change them in place.
type state struct {
	facts
	messages []string
}

// facts is the comparable part of a state.
type facts struct {
	topic, group, granted bool
	partitions            int
	members               uint64 // one bit for each client
	// owner has the bit of the member that is known to own partition 0, or is 0. An owner keeps that
	// partition while it is a member. A partition that needs a new owner gets none while all members
	// are absent, and the history does not show an absence.
	owner uint64
	// next is the offset of the next message. stored is the group's offset plus 1, or 0.
	next, stored uint64
}

func (s state) equal(other state) bool {
	return s.facts == other.facts && slices.Equal(s.messages, other.messages)
}

// hash lets the search find a state without comparing it with all that the same operations have
// led to. Concurrent sends lead to one state for each of their orders.
func (s state) hash(seed maphash.Seed) uint64 {
	var h maphash.Hash
	h.SetSeed(seed)
	maphash.WriteComparable(&h, s.facts)
	for _, message := range s.messages {
		maphash.WriteComparable(&h, message)
	}
	return h.Sum64()
}

// step reports whether an operation can have its answer in a state, and returns the next state.
func (s state) step(o *Operation) (bool, state) {
	refusals := s.refusals(o)
	switch {
	case o.Result == NotMember:
		return s.group, s.without(o.Client)
	case o.Result == NotAssigned:
		isLoneOwner := s.members == 1<<o.Client && s.owner == s.members
		return s.members&(1<<o.Client) != 0 && !isLoneOwner, s
	case o.Result != OK && o.Result != Unknown:
		return slices.Contains(refusals, o.Result), s
	case len(refusals) > 0:
		return o.Result == Unknown, s
	}
	if o.Kind == Store && s.members&(1<<o.Client) == 0 {
		// Only an empty group takes the offset of a non-member. Sessions end unseen, so the history
		// contradicts this only if a member later proves to have stayed.
		s.members, s.owner = 0, 0
	}
	return o.Result == Unknown || s.shows(o), s.after(o)
}

// without returns the state in which a client is no member.
func (s state) without(client int) state {
	s.members &^= 1 << client
	s.owner &= s.members
	return s
}

// refusals lists every reason to refuse an operation. The server may name any of them.
func (s state) refusals(o *Operation) (all []Result) {
	refuse := func(holds bool, why Result, kinds ...Kind) {
		if holds && slices.Contains(kinds, o.Kind) {
			all = append(all, why)
		}
	}
	if !s.topic && !slices.Contains([]Kind{CreateTopic, Grant, Revoke}, o.Kind) {
		all = append(all, NoTopic)
	}
	refuse(s.topic, Exists, CreateTopic)
	refuse(s.group, Exists, CreateGroup)
	refuse(s.topic && s.partitions == 0, NoPartition, RemovePartition, Send, Poll, Store, Load)
	refuse(s.topic && !s.group, NoGroup, DeleteGroup, Join, Leave, Store, Load)
	refuse(s.members&(1<<o.Client) == 0, NotMember, Leave)
	refuse(o.Guest && !s.granted, Denied, Send, Poll)
	refuse(s.partitions > 0 && o.Offset >= s.next, NoOffset, Store)
	refuse(s.partitions > 0 && s.group && s.stored == 0, NoOffset, Load)
	return all
}

// shows reports whether the answer of a successful operation is that of the state.
func (s state) shows(o *Operation) bool {
	switch o.Kind { //nolint:exhaustive // The others have no answer but their result.
	case Send:
		return o.Offset == s.next
	case Poll:
		return slices.Equal(o.Messages, s.messages) &&
			(len(o.Messages) == 0 || o.Offset+uint64(len(o.Messages)) == s.next)
	case Load:
		return o.Offset+1 == s.stored
	}
	return true
}

// after returns the state after a successful operation.
func (s state) after(o *Operation) state {
	switch o.Kind {
	case CreateTopic:
		s.topic, s.partitions = true, 1
	case DeleteTopic:
		s = state{facts: facts{granted: s.granted}}
	case Purge:
		s.messages = nil
	case AddPartition:
		s.partitions++
		if s.partitions == 1 {
			s.owner = 0
		}
	case RemovePartition:
		s.partitions--
		if s.partitions == 0 {
			s.messages, s.next, s.stored = nil, 0, 0
		}
	case CreateGroup, DeleteGroup:
		s.group, s.members, s.owner, s.stored = o.Kind == CreateGroup, 0, 0, 0
	case Join:
		if s.members == 0 {
			s.owner = 1 << o.Client
		} else if s.members != 1<<o.Client {
			s.owner &^= 1 << o.Client // Its earlier session may have ended unseen.
		}
		s.members |= 1 << o.Client
	case Leave:
		s = s.without(o.Client)
	case Grant, Revoke:
		s.granted = o.Kind == Grant
	case Send:
		s.messages, s.next = append(slices.Clip(s.messages), o.Messages...), s.next+1
	case Store:
		s.stored = o.Offset + 1
		if o.Result == OK {
			s.owner = s.members & (1 << o.Client)
		}
	case Lookup, Poll, Load:
	}
	return s
}
