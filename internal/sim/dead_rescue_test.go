package sim

import (
	"cmp"
	"slices"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/members"
	"github.com/viewstamp/viewstamp/internal/runtime/statemachine"
	"github.com/viewstamp/viewstamp/internal/sim/judged"
)

// A state is dead if some quorum cannot get out of it alone. A rescue copies the members of one
// quorum, forgets all other replicas and all packets, and gives the copy a perfect network.

const (
	// rescueTicksMax is two minutes of a server.
	rescueTicksMax = 12_000
	// detectorTicks is when a server's failure detector declares a silent node down.
	detectorTicks = 130
)

// manner says what happens around the cores during a rescue.
type manner struct {
	// detector makes a replica suspect a primary that is down, as a server does.
	detector bool
	// eager clients call at once. Others wait until the log is executed, so that they hide no stall.
	eager bool
	// restarted members crash and boot first.
	restarted members.Nodes
	// outage is for how many ticks the network then stays down.
	outage int
	// deaf replicas are outside the quorum, and still send. That needs the detector.
	deaf members.Nodes
}

// rescue is the attempt of one quorum to go on.
type rescue struct {
	*Cluster
	manner
	quorum members.Nodes
	// damaged reports that a disk of the quorum has lost something.
	damaged bool

	// now counts the ticks since the outage, and servedAt is when both calls had an answer, or 0.
	now, servedAt int
	// asked is one more than the view in which the clients last called, or 0 after a refusal.
	asked wire.View
	// written and read report that the two calls have succeeded.
	written, read bool
}

// rescuer is above the number of each call of a walk.
const rescuer = 1 << 40

func newRescue(w *walk, quorum members.Nodes, how manner) *rescue {
	c := w.Cluster
	old := c.config.Server
	server := &judged.Group{Policy: old.Policy, Members: old.Members, Seals: true, PreVote: true}
	for r := range (quorum | how.deaf).All {
		c = c.Fork(int(r), server)
	}
	s := &rescue{Cluster: c, manner: how, quorum: quorum, damaged: w.damaged&quorum != 0}
	c.config.OnReply = func(_ int, m *wire.Reply) {
		if m.Client.Lo >= rescuer {
			s.answer(&s.written, m.Status == 0)
		}
	}
	c.config.OnRead = func(_ int, m vsr.ReadReady) { s.answer(&s.read, s.read || m.ID >= rescuer) }
	c.config.OnReadRefused = func(int, vsr.ReadRefused) { s.asked = 0 }
	for r := range quorum.All {
		if !c.Up(int(r)) || how.restarted.Has(r) {
			must(c.Restart(int(r)))
		}
	}
	return s
}

func (s *rescue) answer(done *bool, ok bool) {
	if *done = *done || ok; !ok {
		s.asked = 0
	}
	if s.written && s.read && s.servedAt == 0 {
		s.servedAt = max(s.now, 1) // A sole voter serves during the outage.
	}
}

func must(err error) {
	if err != nil {
		panic(err)
	}
}

// run reports whether a new write and a new read are answered, and all members execute the log.
func (s *rescue) run() bool {
	var arriving []Packet
	for s.now = 1 - s.outage; s.now <= rescueTicksMax; s.now++ {
		arriving = append(arriving[:0], s.take()...)
		for _, p := range arriving {
			if s.now > 0 && s.quorum.Has(wire.ReplicaID(p.To)) {
				s.Input(p.To, vsr.Receive{Message: p.Message})
			}
		}
		for r := range (s.quorum | s.deaf).All {
			s.tick(int(r))
		}
		leader, caughtUp := s.survey()
		if caughtUp && s.servedAt > 0 {
			return true
		}
		if leader.Leads && (caughtUp || s.eager) && s.asked != leader.View+1 {
			s.asked = leader.View + 1
			s.call(int(leader.Primary))
		}
	}
	return false
}

// tick does for one replica what its host and its failure detector would do.
func (s *rescue) tick(r int) {
	s.Input(r, vsr.Tick{})
	for busy := true; busy; {
		busy = s.work(r, true, true)
	}
	if !s.quorum.Has(wire.ReplicaID(r)) {
		return
	}
	now := s.Core(r).Standing()
	if s.damaged && s.cannotReadExecuted(r, now.Checkpoint) {
		s.checkpointIfPossible(r)
	}
	restarted := now.Status == vsr.StatusRecovering && int(now.Primary) == r
	if s.detector && s.now > detectorTicks && (!s.quorum.Has(now.Primary) || restarted) {
		s.Input(r, vsr.SuspectPrimary{})
	}
}

// cannotReadExecuted reports whether an executed op above the checkpoint has no readable body.
func (s *rescue) cannotReadExecuted(r int, checkpoint wire.Op) bool {
	d := &s.members[r].disk
	return slices.ContainsFunc(d.records, func(record *walRecord) bool {
		if !record.rotten {
			return false
		}
		id := record.prepare.Prepare.Header.ID()
		return checkpoint < id.Op && id.Op <= s.Applied(r) && d.read(id) == nil
	})
}

// survey returns the newest primary, if any, and whether all members have executed one whole log.
func (s *rescue) survey() (leader vsr.Standing, caughtUp bool) {
	first, caughtUp := s.Core(int(s.quorum.At(0))).Standing(), true
	for r := range s.quorum.All {
		now := s.Core(int(r)).Standing()
		if now.Leads && now.View >= leader.View {
			leader = now
		}
		caughtUp = caughtUp && now.Status == vsr.StatusNormal && now.View == first.View &&
			now.CommitMin == first.Head && now.Head == first.Head
	}
	return leader, caughtUp
}

// call sends the read and the write, unless they have succeeded.
func (s *rescue) call(primary int) {
	number := rescuer + uint64(s.outage+s.now)
	if !s.read {
		s.Input(primary, vsr.ReadRequest{ID: number, Level: vsr.ReadLinearizable})
	}
	if !s.written {
		s.Request(primary, newWrite(number))
	}
}

// canCheckpoint reports whether a replica runs, and its last executed op is no change of voters.
func (c *Cluster) canCheckpoint(r int) bool {
	m := c.members[r]
	return c.Up(r) && !slices.ContainsFunc(m.disk.records, func(record *walRecord) bool {
		if record.prepare == nil || record.prepare.Prepare.Header.ID() != m.applied {
			return false
		}
		_, isChange := members.Change(&record.prepare.Prepare.Header)
		return isChange
	})
}

func (c *Cluster) checkpointIfPossible(r int) {
	if !c.members[r].checkpointing && c.canCheckpoint(r) {
		c.TakeCheckpoint(r)
	}
}

// work finishes one piece of a replica's pending work, and reports whether it had any.
func (c *Cluster) work(r int, disk, machine bool) bool {
	switch {
	case machine && c.Executes(r) > 0:
		c.FinishExecute(r)
	case disk && c.Writes(r) > 0:
		c.FinishWrite(r, 0)
	case disk && c.Reads(r) > 0:
		c.FinishRead(r, 0)
	default:
		return false
	}
	return true
}

func newWrite(client uint64) *wire.Request {
	return &wire.Request{
		Cluster: ClusterID, Client: wire.ClientID{Lo: client}, Session: 1, Number: 1,
		Operation: statemachine.RegisterWrite,
	}
}

// suffices is the promise of guarantees.md: a view-change quorum of each list of voters. Fewer
// are the entry "The new voters fail during a change".
func suffices(quorum members.Nodes, list *members.List) bool {
	return !slices.ContainsFunc(list.Epochs, func(e members.Epoch) bool {
		return (quorum & e.Voters).Count() < vsr.QuorumsOf(e.Voters.Count()).ViewChange
	})
}

// The entries of "A group stops" in docs/reference/limits.md that concern a quorum of cores.
const (
	replacedDiskWaits = "A replaced disk waits for a view"
	tooFewTrusted     = "Too few logs are trusted"
	noGoodCopy        = "No good copy of an op is left"
)

// excuse returns the entry that lets the quorum wait, or "".
func (s *rescue) excuse() string {
	if !s.damaged {
		return ""
	}
	var trusted, unwiped members.Nodes
	for r := range s.quorum.All {
		now := s.Core(int(r)).Standing()
		trusted.AddIf(!now.Untrusted, r)
		unwiped.AddIf(!now.Wiped, r)
	}
	switch list := s.config.Server.Members; {
	case !suffices(unwiped, list):
		return replacedDiskWaits
	case !suffices(trusted, list) && list.Needed()&^s.quorum != 0:
		return tooFewTrusted
	case s.lacksAnOp():
		return noGoodCopy
	}
	return ""
}

// lacksAnOp reports whether the newest log has an op that no member can supply, from its WAL or by
// a checkpoint.
func (s *rescue) lacksAnOp() bool {
	var newest vsr.State
	var covered wire.Op
	for r := range s.quorum.All {
		now := s.State(int(r))
		if now.LogView > newest.LogView || now.LogView == newest.LogView && now.OpHead > newest.OpHead {
			newest = now
		}
		covered = max(covered, s.Core(int(r)).Standing().Checkpoint)
		// A checkpoint of an op that has finished during a view change takes effect only in a view.
		if s.canCheckpoint(int(r)) && s.Applied(int(r)) == now.CommitMin {
			covered = max(covered, now.CommitMin)
		}
	}
	for id := (wire.PrepareID{Op: newest.OpHead, Checksum: newest.HeadChecksum}); id.Op > covered; {
		var found *wire.Prepare
		for r := range s.quorum.All {
			found = cmp.Or(found, s.members[r].disk.read(id))
		}
		if found == nil {
			return true
		}
		id = wire.PrepareID{Op: id.Op - 1, Checksum: found.Header.Parent}
	}
	return false
}
