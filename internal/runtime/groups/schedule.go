package groups

import (
	"slices"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/members"
	"github.com/viewstamp/viewstamp/internal/runtime/detector"
)

// Thousands of groups may be too busy to sleep, and most of their ticks only count timers down. A
// shard (an event loop that runs some of the node's groups) with many awake groups therefore gives
// them their ticks in batches. One batch has at most the ticks of half a heartbeat period. A group
// gets each tick at once while it changes its view or its members, and after each change in the
// node's failure detector.

// groupsPerTick is about how many groups in normal operation a shard visits in one tick, until the
// batches have their full size.
const groupsPerTick = 32

// Schedule selects the groups of one shard that need a tick. Use it in the shard's event loop only.
// The zero value has no groups.
type Schedule struct {
	groups, awake []*Group
	// due is the last result of Due.
	due []*Group
	// alarms are the primaries whose service, the application that runs on the group, has asked to be
	// woken at a later tick. They are in the order in which they have set their alarms.
	alarms []*Group
	// misplaced are primaries that are not on their group's preferred node. At most one moves in each
	// tick.
	misplaced []*Group
	ticks     uint64
	// stale reports that a group has been closed, and must still be removed from groups. seen has the
	// conditions at the last pass over all groups.
	stale bool
	seen  conditions
}

// conditions are the node-wide values whose change makes a schedule check all its groups. up has
// the nodes that are up, and candidates those that may lead. demands counts the WAL's requests for
// checkpoints. rebalances rises whenever it is time to move primaries to their preferred nodes.
// list is the member list, and repair is set on an old copy of the directory.
type conditions struct {
	up, candidates      detector.Nodes
	demands, rebalances uint64
	list                *members.List
	repair              *repair
}

// Add schedules a group that the shard has adopted, until that group is closed.
func (s *Schedule) Add(g *Group) {
	g.sleep.schedule = s
	s.groups, s.awake = append(s.groups, g), append(s.awake, g)
}

// Due advances the schedule by one tick, and returns the groups that need the tick. Call
// [Group.Tick] on each of them. The next call reuses the slice.
func (s *Schedule) Due() []*Group {
	s.ticks++
	if len(s.groups) > 0 {
		s.review(s.groups[0].node)
	}
	for len(s.alarms) > 0 && s.alarms[0].sleep.alarm <= s.ticks {
		g := s.alarms[0]
		s.alarms, g.sleep.alarm = s.alarms[1:], 0
		g.service.Alarm()
		g.Wake()
	}
	if len(s.misplaced) > 0 && s.misplaced[0].moveToPreferred() {
		s.misplaced = s.misplaced[1:]
	}
	s.collectDue()
	return s.due
}

// collectDue lists the awake groups that get their ticks now. It puts a group to sleep instead if
// the group may sleep.
func (s *Schedule) collectDue() {
	awake := s.awake[:0]
	s.due = s.due[:0]
	for place, g := range s.awake {
		switch {
		case g.host == nil: // The group is closed.
			continue
		case s.holdsBack(g, place):
			g.sleep.owed++
		case g.trySleep():
			g.sleep.owed = 0
			continue
		default:
			g.sleep.hurried, s.due = false, append(s.due, g)
		}
		awake = append(awake, g)
	}
	clear(s.awake[len(awake):])
	s.awake = awake
}

// holdsBack reports whether a group's ticks wait for a later batch. place, the group's index among
// the awake groups, spreads the batches over time.
func (s *Schedule) holdsBack(g *Group, place int) bool {
	// The first group drives the failure detector. An unsettled group has no usable primary. A group
	// that has a turn is changing its members, moving its primary or fetching data.
	if g.id == First || g.sleep.hurried || g.target.unsettled > 0 || g.change.hasTurn() {
		return false
	}
	batch := min(1+len(s.awake)/groupsPerTick, g.timers.CommitTicks/2)
	return g.sleep.owed+1 < batch && (s.ticks+uint64(place))%uint64(batch) != 0
}

// Hurry makes the group get the next tick without delay, if it is awake.
func (g *Group) Hurry() { g.sleep.hurried = true }

// isRoutine reports whether a message belongs to the normal operation of a view.
func isRoutine(m wire.Message) bool {
	switch m.(type) { //nolint:gochecksumtype // All others belong to a view change or a repair.
	case *wire.Prepare, *wire.PrepareOK, *wire.Commit, *wire.ConfirmView, *wire.ConfirmViewOK:
		return true
	}
	return false
}

// Awake returns how many groups are awake.
func (s *Schedule) Awake() int { return len(s.awake) }

// review checks all groups if the node-wide conditions have changed. It wakes those that may no
// longer sleep, and lists the primaries that should move to their preferred nodes.
func (s *Schedule) review(n *Node) {
	list := n.Members()
	candidates, _ := n.candidates(list.Target().Voters)
	now := conditions{
		n.peers.Verdict().Up, candidates, n.storage.Demands(), n.peers.rebalances.Load(), list,
		n.repair.Load(),
	}
	if now == s.seen && !s.stale {
		return
	}
	s.groups = slices.DeleteFunc(s.groups, func(g *Group) bool { return g.host == nil })
	rebalance := now.rebalances != s.seen.rebalances && len(s.misplaced) == 0
	peersChanged := now.up != s.seen.up || now.candidates != s.seen.candidates
	s.seen, s.stale = now, false
	for _, g := range s.groups {
		if peersChanged {
			g.Hurry()
		}
		if g.sleep.asleep && !g.maySleep() {
			g.Wake()
		}
		if rebalance && g.sleep.at.Leads && g.preferred() != n.config.Replica {
			s.misplaced = append(s.misplaced, g)
		}
	}
}
