package vsrtest

import (
	"slices"

	"github.com/viewstamp/viewstamp/internal/judge/states"
	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// Some implementations have a pre-vote: a timeout only makes a replica ask the others whether to
// leave the view. In those, a primary that cannot commit stops its heartbeats, so that the backups
// replace it. It still repeats its prepares, so a repeated prepare must not restart a backup's
// timer. In the VSR paper, any prepare restarts that timer. The tester decides when timers fire, so
// it must find out which of the two designs the nodes have.

// timers describes how the nodes' timers work, as found by tryTimers.
type timers struct {
	// preVote is set if the nodes ask the others before they leave a view.
	preVote bool
	// heartbeat is the kind of a primary's heartbeat. It is set only with the pre-vote.
	heartbeat string
}

// tryTimers finds out whether the nodes use the pre-vote, with a run of a few steps. After a
// timeout and a tick, a backup with the pre-vote has sent a message to another backup, and is still
// in its view. The answer is kept for the seed's replays.
func (t *tester) tryTimers(recovery Recovery, seed uint64) timers {
	if len(t.nodes) < 3 {
		return timers{}
	}
	if found, known := t.timers[seed]; known {
		return found
	}
	c := t.initCluster(recovery, seed)
	c.findOrigin()
	sent, backup := len(c.packets), c.playing(1)
	c.play(Step{Type: Timeout, Replica: backup})
	stays := func() bool {
		return c.states[backup].Status == Normal && c.states[backup].View == c.origin
	}
	if stays() {
		c.play(Step{Type: Tick, Replica: backup})
	}
	toBackup := func(p *packet) bool { return p.To == c.playing(2) }
	var found timers
	if stays() && slices.ContainsFunc(c.packets[sent:], toBackup) {
		found = timers{preVote: true, heartbeat: c.tryHeartbeat()}
	}
	t.timers = map[uint64]timers{seed: found}
	return found
}

// tryHeartbeat ticks the idle first primary. It returns the kind of the messages that the primary
// sends, if they all have the same kind, and otherwise the paper's name for a heartbeat, Commit.
func (c *cluster) tryHeartbeat() string {
	sent := len(c.packets)
	c.play(Step{Type: Tick, Replica: c.playing(0)})
	kinds := slices.Compact(lists.Map(c.packets[sent:], func(p *packet) string { return p.Kind }))
	if len(kinds) == 1 && kinds[0] != "" {
		return kinds[0]
	}
	return "Commit"
}

// isSignOfLife reports whether a delivered message restarts its receiver's timer. before is the
// receiver's last op before the delivery.
func (p *phase) isSignOfLife(m *packet, before int) bool {
	return !p.preVote || p.leads(m.To) || m.Kind == p.heartbeat ||
		states.State(p.states[m.To]).LastOp() > before
}

// leave fires a replica's timer. With the pre-vote, the replica then asks the others for their
// consent. leave times out the other backups too, so that they agree, and delivers the replica's
// requests and their answers. It does not deliver the requests of those backups, so they remain in
// their views.
func (c *cluster) leave(replica int) {
	view, sent := c.states[replica].View, len(c.packets)
	c.play(Step{Type: Timeout, Replica: replica})
	if !c.preVote || c.states[replica].View != view {
		return
	}
	for _, request := range slices.Clone(c.packets[sent:]) {
		if request.To == replica || c.isDropped(request) {
			continue
		}
		if !c.leads(request.To) {
			c.play(Step{Type: Timeout, Replica: request.To})
		}
		asked := len(c.packets)
		c.deliver(request, false)
		for _, answer := range slices.Clone(c.packets[asked:]) {
			if answer.To == replica && !c.isDropped(answer) {
				c.deliver(answer, false)
			}
		}
	}
}
