package broker

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/runtime/exchange"
)

// begin begins a plain send, and returns its responder and the work that is left.
func (c *client) begin() (*waitingResponder, func()) {
	c.t.Helper()
	frame := wire.AppendClientRequest(nil, &wire.Request{
		Client: c.client, Session: c.session, Number: 1, Operation: protocol.OperationSend,
		Body: protocol.MustAppend(nil, sendOf(c.t, "begun", partitionNumber(0))),
	})
	to := newWaitingResponder()
	return to, c.Requests().Begin(c.t.Context(), frame, to)
}

func statusOfReply(t *testing.T, reply exchange.Reply) protocol.Status {
	t.Helper()
	from, err := wire.DecodeFromNode(reply.Frame)
	require.NoError(t, err)
	return protocol.Status(from.Reply.Status)
}

func TestTheEventLoopAloneRepeatsAndAnswersASend(t *testing.T) {
	t.Parallel()
	w, c := withTopic(t)
	w.loses = isReply
	to, rest := c.begin()
	require.Nil(t, rest)
	w.pass(20)
	require.Empty(t, to.signal)
	w.loses = nil
	w.pass(60)
	require.Nil(t, to.work)
	assert.Zero(t, statusOfReply(t, to.reply))
	assert.Equal(t, 2, w.processes[1].messages())
}

// Begin runs on the goroutine that reads the connection, where a wait would hold up other requests.
func TestBeginningASendNeverWaits(t *testing.T) {
	t.Parallel()
	w, known := withTopic(t)
	require.Zero(t, known.do(protocol.OperationPurgeTopic, topic))
	behind := w.processes[2].connect()
	behind.seen += 100
	for name, c := range map[string]*client{
		"new metadata": known, "a new connection": w.processes[0].connect(), "a lagging node": behind,
	} {
		before, sent := w.now, len(w.underWay)
		to, rest := c.begin()
		assert.NotNil(t, rest, name)
		assert.Empty(t, to.signal, name)
		assert.Equal(t, before, w.now, name)
		assert.Len(t, w.underWay, sent, name)
	}
}

// A route holds the user's permissions, so it must not outlive the login.
func TestAForkTakesOverRoutesOnlyFromTheSameLogin(t *testing.T) {
	t.Parallel()
	_, c := withTopic(t)
	original := c.Requests()
	spare := original.Fork(nil).(requests)
	_, err := spare.session.findRoute(t.Context(), *topic)
	require.NoError(t, err)
	assert.Len(t, original.Fork(spare).(requests).session.routes, 1)
	c.bind(c.client, c.session+1, 7)
	assert.Empty(t, original.Fork(spare).(requests).session.routes)
}
