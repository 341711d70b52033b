package refine

import (
	"fmt"
	"slices"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
)

// history has the history variables of Transfer.tla. It is immutable, and nil in a search against
// another module.
type history struct {
	// committed are the prepares that a primary has committed, viewLogs the heads of the logs of
	// the views, as far as they have come.
	committed, viewLogs []wire.PrepareID
	broken              string
}

// after returns the history after an outcome.
func (h *history) after(c *cluster, out *outcome) *history {
	if h == nil {
		return h
	}
	next := &history{
		committed: h.committed[:len(h.committed):len(h.committed)],
		viewLogs:  slices.Clone(h.viewLogs), broken: h.broken,
	}
	for _, id := range out.committed {
		switch n := wire.Op(len(next.committed)); {
		case id.Op == n+1:
			next.committed = append(next.committed, id)
		case id.Op > n+1:
			next.broken = fmt.Sprintf("CommitKnown: op %d is committed before op %d", id.Op, n+1)
		case next.committed[id.Op-1] != id:
			next.broken = fmt.Sprintf("Agreement: op %d is committed twice", id.Op)
		}
	}
	if at := out.next; at.broken == "" && at.speaks(len(c.members)) {
		for int(at.state.LogView) >= len(next.viewLogs) {
			next.viewLogs = append(next.viewLogs, wire.PrepareID{})
		}
		next.viewLogs[at.state.LogView] = head(&at.footing)
	}
	if next.broken == h.broken && slices.Equal(next.committed, h.committed) &&
		slices.Equal(next.viewLogs, h.viewLogs) {
		return h
	}
	return next
}

// speaks reports whether a replica has the log of its log view from nobody else: it is that view's
// primary, is about to be, or was it; what it had begun to prepare may land later.
func (m *member) speaks(replicas int) bool {
	return int(m.state.LogView)%replicas == m.id
}

// head is the identity of the last op of the log.
func head(f *vsr.Footing) wire.PrepareID { return f.Log[len(f.Log)-1] }

func (h *history) appendKey(dst []byte) []byte {
	if h == nil {
		return dst
	}
	dst = appendIDs(appendIDs(dst, h.committed), h.viewLogs)
	return append(dst, h.broken...)
}

// wrong says what is wrong with a state in view of what has happened, or nothing.
func (h *history) wrong(c *cluster) string {
	switch {
	case h == nil:
		return c.disagreement()
	case h.broken != "":
		return h.broken
	}
	return c.transfer.broken(c)
}
