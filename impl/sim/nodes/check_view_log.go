package nodes

import (
	"slices"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/runtime/members"
)

// viewHeads records how far the log of each view reaches, by the StartView messages and prepares of
// its primary. View 0 begins with an empty log, and has no StartView.
type viewHeads map[wire.View]viewHead

// viewHead is the extent of one view's log.
type viewHead struct {
	// op is the highest op that the primary has sent.
	op wire.Op
	// inherited is the highest op that an earlier view prepared. It is valid only if started is set.
	inherited wire.Op
	// started is set once the view's first StartView was seen.
	started bool
}

// notePrepared records an op that a view has prepared.
func (h viewHeads) notePrepared(view wire.View, op wire.Op) {
	top := h[view]
	top.op = max(top.op, op)
	h[view] = top
}

// noteStartView records the log in a StartView. The first one of a view shows what it has
// inherited.
func (h viewHeads) noteStartView(m *wire.StartView) {
	if members.Opens(m.View) && len(m.Headers) == 0 {
		return // It only names an epoch, whose opening log the sender no longer has.
	}
	top, inherited := h[m.View], m.Base.Op
	top.op = max(top.op, m.Base.Op)
	for i := range m.Headers {
		top.op = max(top.op, m.Headers[i].Op)
		if m.Headers[i].View < m.View {
			inherited = m.Headers[i].Op
		}
	}
	if !top.started {
		top.started, top.inherited = true, inherited
	}
	h[m.View] = top
}

// checkVote requires that a vote mixes no older log into that of its log view (R2). For example, if
// view 5 began with ops 1 to 10, a vote with log view 5 must not have an op 11 that view 4
// prepared.
func (c *checker) checkVote(p *process, group wire.GroupID, m *wire.DoViewChange) {
	if n := len(m.Headers); n > 0 && m.Headers[n-1].View > m.LogView {
		c.s.fail(FailAgreement, "process %d, group %d: votes in log view %d with an op of view %d", p.ID,
			group, m.LogView, m.Headers[n-1].View)
	}
	top := c.groups[group].heads[m.LogView]
	if !top.started || c.leads(p, m.LogView) {
		return
	}
	for i := range m.Headers {
		if h := &m.Headers[i]; h.View < m.LogView && h.Op > top.inherited {
			c.s.fail(FailAgreement, "process %d, group %d: votes in log view %d with op %d of "+
				"view %d, but the last op that this view inherited is %d",
				p.ID, group, m.LogView, h.Op, h.View, top.inherited)
		}
	}
}

// leads reports whether a process is the primary of a view.
func (c *checker) leads(p *process, view wire.View) bool {
	return c.s.primaryOf(view) == p.ID
}

// checkLogWithinView requires that a recovered log reaches no further than the primary of its log
// view has sent. Any op beyond that is a leftover of an earlier view (R2). The primary itself is
// excused, because it may have crashed between storing an op and sending it.
func (c *checker) checkLogWithinView(p *process) {
	for _, group := range p.groups() {
		now, w := p.state(group), c.groups[group]
		top := w.heads[now.LogView]
		if now.Wiped || c.leads(p, now.LogView) || !top.started && now.LogView > 0 {
			continue
		}
		if now.Head > max(top.op, now.Checkpoint) {
			c.s.fail(FailAgreement, "process %d, group %d: boots with a log up to op %d in log "+
				"view %d, but the last op that its primary prepared is %d",
				p.ID, group, now.Head, now.LogView, top.op)
		}
	}
}

// checkTailRecovered requires that recovery keeps the intact prepares after a corrupt part of the
// log, if the last of them shows that the corrupt ops are committed (R14). For example, op 7 is
// corrupt, and ops 8 and 9 are intact. If op 9 has commit number 7, the log must still end at op 9.
func (c *checker) checkTailRecovered(p *process) {
	for _, group := range p.groups() {
		if !p.damage.beyondIndexes || c.s.replicated(group) || c.s.fewestVoters() == 1 {
			continue
		}
		now := p.state(group)
		tail := p.readableTail(group, now.LogView)
		if n := len(tail); n > 0 && tail[n-1].Op <= tail[0].Commit+1 && now.Head < tail[0].Op {
			c.s.fail(FailBoot, "process %d, group %d: its log ends at op %d, but it holds ops "+
				"%d to %d, which record op %d as committed",
				p.ID, group, now.Head, tail[n-1].Op, tail[0].Op, tail[0].Commit)
		}
	}
}

// readableTail returns the headers of the last prepares in a group's WAL, the newest first. It
// stops at one that is unreadable, has another log view or breaks the hash chain.
func (p *process) readableTail(group wire.GroupID, view wire.View) (tail []wire.PrepareHeader) {
	for _, b := range slices.Backward(p.wal.live) {
		if b.HasState(group, 0, false) {
			return tail
		}
		for _, x := range slices.Backward(b.Records) {
			if x.Group != group {
				continue
			}
			if x.Fill { // A fill supplies a body, but adds no op to the log.
				return tail
			}
			content, header := p.Disk.Contents(b.At.Path, false), make([]byte, wire.HeaderBytes)
			copy(header, content[min(x.Offset, int64(len(content))):]) // It may be torn.
			h, err := wire.DecodePrepareHeader(header)
			if err == nil {
				_, err = p.storage.Read(group, h.ID())
			}
			if n := len(tail); err != nil || x.View != view || n > 0 && tail[n-1].Parent != h.Checksum {
				return tail
			}
			tail = append(tail, h)
		}
	}
	return tail
}
