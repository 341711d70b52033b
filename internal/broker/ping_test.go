package broker

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/members"
	"github.com/viewstamp/viewstamp/internal/runtime/exchange"
)

func (w *world) ping(node int, body string) protocol.Status {
	request := wire.AppendClientRequest(nil, &wire.Request{
		Client: wire.ClientID{Lo: 1}, Operation: wire.OperationNonReplicated,
		Code: uint32(protocol.CodePing), Body: []byte(body),
	})
	return protocol.Status(replyTo(w.t, w.processes[node].Open("test"), request).Status)
}

// A goroutine for the answer would get its turn behind those of thousands of other requests.
func TestAHealthPingIsAnsweredAsItBegins(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 1)
	frame := wire.AppendClientRequest(nil, &wire.Request{
		Client: wire.ClientID{Lo: 1}, Operation: wire.OperationNonReplicated,
		Code: uint32(protocol.CodePing), Body: []byte(members.HealthPing),
	})
	anonymous, to := w.processes[0].Open("test").Requests(), newWaitingResponder()
	require.Equal(t, exchange.Overlapping, anonymous.Order(frame))
	require.Nil(t, anonymous.Fork(nil).Begin(t.Context(), frame, to))
	assert.Zero(t, statusOfReply(t, to.reply))
}

func TestANodeWithFailingLinksRefusesOnlyAPingForItsHealth(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 3, func(w *world) { w.scheduled = true })
	w.pass(calmTicks)
	w.enableLevel2()
	w.pass(calmTicks)
	assert.Zero(t, w.ping(2, members.HealthPing))

	w.loses = func(from, to wire.ReplicaID, _ wire.Message) bool { return from == 2 || to == 2 }
	for _, ticks := range []int{50, 200} {
		w.pass(ticks)
		assert.Equal(t, ticks == 50, w.processes[2].runtime.ReachesQuorum())
		assert.Equal(t, protocol.StatusNotAccepted, w.ping(2, members.HealthPing))
		assert.Zero(t, w.ping(2, ""))
		assert.Zero(t, w.ping(0, members.HealthPing))
	}
}
