package nodes

import (
	"math"
	"slices"

	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/wire"
)

// A broker tells a producer that its send was not accepted, although a copy of it later commits.
// The history shows that only if the producer sends again, and a poll then covers both offsets. The
// checks here follow each batch from the connection to the partition, and so fail at once.

// brokerFollowed counts the executed sends that these checks have followed.
const brokerFollowed = "send_followed"

// sentBatch is what has happened to one batch of messages that arrived on a connection.
type sentBatch struct {
	// began is the tick at which a broker first got it.
	began int
	// accepted counts its requests that no broker has refused, including those in flight.
	accepted int
	// appended has the op of each copy that a partition has executed.
	appended []groupOp
}

// revision is an op of the metadata that purges or deletes a partition.
type revision struct {
	// op is that op.
	op wire.Op
	// purges is the number of purges up to it, or deletion.
	purges uint64
	// acknowledgedAt is the tick at which a broker has acknowledged it, or never.
	acknowledgedAt int
}

// deletion, as the purges of a revision, is more than a partition can have executed.
const deletion = math.MaxUint64

// revisingOperations are the requests that make revisions.
var revisingOperations = []wire.Operation{
	protocol.OperationPurgeTopic, protocol.OperationPurgeStream, protocol.OperationDeleteTopic,
	protocol.OperationDeleteStream, protocol.OperationDeletePartitions,
}

// batchOf returns the messages in the body of a send, or nil if it is malformed.
func batchOf(body []byte) []byte {
	var send protocol.Send
	if protocol.Decode(body, &send) != nil {
		return nil
	}
	return send.Batch
}

// noteRequest runs when a broker gets a frame of a client. It returns nil unless that is a send.
func (c *checker) noteRequest(frame []byte) *sentBatch {
	body := frame[wire.HeaderBytes:]
	if operation := wire.OperationOf(frame); operation == protocol.OperationSendNumbered {
		body = body[protocol.NumberedSendPrefixBytes:]
	} else if operation != protocol.OperationSend {
		return nil
	}
	key := string(batchOf(body))
	if c.sends[key] == nil {
		c.sends[key] = &sentBatch{began: c.s.schedule.Now}
	}
	c.sends[key].accepted++
	return c.sends[key]
}

// noteResponse runs when the broker answers that frame. sent is the result of noteRequest.
func (c *checker) noteResponse(sent *sentBatch, frame []byte) {
	from, err := wire.DecodeFromNode(frame)
	if err != nil || from.Reply == nil {
		return
	}
	switch status := protocol.Status(from.Reply.Status); {
	case status == protocol.StatusNotCommitted:
	case status != protocol.StatusOK && sent != nil:
		sent.accepted--
		c.checkRefusedSend(sent)
	case status == protocol.StatusOK && slices.Contains(revisingOperations, from.Reply.Operation):
		for _, w := range c.groups {
			w.acknowledgeRevision(from.Reply.Op, c.s.schedule.Now)
		}
	}
}

func (w *groupRecord) acknowledgeRevision(op wire.Op, now int) {
	for i := range w.revisions {
		if r := &w.revisions[i]; r.op == op {
			r.acknowledgedAt = min(r.acknowledgedAt, now)
		}
	}
}

// noteAppend runs when a replica of a partition executes a send.
func (m *partitionMachine) noteAppend(p *wire.Prepare) {
	c := m.check
	if p.Header.Op <= c.groups[m.group].last() {
		return // Another replica was first.
	}
	sent := c.sends[string(batchOf(p.Body))]
	if sent == nil {
		return // Its client has no connection.
	}
	c.s.result.Brokers[brokerFollowed]++
	sent.appended = append(sent.appended, groupOp{m.group, p.Header.Op})
	c.checkRefusedSend(sent)
	c.checkSeesRevisions(m, p.Header.Op, sent)
}

// forgetAppends forgets the sends that a power loss has taken from a group, which are those above
// head.
func (c *checker) forgetAppends(group wire.GroupID, head wire.Op) {
	for _, sent := range c.sends { //nolint:maporder // The entries are independent.
		sent.appended = slices.DeleteFunc(sent.appended, func(at groupOp) bool {
			return at.group == group && at.op > head
		})
	}
}

// checkRefusedSend requires that a batch is appended at most once for each request that was not
// refused (R18).
func (c *checker) checkRefusedSend(sent *sentBatch) {
	if len(sent.appended) > sent.accepted {
		last := sent.appended[len(sent.appended)-1]
		c.s.fail(FailReply, "group %d: op %d has copy %d of a batch, but the brokers have refused all "+
			"but %d of its requests", last.group, last.op, len(sent.appended), sent.accepted)
	}
}

// checkSeesRevisions requires that a send follows each purge that was acknowledged before it began,
// and reaches no partition whose deletion was (R22).
func (c *checker) checkSeesRevisions(m *partitionMachine, op wire.Op, sent *sentBatch) {
	for _, r := range c.groups[m.group].revisions {
		if r.acknowledgedAt < sent.began && m.Generation() < r.purges {
			c.s.fail(FailExecution, "group %d: op %d appends a send of tick %d, and ignores the purge or "+
				"deletion in metadata op %d, which was acknowledged at tick %d", m.group, op, sent.began,
				r.op, r.acknowledgedAt)
		}
	}
}
