package client_test

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/client"
	"github.com/viewstamp/viewstamp/impl/client/clienttest"
	"github.com/viewstamp/viewstamp/impl/protocol"
)

func TestCloseReturnsAFailureThatTheProgramHasNotRead(t *testing.T) {
	t.Parallel()
	_, opened := withShop(t)
	missing := orders
	missing.ID = 99
	for _, c := range []struct{ messages, unread int }{
		{1, 0}, {3, 0}, {3, 1}, {3, 2}, {3, -1}, {25_000, 24_999}, {25_000, -1},
	} {
		p := opened.NewProducer(missing, client.ProducerOptions{})
		var results []<-chan client.Sent
		for range c.messages {
			result, err := p.Send([]byte("job"))
			require.NoError(t, err)
			results = append(results, result)
		}
		for i, result := range results {
			if i != c.unread {
				require.Error(t, (<-result).Err)
			}
		}
		assert.Equal(t, c.unread >= 0, p.Close(t.Context()) != nil, "%+v", c)
	}
}

func TestCloseOfATopicProducerReturnsTheFailureOfOnePartition(t *testing.T) {
	t.Parallel()
	cluster, c := withShop(t)
	p := c.NewTopicProducer(orders.Stream, orders.Topic, client.ProducerOptions{})
	cluster.Inject(clienttest.Fault{Code: protocol.CodeSend, Status: protocol.StatusUnauthorized})
	_, err := p.Send([]byte("job"))
	require.NoError(t, err)
	require.ErrorIs(t, p.Close(t.Context()), client.StatusError(protocol.StatusUnauthorized))
}
