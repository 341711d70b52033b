package sim

import (
	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
)

// wipeAt returns the replica that loses its disk and when at the earliest. It takes nothing from
// the random source: a run is the same up to the loss.
func (s *simulation) wipeAt() (replica, tick int) {
	drawn := newRandom(^s.options.Seed)
	return drawn.IntN(s.options.Replicas), 1 + drawn.IntN(s.options.Ticks)
}

// maybeWipe takes one replica's disk away when its time has come. It comes back, like after a
// crash, on an empty one.
func (s *simulation) maybeWipe() {
	if !s.options.Wipe || s.options.Replicas < 3 || s.result.Injected["wipe"] > 0 {
		return
	}
	replica, tick := s.wipeAt()
	// Right after a vote is when there is most to forget.
	owed := s.check.replicas[replica].voted > s.check.newest || 4*s.schedule.Now >= 3*s.options.Ticks
	if s.schedule.Now < tick || !owed {
		return
	}
	s.result.Injected["wipe"]++
	s.crash(replica)
	s.cluster.Wipe(replica)
	s.check.wiped(replica)
}

// unrestTicks is for how many ticks of its life a replica that has lost its disk is kept from
// coming back.
const unrestTicks = 1000

// returning returns the replica that has lost its disk and is being kept from coming back, or -1.
func (s *simulation) returning() int {
	if s.result.Injected["wipe"] == 0 || s.healed {
		return -1
	}
	replica, _ := s.wipeAt()
	if s.kept > unrestTicks || !s.cluster.Up(replica) || !s.check.isOut(replica) {
		return -1
	}
	return replica
}

// restless says that this run has unrest.
func (s *simulation) restless() bool { return s.options.Seed%4 >= 2 }

// unrest changes views under a replica that has lost its disk, and crashes it again: what it is
// told is of an earlier view or boot then. In half of the runs there is none.
func (s *simulation) unrest() {
	replica := s.returning()
	if replica < 0 || !s.restless() {
		return
	}
	s.kept++
	if s.random.Chance(1, 60) {
		s.result.Injected["wipe_unrest"]++
		other := (replica + s.random.Between(1, s.options.Replicas-1)) % s.options.Replicas
		s.input(other, vsr.LeaveView{})
	}
	if s.random.Chance(1, 150) {
		s.result.Injected["wipe_crash"]++
		s.crash(replica)
	}
}

// comesLate delays what tells a replica that has lost its disk who is in a view.
func (s *simulation) comesLate(p *Packet) bool {
	return p.Message.Command() == wire.CommandConfirmViewOK && s.restless() && p.To == s.returning()
}

// wiped forgets what a replica had on the disk that it has lost.
func (c *checker) wiped(replica int) {
	w := &c.replicas[replica]
	*w = watched{last: vsr.State{Status: vsr.StatusRecovering}, voted: w.voted}
}
