package membershipdrive

import (
	"fmt"
	"math/rand/v2"
	"slices"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/members"
	"github.com/viewstamp/viewstamp/internal/models/membership"
)

// setup selects a run.
type setup struct {
	plan string
	seed uint64
	// The negative controls set these.
	defects               vsr.Defects
	acknowledgesOverHoles bool
}

// group drives production cores through the changes of a plan, by a seeded random schedule.
type group struct {
	setup
	random      *rand.Rand
	policy      vsr.Policy
	suffix      int
	checkpoints bool
	// faultEvery is the mean number of scheduled events between two faults.
	faultEvery int

	voters  []membership.NodeSet // Of each epoch.
	list    *members.List        // The newest version, which each node gets at its own time.
	hosts   []*host
	network []vsr.Envelope
	boots   uint64
	// prepares has each prepare that a primary has made, and order lists them.
	prepares map[wire.PrepareID]*wire.Prepare
	order    []wire.PrepareID
	executed []wire.PrepareID
	reads    []wire.Op // The last executed op when each read arrived.
	replaced membership.NodeSet

	steps  *stepChecker
	counts map[string]int
}

// failure ends a run.
type failure string

func (g *group) failf(format string, args ...any) { panic(failure(fmt.Sprintf(format, args...))) }

func newGroup(s setup, counts map[string]int) *group {
	random := rand.New(rand.NewPCG(s.seed, 30)) //nolint:forbidigo // The seeded source of this run.
	g := &group{
		setup: s, random: random, counts: counts, voters: membership.Config{Plan: s.plan}.Listed(),
		policy: []vsr.Policy{vsr.PolicyPersisted, vsr.PolicyReplicated}[random.IntN(2)],
		suffix: []int{1, vsr.DefaultSuffix}[random.IntN(2)], checkpoints: random.IntN(2) == 0,
		faultEvery: 20 << random.IntN(3), prepares: map[wire.PrepareID]*wire.Prepare{},
	}
	g.list = &members.List{Epochs: []members.Epoch{{Voters: members.Nodes(g.voters[0])}}}
	var all membership.NodeSet
	for _, voters := range g.voters {
		all |= voters
	}
	for id := range wire.ReplicaID(all.Size()) {
		g.list.Members = append(g.list.Members, members.Member{Node: id})
		h := &host{id: id, list: g.list}
		h.format(!g.voters[0].Has(uint8(id)))
		g.hosts = append(g.hosts, h)
	}
	g.steps = newStepChecker(g)
	return g
}

// run injects faults for a while. The group must then reach the last epoch without further faults.
func run(s setup, counts map[string]int) (err error) {
	defer func() {
		if cause := recover(); cause != nil { // A core panics if its state contradicts itself.
			err = fmt.Errorf("plan %s, seed %d: %v", s.plan, s.seed, cause)
		}
	}()
	const eventsWithFaults, eventsMax = 2000, 60_000
	g := newGroup(s, counts)
	for _, h := range g.hosts {
		g.boot(h, !h.durable.wiped)
	}
	for range eventsWithFaults {
		g.event()
		// Most faults wait for the change, which takes only a few rounds of messages.
		if g.random.IntN(g.faultEvery) == 0 && (g.changing() || g.random.IntN(4) == 0) {
			g.fault()
		}
	}
	for _, h := range g.hosts {
		h.isolated = false
	}
	for i := 0; !g.settled(); i++ {
		if i == eventsMax {
			g.failf("the group does not settle in its last epoch\n%s", g)
		}
		g.event()
	}
	if !g.steps.stopped {
		counts["run compared to its end"]++
	}
	return nil
}

func (g *group) String() (text string) {
	for _, h := range g.hosts {
		if h.core != nil {
			text += fmt.Sprintf("node %d: %+v, epochs %v\n", h.id, h.core.Standing(), h.list.Epochs)
		}
	}
	return text
}

func (g *group) anyHost() *host { return g.hosts[g.random.IntN(len(g.hosts))] }

func (g *group) lastEpoch() members.EpochNumber { return members.EpochNumber(len(g.voters) - 1) }

// changing reports whether a change has been prepared, and the old epoch is not retired yet.
func (g *group) changing() bool {
	return slices.ContainsFunc(g.hosts, func(h *host) bool {
		return h.core != nil && !h.erased && (h.core.Ended() ||
			members.EpochOf(h.core.View()) > 0 && len(g.list.Epochs) > 1)
	})
}

func (g *group) settled() bool {
	var primary vsr.Standing
	for _, h := range g.hosts {
		if h.core != nil && h.core.Standing().Leads {
			primary = h.core.Standing()
		}
	}
	return g.list.Epochs[0].Number == g.lastEpoch() &&
		!slices.ContainsFunc(g.hosts, func(h *host) bool {
			return !h.erased && (h.core == nil || h.core.View() != primary.View || !h.core.Idle() ||
				h.core.Standing().Head != primary.Head)
		})
}

// event completes a job or delivers a message. Time passes mostly when few of either wait.
func (g *group) event() {
	var busy []*host
	for _, h := range g.hosts {
		if len(h.jobs) > 0 {
			busy = append(busy, h)
		}
	}
	switch i := g.random.IntN(len(g.network) + 2*len(busy) + 1); {
	case i < len(g.network):
		g.deliver(i)
	case i < len(g.network)+2*len(busy):
		g.finishJob(busy[(i-len(g.network))/2])
	default:
		g.tick()
	}
}

func (g *group) deliver(i int) {
	e := g.network[i]
	from, to := g.hosts[e.Message.From()], g.hosts[e.To]
	cut := from.isolated || to.isolated
	if cut && g.random.IntN(2) == 0 {
		return // It may still arrive.
	}
	g.network = slices.Delete(g.network, i, i+1)
	if !cut && to.core != nil && g.random.IntN(20) > 0 {
		g.step(to, vsr.Receive{Message: e.Message})
	}
}

func (g *group) tick() {
	for _, h := range g.hosts {
		switch {
		case h.erased:
		case h.core != nil:
			g.step(h, vsr.Tick{})
		case g.random.IntN(4) == 0:
			g.boot(h, false)
		}
	}
	if h := g.anyHost(); h.core != nil {
		g.operate(h)
	}
}

// operate does at one node what the clients and the operator do.
func (g *group) operate(h *host) {
	now := h.core.Standing()
	epoch, target := members.EpochOf(now.View), g.list.Target().Number
	switch {
	case target < g.lastEpoch() && g.random.IntN(4) == 0:
		added := members.Epoch{Number: target + 1, Voters: members.Nodes(g.voters[target+1])}
		g.list = &members.List{Members: g.list.Members, Epochs: slices.Concat(g.list.Epochs,
			[]members.Epoch{added})}
	case epoch == g.lastEpoch() && h.core.Settled() && len(g.list.Epochs) > 1 && g.random.IntN(4) == 0:
		g.retire()
	case h.list != g.list:
		h.list = g.list
		h.core.SetMembers(g.list)
	case !now.Leads:
	case epoch < h.list.Target().Number && g.random.IntN(2) == 0:
		g.proposeChange(h)
	default:
		g.reads = append(g.reads, wire.Op(len(g.executed)))
		g.step(h, vsr.ReadRequest{ID: uint64(len(g.reads) - 1), Level: vsr.ReadLinearizable})
		// The model's logs are short, and each change takes two ops.
		if int(now.Head)+h.core.Unprepared()+2*int(g.lastEpoch()-epoch) < membership.OpsMax-1 {
			g.step(h, vsr.Receive{Message: &wire.Request{
				Client: wire.ClientID{Lo: uint64(len(g.reads))}, Session: 1, Number: 1,
				Operation: wire.OperationRegister + 100,
			}})
		}
	}
}

func (g *group) proposeChange(primary *host) {
	target := primary.list.Target()
	for voter := range target.Voters.All {
		if !g.hosts[voter].followed {
			return
		}
	}
	if !primary.core.Ended() {
		named := target.ViewLedBy(target.Voters.At(g.random.Uint64()))
		g.step(primary, vsr.Receive{Message: &wire.Request{
			Operation: members.OperationChange, Number: wire.RequestNumber(named),
		}})
	}
}

// retire drops the earlier epochs from the list, and erases the nodes that only they needed.
func (g *group) retire() {
	g.steps.checkRetirement()
	next := &members.List{Epochs: []members.Epoch{g.list.Target()}}
	for _, h := range g.hosts {
		if next.Target().Voters.Has(h.id) {
			next.Members = append(next.Members, members.Member{Node: h.id})
		} else {
			h.core, h.jobs, h.erased = nil, nil, true
		}
	}
	g.list = next
}

func (g *group) fault() {
	h := g.anyHost()
	switch kind := g.random.IntN(8); {
	case h.core == nil:
	case kind < 3:
		h.isolated = !h.isolated && !slices.ContainsFunc(g.hosts, func(x *host) bool {
			return x.isolated && g.random.IntN(2) == 0
		})
	case kind < 4:
		g.step(h, vsr.LeaveView{})
	case kind < 6 && g.mayWipe(h):
		g.counts["lost disk"]++
		g.replaced |= 1 << h.id
		h.format(true)
		// R16 assumes that the messages of the lost incarnation are gone.
		g.network = slices.DeleteFunc(g.network, func(e vsr.Envelope) bool {
			return e.Message.From() == h.id
		})
		g.crash(h)
	default:
		g.counts["crash"]++
		if g.policy == vsr.PolicyReplicated {
			h.durable.untrusted, h.durable.recovering = true, true
		}
		g.crash(h)
	}
}

// mayWipe keeps to the limit of Membership!Wipe. It also spares the voters of a pair, which cannot
// change its view without both.
func (g *group) mayWipe(h *host) bool {
	return !h.durable.wiped && !slices.ContainsFunc(g.voters, func(voters membership.NodeSet) bool {
		lost := (voters & (g.replaced | 1<<h.id)).Size()
		return lost >= vsr.QuorumsOf(voters.Size()).Replication || lost > 0 && voters.Size() == 2
	})
}

// crash loses the writes that have not completed. The first of them may have reached the disk.
func (g *group) crash(h *host) {
	recovering := h.durable.recovering
	if len(h.jobs) > 0 && h.jobs[0].effect != nil && !h.issued.wiped && g.random.IntN(2) == 0 {
		h.jobs[0].effect(&h.durable)
	}
	if recovering {
		h.durable.untrusted, h.durable.recovering = true, true
	}
	h.core, h.jobs, h.issued = nil, nil, h.durable.clone()
	g.steps.crashed(h)
}
