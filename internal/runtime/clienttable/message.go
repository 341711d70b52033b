package clienttable

import (
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// UserID is the user whom a node has authenticated for a request.
type UserID uint32

// Kind says what a message asks of the table.
type Kind uint8

const (
	// Register asks for a session.
	Register Kind = iota + 1
	// Request is a request within a session.
	Request
	// Logout ends a session.
	Logout
	// Resize changes the capacity. It comes from an operator, not from a client.
	Resize
	// Other is an internal op of the cluster, which concerns no client.
	Other
)

var kindNames = [...]string{
	Register: "register",
	Request:  "request",
	Logout:   "logout",
	Resize:   "resize",
	Other:    "other",
}

// String is the kind in lower case.
func (k Kind) String() string { return lists.Name(kindNames[:], k, "kind") }

// Message holds the fields that the table reads from a request or its prepare. Fields that do not
// apply to the kind are ignored. A message with a zero Client comes from the cluster itself, and
// counts as [Other] unless it is a Resize.
type Message struct {
	Kind   Kind
	Client wire.ClientID
	// User is the authenticated sender (Register).
	User UserID
	// Session is the session that the client believes it holds (Request, Logout).
	Session wire.SessionNumber
	// Number is the request number, which starts at 1 in each row. In a Register it is the
	// registration number, which the client raises for each new session. Apache Iggy's Registers leave
	// it zero.
	Number wire.RequestNumber
	// Checksum distinguishes different requests that have the same number.
	Checksum wire.Checksum
	// Capacity is the number of slots that are asked for (Resize).
	Capacity int
}

func (m *Message) kind() Kind {
	if m.Client.IsZero() && m.Kind != Resize {
		return Other
	}
	return m.Kind
}
