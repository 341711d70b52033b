package node_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/protocol"
)

// An acknowledged purge has happened, whichever node is asked next.
func TestProcessPurgeIsOrderedWithSendsAndPolls(t *testing.T) {
	t.Parallel()
	p := newProcesses(t, 3)
	p.startAll()
	var at []*tester
	for i := range 3 {
		at = append(at, newTester(p.clients[i:i+1], rootPassword))
	}
	require.NoError(t, at[0].createTopic("s", 1, "persisted"))
	purge := func(t *testing.T, c *tester) {
		t.Helper()
		_, err := c.do(protocol.CodePurgeTopic,
			&protocol.TopicRef{Stream: protocol.Named("s"), Topic: protocol.Named(topicName)})
		require.NoError(t, err)
	}
	const rounds = 18
	t.Run("a message sent after it is kept", func(t *testing.T) {
		for round := range rounds {
			purge(t, at[round%3])
			message := fmt.Sprint("kept-", round)
			_, err := at[round/3%3].send("s", 0, message)
			require.NoError(t, err)
			pause(10 * time.Millisecond) // A late purge would have run by now.
			messages, err := at[0].pollStrictly("s", 0, 100)
			require.NoError(t, err)
			require.Equal(t, []string{message}, messages)
		}
	})
	t.Run("no message sent before it is returned", func(t *testing.T) {
		for round := range rounds {
			_, err := at[0].send("s", 0, "purged")
			require.NoError(t, err)
			purge(t, at[round%3])
			messages, err := at[round/3%3].pollStrictly("s", 0, 100)
			require.NoError(t, err)
			require.Empty(t, messages)
		}
	})
}
