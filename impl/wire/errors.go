package wire

import (
	"fmt"

	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// Reason says why [Decode] refused a frame, as a small fixed set that can be counted.
type Reason uint8

// The reasons, roughly in the order in which [Decode] checks them.
const (
	// ReasonShort: fewer bytes than a header.
	ReasonShort Reason = iota + 1
	// ReasonSize: the size field is out of bounds or is not the frame's length.
	ReasonSize
	// ReasonChecksum: the header does not match its checksum.
	ReasonChecksum
	// ReasonChecksumBody: the body does not match its checksum.
	ReasonChecksumBody
	// ReasonCommand: the command is unknown, or is not the expected one.
	ReasonCommand
	// ReasonReserved: a byte that must be zero is not.
	ReasonReserved
	// ReasonRange: a field is outside what the protocol allows.
	ReasonRange
	// ReasonBody: the length or the inner structure of the body does not fit the header.
	ReasonBody
	// ReasonOrder: the ops of nested headers are not consecutive.
	ReasonOrder
	// ReasonNested: a nested prepare or header names another cluster or group than its frame.
	ReasonNested
)

var reasonNames = [...]string{
	ReasonShort:        "short",
	ReasonSize:         "size",
	ReasonChecksum:     "checksum",
	ReasonChecksumBody: "checksum_body",
	ReasonCommand:      "command",
	ReasonReserved:     "reserved",
	ReasonRange:        "range",
	ReasonBody:         "body",
	ReasonOrder:        "order",
	ReasonNested:       "nested",
}

// String returns the name in snake_case, fit for a metric's label.
func (r Reason) String() string { return lists.Name(reasonNames[:], r, "reason") }

// FrameError says why a frame was refused. Nothing of a refused frame may be used, not even
// the sender that it names.
type FrameError struct {
	Reason Reason
	// Field names the invalid field in snake_case, such as "log_view" or "headers[3].checksum".
	Field string
	// Got is the value in the frame, and Want describes the expected value.
	Got, Want string
}

// Error returns one line with the reason, the field, its value and the expected value.
func (e *FrameError) Error() string {
	return fmt.Sprintf("decode frame: %s: %s is %s, want %s", e.Reason, e.Field, e.Got, e.Want)
}

func refuse(reason Reason, field string, got any, want string) *FrameError {
	return &FrameError{Reason: reason, Field: field, Got: fmt.Sprint(got), Want: want}
}
