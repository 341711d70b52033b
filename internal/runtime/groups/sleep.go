package groups

import (
	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
)

// Ticks and heartbeats for each of thousands of idle groups would keep a node busy. The
// replicas of an idle group therefore sleep (R24; spec/Idle.tla):
//
//	backup   reports its commit number whenever its state has not changed for one heartbeat period
//	primary  grants sleep if idle at that number, and sleeps once each live backup has a grant
//	backup   sleeps on the grant
//
// Any input wakes a replica. A replica also wakes if it may no longer sleep, because the node's
// failure detector has a new verdict or the WAL asks for a checkpoint. A replica that is awake
// follows the ordinary protocol.

// sleep is a group's state in its [Schedule].
type sleep struct {
	schedule *Schedule
	asleep   bool
	// at is the replica's last observed state, which has not changed for idleTicks ticks. granted has
	// a bit for each peer. On a primary, the bit means that it has granted sleep to that peer in this
	// state. On a backup, it means that the peer has granted sleep to the backup.
	at        vsr.Standing
	idleTicks int
	granted   uint32
	// alarm is the schedule's tick at which the service, the application that runs on the group, has
	// asked to be woken, or 0.
	alarm uint64
	// The schedule may defer an awake group's ticks, and deliver several in one call. owed counts the
	// deferred ticks. hurried makes the schedule deliver them at its next tick.
	owed    int
	hurried bool
}

// Wake makes the group get ticks again. A backup needs a new grant afterwards.
func (g *Group) Wake() {
	if s := &g.sleep; s.asleep && g.host != nil {
		s.asleep, s.schedule.awake = false, append(s.schedule.awake, g)
		if !s.at.Leads {
			s.granted = 0
		}
	}
}

// Asleep reports whether the group gets no ticks.
func (g *Group) Asleep() bool { return g.sleep.asleep }

func (g *Group) trySleep() bool {
	s := &g.sleep
	if !g.maySleep() {
		return false
	}
	if s.at.Leads {
		may, alarmTicks := g.service.Suspend()
		if !may {
			return false
		}
		if s.alarm == 0 && alarmTicks > 0 {
			s.alarm, s.schedule.alarms = s.schedule.ticks+alarmTicks, append(s.schedule.alarms, g)
		}
	}
	s.asleep = true
	g.host.Sleep(g.Wake)
	return true
}

// maySleep is the condition for sleep. A backup needs a grant from the primary, and a primary must
// have given one to each backup that is up. Source: Idle!PrimarySleep, Idle!BackupSleep.
func (g *Group) maySleep() bool {
	now, n := g.observe(), g.node
	// awaited has the peers with which a grant is needed: for a backup the primary, and for the
	// primary all other nodes that are up. The exclusive or removes the primary's own bit from Up.
	awaited := uint32(1) << now.Primary
	if now.Leads {
		awaited ^= uint32(n.peers.Verdict().Up)
	}
	candidates, _ := n.candidates(g.voters(now.View))
	switch {
	case g.id == First: // Its ticks drive the failure detector.
		return false
	case awaited&^g.sleep.granted != 0: // A live peer has not confirmed the commit number.
		return false
	case g.sleep.idleTicks == 0: // The state has changed since the last tick.
		return false
	case !candidates.Has(now.Primary), now.View < g.target.view: // A view change is due.
		return false
	// A request is unanswered, the service has work, or a change of members is due.
	case len(g.pending) > 0, len(g.submissions) > 0, g.service.Busy(), g.changeIsDue():
		return false
	case g.awaitsRepair():
		return false
	}
	return g.host.Idle()
}

// observe returns the replica's state. A change of that state cancels all grants of sleep.
func (g *Group) observe() vsr.Standing {
	if now := g.host.Standing(); now != g.sleep.at {
		g.sleep.at, g.sleep.idleTicks, g.sleep.granted = now, 0, 0
	}
	return g.sleep.at
}

// reportIdle lets an idle backup ask the primary whether it may sleep. The primary's grant also
// counts as a heartbeat.
func (g *Group) reportIdle(now vsr.Standing) {
	if g.sleep.idleTicks == 0 { // The state has just changed, so the deferred ticks were not idle.
		g.sleep.idleTicks++
		return
	}
	// This call stands for g.batch ticks. A report is due if a heartbeat period has ended among them.
	g.sleep.idleTicks += g.batch
	due := g.sleep.idleTicks%g.timers.CommitTicks < g.batch && g.id != First
	if due && now.Status == vsr.StatusNormal && !now.Leads && !g.host.Halted() {
		g.sendIdle(now.Primary)
	}
}

func (g *Group) sendIdle(to wire.ReplicaID) {
	g.node.send(to, &wire.Commit{
		Cluster: g.node.cluster, Group: g.id, View: g.sleep.at.View, Commit: g.sleep.at.CommitMin,
		Replica: g.node.config.Replica, Kind: wire.CommitIdle,
	})
}

// hear inspects each message from another replica before the host gets it. It handles idle reports
// and grants of sleep itself, and returns true for them. Both are Commit messages of the kind
// CommitIdle. Source: Idle!Grant.
func (g *Group) hear(m wire.Message) bool {
	g.sleep.granted &^= 1 << m.From() // The sender is awake, and will report again.
	g.noteTarget(m)
	if !isRoutine(m) {
		g.Hurry()
	}
	c, is := m.(*wire.Commit)
	if !is || c.Kind != wire.CommitIdle {
		return false
	}
	if c.Replica == g.primaryOf(c.View) {
		g.host.Receive(m) // To the core a grant is a heartbeat.
	}
	now := g.observe()
	if c.View == now.View && c.Commit == now.CommitMin && g.host.Idle() {
		g.sleep.granted |= 1 << c.Replica
		if now.Leads {
			g.sendIdle(c.Replica)
		}
	}
	return true
}
