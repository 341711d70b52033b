package merge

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
	replicas := func(value func(x *Replica) string) string {
		return scaffold.FunctionOf(0, s.Replicas[:m.N], value)
	}
	views, number := m.MaxView+1, scaffold.Number[uint8]
	return scaffold.AppendRecord(dst, []scaffold.Field{
		{"adopted", replicas(func(x *Replica) string { return number(x.Adopted) })},
		{"bodies", replicas(func(x *Replica) string { return x.Log.bodies() })},
		{"commit", replicas(func(x *Replica) string { return number(x.Commit) })},
		{"committed", canonical.Set(m.committed(s))},
		{"count", s.Count.canonical()},
		{"headers", replicas(func(x *Replica) string { return x.Log.headers() })},
		{"log_view", replicas(func(x *Replica) string { return number(x.LogView) })},
		{"merged", replicas((*Replica).merged)},
		{"prepare_oks", canonical.Set(m.prepareOKs(s))},
		{"start_head", scaffold.Function(0, s.StartHead[:views], number)},
		{"started", scaffold.Bits(s.Started)},
		{"status", replicas(func(x *Replica) string { return strconv.Quote(x.Status.String()) })},
		{"trusted", replicas(func(x *Replica) string { return scaffold.Bool(x.Trusted) })},
		{"view", replicas(func(x *Replica) string { return number(x.View) })},
		{"view_log", scaffold.FunctionOf(0, s.ViewLog[:views], (*Log).headers)},
		{"votes", scaffold.FunctionOf(0, s.Votes[:views], (*Votes).canonical)},
	})
}

func (l *Log) headers() string {
	return scaffold.Function(1, l.Headers[:l.Length], scaffold.Number)
}

func (l *Log) bodies() string {
	return canonical.Function(1, int(l.Length), func(op int) string {
		return strconv.Quote(l.Bodies[op-1].String())
	})
}

func (c *Counts) canonical() string {
	return fmt.Sprintf(`["loss":%d,"power":%d,"request":%d,"restart":%d,"rot":%d,"wipe":%d]`,
		c.Loss, c.Power, c.Request, c.Restart, c.Rot, c.Wipe)
}

func (x *Replica) merged() string {
	if !x.Parked {
		return "[]"
	}
	return fmt.Sprintf(`[1:["bodies":%s,"commit":%d,"log":%s,"voters":%s]]`,
		x.Merged.Log.bodies(), x.Merged.Commit, x.Merged.Log.headers(), x.Merged.Voters)
}

func (l *Votes) canonical() string {
	return canonical.Set(lists.Map(l.Votes[:l.Count], func(v Vote) string {
		return fmt.Sprintf(`["bodies":%s,"commit":%d,"headers":%s,"log_view":%d,`+
			`"replica":%d,"trusted":%s]`,
			v.Log.bodies(), v.Commit, v.Log.headers(), v.LogView, v.Replica, scaffold.Bool(v.Trusted))
	}))
}

func (m *machine) committed(s *State) []string {
	var all []string
	for i := range m.MaxOp {
		s.Committed[i].eachPair(func(v, w uint8) {
			all = append(all, fmt.Sprintf("[1:%d,2:%d,3:%d]", i+1, v, w))
		})
	}
	return all
}

func (m *machine) prepareOKs(s *State) []string {
	var all []string
	for r := range m.N {
		for i := range m.MaxOp {
			s.PrepareOKs[r][i].eachPair(func(v, w uint8) {
				all = append(all, fmt.Sprintf("[1:%d,2:%d,3:%d,4:%d]", r, i+1, v, w))
			})
		}
	}
	return all
}
