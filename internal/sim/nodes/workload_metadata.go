package nodes

import (
	"fmt"
	"strconv"

	"github.com/viewstamp/viewstamp/impl/protocol"
	lin "github.com/viewstamp/viewstamp/linearizability"
)

// metadataWorkload creates, deletes and looks up streams. Half of its writes are chores.
type metadataWorkload struct{}

// String returns the name.
func (metadataWorkload) String() string { return "metadata" }

func (metadataWorkload) begin(c *client) {
	if c.beginUpgrade() || c.beginGroupChange() || c.beginChore(metadataChores, 4) {
		return
	}
	chance, o := c.s.random.clients, &c.operation
	stream := c.anyStream()
	c.model, o.Key, o.Input.Value = lin.Metadata, stream.key, lin.Text(stream.name)
	if chance.IntN(3) > 0 {
		o.Kind, c.request.Operation = lin.Create, protocol.OperationCreateStream
		c.request.Body = stream.create
		return
	}
	o.Kind, c.request.Operation = lin.Delete, protocol.OperationDeleteStream
	c.request.Body = stream.refer
}

func (metadataWorkload) end(c *client, result []byte) string {
	o := &c.operation
	r, err := c.s.history.scratch.decodeResult(result)
	if err != nil {
		return err.Error()
	}
	if o.Kind == lin.Delete {
		o.Output.OK = len(r.Rejections) == 0
		return ""
	}
	if len(r.Rejections) > 0 {
		return "" // A stream of that name exists.
	}
	stream := &c.s.history.scratch.stream
	*stream = protocol.StreamDetails{}
	if err := protocol.Decode(r.Payload, stream); err != nil {
		return fmt.Sprintf("cannot decode the reply to a stream's creation: %v", err)
	}
	o.Output.Number = lin.Int(int64(stream.ID))
	c.knownNumber = int64(stream.ID)
	c.knownName = o.Input.Value.Text
	return c.s.history.checkStreamID(c.group, stream.ID, c.knownName, true)
}

// beginRead looks up a stream by its name, or asks for the name of the last one that the client
// created.
func (metadataWorkload) beginRead(c *client) uint32 {
	chance, o := c.s.random.clients, &c.operation
	c.model = lin.Metadata
	name, who := c.knownName, protocol.ID(uint32(max(c.knownNumber, 0)))
	if c.knownNumber < 0 || chance.IntN(2) == 0 {
		name = "stream-" + strconv.Itoa(chance.IntN(c.s.plan.shape.keys+1))
		o.Kind, o.Input.Value, who = lin.Lookup, lin.Text(name), protocol.Named(name)
	} else {
		o.Kind, o.Input.Number = lin.NameOf, lin.Int(c.knownNumber)
	}
	o.Key += "." + name
	c.request.Body = protocol.MustAppend(nil, &protocol.StreamRef{Stream: who})
	return uint32(protocol.CodeGetStream)
}

func (metadataWorkload) endRead(c *client, answer []byte) string {
	if len(answer) == 0 {
		return "" // The stream does not exist.
	}
	var stream protocol.StreamDetails
	if err := protocol.Decode(answer, &stream); err != nil {
		return fmt.Sprintf("cannot decode a stream in a reply: %v", err)
	}
	if c.operation.Kind == lin.NameOf {
		c.operation.Output.Value = lin.Text(stream.Name)
	} else {
		c.operation.Output.Number = lin.Int(int64(stream.ID))
	}
	return c.s.history.checkStreamID(c.group, stream.ID, stream.Name, false)
}
