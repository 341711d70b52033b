package sim

import (
	"github.com/viewstamp/viewstamp/impl/wire"
)

// loses lets a replica forget what its disk has lost: it must know that it may have (R15).
func (c *checker) loses(replica int) {
	c.replicas[replica].promises = promises{}
	c.lost++
	c.moved = true
}

// doubts notes whether the log that a replica votes with is in doubt.
func (c *checker) doubts(replica int, view wire.View) {
	w := &c.replicas[replica]
	if w.doubted == nil {
		w.doubted = map[wire.View]bool{}
	}
	w.doubted[view] = c.disk(replica).inDoubt()
}

// saysUntrusted demands that a vote says of its log what its disk says (R15).
func (c *checker) saysUntrusted(replica int, m *wire.DoViewChange) {
	if c.replicas[replica].doubted[m.View] && !m.Untrusted {
		c.s.fail(FailVote, "replica %d votes in view %d without reporting that its log is "+
			"untrusted", replica, m.View)
	}
}
