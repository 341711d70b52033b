package coredrive

import (
	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/members"
	"github.com/viewstamp/viewstamp/internal/runtime/replica"
	"github.com/viewstamp/viewstamp/internal/runtime/statemachine"
	"github.com/viewstamp/viewstamp/internal/storage"
	"github.com/viewstamp/viewstamp/internal/storage/memdisk"
	"github.com/viewstamp/viewstamp/model/core"
	"github.com/viewstamp/viewstamp/traces"
)

// This file has the inputs that make a host take each action of Core. Suppose that the next step is
// the Merge of r1 with the votes of r1 and r2. Then r1 gets the DoViewChange of r2, and ticks. A
// cause also offers the inputs that a correct host ignores, such as the acknowledgements of other
// views, because a defect may act on them.

// ask gives the inputs that cause a step, and reports whether a host has taken it. The hosts may
// take other steps on the way.
func (c *cluster) ask(s *Step) (taken bool) {
	if c.failure != "" {
		return false
	}
	defer c.catch()
	c.goal, c.reached = s.Choice, false
	c.now++
	isOwed := c.owes(s.Choice)
	switch n := c.nodes[s.Replica]; {
	case s.Kind == core.Restart:
		n.restart(&s.Crash)
	case s.Kind == core.LoseBody && (n.host == nil || n.checksums[s.Op] == (wire.Checksum{})):
		n.miss("has no record of op " + s.Op.String())
	case n.host != nil:
		n.cause(s.Choice)
		if s.Kind == core.Adopt || s.Kind == core.AdoptMerged || s.Kind == core.Install {
			n.bootCopy() // Headers without bodies are soon repaired, so few boots would find them.
		}
	}
	taken, c.goal, c.reached = c.reached, Choice{}, false
	if isOwed && !taken {
		c.fail("r%d does not fetch the body of op %s, although its primary has it (R8)", s.Replica, s.Op)
	}
	return taken
}

// owes reports whether the hosts must take a step: a backup fetches the first body that it lacks,
// if its primary has that body (R8). Core states no liveness, so this is a rule of the driver.
func (c *cluster) owes(s Choice) bool {
	if s.Kind != core.BeginFill || c.run.Checkpoints {
		return false
	}
	r := c.nodes[s.Replica].model()
	p := c.primaryOf(r.View).model()
	isAtRest := func(r *core.Replica) bool {
		return r.Status == core.Normal && r.Pending.Kind == 0 && r.Tip == r.Log && r.Faults == 0 &&
			len(r.Filling) == 0
	}
	if r == p || r.View != p.View || !isAtRest(r) || !isAtRest(p) || r.Base > r.CommitMin {
		return false
	}
	lacking := r.Stored.Lacking(r.Log, r.CommitMin)
	if len(lacking) == 0 {
		return false
	}
	first := r.Log.Prefix(lacking[0])
	return s.Op == Name{first.Op, first.View} && p.Stored.Has(first)
}

// cause has the actions of the normal case and of repair.
func (n *node) cause(s Choice) {
	switch s.Kind { //nolint:exhaustive // The other two functions have the rest.
	case core.Request:
		n.request(s.View)
	case core.BeginAppend, core.Acknowledge:
		n.receive(preparesNamed(s.Op))
	case core.Commit:
		n.receive(commands(wire.CommandPrepareOK))
	case core.LearnCommit:
		n.learnCommit()
	case core.BeginFill, core.RepairHeaders, core.StartTransfer, core.BeginInstall,
		core.BeginAdoptMerged:
		n.repair(s)
	case core.AbandonTransfer: // It gives up after it has asked each peer twice.
		for range 2 * (len(n.nodes) + 1) {
			n.tick(commands(wire.CommandRequestCheckpoint))
		}
	case core.TakeCheckpoint:
		n.host.Cover()
		n.flush()
	case core.ReceiveRead:
		n.host.Read(vsr.ReadLinearizable, func(vsr.Refusal) {})
	case core.ConfirmReads:
		n.receive(commands(wire.CommandConfirmView))
	case core.AnswerRead:
		n.receive(commands(wire.CommandConfirmViewOK))
	default:
		n.causeViewChange(s)
	}
}

// causeViewChange has the actions that change a view or an epoch.
func (n *node) causeViewChange(s Choice) {
	view := max(n.model().View, s.View)
	switch s.Kind { //nolint:exhaustive // The other two functions have the rest.
	case core.BeginViewChange:
		n.leave(s.View)
	case core.SendVote, core.Abstain, core.BeginSeal, core.ConfirmSeal, core.Seal:
		n.seal(view)
	case core.Merge:
		for _, voter := range s.Votes.Members() {
			n.nodes[voter].sync() // A vote is sent only after that sync.
		}
		n.receive(func(p *packet) bool {
			return inView(view, wire.CommandDoViewChange)(p) && s.Votes.Has(p.from)
		})
		n.tick(nothing)
	case core.BeginLead:
		n.tick(nothing)
	case core.BeginAdopt:
		n.adopt(s)
	case core.BeginEpoch:
		n.receive(inView(n.state.First(s.View), wire.CommandStartView))
		n.tick(nothing)
	default:
		n.causeRecovery(s)
	}
}

// causeRecovery has the faults, and the way back into a view. Each other action ends a write.
func (n *node) causeRecovery(s Choice) {
	switch s.Kind { //nolint:exhaustive // The other two functions have the rest.
	case core.ReceiveProbe:
		from, probes := len(n.network), commands(wire.CommandRequestStartView)
		n.nodes[s.Peer].tick(probes)
		n.exchange(from, func(p *packet) bool { return p.to == n.id && probes(p) }, nil)
	case core.ConfirmToWiped:
		peer, asks := n.nodes[s.Peer], commands(wire.CommandConfirmView)
		peer.receive(commands(wire.CommandStartView))
		peer.tick(asks)
		n.receive(func(p *packet) bool { return p.from == s.Peer && asks(p) })
	case core.LoseBody:
		n.loseBody(s.Op)
	case core.Wipe:
		n.discard()
		n.format()
		n.strike(traces.FaultDisk, nil)
	case core.DropAppends, core.RefuseFill:
		n.runOutOfSpace()
	default:
		n.flush()
	}
}

func preparesNamed(name Name) filter {
	return func(p *packet) bool {
		m, is := p.Message.(*wire.Prepare)
		return is && nameOf(&m.Header) == name
	}
}

// request sends a client's write, or the change of voters that begins in a view.
func (n *node) request(change core.View) {
	if change != 0 {
		n.host.Request(&wire.Request{
			Operation: members.OperationChange, Number: wire.RequestNumber(change),
		})
		return
	}
	n.host.Request(&wire.Request{
		Client: wire.ClientID{Lo: n.now}, Session: 1, Number: 1,
		Operation: statemachine.RegisterWrite, Body: statemachine.RegisterBody(1, n.now),
	})
}

func (n *node) learnCommit() {
	if primary := n.primaryOf(n.model().View); primary.awake() {
		primary.host.Announce()
	}
	n.receive(commands(wire.CommandCommit))
}

// repair lets a host ask its peers for what it lacks.
func (n *node) repair(s Choice) {
	asks := commands(wire.CommandRequestPrepares, wire.CommandRequestCheckpoint)
	wanted := func(p *packet) bool {
		if m, is := p.Message.(*wire.RepairPrepare); is {
			isWanted := s.Kind == core.BeginFill && nameOf(&m.Prepare.Header) == s.Op
			return p.to == n.id && (isWanted || s.Kind == core.RepairHeaders)
		}
		isOffer := p.Command() == wire.CommandCheckpointChunk && s.Kind != core.BeginFill
		return p.from == n.id && asks(p) || p.to == n.id && isOffer
	}
	serve := (*node).sync // A peer may have to read its WAL.
	if s.Kind == core.BeginInstall {
		// The host has asked already. At its next tick it could find the checkpoint unnecessary.
		serve = (*node).flush
		n.exchange(0, wanted, serve)
	}
	for range n.nodes { // Each attempt asks another peer.
		from := len(n.network)
		n.tick(asks)
		n.exchange(from, wanted, serve)
	}
	if s.Kind == core.BeginFill && !n.owes(s) {
		n.receive(preparesNamed(s.Op)) // A late prepare supplies the body too.
	}
}

// leave lets a host hear that others have left for a view, or else time out.
func (n *node) leave(view core.View) {
	from := len(n.network)
	if n.model().View+1 == view {
		n.host.LeaveView()
	}
	n.receive(inView(view, wire.CommandStartViewChange))
	if epoch := n.state.First(view); epoch > n.model().View { // It must ask for that epoch's log.
		n.receive(func(p *packet) bool {
			return p.Command() == wire.CommandStartViewChange && p.InView() >= wire.View(epoch)
		})
		n.exchange(from, func(p *packet) bool {
			return p.from == n.id && p.Command() == wire.CommandRequestStartView ||
				p.to == n.id && p.Command() == wire.CommandStartView
		}, nil)
	}
}

// seal lets the replicas in a view exchange their announcements.
func (n *node) seal(view core.View) {
	announces := inView(view, wire.CommandStartViewChange)
	staysInView := func(p *packet) bool {
		return announces(p) && (p.to == n.id || n.nodes[p.to].model().View == view)
	}
	n.exchange(0, staysInView, nil)
	n.receive(announces)
	n.exchange(0, staysInView, nil)
	n.tick(nothing)
}

// adopt offers a host those logs of a view that end with the step's op.
func (n *node) adopt(s Choice) {
	primary := n.primaryOf(s.View)
	offer := func() {
		primary.sync()
		n.receive(func(p *packet) bool {
			m, is := p.Message.(*wire.StartView)
			return is && m.View == wire.View(s.View) && headOf(m) == n.checksums[s.Op] ||
				p.Command() == wire.CommandConfirmViewOK && n.model().Wiped
		})
	}
	if offer(); n.over() || !primary.awake() {
		return
	}
	from := len(n.network)
	primary.host.Announce()
	n.tick(commands(wire.CommandRequestStartView))
	n.exchange(from, func(p *packet) bool {
		return p.to == n.id && p.Command() == wire.CommandCommit ||
			p.from == n.id && p.to == primary.id && p.Command() == wire.CommandRequestStartView
	}, nil)
	offer()
}

func headOf(m *wire.StartView) wire.Checksum {
	if len(m.Headers) == 0 {
		return m.Base.Checksum
	}
	return m.Headers[len(m.Headers)-1].Checksum
}

// loseBody corrupts a stored body. The host finds that out when a peer asks for the body.
func (n *node) loseBody(name Name) {
	n.strike(traces.FaultLog, n.corruptPrepare(n.batches(), Corruption{name, PartBody}))
	n.host.DropBodies()
	n.deliver(&packet{to: n.id, Message: &wire.RequestPrepares{
		Cluster: clusterID, Group: group, View: wire.View(n.model().View),
		Replica: wire.ReplicaID((n.id + 1) % len(n.nodes)), FromOp: wire.Op(name.Op),
		ToOp: wire.Op(name.Op), Wanted: []wire.Checksum{n.checksums[name]},
	}})
	n.flush()
}

// runOutOfSpace lets the WAL's next append find the disk full. The disk has space again afterwards.
func (n *node) runOutOfSpace() {
	n.disk.Inject(func(o memdisk.Operation) *memdisk.Fault {
		if o.Kind != memdisk.OperationWrite {
			return nil
		}
		return &memdisk.Fault{Err: storage.ErrFull}
	})
	n.work(replica.WALQueue)
	n.disk.Inject(nil)
	n.repeat(n.complete)
	n.tick(nothing)
}
