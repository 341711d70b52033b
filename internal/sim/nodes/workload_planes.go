package nodes

import (
	"errors"

	library "github.com/viewstamp/viewstamp/impl/client"
	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/broker/credentials"
	"github.com/viewstamp/viewstamp/internal/judge/plain"
	"github.com/viewstamp/viewstamp/internal/judge/planecheck"
	"github.com/viewstamp/viewstamp/internal/sim/crossplane"
	"github.com/viewstamp/viewstamp/internal/sim/virtual"
)

// Actors are further clients with connections. They change one topic and use its partition back to
// back (package crossplane), and their history must be linearizable across both planes (R22).

const (
	// workloadPlanes is the [Options].Workload that gives every run actors.
	workloadPlanes = "planes"
	// guestToken is the access token of a user with few permissions.
	guestToken = "a token of the guest"
	// guestID is that user's id.
	guestID uint32 = 1
)

// drawFocus makes one storm in 12 for its actors, unless the options ask for something else.
func (p *plan) drawFocus(o *Options, random random) {
	p.onPlanes = random.Chance(1, 12) && o.leavesAllOpen() && p.profile == SeasonStorm ||
		o.Workload == workloadPlanes
}

// drawActors adds actors to the storms that may create further groups. A run that focuses on actors
// is fast and has time between its faults, so that they finish many scripts.
func (p *plan) drawActors(random random, o *Options) {
	if p.onPlanes {
		p.space.creation, p.space.idleAt, p.space.cutOff, p.space.stagger = 0, 0, false, 0
		if !o.Calm && len(o.Only) == 0 {
			p.speedUp(random, 2)
		}
		p.shape.thinkTicks = max(p.shape.thinkTicks, p.shape.clients) // Slow the others down.
	} else if o.Calm || p.modelled || p.profile != SeasonStorm || !p.hasMetadata() ||
		p.space.creation > 0 || p.space.idleAt > 0 || !p.space.churn && random.Chance(1, 3) {
		return
	}
	p.clients.actors = random.Pick(2, 3, 4, 6)
	p.shape.capacity += 2 * p.clients.actors
	p.space.records, p.shape.logFiles = 0, max(p.shape.logFiles, 16) // For further groups.
}

// seedActors creates the stream, the user and the token that the actors need.
func seedActors(execute func(user uint32, operation wire.Operation, body []byte)) {
	execute(rootUser, protocol.OperationCreateStream,
		protocol.MustAppend(nil, &protocol.CreateStream{Name: crossplane.Stream}))
	execute(rootUser, protocol.OperationCreateUser, protocol.MustAppend(nil, &protocol.CreateUser{
		Name: crossplane.Guest, Password: choreHash, Status: protocol.UserActive,
	}))
	execute(guestID, protocol.OperationCreateToken, tokenBody(guestToken))
}

// tokenBody is the logged body that creates an access token.
func tokenBody(token string) []byte {
	digest := credentials.DigestOf(token)
	return append(protocol.MustAppend(nil, &protocol.CreateToken{Name: "login"}), digest[:]...)
}

// newActor returns one of the actors; every third is a guest.
func newActor(s *simulation, number int) *client {
	c := &client{
		s: s, index: len(s.clients), group: metadataGroup, target: number % s.plan.shape.replicas,
		actor: &crossplane.Actor{History: &s.history.planes, ID: number, Guest: number%3 == 2},
	}
	secret := rootToken
	if c.actor.Guest {
		secret = guestToken
	}
	c.connected = c.newConnected(secret)
	return c
}

// nextAction returns the next request of an actor.
func (c *client) nextAction() library.Request {
	c.busy, c.begunHealed = true, c.s.healed
	if c.unnumbered() && !c.actor.Guest && c.s.random.clients.Chance(1, 2) {
		return c.memberStep()
	}
	return c.actor.Next(c.s.random.clients.IntN)
}

// finishAction records the outcome of an actor's request. The next request follows at the next
// tick.
func (c *client) finishAction(o *library.Outcome) {
	if c.member.pending != 0 {
		c.member.finish(o)
		c.endRequest()
		c.sendAt = c.s.schedule.Now + 1
		return
	}
	kind, err := c.actor.Done(o)
	switch {
	case err != nil:
		c.s.fail(FailReply, "client %d: %v", c.index, err)
	case o.Verdict == library.Unknown:
		c.endRequest()
	default:
		if kind != "" {
			c.s.result.Chores[planesPrefix+string(kind)]++
		}
		c.recordAnswer()
	}
	c.sendAt = c.s.schedule.Now + 1
}

// planesPrefix marks the operations of actors among those that the coverage counts.
const planesPrefix = "planes_"

// planesStepsMax bounds the search of the actors' history. That history cannot be divided by key,
// and one in 2,000 needs more steps than a key may take.
const planesStepsMax = 20 * virtual.HistorySteps

// checkActors is [history.check] for the actors.
func (h *history) checkActors() virtual.Judgement {
	operations := h.planes.Operations()
	if len(operations) == 0 {
		return virtual.Judgement{}
	}
	switch err := planecheck.Check(operations, planesStepsMax); {
	case errors.Is(err, planecheck.ErrUndecided):
		return virtual.Judgement{Undecided: err.Error(), Counts: plain.Counts{Objects: 1}}
	case err != nil:
		return virtual.Judgement{Violation: err.Error()}
	}
	return virtual.Judgement{Counts: plain.Counts{Objects: 1, Replayed: 1, Searched: 1}}
}
