package retention

import (
	"fmt"

	"github.com/viewstamp/viewstamp/internal/models/canonical"
	"github.com/viewstamp/viewstamp/internal/models/scaffold"
)

// appendCanonical appends the canonical text of the state (see the package comment):
// the variables in the order of their names.
func (m *machine) appendCanonical(dst []byte, s *State) []byte {
	return scaffold.AppendRecord(dst, []scaffold.Field{
		{"checkpoint", m.canonicalCheckpoint(&s.Checkpoint)},
		{"commit_min", scaffold.Function(0, s.CommitMin[:m.N], number)},
		{"dropped", canonical.Set(s.dropped())},
		{"filed", number(s.Filed)},
		{"files", scaffold.Function(1, s.Files[:s.FileCount], func(f File) string {
			return fmt.Sprintf(`["first":%d,"next":%d]`, f.First, f.Next)
		})},
		{"given", canonical.Set(s.given())},
		{"log", scaffold.Function(1, s.Log[:s.LogLength], func(x Op) string {
			return fmt.Sprintf(`["consumer":%d,"kind":"%s","number":%d]`, x.Consumer, x.Kind, x.Number)
		})},
		{"machine", scaffold.FunctionOf(0, s.Machine[:m.N], m.canonicalMachine)},
		{"pending", m.canonicalCheckpoint(&s.Pending)},
		{"polled", fmt.Sprintf(`["from":%d,"got":%s,"op":%d]`, s.Polled.From,
			scaffold.Bits(s.Polled.Got), s.Polled.Op)},
		{"restarts", number(s.Restarts)},
	})
}

var number = scaffold.Number[uint8]

func (m *machine) canonicalCheckpoint(c *Checkpoint) string {
	return fmt.Sprintf(`["filed":%d,"machine":%s,"op":%d]`,
		c.Filed, m.canonicalMachine(&c.Machine), c.Op)
}

func (m *machine) canonicalMachine(p *Machine) string {
	segments := scaffold.Function(1, p.Segments[:p.Count], func(x Segment) string {
		return fmt.Sprintf(`["first":%d,"next":%d,"stamp":%d]`, x.First, x.Next, x.Stamp)
	})
	stored := canonical.Function(1, m.Consumers, func(i int) string { return number(p.Stored[i-1]) })
	return fmt.Sprintf(`["generation":%d,"next":%d,"segments":%s,"start":%d,"stored":%s]`,
		p.Generation, p.Next, segments, p.Start, stored)
}

// each visits the ops and offsets of a set of bits, in order.
func each(set uint64, visit func(op, offset uint8)) {
	for _, n := range scaffold.Members(set) {
		visit(uint8(n/8+1), uint8(n%8))
	}
}

func (s *State) given() (all []string) {
	each(s.Given, func(op, offset uint8) {
		all = append(all, fmt.Sprintf("[1:%d,2:%d]", op, offset))
	})
	return all
}

func (s *State) dropped() (all []string) {
	for unread, text := range []string{"F", "T"} {
		each(s.Dropped[unread], func(op, offset uint8) {
			all = append(all, fmt.Sprintf(`["offset":%d,"op":%d,"unread":%s]`, offset, op, text))
		})
	}
	return all
}
