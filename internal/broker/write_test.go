package broker

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/broker/partition"
	"github.com/viewstamp/viewstamp/internal/storage/datadir"
	"github.com/viewstamp/viewstamp/internal/storage/segment"
)

// Two of the three nodes forward the send. A poll verifies only the messages, so the test also
// scans the segments. That verifies the checksum which the partition has taken from the request.
func TestALargeSendReusesItsHashInTheSegment(t *testing.T) {
	t.Parallel()
	w, _ := withTopic(t)
	logged := map[wire.Op]wire.Operation{}
	var newest wire.PrepareHeader
	w.loses = func(_, _ wire.ReplicaID, m wire.Message) bool {
		if p, is := m.(*wire.Prepare); is && partition.Sends(p.Header.Operation) {
			logged[p.Header.Op], newest = p.Header.Operation, p.Header
			large := p.Header.Operation == partition.OperationSendHashed
			require.Equal(t, len(p.Body) > hashedSendBytes, large)
		}
		return false
	}
	for i, p := range w.processes {
		c := p.connect()
		require.Zero(t, c.send(strings.Repeat("large", 1000)))
		require.Zero(t, c.send("small"))
		w.pass(100)
		require.Equal(t, 3+2*i, c.count(protocol.CodePoll))
	}
	require.Len(t, logged, 6)
	for _, p := range w.processes {
		config := segment.DefaultConfig(datadir.Segments(newest.Group), newest.Group)
		intact, err := segment.NewestOp(p.disk, config)
		require.NoError(t, err)
		require.Equal(t, newest.Op, intact)
	}
}

func TestAClientCannotClaimThatItsSendIsHashed(t *testing.T) {
	t.Parallel()
	_, c := withTopic(t)
	_, err := c.Serve(t.Context(), wire.AppendClientRequest(nil, &wire.Request{
		Client: c.client, Session: c.session, Number: 9, Body: []byte("x"),
		Operation: partition.OperationSendHashed,
	}))
	require.ErrorIs(t, err, errEnded)
}
