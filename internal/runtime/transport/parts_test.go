package transport_test

import (
	"context"
	"crypto/rand"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/runtime/exchange"
)

// splitting answers each request with the request itself, followed by a fixed body.
type splitting struct {
	inOrder
	body []byte
}

func (s splitting) Begin(_ context.Context, frame []byte, to exchange.Responder) func() {
	return func() { to.Reply(exchange.Reply{Frame: frame, Body: s.body}) }
}

func (s splitting) Fork(exchange.Session) exchange.Session { return s }

// The larger body exceeds the socket's buffers, so the vectored write takes only a part of it.
func TestAReplyInTwoPartsArrivesWhole(t *testing.T) {
	t.Parallel()
	for _, secure := range []bool{false, true} {
		for _, size := range []int{1000, 12 << 20} {
			session := splitting{inOrder{newEcho()}, make([]byte, size)}
			_, _ = rand.Read(session.body) // It never fails.
			server, conn := connectTo(t, session, secure)
			for range 2 {
				send(t, conn, request(0))
				expect(t, conn, request(0), session.body)
			}
			require.NoError(t, server.Shutdown(t.Context()))
			require.EqualValues(t, 2, server.Stats().Replies)
		}
	}
}
