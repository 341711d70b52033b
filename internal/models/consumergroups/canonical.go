package consumergroups

import (
	"fmt"

	"github.com/viewstamp/viewstamp/internal/models/canonical"
	"github.com/viewstamp/viewstamp/internal/models/scaffold"
	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// appendCanonical appends the canonical text of the state (see the package comment):
// the variables in the order of their names.
func (m *machine) appendCanonical(dst []byte, s *State) []byte {
	return scaffold.AppendRecord(dst, []scaffold.Field{
		{"checkpoint", fmt.Sprintf(`["group":%s,"op":%d,"table":%s]`,
			m.canonicalGroup(&s.Checkpoint.Group), s.Checkpoint.Op,
			m.canonicalTable(&s.Checkpoint.Table))},
		{"commit_min", scaffold.Function(0, s.CommitMin[:m.N], number)},
		{"dealt", canonical.Set(s.dealt())},
		{"ended", canonical.Set(s.ended())},
		{"group", scaffold.FunctionOf(0, s.Group[:m.N], m.canonicalGroup)},
		{"ids", canonical.Set(s.ids())},
		{"log", scaffold.Function(1, s.Log[:s.LogLength], func(x Message) string {
			return fmt.Sprintf(`["client":%d,"kind":"%s","number":%d]`, x.Client, x.Kind, x.Number)
		})},
		{"restarts", number(s.Restarts)},
		{"table", scaffold.FunctionOf(0, s.Table[:m.N], m.canonicalTable)},
	})
}

var number = scaffold.Number[uint8]

func (m *machine) canonicalTable(t *Table) string {
	return canonical.Function(1, m.Clients, func(i int) string {
		return fmt.Sprintf(`["newest":%d,"session":%d]`, t[i-1].Newest, t[i-1].Session)
	})
}

func (m *machine) canonicalGroup(g *Group) string {
	members := canonical.Function(1, int(g.Count), func(i int) string {
		return fmt.Sprintf(`["client":%d,"id":%d]`, g.Members[i-1].Client, g.Members[i-1].ID)
	})
	held, polled := m.canonicalHandovers(g)
	absent := ""
	if m.Absences {
		absent = `"absent":` + canonicalBits(g.absent) + ","
	}
	return fmt.Sprintf(`[%s"generation":%d%s,"known":%s,"last":%d,"members":%s%s,"partitions":%d%s]`,
		absent, g.Generation, held, canonicalBits(g.Known), g.Last, members, m.canonicalOwners(g),
		g.Partitions, polled)
}

// canonicalBits is the set of the numbers whose bits are 1; bit 0 is 1.
func canonicalBits(bits uint8) string { return scaffold.Bits(uint16(bits) << 1) }

func (s *State) dealt() (all []string) {
	for _, d := range s.Dealt[:s.DealtCount] {
		shares := lists.Map(d.Shares[:d.Count], func(x Share) string {
			return fmt.Sprintf("[1:%d,2:%s]", x.Client, canonicalBits(x.Partitions))
		})
		all = append(all, fmt.Sprintf("[1:%d,2:%d,3:%s]", d.Op, d.Generation, canonical.Set(shares)))
	}
	return all
}

func (s *State) ended() []string {
	return lists.Map(scaffold.Members(s.Ended), func(bit int) string {
		return fmt.Sprintf("[1:%d,2:%d]", bit%4, bit/4+1)
	})
}

func (s *State) ids() []string {
	return lists.Map(scaffold.Members(s.IDs), func(bit int) string {
		return fmt.Sprintf("[1:%d,2:%d]", bit/8+1, bit%8)
	})
}
