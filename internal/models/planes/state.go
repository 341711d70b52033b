package planes

import (
	"fmt"
	"math/bits"

	"github.com/viewstamp/viewstamp/internal/models/scaffold"
)

// set is a set of nodes: bit n is node n.
type set uint8

func (s set) has(n uint8) bool { return s&only(n) != 0 }
func (s set) count() int       { return bits.OnesCount8(uint8(s)) }
func only(n uint8) set         { return 1 << n }

// The phases of the request.
const (
	none uint8 = iota
	routed
	taken
	done
	lost
	ranged
)

var phaseNames = [...]string{"none", "routed", "taken", "done", "lost", "ranged"}

type request struct{ phase, stamp, at, due, purged uint8 }

// State is a state of Planes.tla, variable by variable. Assignment copies it.
type State struct {
	head, deletion, acknowledged, primary, purged, anchored, views, restarts uint8
	executed, floor, told                                                    [nodesMax]uint8
	durable, leading, confirmed, eligible, stopped                           set
	request                                                                  request
}

func (s *State) appendKey(dst []byte) []byte {
	r := s.request
	dst = append(dst, s.head, s.deletion, s.acknowledged, s.primary, s.purged, s.anchored, s.views,
		s.restarts, byte(s.durable), byte(s.leading), byte(s.confirmed), byte(s.eligible),
		byte(s.stopped), r.phase, r.stamp, r.at, r.due, r.purged)
	return append(append(append(dst, s.executed[:]...), s.floor[:]...), s.told[:]...)
}

// variables returns the canonical text of each variable, sorted by name.
func (m *machine) variables(s *State) []scaffold.Field {
	number := scaffold.Number[uint8]
	perNode := func(of [nodesMax]uint8) string { return scaffold.Function(0, of[:m.N], number) }
	r := s.request
	return []scaffold.Field{
		{Name: "acknowledged", Value: number(s.acknowledged)},
		{Name: "anchored", Value: number(s.anchored)},
		{Name: "confirmed", Value: scaffold.Bits(s.confirmed)},
		{Name: "deletion", Value: number(s.deletion)},
		{Name: "durable", Value: scaffold.Bits(s.durable)},
		{Name: "eligible", Value: scaffold.Bits(s.eligible)},
		{Name: "executed", Value: perNode(s.executed)},
		{Name: "floor", Value: perNode(s.floor)},
		{Name: "head", Value: number(s.head)},
		{Name: "leading", Value: scaffold.Bits(s.leading)},
		{Name: "primary", Value: number(s.primary)},
		{Name: "purged", Value: number(s.purged)},
		{Name: "request", Value: fmt.Sprintf(`["at":%d,"due":%d,"phase":%q,"purged":%d,"stamp":%d]`,
			r.at, r.due, phaseNames[r.phase], r.purged, r.stamp)},
		{Name: "restarts", Value: number(s.restarts)},
		{Name: "stopped", Value: scaffold.Bits(s.stopped)},
		{Name: "told", Value: perNode(s.told)},
		{Name: "views", Value: number(s.views)},
	}
}
