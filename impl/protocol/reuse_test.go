package protocol_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/protocol"
)

// A node decodes each send into a value that still has the names of the last one.
func TestADecodedIdentifierReplacesThePreviousOne(t *testing.T) {
	t.Parallel()
	all := []protocol.Identifier{
		protocol.Named("a"), protocol.Named("ab"), protocol.ID(0), protocol.ID(7),
	}
	for _, previous := range all {
		for _, next := range all {
			want := protocol.TopicRef{Stream: next, Topic: previous}
			got := protocol.TopicRef{Stream: previous, Topic: next}
			require.NoError(t, protocol.Decode(protocol.MustAppend(nil, &want), &got))
			require.Equal(t, want, got)
		}
	}
}
