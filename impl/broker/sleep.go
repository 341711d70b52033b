package broker

import (
	"slices"

	"github.com/viewstamp/viewstamp/impl/internal/detector"
	"github.com/viewstamp/viewstamp/impl/statemachine/metadata"
	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
)

// Ticks and heartbeats for each of thousands of idle partitions would keep a node busy. The
// replicas of an idle partition therefore sleep (R24; spec/Idle.tla):
//
//	backup   reports its commit number whenever its state has not changed for one heartbeat period
//	primary  grants sleep if it is idle at that number, and sleeps once each backup has a grant
//	backup   sleeps on the grant
//
// Any input wakes a replica. So does a change in the node's failure detector or WAL that ends its
// condition for sleep. A replica that is awake follows the ordinary protocol.

// Schedule selects the groups of one shard that need a tick. Use it in the shard's event loop only.
// The zero value has no groups.
type Schedule struct {
	groups, awake []*Group
	// alarms are primaries with messages that will expire, in the order of their next looks.
	alarms []*Group
	// astray are primaries that belong on another node. One is moved in each tick.
	astray []*Group
	ticks  uint64
	// stale reports that a group has been removed. seen is what the last pass over all groups saw.
	stale bool
	seen  conditions
}

// conditions are the node-wide inputs of a schedule.
type conditions struct {
	up, candidates      detector.Nodes
	demands, rebalances uint64
}

// sleep is a group's part in its schedule.
type sleep struct {
	schedule *Schedule
	asleep   bool
	// at is the replica's state, which has not changed for quiet ticks. peers has one bit for each
	// replica with which it has exchanged a grant in that state.
	at    vsr.Standing
	quiet int
	peers uint32
	// alarm is the schedule's tick of the next look at expiry, or 0.
	alarm uint64
}

// Add includes a group that the shard has adopted, until the broker removes that group.
func (s *Schedule) Add(g *Group) {
	g.sleep.schedule = s
	s.groups, s.awake = append(s.groups, g), append(s.awake, g)
}

// Due lets one tick pass. Call [Group.Tick] on each group of the result, and do not keep it.
func (s *Schedule) Due() []*Group {
	if s.ticks++; len(s.groups) > 0 {
		s.review(s.groups[0].broker)
	}
	for len(s.alarms) > 0 && s.alarms[0].sleep.alarm <= s.ticks {
		g := s.alarms[0]
		s.alarms, g.sleep.alarm, g.keeping.soon = s.alarms[1:], 0, true
		g.wake()
	}
	if len(s.astray) > 0 {
		s.astray[0].goHome()
		s.astray = s.astray[1:]
	}
	s.awake = slices.DeleteFunc(s.awake, func(g *Group) bool { return g.host == nil || g.doze() })
	return s.awake
}

// review passes over all groups if the conditions have changed.
func (s *Schedule) review(b *Broker) {
	candidates, _ := b.candidates()
	now := conditions{b.peers.Verdict().Up, candidates, b.storage.Demands(), b.peers.rebalances.Load()}
	if now == s.seen && !s.stale {
		return
	}
	s.groups = slices.DeleteFunc(s.groups, func(g *Group) bool { return g.host == nil })
	rebalance := now.rebalances != s.seen.rebalances && len(s.astray) == 0
	s.seen, s.stale = now, false
	for _, g := range s.groups {
		if g.sleep.asleep && !g.maySleep() {
			g.wake()
		}
		if rebalance && g.sleep.at.Leads && g.home() != b.config.Replica {
			s.astray = append(s.astray, g)
		}
	}
}

// wake makes the group get ticks again. A backup needs a new grant afterwards.
func (g *Group) wake() {
	if s := &g.sleep; s.asleep && g.host != nil {
		s.asleep, s.schedule.awake = false, append(s.schedule.awake, g)
		if !s.at.Leads {
			s.peers = 0
		}
	}
}

// doze puts the group to sleep if it may, and reports whether it did.
func (g *Group) doze() bool {
	s, k := &g.sleep, &g.keeping
	if !g.maySleep() {
		return false
	}
	if s.at.Leads && k.machine != nil {
		if operation, _ := k.due(g.broker); operation != 0 {
			return false
		}
		if s.alarm == 0 && expiryOf(k.as.Options) != 0 && k.figures.messages.Load() > 0 {
			s.alarm, s.schedule.alarms = s.schedule.ticks+k.every, append(s.schedule.alarms, g)
		}
	}
	s.asleep = true
	g.host.Sleep(g.wake)
	return true
}

// maySleep is the condition for sleep. Spec PrimarySleep and BackupSleep.
func (g *Group) maySleep() bool {
	now, b := g.observe(), g.broker
	awaited := uint32(1) << now.Primary
	if now.Leads {
		awaited ^= uint32(b.peers.Verdict().Up)
	}
	candidates, _ := b.candidates()
	return g.id != metadata.MetadataGroup && awaited&^g.sleep.peers == 0 && g.sleep.quiet > 0 &&
		candidates&(1<<now.Primary) != 0 && now.View >= g.course.goal && len(g.waiting) == 0 &&
		(g.keeping.machine == nil || !g.keeping.soon) && g.host.Idle()
}

// observe returns the replica's state. A change of that state ends all grants.
func (g *Group) observe() vsr.Standing {
	if now := g.host.Standing(); now != g.sleep.at {
		g.sleep.at, g.sleep.quiet, g.sleep.peers = now, 0, 0
	}
	return g.sleep.at
}

// report lets a backup ask whether it may sleep. The grant also serves it as a heartbeat.
func (g *Group) report() {
	now := g.observe()
	if g.sleep.quiet++; g.sleep.quiet%g.timers.CommitTicks == 0 && g.id != metadata.MetadataGroup &&
		now.Status == vsr.StatusNormal && !now.Leads && !g.host.Progress().Halted {
		g.sendIdle(now.Primary)
	}
}

func (g *Group) sendIdle(to wire.ReplicaID) {
	g.send(to, &wire.Commit{
		Cluster: g.broker.cluster, Group: g.id, View: g.sleep.at.View, Commit: g.sleep.at.CommitMin,
		Replica: g.broker.config.Replica, Kind: wire.CommitIdle,
	})
}

// hear sees each message of another replica before the host, and reports whether it has handled it.
// Spec Grant.
func (g *Group) hear(m wire.Message) bool {
	g.sleep.peers &^= 1 << m.From() // The sender is awake, and will report again.
	g.noteCourse(m)
	c, is := m.(*wire.Commit)
	if !is || c.Kind != wire.CommitIdle {
		return false
	}
	if uint64(c.Replica) == uint64(c.View)%uint64(len(g.broker.config.Addresses)) {
		g.host.Receive(m) // To the core a grant is a heartbeat.
	}
	now := g.observe()
	if c.View == now.View && c.Commit == now.CommitMin && g.host.Idle() {
		if g.sleep.peers |= 1 << c.Replica; now.Leads {
			g.sendIdle(c.Replica)
		}
	}
	return true
}
