package web_test

import (
	"slices"
	"strconv"

	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// merge is the latest merge of a session up to a step.
type merge struct {
	votes []message
	// unused are the replicas whose votes had arrived, and which the merge has left out.
	unused []int
	// head is that of the chosen log.
	head int
	// started is the log with which the primary has started that view. It is nil if it never has.
	started []string
}

func (s *step) merge() *merge {
	at := s.number
	for s.frames != nil && at >= 0 && s.frames[at].Votes == nil {
		at--
	}
	if s.frames == nil || at < 0 {
		return nil
	}
	m := &merge{votes: s.frames[at].Votes}
	m.noteUnused(s.frames[:at+1])
	for _, e := range s.frames[at].Events {
		if e.Action == "MergeVotes" {
			m.head, _ = strconv.Atoi(e.Args["op"]) // An empty log has none.
		}
	}
	for i := at; i < len(s.frames) && (i == at || s.frames[i].Votes == nil); i++ {
		if r := s.frames[i].replicas()[m.votes[0].To]; r.is("normal", m.votes[0].View) {
			m.started = append([]string{}, r.log[:min(m.head, len(r.log))]...)
			break
		}
	}
	return m
}

// noteUnused finds the unused votes from the deliveries up to the merge.
func (m *merge) noteUnused(frames []frame) {
	elect, view := m.votes[0].To, m.votes[0].View
	for _, f := range frames {
		v := f.Message
		isRefused := slices.ContainsFunc(f.Events, func(e action) bool { return e.Action == "Refuse" })
		switch {
		case !f.Replicas[elect].Up:
			m.unused = nil
		case f.Kind != "receive" || v.Kind != "do_view_change" || v.To != elect || v.View != view:
		case !isRefused && m.voteOf(v.From).LogView < 0:
			m.unused = append(m.unused, v.From)
		}
	}
	m.unused = slices.Compact(slices.Sorted(slices.Values(m.unused)))
}

func (m message) head() int { return m.Base + len(m.Log) }

func (m *merge) voteOf(replica int) (vote message) {
	for _, v := range m.votes {
		if v.From == replica {
			return v
		}
	}
	return message{LogView: -1}
}

// wins reports whether the view has started with the log that some votes share, if it has started.
func (m *merge) wins(voters []int, logView int) bool {
	return every(voters, func(r int) bool {
		vote := m.voteOf(r)
		for i, e := range vote.Log {
			if op := vote.Base + i; op < len(m.started) && m.started[op] != letter(e.Request) {
				return false
			}
		}
		return vote.LogView == logView && vote.head() >= m.head &&
			vote.head() == m.voteOf(voters[0]).head()
	})
}

func (m *merge) isLongest(replica int) bool {
	return every(m.votes, func(v message) bool { return v.head() <= m.voteOf(replica).head() })
}

// winner returns a vote with the latest log view among those that can have given the chosen log.
func (m *merge) winner() (best message) {
	best.LogView = -1
	for _, v := range m.votes {
		isBetter := v.LogView > best.LogView || v.LogView == best.LogView && v.head() > best.head()
		if isBetter && m.wins([]int{v.From}, v.LogView) {
			best = v
		}
	}
	return best
}

// reporting returns the voters that report some evidence of an op of the winner. A trusted vote
// without that op nacks it.
func (m *merge) reporting(evidence string, op int) []int {
	won := m.winner()
	return lists.Map(lists.Filter(m.votes, func(v message) bool {
		if op <= v.Base || op <= won.Base || op > won.head() {
			return evidence == "stored"
		}
		if op <= v.head() && v.Log[op-v.Base-1].Request == won.Log[op-won.Base-1].Request {
			return v.Log[op-v.Base-1].Evidence == evidence
		}
		return evidence == "nack" && !v.Untrusted
	}), func(v message) int { return v.From })
}

var factsOfMerges = map[string]func(c claim, m *merge) bool{
	"tie": func(c claim, m *merge) bool {
		voters := lists.Map(m.votes, func(v message) int { return v.From })
		return c.Count == len(m.votes) && m.wins(voters, m.votes[0].LogView)
	},
	"unused": func(c claim, m *merge) bool { return slices.Equal(c.Replicas, m.unused) },
	"longestWins": func(c claim, m *merge) bool {
		return c.Count == len(m.votes) && m.wins(c.Replicas, c.View) && m.isLongest(c.Replicas[0]) &&
			every(m.votes, func(v message) bool { return v.LogView == c.View })
	},
	"latestWins": func(c claim, m *merge) bool {
		return c.Count == len(m.votes) && m.wins(c.Replicas, c.View) &&
			every(m.votes, func(v message) bool { return v.LogView <= c.View })
	},
	"olderWins": func(c claim, m *merge) bool {
		return c.Count == len(m.votes) && m.wins(c.Replicas, c.View) && m.isLongest(c.Replicas[0])
	},
	"longer": func(c claim, m *merge) bool { return m.voteOf(c.Peer).head() > m.winner().head() },
	"later": func(c claim, m *merge) bool {
		return m.voteOf(c.Peer).LogView == c.View && c.View > m.winner().LogView
	},
	"dropped":  func(c claim, m *merge) bool { return m.head < c.Op && c.Op <= m.winner().head() },
	"kept":     func(c claim, m *merge) bool { return m.head == c.Op && c.Op == m.winner().head() },
	"bodiless": func(c claim, m *merge) bool { return len(m.reporting("stored", c.Op)) == 0 },
	"nacks": func(c claim, m *merge) bool {
		return slices.Equal(c.Replicas, m.reporting("nack", c.Op))
	},
}
