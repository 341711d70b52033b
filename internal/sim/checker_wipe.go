package sim

import (
	"github.com/viewstamp/viewstamp/impl/wire"
)

// rejoining is what is known of a replica on an empty disk in its present boot (R16).
type rejoining struct {
	// adopted says that it has adopted a log since it booted.
	adopted bool
	// offered is the highest view whose log has answered a probe of this boot; answered says
	// that there is one.
	offered  wire.View
	answered bool
	// abstained is the highest view for which it has sent a blank vote.
	abstained wire.View
	// probes and asks say what it does in the step under way.
	probes, asks bool
}

// isOut reports whether a replica has lost its disk and has no log yet, so that it has no part
// in any quorum.
func (c *checker) isOut(replica int) bool {
	return c.disk(replica).wiped && !c.replicas[replica].rejoining.adopted
}

// asks takes note of a question whether others are in a view. Who has lost its disk does not go
// back to a view below the newest that it was offered (R16).
func (c *checker) asks(replica int, m *wire.ConfirmView) {
	r := &c.replicas[replica].rejoining
	r.asks = true
	if c.isOut(replica) && r.answered && m.View < r.offered {
		c.s.fail(FailIncarnation, "replica %d, which has lost its disk, was offered the log of view %d, "+
			"and goes back to view %d", replica, r.offered, m.View)
	}
}

// hears takes note of what arrives at a replica that has lost its disk.
func (c *checker) hears(replica int, m wire.Message) {
	offer, is := m.(*wire.StartView)
	if is && c.isOut(replica) && offer.Incarnation == c.s.cluster.incarnation(replica) {
		r := &c.replicas[replica].rejoining
		r.offered = max(r.offered, offer.View)
		r.answered = r.offered >= r.abstained
	}
}

// abstains takes note of a blank vote, after which the offer of an earlier view no longer counts.
func (c *checker) abstains(replica int, view wire.View) {
	r := &c.replicas[replica].rejoining
	r.abstained = max(r.abstained, view)
	r.answered = r.answered && r.offered >= r.abstained
}

// asksAgain demands that who has lost its disk, and was offered a log, asks each time that it
// probes who is in that view: nothing else repeats the question while its primary is silent (R10).
func (c *checker) asksAgain(replica int) {
	r := &c.replicas[replica].rejoining
	if r.probes && !r.asks && r.answered && c.isOut(replica) {
		c.s.fail(FailOwed, "replica %d, which has lost its disk and was offered the log of view "+
			"%d, does not ask again which replicas are in that view", replica, r.offered)
	}
	r.probes, r.asks = false, false
}
