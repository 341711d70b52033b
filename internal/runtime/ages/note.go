package ages

import (
	"encoding/binary"

	"github.com/viewstamp/viewstamp/internal/members"
)

// Note is the body of the messages in which two nodes exchange ages.
type Note struct {
	// Own is the sender's directory. Its age is zero until the sender has checked what the receiver
	// remembers.
	Own Sighting
	// Remembered is the last age that the sender has heard from the receiver.
	Remembered Sighting
	// Reaches has the nodes that the sender reaches.
	Reaches members.Nodes
}

// Encode returns the bytes of a note: its numbers in their order, little-endian.
func (n *Note) Encode() []byte {
	b, _ := binary.Append(nil, binary.LittleEndian, n) // Numbers cannot fail.
	return b
}

// DecodeNote returns the note at the start of b, and reports whether b has one.
func DecodeNote(b []byte) (n Note, ok bool) {
	_, err := binary.Decode(b, binary.LittleEndian, &n)
	return n, err == nil
}
