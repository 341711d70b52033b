package nodes

import (
	"strconv"

	"github.com/viewstamp/viewstamp/impl/batch"
	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/wire"
)

// subject is what is the same in all requests about one key of a group, and so is made once.
type subject struct {
	// key is that of the history.
	key string
	// name is that of a stream, create and refer are the bodies that create it and that name it.
	// Nobody changes them.
	name          string
	create, refer []byte
}

// subjects are those of each group, by number. A group has one workload, and so one sort of them.
type subjects [groupsMax][]subject

// at returns the place of one, which is zero until somebody fills it.
func (s *subjects) at(group wire.GroupID, number int) *subject {
	for len(s[group]) <= number {
		s[group] = append(s[group], subject{})
	}
	return &s[group][number]
}

// numbered returns the key that the history has for a register or a consumer.
func (c *client) numbered(prefix string, number int) string {
	of := c.s.history.subjects.at(c.group, number)
	if of.key == "" {
		of.key = c.key + "." + prefix + strconv.Itoa(number)
	}
	return of.key
}

// anyStream chooses one of the streams that histories are about.
func (c *client) anyStream() subject {
	number := c.s.chances.clients.IntN(c.s.plan.shape.keys + 1)
	of := c.s.history.subjects.at(c.group, number)
	if of.key == "" {
		name := "stream-" + strconv.Itoa(number)
		*of = subject{
			key: c.key + "." + name, name: name,
			create: protocol.MustAppend(nil, &protocol.CreateStream{Name: name}),
			refer:  protocol.MustAppend(nil, &protocol.StreamRef{Stream: protocol.Named(name)}),
		}
	}
	return *of
}

// scratch is memory for what a workload needs for a moment of each request.
type scratch struct {
	result  protocol.Result
	stream  protocol.StreamDetails
	builder batch.Builder
}

// decodeResult reads a result, which holds until the next call.
func (s *scratch) decodeResult(body []byte) (*protocol.Result, error) {
	s.result = protocol.Result{Rejections: s.result.Rejections[:0]}
	return &s.result, protocol.Decode(body, &s.result) //nolint:wrapcheck // It says what and where.
}
