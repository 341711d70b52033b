package nodes

import (
	"bytes"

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

// refusal is the last reply with a status that a process has sent to a client.
type refusal struct {
	reply wire.Reply
	frame *frame
}

// frameOf returns the frame of a reply: the last one, if it says the same again.
func (r *refusal) frameOf(m *wire.Reply) *frame {
	if m.Status == 0 {
		return frameOf(m)
	}
	if !sameReply(&r.reply, m) {
		r.reply, r.frame = *m, frameOf(m)
	}
	return r.frame
}

func sameReply(a, b *wire.Reply) bool {
	return a.Number == b.Number && a.View == b.View && a.Status == b.Status &&
		a.Cluster == b.Cluster && a.Group == b.Group && a.Replica == b.Replica &&
		a.Client == b.Client && a.Op == b.Op && a.Commit == b.Commit && a.Timestamp == b.Timestamp &&
		a.Operation == b.Operation && a.RequestChecksum == b.RequestChecksum &&
		bytes.Equal(a.Body, b.Body)
}
