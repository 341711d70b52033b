package scenario

import (
	"slices"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/sim"
	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// content is what the playground shows of a message when the user opens it.
type content struct {
	Request   wire.RequestNumber `json:"request,omitempty"`
	Commit    wire.Op            `json:"commit,omitempty"`
	LogView   wire.View          `json:"logView,omitempty"`
	Untrusted bool               `json:"untrusted,omitempty"`
	Granted   bool               `json:"granted,omitempty"`
	// Seal is the part that a StartViewChange has in a seal: question, answer or sealed (R38).
	Seal string `json:"seal,omitempty"`
	// Probe is the incarnation in a recovering replica's probe, and in the answer to that probe.
	Probe string `json:"probe,omitempty"`
	// Ops are those whose prepares a RequestPrepares asks for.
	Ops []wire.Op `json:"ops,omitempty"`
	// Log has the ops above Base.
	Base wire.Op   `json:"base,omitempty"`
	Log  []carried `json:"log,omitempty"`
}

// carried is one op of the log in a message.
type carried struct {
	Request wire.RequestNumber `json:"request"`
	View    wire.View          `json:"view"`
	// Evidence is what a vote reports of the op's body: stored, corrupt, nack or unknown.
	Evidence string `json:"evidence,omitempty"`
}

func contentOf(m wire.Message) content {
	switch m := m.(type) { //nolint:gochecksumtype // The other messages have no further content.
	case *wire.Prepare:
		return content{Request: m.Header.Request, Commit: m.Header.Commit}
	case *wire.RepairPrepare:
		return content{Request: m.Prepare.Header.Request}
	case *wire.PreVote:
		return content{Granted: m.Granted}
	case *wire.StartViewChange:
		return content{Seal: sealPartOf(m)}
	case *wire.StartView:
		return content{
			Commit: m.Commit, Probe: probeOf(m.Incarnation), Base: m.Base.Op, Log: carriedLog(m.Headers),
		}
	case *wire.RequestStartView:
		return content{Probe: probeOf(m.Incarnation)}
	case *wire.RequestPrepares:
		return content{Ops: wantedOps(m)}
	case *wire.DoViewChange:
		log := carriedLog(m.Headers)
		for i := range log {
			log[i].Evidence = evidenceOf(m, i)
		}
		return content{
			Commit: m.Commit, LogView: m.LogView, Untrusted: m.Untrusted, Base: m.Base.Op, Log: log,
		}
	}
	return content{}
}

func probeOf(incarnation wire.Incarnation) string {
	if incarnation.IsZero() {
		return ""
	}
	return incarnation.String()
}

func wantedOps(m *wire.RequestPrepares) (ops []wire.Op) {
	for i, checksum := range m.Wanted {
		if checksum != wire.NoPrepare {
			ops = append(ops, m.FromOp+wire.Op(i))
		}
	}
	return ops
}

func sealPartOf(m *wire.StartViewChange) string {
	switch {
	case m.Sealed:
		return "sealed"
	case !m.Asker.IsZero():
		return "answer"
	case m.Round != 0:
		return "question"
	}
	return ""
}

func carriedLog(headers []wire.PrepareHeader) []carried {
	return lists.Map(headers, func(h wire.PrepareHeader) carried {
		return carried{Request: h.Request, View: h.View}
	})
}

func evidenceOf(vote *wire.DoViewChange, i int) string {
	switch {
	case vote.Present.Get(i):
		return "stored"
	case vote.Faulty.Get(i):
		return "corrupt"
	case vote.Nack.Get(i):
		return "nack"
	}
	return "unknown"
}

// mergedVotes returns the votes that a primary-elect has merged in the current step, if any. unused
// are the senders of the further votes that it holds.
func (s *stage) mergedVotes() (votes []*message, unused []int) {
	merges := func(e event) bool { return e.Action == string(vsr.ActionMergeVotes) }
	i := slices.IndexFunc(s.move.Events, merges)
	if i < 0 || !s.cluster.Up(s.move.Events[i].Replica) {
		return nil, nil
	}
	elect := s.move.Events[i].Replica
	held := s.cluster.Core(elect).Footing()
	for _, voter := range held.Voters {
		if vote := held.Votes[voter]; vote != nil {
			votes = append(votes, messageOf(sim.Packet{From: voter, To: elect, Message: vote}))
		}
	}
	for voter, vote := range held.Votes {
		if vote != nil && !slices.Contains(held.Voters, voter) {
			unused = append(unused, voter)
		}
	}
	return votes, unused
}
