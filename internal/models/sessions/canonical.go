package sessions

import (
	"fmt"
	"strconv"

	"github.com/viewstamp/viewstamp/internal/models/canonical"
	"github.com/viewstamp/viewstamp/internal/models/scaffold"
	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// appendCanonical appends the canonical text of the state (see the package comment):
// the variables in the order of their names.
func (m *machine) appendCanonical(dst []byte, s *State) []byte {
	return scaffold.AppendRecord(dst, []scaffold.Field{
		{"checkpoint", fmt.Sprintf(`["op":%d,"table":%s]`,
			s.CheckpointOp, canonicalTable(&s.CheckpointTable))},
		{"client", scaffold.FunctionOf(1, s.Client[:m.Clients], (*Client).canonical)},
		{"commit_min", scaffold.Function(0, s.CommitMin[:m.N], scaffold.Number)},
		{"confirmed", canonical.Set(m.confirmed(s))},
		{"ended", canonical.Set(m.ended(s))},
		{"executed", scaffold.Bits(s.Executed)},
		{"log", canonical.Function(1, int(s.LogLength), func(i int) string {
			return m.texts[s.Log[i-1]]
		})},
		{"refused", canonical.Set(m.refused(s))},
		{"restarts", strconv.Itoa(int(s.Restarts))},
		{"sent", canonical.Set(m.sent(s))},
		{"table", scaffold.FunctionOf(0, s.Table[:m.N], canonicalTable)},
	})
}

func (m *machine) confirmed(s *State) []string {
	var all []string
	for c := range m.Clients {
		for p := uint8(1); int(p) <= m.MaxRequest; p++ {
			for op := range uint8(OpMax + 2) {
				if s.Confirmed[c]&confirmedBit(p, op) != 0 {
					all = append(all, fmt.Sprintf("[1:%d,2:%d,3:%d]", c+1, p, op))
				}
			}
		}
	}
	return all
}

func (m *machine) refused(s *State) []string {
	var all []string
	for c := range m.Clients {
		for _, p := range scaffold.Members(s.Refused[c]) {
			all = append(all, fmt.Sprintf("[1:%d,2:%d]", c+1, p))
		}
	}
	return all
}

func (m *machine) ended(s *State) []string {
	var all []string
	for i := range m.MaxOp {
		for _, e := range lists.Map(scaffold.Members(s.Ended[i]), endingAt) {
			all = append(all, fmt.Sprintf(`[1:%d,2:%d,3:%d,4:"%s"]`, e.Client, e.Session, i+1, e.Why))
		}
	}
	return all
}

func (m *machine) sent(s *State) []string {
	return lists.Map(m.sentIDs(s), func(i int) string { return m.texts[i] })
}

func (m *machine) sentIDs(s *State) []int {
	return lists.Filter(lists.Span(0, len(m.all)-1), func(i int) bool { return s.Sent.has(uint8(i)) })
}

func (x *Client) canonical() string {
	var open []string
	for i, number := range x.Open {
		if number != 0 {
			open = append(open, fmt.Sprintf(`["number":%d,"payload":%d]`, number, i+1))
		}
	}
	return fmt.Sprintf(`["born":%d,"number":%d,"open":%s,"payload":%d,"phase":"%s",`+
		`"registration":%d,"session":%d]`,
		x.Born, x.Number, canonical.Set(open), x.Payload, x.Phase, x.Registration, x.Session)
}

func canonicalTable(t *Table) string {
	return scaffold.FunctionOf(1, t.Rows[:t.Slots], (*Row).canonical)
}

func (w *Row) canonical() string {
	if w.Client == 0 {
		return `["client":0]`
	}
	return fmt.Sprintf(`["born":%d,"bound_watermark":%d,"client":%d,"newest":%d,`+
		`"owner":%d,"registration":%d,"replies":%s,"session":%d,"watermark":%d]`,
		w.Born, w.BoundWatermark, w.Client, w.Newest, w.Owner, w.Registration,
		scaffold.Function(1, w.Replies[:w.ReplyCount], func(reply Reply) string {
			return fmt.Sprintf(`["number":%d,"op":%d,"payload":%d,"session":%d]`,
				reply.Number, reply.Op, reply.Payload, reply.Session)
		}), w.Session, w.Watermark)
}
