package node_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/wire"
)

// The tester looks for a message only after a rare stall, so no other test would show a mistake.
func TestTheTesterFindsAMessageByItsID(t *testing.T) {
	t.Parallel()
	p := started(t, 1)
	c, id := newTester(p.clients, rootPassword), wire.Uint128{Lo: 7}
	require.NoError(t, c.createTopic("s", 1, "persisted"))
	require.NoError(t, c.sendOnce("s", "same"))
	_, found, err := c.find("s", 0, id)
	require.NoError(t, err)
	require.False(t, found)

	_, err = c.sendWithID("s", 0, id, []string{"same", "same"})
	require.NoError(t, err)
	offset, found, err := c.find("s", 0, id)
	require.NoError(t, err)
	require.True(t, found)
	require.EqualValues(t, 1, offset)
}
