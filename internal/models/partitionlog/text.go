package partitionlog

import (
	"fmt"
	"strings"

	"github.com/viewstamp/viewstamp/internal/models/scaffold"
	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// appendCanonical appends the canonical text of the state: the variables, sorted by name.
func (c Config) appendCanonical(dst []byte, s *State) []byte {
	number := scaffold.Number[uint8]
	return scaffold.AppendRecord(dst, []scaffold.Field{
		{"crashes", number(s.Crashes)},
		{"excused", number(s.Excused)},
		{"in_doubt", scaffold.Bits(s.InDoubt)},
		{"log", scaffold.Function(0, s.Log[:c.N], canonicalLog)},
		{"log_view", scaffold.Function(0, s.LogView[:c.N], c.perGroup)},
		{"made", scaffold.Indexed(1, int(s.Operations), func(p int) string {
			return fmt.Sprintf(`["group":%q,"parent":%d]`, s.Made[p].Group, s.Made[p].Parent)
		})},
		{"power_failed", scaffold.Bool(s.PowerFailed)},
		{"prepare_oks", scaffold.Function(0, s.PrepareOKs[:c.N], scaffold.Bits)},
		{"primary", c.perGroup(s.Primary)},
		{"published", scaffold.Function(0, s.Published[:c.N], number)},
		{"up", scaffold.Bits(s.Up)},
		{"written", scaffold.Function(0, s.Written[:c.N], number)},
	})
}

// format returns the state as lines "name = value" for people: one line a replica, one
// a group, and then what is promised.
func (c Config) format(s *State) []string {
	lines := make([]string, 0, c.N+policies+2)
	for r := range c.N {
		records := make([]string, s.Log[r].Len)
		for i, p := range s.Log[r].records() {
			records[i] = "torn"
			if p != 0 {
				records[i] = s.name(p)
			}
		}
		lines = append(lines, fmt.Sprintf("r%d = log [%s] written=%d published=%d%s",
			r, strings.Join(records, " "), s.Written[r], s.Published[r],
			scaffold.Words(!s.Up.has(r), "down", s.InDoubt.has(r), "in doubt")))
	}
	for _, g := range c.Policies {
		primary := "none"
		if c.led(s, g) {
			primary = fmt.Sprintf("r%d", s.Primary[g-1])
		}
		lines = append(lines, fmt.Sprintf("primary of %s = %s", g, primary))
	}
	return append(lines,
		"acknowledged = "+s.names(c.acknowledged(s)),
		fmt.Sprintf("crashes = %d%s", s.Crashes, scaffold.Words(s.PowerFailed, "power failed",
			s.Excused > 0, fmt.Sprintf("replicated prepares up to %d are not owed", s.Excused))))
}

// name is a prepare in lines for people: p1 is the first prepare, of the persisted
// group, r2 the second, of the replicated one.
func (s *State) name(p uint8) string {
	return fmt.Sprintf("%c%d", s.group(p).String()[0], p)
}

// names are the prepares of a set.
func (s *State) names(set PrepareSet) string {
	return "{" + lists.Join(lists.Filter(lists.Span(1, s.Operations), set.has), " ", s.name) + "}"
}

// perGroup is the canonical text of a function on the groups.
func (c Config) perGroup(values [policies]uint8) string {
	pair := func(g Policy) string { return fmt.Sprintf("%q:%d", g, values[g-1]) }
	return "[" + lists.Join(c.Policies, ",", pair) + "]"
}

func canonicalLog(l PrepareLog) string { return scaffold.Function(1, l.records(), scaffold.Number) }
