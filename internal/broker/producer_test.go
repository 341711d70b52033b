package broker

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/members"
)

// A program of an earlier release may rely on the order of the replies.
func TestAQueryForTheRosterOvertakesSendsOnlyIfItAsksTo(t *testing.T) {
	t.Parallel()
	_, c := withTopic(t)
	for body, overlaps := range map[string]bool{"": false, members.UnorderedRoster: true} {
		query := wire.AppendClientRequest(nil, &wire.Request{
			Client: c.client, Session: c.session, Number: 1, Operation: wire.OperationNonReplicated,
			Code: uint32(protocol.CodeClusterMetadata), Body: []byte(body),
		})
		require.Equal(t, overlaps, c.Overlaps(query))
		require.Zero(t, replyTo(t, c.Fork(), query).Status)
	}
}
