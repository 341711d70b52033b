package testbed

import (
	"slices"

	"github.com/zeebo/xxh3"

	"github.com/viewstamp/viewstamp/impl/wire"
)

// Frame is an encoded message. Most frames travel more than once: to several nodes, or repeatedly
// while a group has no primary. So a frame remembers what the codec made of it.
type Frame struct {
	Bytes []byte
	// decoded is nil before the first decoding. Its body is a part of Bytes, which a receiver could
	// change. bodyHash detects that.
	decoded  wire.Message
	bodyHash uint64
}

// Encode returns the frame of a message.
func Encode(m wire.Message) *Frame { return &Frame{Bytes: wire.Encode(m)} }

// Decode is [wire.Decode]. A core keeps its messages, so each call returns a copy. Requests and
// replies are only read, and are shared.
func (f *Frame) Decode() (wire.Message, error) {
	if hash := xxh3.Hash(f.Bytes[wire.HeaderBytes:]); f.decoded == nil || hash != f.bodyHash {
		m, err := wire.Decode(f.Bytes)
		if err != nil {
			return nil, err
		}
		f.decoded, f.bodyHash = m, hash
	}
	switch m := f.decoded.(type) { //nolint:gochecksumtype // The others rarely come twice.
	case *wire.Request, *wire.Reply:
		return m, nil
	case *wire.Prepare:
		return new(*m), nil
	case *wire.Commit:
		return new(*m), nil
	case *wire.StartViewChange:
		return new(*m), nil
	case *wire.RequestStartView:
		return new(*m), nil
	case *wire.ConfirmView:
		return new(*m), nil
	default:
		f.decoded = nil
		return m, nil
	}
}

// Payload is what a packet carries: a frame, or else a message that no receiver changes.
type Payload struct {
	Frame *Frame
	Plain wire.Message
}

// Open returns the message.
func (p Payload) Open() (wire.Message, error) {
	if p.Frame == nil {
		return p.Plain, nil
	}
	return p.Frame.Decode()
}

// encode returns a copy of the message's bytes.
func (p Payload) encode() []byte {
	if p.Frame == nil {
		return wire.Encode(p.Plain)
	}
	return slices.Clone(p.Frame.Bytes)
}
