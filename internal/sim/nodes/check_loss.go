package nodes

import (
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/runtime/replica"
	lin "github.com/viewstamp/viewstamp/linearizability"
)

// Under the replicated policy, three replicas may acknowledge op 9 from their page caches and then
// lose power. The next view ends at op 8, and gives the number 9 to another op. The specification
// decides whether that loss is allowed (spec/CoreViewChange.tla Surviving), and fails the run if it
// is not. The other checks then forget op 9, and everything that a client may have learned from it.
// The run goes on, and so tests what comes after a loss.

// hostLoss counts such losses.
const hostLoss = "ops_lost"

// uncachedCopy is one process's copy of a prepare.
type uncachedCopy struct {
	// process is the number of the process.
	process int
	// prepare is the prepare's checksum.
	prepare wire.Checksum
}

// lostFromCache reports whether a power loss has found a copy of an op unsynced. That may precede
// the op's execution, because the acknowledgement of that copy may still be on its way.
func (w *groupRecord) lostFromCache(op executedOp) bool {
	for process := range processesMax {
		if w.uncached[uncachedCopy{process, op.checksum}] {
			return true
		}
	}
	return false
}

// followLoss runs when a view starts with a log up to head. If that log lacks ops which an earlier
// view has executed, and a power loss explains that, the checks go back to head. Otherwise they
// stay as they are, and fail at the next op.
func (c *checker) followLoss(group wire.GroupID, view wire.View, head wire.Op) {
	s, w := c.s, c.groups[group]
	if head >= w.last() || !s.replicated(group) {
		return
	}
	first := w.at(head + 1)
	if first.view >= view || !w.lostFromCache(first) { // A slow view may start after a later one.
		return
	}
	s.result.Hosts[hostLoss]++
	w.losses, w.lostAt = w.losses+1, s.history.nextStep()
	w.truncate(head)
	c.forgetAppends(group, head)
	maps.DeleteFunc(w.messages, func(_ uint64, m seenMessage) bool { return m.at >= first.at })
	s.history.reopen(groupKey(group), first.at)
	for _, p := range s.processes {
		for _, ops := range [][]wire.Op{p.committedAtFormat, p.committedAtJoin} {
			if int(group) < len(ops) {
				ops[group] = min(ops[group], head)
			}
		}
	}
	for _, client := range s.clients {
		if client.group == group {
			client.knownNumber = -1
		}
	}
}

// mayBeMisled reports whether a replica takes an op for committed that it has not executed, and
// that a power loss may have taken. As primary-elect it then refuses the votes, and the next one
// starts the view.
func (c *checker) mayBeMisled(h *replica.Host) bool {
	w, now := c.groups[h.Group()], h.Standing()
	if now.Status != vsr.StatusViewChange || now.CommitMax == now.CommitMin || len(w.uncached) == 0 {
		return false
	}
	return now.CommitMax > w.last() || w.lostFromCache(w.at(now.CommitMax))
}

// checkSetAside requires that a process reports lost ops only if a power loss can have taken some.
// Even then no replica may halt, because all that executed such an op have restarted.
func (c *checker) checkSetAside(p *process) {
	for _, name := range p.storage.SetAside() {
		var group, view, op int
		_, err := fmt.Sscanf(path.Base(name), "group-%d-view-%d-op-%d.prepares", &group, &view, &op)
		if err != nil || len(c.groups[group].uncached) == 0 {
			c.s.fail(FailDurability, "process %d: reports lost ops in %s", p.ID, name)
		}
	}
}

// checkOrphansAnswered runs after each step of a host whose group has lost ops. A request may then
// name a session beyond the log. The primary must answer it or give it an op (R18), because
// otherwise only the ops of other clients could end its wait.
func (c *checker) checkOrphansAnswered(p *process, h *replica.Host) {
	w := c.groups[h.Group()]
	if w.losses == 0 || !p.has(h.Group()) {
		return
	}
	now := h.Standing()
	arrived := p.hosted[h.Group()].CountPending(func(m *wire.Request) bool {
		r := request{m.Client, m.Session, m.Number}
		isOrphan := now.Leads && wire.Op(m.Session) > now.Head && m.Operation != wire.OperationLogout
		if !isOrphan || w.orphans[r] { // A repeated request may already have an op.
			return false
		}
		w.orphans[r] = true
		return true
	})
	// A new primary still has the requests that it has forwarded as a backup.
	if arrived > 0 && w.led[p.ID] && h.Unprepared() == 0 {
		c.s.fail(FailStalled, "process %d, group %d: ignores a request of a lost session", p.ID,
			h.Group())
	}
	w.led[p.ID] = now.Leads
}

// truncate forgets the executions of the ops above head.
func (w *groupRecord) truncate(head wire.Op) {
	w.log = w.log[:head-w.skipped]
	w.acknowledged, w.announcedCommit = min(w.acknowledged, head), min(w.announcedCommit, head)
	w.requestsByOp = slices.Clone(w.requestsByOp[:min(len(w.log)+1, len(w.requestsByOp))])
	for process, op := range w.everExecuted {
		w.everExecuted[process] = min(op, head)
	}
	clear(w.lastRequests)
	for _, requests := range w.requestsByOp {
		for _, r := range requests {
			w.lastRequests[r.client] = &r
		}
	}
}

// reopen takes back the results that the clients of a group have got after a time. A write then has
// an unknown outcome, and a read is dropped. An earlier result cannot depend on a lost op, so the
// check of linearizability still covers it.
func (h *history) reopen(group string, after int64) {
	for _, model := range models {
		kept := h.operations[model][:0]
		for _, o := range h.operations[model] {
			ofGroup := o.Key == group || strings.HasPrefix(o.Key, group+".")
			switch {
			case !ofGroup || o.Open || o.Return <= after:
				kept = append(kept, o)
			case !isRead(o.Kind):
				kept = append(kept, withoutOutcome(o))
			}
		}
		h.operations[model] = kept
	}
}

func isRead(kind lin.Kind) bool {
	return kind == lin.Read || kind == lin.Poll || kind == lin.GetOffset
}

// withoutOutcome returns an operation as if its client had never got an answer. A client has only
// one operation open at a time, so the operation gets a client of its own.
func withoutOutcome(o lin.Operation) lin.Operation {
	const firstOwnClient = 1 << 24 // It is above the numbers of all clients and readers.
	o.Client, o.Open, o.Return, o.Output = firstOwnClient+int(o.Call), true, 0, lin.Output{}
	return o
}

// spansLoss reports whether the client's operation began before its group's last loss. Its answer
// may then come from an op that no longer exists.
func (c *client) spansLoss() bool { return c.operation.Call < c.s.check.groups[c.group].lostAt }

// discardAnswer ends such an operation. The client keeps its session, as a real one would, which
// hears of no loss.
func (c *client) discardAnswer() {
	if !isRead(c.operation.Kind) {
		c.s.history.add(c.model, withoutOutcome(c.operation))
	}
	c.endRequest()
}
