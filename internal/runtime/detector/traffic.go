package detector

import "github.com/viewstamp/viewstamp/impl/wire"

// All links carry 1 Mbit/s, and the primary A has large ops to send. Its heartbeats wait behind
// them, while its backups have an idle link between them. If A therefore counted as unfit, it would
// lose its groups to B, whose links would fill up in turn. Each such move wastes the ops in flight.
//
// So a link that is full of the cluster's own moving bytes is busy, and not late. Only its receiver
// sees how fast they move. The sender leaves the judgement to that node, because a route is late if
// either end finds it so.

const (
	// leastBytes is what a busy link must deliver in the time [Slow], which makes 384 kbit/s. A node
	// with 1 Mbit/s for two backups reaches that. Below it, even small writes wait for seconds.
	leastBytes = 48_000 * 4 / 10
	// slowerFactor is how much more another link of this node may deliver. Beyond that, the busy link
	// is known to be the slow one.
	slowerFactor = 4
)

// Traffic is what the transport knows of the link to a peer.
type Traffic struct {
	// Arrived counts all bytes from the peer. It may start again at 0.
	Arrived uint64
	// Receiving reports that a message from the peer has arrived only in part.
	Receiving bool
	// Backlog reports that messages for the peer have been waiting or on their way for a while.
	Backlog bool
}

// flow is what the detector remembers of that traffic.
type flow struct {
	// arrived is the last value of Traffic.Arrived.
	arrived uint64
	// recent is a moving sum of the bytes from the peer, over about the time [Slow].
	recent int
	// streak counts the ticks in a row at which a message was arriving.
	streak int
	// busyIn is for how many more ticks the link from the peer counts as busy. The delays that it has
	// caused show a little longer.
	busyIn int
	// busyOut is the same for the link to the peer.
	busyOut int
}

// Observe notes the traffic with a peer, before each tick.
func (d *Detector) Observe(peer wire.ReplicaID, t Traffic) {
	c, f := d.times, &d.routes[peer].flow
	f.recent += int(t.Arrived-min(f.arrived, t.Arrived)) - f.recent/max(c.Slow, 1)
	f.arrived, f.streak = t.Arrived, since(f.streak, !t.Receiving)
	f.busyIn, f.busyOut = max(f.busyIn-1, 0), max(f.busyOut-1, 0)
	// A fast link is between two messages at most ticks.
	if f.streak > c.Interval/2 && f.recent >= max(leastBytes, d.mostRecentBytes()/slowerFactor) {
		f.busyIn = c.Timeout
	}
	if t.Backlog {
		f.busyOut = c.Timeout
	}
}

func (d *Detector) mostRecentBytes() (most int) {
	for peer := range d.members.All {
		most = max(most, d.routes[peer].flow.recent)
	}
	return most
}
