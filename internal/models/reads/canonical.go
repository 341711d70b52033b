package reads

import (
	"fmt"
	"strconv"

	"github.com/viewstamp/viewstamp/internal/models/canonical"
	"github.com/viewstamp/viewstamp/internal/models/scaffold"
)

// appendCanonical appends the canonical text of the state (see the package comment):
// the variables in the order of their names.
func (m *machine) appendCanonical(dst []byte, s *State) []byte {
	perReplica := func(values *[ReplicasMax]uint8) string {
		return scaffold.Function(0, values[:m.N], number)
	}
	perView := func(value func(v int) string) string {
		return canonical.Function(0, m.MaxView+1, value)
	}
	return scaffold.AppendRecord(dst, []scaffold.Field{
		{"acknowledged", number(s.Acknowledged)},
		{"clock", perReplica(&s.Clock)},
		{"commit_max", perReplica(&s.CommitMax)},
		{"commit_min", perReplica(&s.CommitMin)},
		{"commits", perView(func(v int) string { return number(s.Commits[v]) })},
		{"committed", s.Committed.canonical()},
		{"inherited", perView(func(v int) string { return number(s.Inherited[v]) })},
		{"log", scaffold.Function(0, s.Log[:m.N], Log.canonical)},
		{"log_view", perReplica(&s.LogView)},
		{"prepare_oks", perView(func(v int) string { return perReplica(&s.PrepareOKs[v]) })},
		{"prepares", perView(func(v int) string { return s.Prepares[v].canonical() })},
		{"reads", scaffold.FunctionOf(1, s.Reads[:s.ReadCount], (*Read).canonical)},
		{"started", scaffold.Bits(s.Started)},
		{"status", canonical.Function(0, m.N, func(r int) string {
			return strconv.Quote(s.Status[r].String())
		})},
		{"view", perReplica(&s.View)},
		{"votes", perView(func(v int) string { return m.canonicalVotes(&s.Votes[v]) })},
	})
}

var number = scaffold.Number[uint8]

func (l Log) canonical() string { return scaffold.Function(1, l.Views[:l.Len], number) }

func (x *Read) canonical() string {
	return fmt.Sprintf(`["asker":%d,"at":%d,"confirmed":%s,"floor":%d,"index":%d,"label":"%s",`+
		`"seen":%d,"shown":%s,"view":%d]`, x.Asker, x.At, scaffold.Bits(x.Confirmed),
		x.Floor, x.Index, x.Label, x.Seen, x.Shown.canonical(), x.View)
}

func (m *machine) canonicalVotes(votes *[ReplicasMax]Vote) string {
	var all []string
	for r := range m.N {
		if x := &votes[r]; x.Sent {
			all = append(all, fmt.Sprintf(`["commit":%d,"log":%s,"log_view":%d,"replica":%d]`,
				x.Commit, x.Log.canonical(), x.LogView, r))
		}
	}
	return canonical.Set(all)
}
