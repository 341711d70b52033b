package client_test

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/batch"
	"github.com/viewstamp/viewstamp/impl/client"
)

// filled returns a client of a new cluster whose partition has so many messages.
func filled(t *testing.T, messages int) *client.Client {
	t.Helper()
	_, c := withShop(t)
	for range messages {
		var b batch.Builder
		require.NoError(t, b.Append(batch.Message{Payload: fmt.Append(nil, "one of ", messages)}))
		_, err := c.Send(t.Context(), orders, b.Bytes(), false)
		require.NoError(t, err)
	}
	return c
}

func TestAConsumerNoticesThatItsPartitionWasRestored(t *testing.T) {
	t.Parallel()
	for name, messages := range map[string]int{"shorter": 3, "grown again": 12} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			consumer := filled(t, 10).NewConsumer(orders, client.ConsumerOptions{})
			got, err := consumer.Poll(t.Context())
			require.NoError(t, err)
			require.Len(t, got, 10)
			consumer.MoveTo(filled(t, messages))
			_, err = consumer.Poll(t.Context())
			require.ErrorIs(t, err, client.ErrAhead)
			got, err = consumer.Poll(t.Context())
			require.NoError(t, err)
			assert.Len(t, got, messages)
		})
	}
}

func TestAPositionBeyondTheEndIsReportedOnce(t *testing.T) {
	t.Parallel()
	consumer := filled(t, 3).NewConsumer(orders, client.ConsumerOptions{})
	consumer.Seek(3)
	_, err := consumer.Poll(t.Context())
	require.NoError(t, err)
	consumer.Seek(4)
	_, err = consumer.Poll(t.Context())
	require.ErrorContains(t, err, "it waits for offset 4, but the newest is 2")
	got, err := consumer.Poll(t.Context())
	require.NoError(t, err)
	assert.Empty(t, got)
}
