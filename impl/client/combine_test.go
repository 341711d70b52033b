package client_test

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/client"
	"github.com/viewstamp/viewstamp/impl/client/clienttest"
	"github.com/viewstamp/viewstamp/impl/protocol"
)

func TestCombinedSendsOfGoroutinesHaveTrueOutcomes(t *testing.T) {
	t.Parallel()
	const callers, rounds = 100, 10
	cluster := start(t, 1)
	c := open(t, cluster, func(o *client.Options) { o.Timeout = time.Minute })
	shop(t, c)
	var outcomes [callers * rounds]client.Sent
	var running sync.WaitGroup
	for caller := range callers {
		running.Go(func() {
			for id := caller * rounds; id < (caller+1)*rounds; id++ {
				ctx, cancel := t.Context(), func() {}
				if id%17 == 0 {
					ctx, cancel = context.WithTimeout(ctx, time.Duration(id)*time.Microsecond)
				}
				if id%333 == 5 {
					cluster.Inject(clienttest.Fault{Code: protocol.CodeSend, Lose: true})
				}
				o := &outcomes[id]
				o.Offset, o.Err = c.Send(ctx, orders, messages(noTest{}, fmt.Sprint(id)), false)
				cancel()
			}
		})
	}
	running.Wait()

	polled, err := c.Poll(t.Context(), orders, protocol.Consumer{},
		client.PollFrom{Strategy: protocol.FromFirst}, 2*callers*rounds, false, client.Linearizable)
	require.NoError(t, err)
	offsets := map[string][]uint64{}
	for _, m := range polled.Messages {
		offsets[string(m.Payload)] = append(offsets[string(m.Payload)], m.Offset)
	}
	for id, o := range outcomes {
		stored := offsets[fmt.Sprint(id)]
		switch {
		case o.Err == nil:
			require.Equal(t, []uint64{o.Offset}, stored)
		case errors.Is(o.Err, client.ErrUnknown):
			require.LessOrEqual(t, len(stored), 1)
		default:
			require.Empty(t, stored, o.Err)
		}
	}
	require.NotEmpty(t, polled.Messages)
}
