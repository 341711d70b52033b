package replicatetest

import (
	"math/rand/v2"

	"github.com/viewstamp/viewstamp/internal/util/combine"
)

// A node combines commands only if many are in flight, which five clients on three nodes never
// achieve. So one run in three is crowded: its clients mostly use the same node, and that node
// sends only one request at a time. The commands that arrive meanwhile wait, and are combined into
// the next request.

// crowdTicks is how long the clients of a crowded run stay with a node.
const crowdTicks = 150

// isCrowded reports whether a seed's run is crowded. It uses its own random source, so it changes
// no other random choice of the run.
func isCrowded(seed uint64) bool {
	return rand.New(rand.NewPCG(seed, 1)).IntN(3) == 0 //nolint:forbidigo // It is seeded.
}

func (s *simulation) crowdedNode() *node { return s.nodes[s.schedule.Now/crowdTicks%len(s.nodes)] }

// combining returns the limits of a node's shared requests. Each must fit into the simulated log.
func (s *simulation) combining() combine.Limits {
	limits := combine.Limits{
		Calls: clientCount, Bytes: commandBytesMax, Requests: clientCount,
		WindowMin: clientCount, WindowMax: clientCount,
	}
	if s.crowded {
		limits.Calls, limits.WindowMin, limits.WindowMax = 3, 1, 1
	}
	return limits
}
