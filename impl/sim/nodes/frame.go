package nodes

import (
	"slices"

	"github.com/zeebo/xxh3"

	"github.com/viewstamp/viewstamp/impl/wire"
)

// frame is an encoded message. Most travel more than once: to several processes, or again and
// again while a group has no primary. The codec makes the same of the same bytes, so it is asked
// once.
type frame struct {
	bytes []byte
	// says is what they were decoded to, nil before. Its body is a part of them, which a receiver
	// could change: body is the hash that it had then.
	says wire.Message
	body uint64
}

func frameOf(m wire.Message) *frame { return &frame{bytes: wire.Encode(m)} }

// decode is [wire.Decode]. Cores keep their messages, so each gets one of its own; requests and
// replies are only read.
func (f *frame) decode() (wire.Message, error) {
	if body := xxh3.Hash(f.bytes[wire.HeaderBytes:]); f.says == nil || body != f.body {
		m, err := wire.Decode(f.bytes)
		if err != nil {
			return nil, err //nolint:wrapcheck // It says what and where.
		}
		f.says, f.body = m, body
	}
	switch m := f.says.(type) { //nolint:gochecksumtype // The others seldom come twice.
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
		f.says = nil
		return m, nil
	}
}

// sealedClients is of how many clients one has its requests and replies in sealed frames, as they
// are when a server passes them on to another. Those of the others are values, as between a
// connection and its host, on all their ways.
const sealedClients = 16

// parcel is what a packet carries: a frame, or else a message that nobody changes.
type parcel struct {
	frame *frame
	plain wire.Message
}

// parcelOf packs a request of a client, or a reply to it.
func parcelOf(client wire.ClientID, m wire.Message) parcel {
	if clientOf(client)%sealedClients == 0 {
		return parcel{frame: frameOf(m)}
	}
	return parcel{plain: m}
}

// open returns the message.
func (p parcel) open() (wire.Message, error) {
	if p.frame == nil {
		return p.plain, nil
	}
	return p.frame.decode()
}

// encode returns the bytes of the message, in memory of their own.
func (p parcel) encode() []byte {
	if p.frame == nil {
		return wire.Encode(p.plain)
	}
	return slices.Clone(p.frame.bytes)
}
