package vsrtest

import (
	"fmt"
	"slices"
	"strings"

	"github.com/viewstamp/viewstamp/internal/judge/states"
	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// The tester has no disk of its own. A node can offer to simulate damage to its disk. The tester
// then asks for the damage as part of a restart, and sees only the state that follows.
//
// The protocol survives damage at f of 2f+1 replicas. For each committed op, at least one of the
// other f+1 replicas then still holds it. Those f+1 are also enough to complete a view change, and
// to nack (declare that they never acknowledged) an uncommitted op. So a replica counts as damaged
// until it is normal, trusted and has every body again, and the tester lets at most f replicas be
// damaged at a time. A log is trusted if it cannot lack an op that its replica has acknowledged.

// The kinds of damage: the disk loses the body of one op, the log from one op on, or everything.
const loseBody, loseTail, loseDisk = "body", "tail", "disk"

var damageKinds = []string{loseBody, loseTail, loseDisk}

// disks is what a run knows of the replicas' disks.
type disks struct {
	// offered holds the kinds of damage that all nodes offer.
	offered []string
	// damaged marks the replicas that have lost data, or do not trust their logs, until they are
	// repaired. wiped marks the replicas that have lost their disks, until they report a trusted log
	// again.
	damaged, wiped []bool
	// suffered has one kind of damage for each restart whose damage was visible in the replica's state
	// afterwards.
	suffered []string
}

func newDisks(replicas int) disks {
	return disks{
		offered: damageKinds, damaged: make([]bool, replicas), wiped: make([]bool, replicas),
	}
}

// defaultRecovery returns the failure model for a test that names none. An offer of damage implies
// that the nodes restart from their disks.
func (d *disks) defaultRecovery() Recovery {
	if len(d.offered) > 0 {
		return Durable
	}
	return NoRestarts
}

func (c *cluster) allowsDamage() bool {
	return c.schedule.Recovery == Durable && tolerated(len(c.nodes)) > 0
}

func (c *cluster) mayLose(kind string) bool {
	return c.allowsDamage() && slices.Contains(c.offered, kind)
}

func (d *disks) noteDisk(s Step, out Output) {
	r, state := s.Replica, states.State(out.State)
	if s.Type == Init {
		d.offered = lists.Filter(d.offered, func(kind string) bool {
			return slices.Contains(out.Damage, kind)
		})
	}
	repaired := state.Status == Normal && state.Whole()
	d.damaged[r] = s.Damage != "" || state.Untrusted || d.damaged[r] && !repaired
	d.wiped[r] = state.Untrusted && (s.Damage == loseDisk || d.wiped[r])
	// The damage is visible if the log is untrusted, lacks a body, or ends before the damaged op. A
	// lost disk has op 0, and shows as an empty log.
	if s.Damage != "" && (!state.Whole() || state.LastOp() < max(s.Op, 1)) {
		d.suffered = append(d.suffered, s.Damage)
	}
}

// survivable adapts the restart s, so that its damage is one that the protocol must survive. It
// removes the damage if the run does not use that kind, if more than f replicas would be damaged,
// or if there is nothing to lose. If s.Op is outside the log, it takes the nearest op of the log.
func (c *cluster) survivable(s Step) Step {
	plain, state := Step{Type: Restart, Replica: s.Replica}, states.State(c.states[s.Replica])
	victims := lists.Count(c.all(), func(r int) bool { return r == s.Replica || c.damaged[r] })
	if !c.mayLose(s.Damage) || victims > tolerated(len(c.nodes)) {
		return plain
	}
	if s.Damage == loseDisk {
		s.Op = 0
		return s
	}
	s.Op = min(max(s.Op, state.Compacted()+1), state.LastOp())
	if !state.InLog(s.Op) || s.Damage == loseBody && !state.Stores(s.Op) {
		return plain
	}
	return s
}

// restartAt restarts a replica, with damage in half of the cases if the nodes offer any. The damage
// mostly strikes the newest ops, which have the fewest copies.
func (x *chooser) restartAt(replica int) {
	s := Step{Type: Restart, Replica: replica}
	if x.allowsDamage() && len(x.offered) > 0 && x.chance(0.5) {
		state := states.State(x.states[replica])
		s.Damage = pick(x, x.offered...)
		s.Op = state.LastOp() - pick(x, 0, 0, 1, 2, x.random.IntN(len(state.Log)+1))
	}
	x.play(s)
}

// needsOutage reports whether the healthy replicas, which are those outside the outage, wait for a
// body or a vote that only a replica in the outage can give. Their lack of progress is then no bug.
// That is possible only if the undamaged healthy replicas are fewer than a quorum.
func (p *phase) needsOutage() bool {
	quorum := len(p.nodes)/2 + 1
	count := func(has func(int) bool) int { return lists.Count(p.healthy, has) }
	if p.outage == nil || count(func(r int) bool { return !p.damaged[r] }) >= quorum {
		return false
	}
	// A quorum of trusted logs is needed in two cases. Without a primary, the replicas must elect one.
	// And a replica with a new disk needs others to confirm the view. Any other damaged replica can
	// get its log from the primary alone.
	view := p.topView(p.healthy)
	led := count(func(r int) bool { return p.leads(r) && p.states[r].View == view }) > 0
	needsVotes := !led || count(func(r int) bool { return p.wiped[r] }) > 0
	trusted := count(func(r int) bool { return !p.states[r].Untrusted })
	return needsVotes && trusted < quorum || p.checker.LacksBody(p.healthy)
}

func (s Step) describeDamage() string {
	switch s.Damage {
	case loseBody:
		return fmt.Sprintf(", loses the body of op %d", s.Op)
	case loseTail:
		return fmt.Sprintf(", loses the log from op %d", s.Op)
	case loseDisk:
		return ", loses its disk"
	}
	return ""
}

func (s Step) validateDamage() error {
	switch {
	case s.Damage == "":
	case s.Type != Restart || !slices.Contains(damageKinds, s.Damage):
		return fmt.Errorf("has the damage %.40q; only a restart has damage, which is body, tail or disk",
			s.Damage)
	case s.Damage != loseDisk && s.Op < 1:
		return fmt.Errorf(`has the damage %q at op %d; expected an "op" from 1 on`, s.Damage, s.Op)
	}
	return nil
}

func (v Coverage) missingDamage() string {
	var missing []string
	for i, what := range []string{"a body", "the end of a log", "a disk"} {
		if !slices.Contains(v.damageKinds, damageKinds[i]) {
			missing = append(missing, what)
		}
	}
	return strings.Join(missing, " or ")
}
