package groups

import (
	"context"
	"time"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/runtime/replica"
)

// A Register, the request that opens a client's session, takes a whole op, so a primary accepts
// only a few at a time. Suppose that 4,000 clients log in at once. If each kept asking, the
// primary's event loop would spend its time on refusals, and its heartbeats would be late. So the
// Registers of a node wait for their turn, in order and outside that loop.

// registerWait is how long a Register waits for its turn. The wait must end before the client gives
// up, or the log would fill with Registers that no client waits for (R10).
const registerWait = 2 * time.Second

// newTurns returns a semaphore that admits as many Registers as a primary accepts, and no fewer
// than with the default limits. Receiving from the channel acquires it.
func newTurns(config *replica.Config) chan struct{} {
	pipeline := max(config.Limits.Pipeline, replica.DefaultLimits().Pipeline)
	turns := make(chan struct{}, pipeline+max(config.Limits.Registers, pipeline))
	for range cap(turns) {
		turns <- struct{}{}
	}
	return turns
}

// Register is [Group.Ask] for a Register. It refuses a Register that cannot acquire the semaphore
// within registerWait. Such a request never reaches the log. If the primary refuses the Register,
// it is sent again after pauses that double, up to about half of [RetryPause].
func (g *Group) Register(ctx context.Context, request *wire.Request) *wire.Reply {
	n := g.node
	select {
	case <-g.turns:
	default:
		if !n.clock.Wait(ctx, g.turns, registerWait) {
			return g.ReplyTo(request, replica.StatusNotAccepted)
		}
	}
	defer func() { g.turns <- struct{}{} }()
	for pause := n.config.Tick; ; pause *= 2 { // Other nodes' Registers may fill the primary.
		reply := g.Ask(ctx, request)
		if reply.Status != replica.StatusNotAccepted || 2*pause > RetryPause || !n.ReachesQuorum() {
			return reply
		}
		n.clock.Wait(ctx, nil, pause)
		if ctx.Err() != nil {
			return reply
		}
	}
}
