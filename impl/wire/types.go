package wire

import "fmt"

// GroupID names one replicated log. This package accepts every value. The node decides which groups
// exist.
type GroupID uint64

// ReplicaID is a replica's place in its group, 0-based: a group of n has 0 to n-1. After a change
// of members, the numbers can have gaps.
type ReplicaID uint8

// NoReplica is what [Message.From] returns for a message that no replica sent. It is above every
// legal replica, so a range check refuses it.
const NoReplica ReplicaID = 255

// View numbers the periods in each of which one replica is the primary. Until the group's members
// change, the primary of view v is replica v mod n.
type View uint32

// Op is a position in a group's log, 1-based. Zero is "before the first".
type Op uint64

// RequestNumber numbers the requests of a client.
type RequestNumber uint64

// SessionNumber is the op of the Register that opened a client's session; zero means no session
// (R18).
type SessionNumber uint64

// PrepareID identifies a prepare: position and content. An op number alone is not enough, because
// different views can prepare different content at it (R3).
type PrepareID struct {
	Op       Op
	Checksum Checksum
}

// IsZero reports whether id is the empty identity, which stands for the position before op 1.
func (id PrepareID) IsZero() bool { return id == PrepareID{} }

// String returns op and checksum, for messages to people: "21:0123...".
func (id PrepareID) String() string { return fmt.Sprintf("%d:%s", id.Op, id.Checksum) }
