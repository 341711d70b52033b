package scenario

import (
	"fmt"
	"slices"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
)

// monitor checks invariants of spec/VSR.tla between the steps of a cluster.
type monitor struct {
	replicas  []snapshot            // as last seen running
	prepared  map[wire.Checksum]int // the request of each prepare, by number
	committed []wire.PrepareID      // the first prepare that a primary committed at each op
	promises  []promise
	voted     map[[2]int]bool   // by replica and view
	damaged   map[int]bool      // replicas whose disk was wiped or corrupted
	broken    map[string]string // the first violation of each invariant
}

// promise is a PrepareOK that a replica has sent.
type promise struct {
	replica int
	view    wire.View
	id      wire.PrepareID
}

// snapshot is what the invariants and the playground know of a replica.
type snapshot struct {
	Up        bool      `json:"up"`
	Paused    bool      `json:"paused"`
	Sealed    bool      `json:"sealed"`
	Status    string    `json:"status"`
	View      wire.View `json:"view"`
	LogView   wire.View `json:"logView"`
	Executed  wire.Op   `json:"executed"`
	Committed wire.Op   `json:"committed"`
	Stop      string    `json:"stop"`
	Base      wire.Op   `json:"base"` // Log begins above it
	Log       []entry   `json:"log"`
}

type entry struct {
	Request int    `json:"request"`
	Body    string `json:"body"` // stored, hollow or corrupt
	id      wire.PrepareID
}

func (r *snapshot) holds(id wire.PrepareID) bool {
	return id.Op <= r.Base ||
		slices.ContainsFunc(r.Log, func(e entry) bool { return e.id == id && e.Body == "stored" })
}

func (m *monitor) snapshotOf(core *vsr.Replica) snapshot {
	state, footing, corrupt := core.Standing(), core.Footing(), core.Corrupt()
	r := snapshot{
		Up: true, Status: state.Status.String(), View: state.View, LogView: state.LogView,
		Executed: state.CommitMin, Committed: state.CommitMax, Stop: state.Stop.String(),
		Base: footing.Log[0].Op, Log: []entry{}, Sealed: footing.Sealed,
	}
	for op := r.Base + 1; op <= state.Head; op++ {
		id, body := core.PrepareAt(op), "hollow"
		if slices.Contains(corrupt, op) {
			body = "corrupt"
		} else if slices.Contains(footing.Stored, id) {
			body = "stored"
		}
		r.Log = append(r.Log, entry{m.prepared[id.Checksum], body, id})
	}
	return r
}

// violated records the first violation of an invariant. A stepwise scenario also prints it.
func (s *stage) violated(invariant, format string, args ...any) {
	if s.broken[invariant] != "" {
		return
	}
	s.broken[invariant] = fmt.Sprintf(format, args...)
	if s.stepwise {
		s.print("FAILED: %s: %s", invariant, s.broken[invariant])
	}
}

// watchEvent notes what the invariants need to know of an event.
func (s *stage) watchEvent(r int, e vsr.Event) {
	switch vote := [2]int{r, int(e.View)}; {
	case e.Action == vsr.ActionClientRequest:
		s.prepared[e.Checksum] = int(e.Request)
	case e.Action == vsr.ActionPrimaryCommit && int(e.Op) == len(s.committed)+1:
		s.committed = append(s.committed, wire.PrepareID{Op: e.Op, Checksum: e.Checksum})
	case e.Action == vsr.ActionSendDoViewChange && s.voted[vote]:
		s.violated("OneVote", "r%d votes a second time in view %d", r, e.View)
	case e.Action == vsr.ActionSendDoViewChange:
		s.voted[vote] = true
	}
}

func (s *stage) checkInvariants() {
	for r := range s.replicas {
		now := &s.replicas[r]
		now.Up = s.cluster.Up(r)
		if now.Up {
			*now = s.snapshotOf(s.cluster.Core(r))
		}
		now.Paused = s.held[held{r, "machine"}]
		if int(now.Committed) > len(s.committed) {
			s.violated("CommitAgree", "r%d takes op %d for committed, but no primary committed it",
				r, now.Committed)
		}
		for _, e := range now.Log {
			if op := e.id.Op; op <= now.Committed && !slices.Contains(s.committed, e.id) {
				s.violated("CommitAgree", "r%d has another request at op %d than the one that was "+
					"committed there first", r, op)
			}
		}
	}
	for _, id := range s.committed {
		copies := 0
		for r := range s.replicas {
			if s.replicas[r].holds(id) || s.damaged[r] {
				copies++
			}
		}
		if quorum := vsr.QuorumsOf(len(s.replicas)).Replication; copies < quorum {
			s.violated("AckedDurable", "op %d was committed, but only %d of the required %d "+
				"replicas still hold it", id.Op, copies, quorum)
		}
	}
	s.checkPromises()
}

func (s *stage) checkPromises() {
	for _, p := range s.cluster.Packets() {
		if ok, is := p.Message.(*wire.PrepareOK); is {
			sent := promise{p.From, ok.View, wire.PrepareID{Op: ok.Op, Checksum: ok.PrepareChecksum}}
			if !slices.Contains(s.promises, sent) {
				s.promises = append(s.promises, sent)
			}
		}
	}
	for _, p := range s.promises {
		r := &s.replicas[p.replica]
		bound := r.LogView == p.view && r.Status != vsr.StatusRecovering.String()
		if bound && !s.damaged[p.replica] && !r.holds(p.id) {
			s.violated("PrepareOKBacked", "r%d acknowledged op %d in view %d, and no longer holds it",
				p.replica, p.id.Op, p.view)
		}
	}
}
