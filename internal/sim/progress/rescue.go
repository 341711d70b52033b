package progress

import (
	"fmt"
	"slices"
	"strings"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/members"
	"github.com/viewstamp/viewstamp/internal/sim"
)

const (
	// rescueTicksMax is two minutes of a server.
	rescueTicksMax = 12_000
	// detectorTicks is when a server's failure detector declares a silent node down.
	detectorTicks = 130
	// rescuer is above the number of each call before a rescue.
	rescuer = 1 << 40
)

// Manner says what happens around the cores during a rescue.
type Manner struct {
	// Detector makes a replica suspect a primary that is down, as a server does.
	Detector bool
	// Eager clients call at once. Others wait until the log is executed, so that they hide no stall.
	Eager bool
	// Restarted members crash and boot first.
	Restarted members.Nodes
	// Outage is for how many ticks the network then stays down.
	Outage int
	// Deaf replicas are outside the quorum, and still send. That needs the detector.
	Deaf members.Nodes
}

// Plan says which quorum must go on from a state, and how.
type Plan struct {
	Manner
	// Quorum has the replicas that must go on, learners included.
	Quorum members.Nodes
	// Epochs are those whose voters the group still needs. Quorum must suffice for them.
	Epochs []members.Epoch
	// Victims are the replicas whose disks have lost something at some time.
	Victims members.Nodes
}

// Rescue is the attempt of one quorum to go on.
type Rescue struct {
	Plan
	// cluster has the copies of the replicas.
	cluster *sim.Cluster
	// now counts the ticks since the outage.
	now int
	// asked is one more than the view in which the clients last called, or 0 after a refusal.
	asked wire.View
	// written and read report that the two calls have succeeded.
	written, read bool
}

// NewRescue copies the replicas of a plan out of a cluster, and leaves that cluster unchanged.
func NewRescue(from *sim.Cluster, plan Plan) *Rescue {
	var copied []*sim.Member
	for r := range (plan.Quorum | plan.Deaf).All {
		copied = append(copied, from.Member(int(r)))
	}
	return newRescue(from.With(new(*from.Server()), copied...), plan)
}

// newRescue prepares a rescue that changes c.
func newRescue(c *sim.Cluster, plan Plan) *Rescue {
	s := &Rescue{Plan: plan, cluster: c}
	c.Answer(s.onReply, s.onRead, func(int, vsr.ReadRefused) { s.asked = 0 })
	for r := range plan.Quorum.All {
		if !c.Up(int(r)) || plan.Restarted.Has(r) {
			must(c.Restart(int(r)))
		}
	}
	return s
}

func (s *Rescue) onReply(_ int, m *wire.Reply) {
	switch {
	case m.Client.Lo < rescuer:
	case m.Status == 0:
		s.written = true
	default:
		s.asked = 0
	}
}

func (s *Rescue) onRead(_ int, m vsr.ReadReady) { s.read = s.read || m.ID >= rescuer }

// Served reports whether the write and the read have had their answers.
func (s *Rescue) Served() bool { return s.written && s.read }

// Run reports whether the quorum goes on or has an excuse, and returns that excuse.
//
// A state beyond the promise can get its excuse during the rescue, when a write that was in flight
// completes.
func (s *Rescue) Run() (passes bool, excuse Excuse) {
	if s.isPromised() {
		return s.goesOn(), ""
	}
	if s.excuse() == "" && s.goesOn() {
		return true, ""
	}
	excuse = s.excuse()
	return excuse != "", excuse
}

// goesOn reports whether the two calls are answered, and all members execute the log.
func (s *Rescue) goesOn() bool {
	var arriving []sim.Packet
	for s.now = 1 - s.Outage; s.now <= rescueTicksMax; s.now++ {
		arriving = append(arriving[:0], s.cluster.Take()...)
		for _, p := range arriving {
			if s.now > 0 && s.Quorum.Has(wire.ReplicaID(p.To)) {
				s.cluster.Input(p.To, vsr.Receive{Message: p.Message})
			}
		}
		for r := range (s.Quorum | s.Deaf).All {
			s.tick(int(r))
		}
		leader, caughtUp := s.survey()
		if caughtUp && s.Served() {
			return true
		}
		if leader.Leads && (caughtUp || s.Eager) && s.asked != leader.View+1 {
			s.asked = leader.View + 1
			s.call(int(leader.Primary))
		}
	}
	return false
}

// tick does for one replica what its host and its failure detector would do.
func (s *Rescue) tick(r int) {
	c := s.cluster
	c.Input(r, vsr.Tick{})
	finishWork(c, r)
	if !s.Quorum.Has(wire.ReplicaID(r)) {
		return
	}
	now := c.Core(r).Standing()
	isExecuted := func(op wire.Op) bool { return now.Checkpoint < op && op <= c.Applied(r) }
	if s.Victims.Has(wire.ReplicaID(r)) && slices.ContainsFunc(c.Unreadable(r), isExecuted) {
		c.CheckpointIfPossible(r)
	}
	restarted := now.Status == vsr.StatusRecovering && int(now.Primary) == r
	if s.Detector && s.now > detectorTicks && (!s.Quorum.Has(now.Primary) || restarted) {
		c.Input(r, vsr.SuspectPrimary{})
	}
}

// finishWork does all the pending work of a replica's disk and state machine.
func finishWork(c *sim.Cluster, r int) {
	for busy := true; busy; {
		busy = c.Work(r, true, true)
	}
}

// survey returns the newest primary, if any, and whether all members have executed one whole log.
func (s *Rescue) survey() (leader vsr.Standing, caughtUp bool) {
	first, caughtUp := s.cluster.Core(int(s.Quorum.At(0))).Standing(), true
	for r := range s.Quorum.All {
		now := s.cluster.Core(int(r)).Standing()
		if now.Leads && now.View >= leader.View {
			leader = now
		}
		caughtUp = caughtUp && now.Status == vsr.StatusNormal && now.View == first.View &&
			now.CommitMin == first.Head && now.Head == first.Head
	}
	return leader, caughtUp
}

// call sends the read and the write, unless they have succeeded.
func (s *Rescue) call(primary int) {
	number := rescuer + uint64(s.Outage+s.now)
	if !s.read {
		s.cluster.Input(primary, vsr.ReadRequest{ID: number, Level: vsr.ReadLinearizable})
	}
	if !s.written {
		s.cluster.Request(primary, NewWrite(number))
	}
}

// String describes how far the rescue has come, with one line for each member.
func (s *Rescue) String() string {
	var b strings.Builder
	fmt.Fprintf(&b, "After %d ticks alone, %s have answered the write: %t, and the read: %t.",
		min(s.now, rescueTicksMax), nodesText(s.Quorum), s.written, s.read)
	for r := range s.Quorum.All {
		fmt.Fprintf(&b, "\n  r%d %s", r, describe(s.cluster.Core(int(r))))
	}
	return b.String()
}

func describe(core *vsr.Replica) string {
	now := core.Standing()
	text := fmt.Sprintf("%s view=%s primary=r%d log_view=%s op_head=%d commit=%d/%d checkpoint=%d "+
		"hollow=%v corrupt=%v stop=%s", now.Status, viewText(now.View), now.Primary,
		viewText(now.LogView), now.Head, now.CommitMin, now.CommitMax, now.Checkpoint,
		core.State().Hollow, core.Corrupt(), now.Stop)
	if now.Wiped {
		return text + " wiped"
	} else if now.Untrusted {
		return text + " untrusted"
	}
	return text
}

// viewText writes view 2 of epoch 1 as 1.2.
func viewText(v wire.View) string {
	return fmt.Sprintf("%d.%d", members.EpochOf(v), members.Used(v))
}

func nodesText(nodes members.Nodes) string {
	var names []string
	for r := range nodes.All {
		names = append(names, fmt.Sprint("r", r))
	}
	return strings.Join(names, ", ")
}
