package transfer

import (
	"fmt"

	"github.com/viewstamp/viewstamp/internal/util/lists"
	"github.com/viewstamp/viewstamp/model/canonical"
	"github.com/viewstamp/viewstamp/model/internal/scaffold"
)

// appendCanonical appends the canonical text of the state (see the package comment):
// the variables in the order of their names.
func (m *machine) appendCanonical(dst []byte, s *State) []byte {
	replicas := func(value func(x *Replica) string) string {
		return scaffold.FunctionOf(0, s.Replicas[:m.N], value)
	}
	return scaffold.AppendRecord(dst, []scaffold.Field{
		{"barrier", replicas(func(x *Replica) string { return number(x.Barrier) })},
		{"base", replicas(func(x *Replica) string { return number(x.Base) })},
		{"bodies", replicas(m.canonicalBodies)},
		{"checkpoints", number(s.Checkpoints)},
		{"commit_max", replicas(func(x *Replica) string { return number(x.CommitMax) })},
		{"committed", m.texts[s.Committed]},
		{"crashes", number(s.Crashes)},
		{"executed", replicas(func(x *Replica) string { return m.texts[x.Executed] })},
		{"headers", replicas(func(x *Replica) string { return m.canonicalLog(&x.Headers) })},
		{"log_view", replicas(func(x *Replica) string { return number(x.LogView) })},
		{"pairing", replicas(func(x *Replica) string { return m.texts[x.Pairing] })},
		{"prepare_oks", replicas(m.canonicalOKs)},
		{"requests", number(s.Requests)},
		{"rewound", scaffold.Bool(s.Rewound)},
		{"snapshot", m.canonicalSnapshots(s)},
		{"start_views", canonical.Function(0, m.MaxView+1, func(v int) string {
			w := &s.StartViews[v]
			return fmt.Sprintf(`["commit_max":%d,"headers":%s,"sent":%s]`,
				w.CommitMax, m.canonicalLog(&w.Headers), scaffold.Bool(w.Sent))
		})},
		{"status", replicas(func(x *Replica) string { return `"` + x.Status.String() + `"` })},
		{"transfer", replicas(m.canonicalTransfer)},
		{"view", replicas(func(x *Replica) string { return number(x.View) })},
		{"view_logs", canonical.Function(0, m.MaxView+1, func(v int) string {
			return m.texts[s.ViewLogs[v]]
		})},
	})
}

func (m *machine) canonicalSnapshots(s *State) string {
	return canonical.Function(0, m.N*int(1+scaffold.Flags(m.Segments)), func(k int) string {
		if k < m.N {
			return m.texts[s.Replicas[k].Snapshot]
		}
		return scaffold.Bits(s.Replicas[k-m.N].Segments)
	})
}

func (m *machine) canonicalBodies(x *Replica) string {
	text := func(e int) string { return m.texts[e] }
	return canonical.Set(lists.Map(scaffold.Members(x.Bodies), text))
}

func (m *machine) canonicalOKs(x *Replica) string {
	var all []string
	for r, rest := range x.PrepareOKs {
		for e, ok := rest.pop(); ok; e, ok = rest.pop() {
			all = append(all, fmt.Sprintf("[1:%d,2:%s]", r, m.texts[e]))
		}
	}
	return canonical.Set(all)
}

func (m *machine) canonicalLog(l *Log) string {
	return canonical.Function(1, int(l.Length), func(op int) string { return m.texts[l.at(op)] })
}

func (m *machine) canonicalTransfer(x *Replica) string {
	t := &x.Transfer
	chunks := canonical.Function(1, int(t.ChunkCount), func(i int) string {
		return m.texts[t.Chunks[i-1]]
	})
	return fmt.Sprintf(`["chunks":%s,"sender":%d,"stage":%d,"target":%s]`,
		chunks, t.Sender, t.Stage, m.texts[t.Target])
}

var number = scaffold.Number[uint8]
