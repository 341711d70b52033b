package vsrtest

import (
	"cmp"
	"slices"

	"github.com/viewstamp/viewstamp/internal/judge/states"
	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// untilSilent is enough waves for any exchange of messages to end. A wave is the messages in
// flight, and the next wave is the answers to them.
const untilSilent = 12

// adversary plays a run as a series of views. Independent random steps rarely complete several view
// changes while the logs differ, because most of them repair the group or stall it. The adversary
// elects each primary within a minimal quorum, so that the replicas outside keep their old views
// and uncommitted ops, and it often stops an exchange of messages part of the way.
//
// It selects messages by their senders and receivers and by when they were sent, so it works
// whatever an implementation calls its messages.
type adversary struct {
	*chooser
	// quorum holds the replicas of the latest election.
	quorum []int
	// interference is the probability of a disturbance after a delivery.
	interference float64
	// starvation is the probability that the messages for a new request stay within a minority. Where
	// it is high, the primaries of many views compete for the same op numbers.
	starvation float64
	// reach holds the choices for how many waves of messages are delivered after a new request.
	reach []int
	// moves holds the actions that may happen between two elections. A likelier action is listed more
	// often.
	moves []func()
	// tried counts this run's deliveries of old messages, by situation.
	tried map[situation]int
}

// situation classifies the late delivery of an old message, by the message's kind and the
// receiver's state. Deliveries in the same situation are likely to test the same code.
type situation struct {
	kind, status string
	// view and op are -1, 0 or 1. They compare the sender's view and last op, when it sent the
	// message, with the receiver's view and last op now.
	view, op int
	// toPrimary is set if the receiver is the primary of its view, and uncommitted if its log has
	// uncommitted ops. duplicate is set if the message has been delivered before.
	toPrimary, uncommitted bool
	duplicate              bool
}

func newAdversary(x *chooser) *adversary {
	a := &adversary{chooser: x, quorum: x.all(), tried: map[situation]int{}}
	x.clientCount = min(pick(x, 2, 3, 4, 6, 8, clientsMax), x.clientLimit)
	a.interference = pick(x, 0, 0.03, 0.1, 0.2)
	a.starvation = pick(x, 0, 0.2, 0.2, 0.9)
	a.reach = pick(x, []int{0, 0, 1, 2, untilSilent}, []int{0, 0, 0, 2}, []int{0, 1, 2, 2, 2})
	a.moves = []func(){a.propose, a.propose, a.propose}
	optional := []func(){a.catchUp, a.deliverLate, func() { x.run(pick(x, 2, 6)) }}
	if x.schedule.Recovery != NoRestarts {
		optional = append(optional, a.restartAndResume, a.restartAndResume)
	}
	for _, move := range optional {
		a.moves = append(a.moves, slices.Repeat([]func(){move}, pick(x, 0, 1, 1, 2))...)
	}
	return a
}

func (a *adversary) attack(steps int) {
	for end := len(a.events) + steps; !a.over(); {
		before := len(a.events)
		for range pick(a.chooser, 0, 1, 1, 2, 2, 3, 5) {
			pick(a.chooser, a.moves...)()
			a.forget()
		}
		if len(a.events) >= end {
			return
		}
		if slices.ContainsFunc(a.all(), a.recovers) && a.chance(0.5) {
			a.heal()
		}
		a.elect(a.chooseQuorum(), a.chance(0.85))
		a.forget()
		if len(a.events) == before {
			a.tick()
		}
	}
}

// forget usually drops the messages that the last move has left in flight. deliverLate can still
// deliver them.
func (a *adversary) forget() {
	if a.chance(0.85) {
		a.loseAll()
	}
}

func (a *adversary) shuffled() []int { return a.random.Perm(len(a.nodes)) }

// with returns size replicas: the given replica and random others.
func (a *adversary) with(replica, size int) []int {
	others := slices.DeleteFunc(a.shuffled(), func(r int) bool { return r == replica })
	return append(others[:min(size-1, len(others))], replica)
}

// chooseQuorum picks the replicas for the next election. It tends to omit the current primary, and
// to prefer replicas with low commit numbers or old views.
func (a *adversary) chooseQuorum() []int {
	order := a.shuffled()
	primary := a.topView(order) % len(a.nodes)
	if a.chance(0.1) {
		return order
	}
	if a.chance(0.8) {
		order = append(slices.DeleteFunc(order, func(r int) bool { return r == primary }), primary)
	}
	switch a.random.IntN(4) {
	case 0:
		slices.SortStableFunc(order, func(r, s int) int {
			return a.states[r].Commit - a.states[s].Commit
		})
	case 1:
		slices.SortStableFunc(order, func(r, s int) int { return a.states[r].View - a.states[s].View })
	}
	return order[:len(a.nodes)/2+1]
}

// elect starts a view whose primary is in the quorum. If complete is false, it stops part of the
// way through the view change.
func (a *adversary) elect(quorum []int, complete bool) {
	a.quorum = quorum
	view := a.topView(quorum) + pick(a.chooser, 1, 1, 1, 2)
	for !slices.Contains(quorum, view%len(a.nodes)) {
		view++
	}
	started := func() bool {
		return slices.ContainsFunc(quorum, func(r int) bool {
			return a.leads(r) && a.states[r].View >= view
		})
	}
	// Each attempt fires the quorum's timers, and delivers the messages within the quorum. Later
	// attempts also tick the replicas, and give up if the highest view no longer rises.
	for attempt := 0; attempt <= len(a.nodes) && !started() && !a.over(); attempt++ {
		before := a.topView(quorum)
		for _, r := range quorum {
			// The first attempt stops firing timers once one replica has reached the view. That starts the
			// view change in most implementations, and the others stay in their old views for now.
			if attempt > 0 || a.topView(quorum) < view {
				a.timeOutUntil(r, view)
			}
		}
		if !complete {
			a.flow(quorum, a.random.IntN(3), nil)
			return
		}
		a.flow(quorum, untilSilent, started)
		if attempt > 0 && !started() {
			a.tickAll(quorum)
			a.flow(quorum, untilSilent, started)
			if a.topView(quorum) == before {
				return
			}
		}
	}
	// Deliver none, some or all of the messages that follow, so that backups may miss the new view.
	a.flow(quorum, pick(a.chooser, 0, 1, 2, 2, untilSilent), nil)
}

// timeOutUntil fires a replica's timer until the replica is in the given view, or a timeout no
// longer changes its view.
func (a *adversary) timeOutUntil(replica, view int) {
	for range len(a.nodes) + 1 {
		before := a.states[replica].View
		if before >= view {
			return
		}
		a.leave(replica)
		if a.states[replica].View == before {
			return
		}
	}
}

// propose gives requests to a primary, which may already have been deposed, and delivers only some
// of the resulting messages.
func (a *adversary) propose() {
	primary, among := a.topView(a.quorum)%len(a.nodes), a.quorum
	if !a.leads(primary) || a.chance(0.25) {
		primary = a.primary()
	}
	if !slices.Contains(among, primary) || a.chance(0.2) {
		among = a.with(primary, 1+a.random.IntN(len(a.nodes)))
	}
	if a.chance(a.starvation) {
		among = a.with(primary, max(len(a.nodes)/2, 1))
	}
	sent := len(a.packets)
	for range pick(a.chooser, 1, 1, 1, 1, 2, 2, 3, a.clientCount) {
		if x := a.idleClient(a.clientCount); x != nil && a.chance(0.85) {
			a.play(Step{Type: Request, Replica: primary, Client: x.name, Number: x.next()})
		} else {
			a.requestAt(primary)
		}
	}
	if len(a.packets) == sent || a.chance(0.1) { // The primary may collect a batch until a tick.
		a.play(Step{Type: Tick, Replica: primary})
	}
	a.flow(among, pick(a.chooser, a.reach...), nil)
	if a.chance(2 * a.interference) {
		a.disturb(primary)
	}
}

// catchUp lets a replica's heartbeat or retransmission reach some others.
func (a *adversary) catchUp() {
	from := pick(a.chooser, a.primary(), a.primary(), a.replica())
	a.play(Step{Type: Tick, Replica: from})
	among := a.with(from, pick(a.chooser, 2, 2, len(a.nodes)/2+1, len(a.nodes)))
	a.flow(among, pick(a.chooser, 1, 2, 3, 4, untilSilent), nil)
}

// restartAndResume restarts replicas, and lets them hear from some others.
func (a *adversary) restartAndResume() {
	r := pick(a.chooser, a.replica(), pick(a.chooser, a.quorum...))
	if a.schedule.Recovery == Durable && a.chance(0.3) {
		a.restart()
	} else {
		a.restartAt(r)
	}
	for range pick(a.chooser, 0, 0, 1, 3) { // Messages for its earlier incarnations.
		a.late(r)
	}
	among := a.with(r, pick(a.chooser, 2, len(a.nodes)/2+1, len(a.nodes), len(a.nodes)))
	a.flow(among, pick(a.chooser, 0, 1, 2, untilSilent), nil)
}

// deliverLate delivers an old message, and sometimes the answers to it.
func (a *adversary) deliverLate() {
	if p := a.late(a.replica()); p != nil && a.chance(0.6) {
		a.flow(pick(a.chooser, []int{p.from, p.To}, a.all()), pick(a.chooser, 1, 2, untilSilent), nil)
	}
}

// late delivers an earlier message to a replica, and returns that message, or nil if there is none.
// Most earlier messages are alike and harmless. So late groups them by situation, and takes one
// from the situation that this run has tried least.
func (a *adversary) late(to int) *packet {
	var order []situation
	alike := map[situation][]*packet{}
	// Half of the time, skip the messages of earlier views. They soon outnumber the others, and they
	// all test the same thing: the receiver's check of the view number.
	lowestView := pick(a.chooser, 0, a.states[to].View)
	for _, p := range a.packets {
		if p.To != to || p.from == to || p.step == 0 || a.events[p.step-1].State.View < lowestView {
			continue
		}
		s := a.situationOf(p)
		if alike[s] == nil {
			order = append(order, s)
		}
		alike[s] = append(alike[s], p)
	}
	if len(order) == 0 {
		return nil
	}
	a.random.Shuffle(len(order), func(i, j int) { order[i], order[j] = order[j], order[i] })
	rarest := slices.MinFunc(order, func(s, t situation) int { return a.tried[s] - a.tried[t] })
	a.tried[rarest]++
	packets := alike[rarest]
	chosen := pick(a.chooser, packets[len(packets)-1], pick(a.chooser, packets...))
	a.deliver(chosen, false)
	if a.chance(0.5) {
		a.deliverCompanions(chosen)
	}
	return chosen
}

// deliverCompanions lets a late message form a quorum. From each other sender, it delivers to the
// same receiver the message of the same kind that was sent closest in time to chosen.
func (a *adversary) deliverCompanions(chosen *packet) {
	distance := func(p *packet) int { return max(p.step-chosen.step, chosen.step-p.step) }
	closest := make([]*packet, len(a.nodes))
	for _, p := range a.packets {
		alike := p.To == chosen.To && p.Kind == chosen.Kind && p.from != chosen.from && p.from != p.To
		if alike && (closest[p.from] == nil || distance(p) < distance(closest[p.from])) {
			closest[p.from] = p
		}
	}
	for _, p := range closest {
		if p != nil {
			a.deliver(p, false)
		}
	}
}

func (a *adversary) situationOf(p *packet) situation {
	then, now := states.State(a.events[p.step-1].State), states.State(a.states[p.To])
	return situation{
		kind: p.Kind, status: now.Status,
		view: cmp.Compare(then.View, now.View), op: cmp.Compare(then.LastOp(), now.LastOp()),
		toPrimary: now.View%len(a.nodes) == p.To, uncommitted: now.Commit < now.LastOp(),
		duplicate: p.deliveries > 0,
	}
}

// disturb gives a replica an input that it does not expect in the middle of an exchange.
func (a *adversary) disturb(replica int) {
	switch n := a.random.IntN(10); {
	case n < 5:
		for range pick(a.chooser, 1, 1, 3) {
			a.late(replica)
		}
	case n < 7:
		a.requestAt(replica)
	case n < 9 && a.schedule.Recovery != NoRestarts:
		a.restartAt(replica)
	default:
		a.play(Step{Type: pick(a.chooser, Tick, Tick, Timeout), Replica: replica})
	}
}

// flow delivers messages among some replicas in waves (see untilSilent). The last wave may arrive
// only in part. done, if it is not nil, ends the flow early.
func (a *adversary) flow(among []int, waves int, done func() bool) {
	// left bounds the deliveries, in case the nodes never stop sending.
	left := 50 + 8*len(a.nodes)*len(a.nodes)
	for ; waves > 0; waves-- {
		wave := lists.Filter(a.inFlight, func(p *packet) bool {
			return slices.Contains(among, p.from) && slices.Contains(among, p.To)
		})
		if len(wave) == 0 {
			return
		}
		if a.chance(a.reordering / 2) {
			a.random.Shuffle(len(wave), func(i, j int) { wave[i], wave[j] = wave[j], wave[i] })
		}
		if waves == 1 && a.chance(0.3) {
			wave = wave[:1+a.random.IntN(len(wave))]
		}
		for _, p := range wave {
			if left == 0 || a.over() || done != nil && done() {
				return
			}
			left--
			a.deliver(p, a.chance(a.loss))
			if a.chance(a.interference) {
				a.disturb(p.To)
			}
		}
	}
}

func (a *adversary) calmly(move func()) {
	interference, reordering, loss := a.interference, a.reordering, a.loss
	a.interference, a.reordering, a.loss = 0, 0, 0
	move()
	a.interference, a.reordering, a.loss = interference, reordering, loss
}

// heal gives all replicas the chance to become normal in one view.
func (a *adversary) heal() {
	a.calmly(func() {
		for range 2 {
			a.tickAll(a.all())
			a.flow(a.all(), untilSilent, nil)
			if a.leads(a.topView(a.all()) % len(a.nodes)) {
				return
			}
			voters := slices.DeleteFunc(a.all(), a.recovers)
			if len(voters) == 0 { // All have restarted, so they must elect from their disks.
				voters = a.all()
			}
			a.elect(voters, true)
		}
	})
}

// grow commits requests, with few steps for each, until the run has committed the given number of
// ops in total. It gives up after four attempts, each of which first heals the group. The replicas
// outside one quorum may fall behind.
func (a *adversary) grow(ops int) {
	size := pick(a.chooser, len(a.nodes)/2+1, len(a.nodes))
	for attempt := 0; attempt < 4 && a.checker.Counts.Committed < ops && !a.over(); attempt++ {
		a.heal()
		primary := a.topView(a.all()) % len(a.nodes)
		among := a.with(primary, size)
		a.calmly(func() {
			for a.checker.Counts.Committed < ops && a.commit(primary, among) {
				a.loseAll()
			}
		})
		size = len(a.nodes)
	}
}

// commit sends a request, and reports whether it is answered within a few ticks. If a client still
// waits for a reply, that client repeats its request, so that all clients become free for the next
// attack. Otherwise the first client sends a new request. The latest requests of the other clients
// therefore end up far back in the log.
func (a *adversary) commit(primary int, among []int) bool {
	x := a.client(clientName(0))
	if i := slices.IndexFunc(a.clients, func(x *client) bool { return !x.answered }); i >= 0 {
		x = a.clients[i]
	}
	a.play(Step{Type: Request, Replica: primary, Client: x.name, Number: x.next()})
	a.flow(among, untilSilent, nil)
	for ticks := 0; ticks < 10 && !x.answered; ticks++ {
		a.tickAll(among)
		a.flow(among, untilSilent, nil)
	}
	return x.answered && !a.over()
}
