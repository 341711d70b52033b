package nodes

import (
	"strconv"

	"github.com/viewstamp/viewstamp/impl/batch"
	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/wire"
)

// subject caches the strings and bodies for one key of a group, so that requests need not allocate
// them.
type subject struct {
	// key is the key in the history.
	key string
	// name is the name of a stream. This field and those below are set only in the metadata.
	name string
	// create is the body that creates that stream. It must not be changed.
	create []byte
	// refer is the body that names the stream, as for its deletion. It must not be changed.
	refer []byte
}

// subjects is indexed by group, and then by the number of the key.
type subjects [groupsMax][]subject

// at returns the entry for a key. It is zero until the caller fills it in.
func (s *subjects) at(group wire.GroupID, number int) *subject {
	for len(s[group]) <= number {
		s[group] = append(s[group], subject{})
	}
	return &s[group][number]
}

// historyKey returns the key in the history for a register or a consumer.
func (c *client) historyKey(prefix string, number int) string {
	of := c.s.history.subjects.at(c.group, number)
	if of.key == "" {
		of.key = c.key + "." + prefix + strconv.Itoa(number)
	}
	return of.key
}

// anyStream chooses one of the streams that histories are about.
func (c *client) anyStream() subject {
	number := c.s.random.clients.IntN(c.s.plan.shape.keys + 1)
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

// scratch is memory that the workloads reuse for each request.
type scratch struct {
	// result holds the last decoded result.
	result protocol.Result
	// stream holds the last decoded stream.
	stream protocol.StreamDetails
	// builder encodes the batch of a send.
	builder batch.Builder
}

// decodeResult decodes a result, which is valid until the next call.
func (s *scratch) decodeResult(body []byte) (*protocol.Result, error) {
	s.result = protocol.Result{Rejections: s.result.Rejections[:0]}
	return &s.result, protocol.Decode(body, &s.result)
}
