package transfer

import (
	"fmt"
	"strings"

	"github.com/viewstamp/viewstamp/internal/util/lists"
	"github.com/viewstamp/viewstamp/model/internal/scaffold"
)

// format returns the state as lines "name = value" for people. An entry is written as
// the views of its ops: <0,1> is op 2 of view 1 upon op 1 of view 0; <> is none.
func (m *machine) format(s *State) []string {
	var lines []string
	for r := range m.N {
		lines = append(lines, fmt.Sprintf("r%d = %s", r, m.formatReplica(&s.Replicas[r])))
	}
	var logs, starts []string
	for v := range m.MaxView + 1 {
		logs = append(logs, m.text(s.ViewLogs[v]))
		if w := &s.StartViews[v]; w.Sent {
			starts = append(starts, fmt.Sprintf("view %d: %s commit %d",
				v, m.formatLog(&w.Headers), w.CommitMax))
		}
	}
	return append(lines,
		"committed = "+m.text(s.Committed),
		"view_logs = "+strings.Join(logs, " "),
		"start_views = "+strings.Join(starts, "; "),
		fmt.Sprintf("bounds = requests %d crashes %d checkpoints %d rewound %t",
			s.Requests, s.Crashes, s.Checkpoints, s.Rewound))
}

func (m *machine) formatReplica(x *Replica) string {
	bodies := lists.Map(scaffold.Members(x.Bodies), func(e int) string { return m.text(Entry(e)) })
	var oks []string
	for r, set := range x.PrepareOKs {
		for _, e := range scaffold.Members(set) {
			oks = append(oks, fmt.Sprintf("r%d:%s", r, m.text(Entry(e))))
		}
	}
	text := fmt.Sprintf("%s view=%d log_view=%d headers=[%s] bodies={%s} executed=%s "+
		"commit_max=%d snapshot=%s pairing=%s base=%d",
		x.Status, x.View, x.LogView, m.formatLog(&x.Headers), strings.Join(bodies, " "),
		m.text(x.Executed), x.CommitMax, m.text(x.Snapshot), m.text(x.Pairing), x.Base)
	if m.Segments {
		text += " segments=" + scaffold.Bits(x.Segments)
	}
	if x.Barrier > 0 {
		text += fmt.Sprintf(" barrier=%d", x.Barrier)
	}
	if t := &x.Transfer; t.Stage != stageNone {
		text += fmt.Sprintf(" transfer={stage %d from r%d of %s, %d chunks}",
			t.Stage, t.Sender, m.text(t.Target), t.ChunkCount)
	}
	if oks != nil {
		text += " prepare_oks={" + strings.Join(oks, " ") + "}"
	}
	return text
}

func (m *machine) formatLog(l *Log) string {
	text := func(op int) string { return m.text(l.at(op)) }
	return lists.Join(lists.Span(1, int(l.Length)), " ", text)
}
