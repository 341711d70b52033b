package protocol

import (
	"encoding/binary"
	"slices"

	"github.com/viewstamp/viewstamp/impl/wire"
)

// Rejection says why one part of a committed request was not carried out.
type Rejection struct {
	// Place is the index of the part in the request. It is 0 if the request has only one part.
	Place  uint32
	Status Status
}

// Result is the body of the reply to an operation for which [Framed] is true. It has either
// rejections or a payload.
type Result struct {
	// Rejections are empty if the request succeeded.
	Rejections []Rejection
	// Payload is the reply itself; it is empty if there are rejections.
	Payload []byte
}

func (r *Result) layout(c *coder) {
	counted(c, "rejections", &r.Rejections, func(c *coder, r *Rejection) {
		c.u32("place", &r.Place)
		at := c.offset()
		c.u32("status", (*uint32)(&r.Status))
		if c.refused == nil && r.Status == StatusOK {
			c.refuseAt(at, "status", "0", "a reason")
		}
	})
	at := c.offset()
	c.rest("payload", &r.Payload)
	if c.refused == nil && len(r.Rejections) > 0 && len(r.Payload) > 0 {
		c.refuseAt(at, "payload", "more bytes", "none after rejections")
	}
}

// Success appends the result of a request that was carried out. The payload may be nil.
//
// Errors: those of [Append], for the payload.
func Success(dst []byte, payload Body) ([]byte, error) {
	if payload == nil {
		return append(dst, 0, 0, 0, 0), nil
	}
	out := append(slices.Grow(dst, bodyFirstBytes), 0, 0, 0, 0)
	out, err := Append(out, payload)
	if err != nil {
		return dst, err
	}
	return out, nil
}

// Reject appends the result of a request that was committed and not carried out.
func Reject(dst []byte, status Status) []byte {
	if status == StatusOK {
		panic("reject: status 0, expected a reason")
	}
	dst = append(dst, 1, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0) // one rejection, of place 0
	binary.LittleEndian.PutUint32(dst[len(dst)-4:], uint32(status))
	return dst
}

// Framed reports whether the reply to an operation is wrapped in a [Result]. That holds for
// operations on the metadata and on offsets, and for a login, but not for a logout or a send.
func Framed(o wire.Operation) bool {
	switch PlaneOf(o) {
	case PlaneMetadata:
		return o != wire.OperationLogout
	case PlanePartition:
		return o != OperationSend && o != OperationSendNumbered
	case PlaneNone:
	}
	return false
}
