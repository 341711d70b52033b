package members

import (
	"fmt"

	"github.com/viewstamp/viewstamp/impl/wire"
)

// Placement is what the answers of a node's peers show about its listed address.
type Placement uint8

// The placements. If the peers disagree, the highest counts.
const (
	// PlaceUnknown: no peer answers, or one has connected to this process.
	PlaceUnknown Placement = iota
	// PlaceEmpty: a peer runs, but reaches nothing at the address.
	PlaceEmpty
	// PlaceTaken: a peer reaches another process in this node's place.
	PlaceTaken
)

// Advice tells an operator why the peers do not find a member, and what to do. address is the
// one that the peers list. The advice is empty for [PlaceUnknown].
func (p Placement) Advice(node wire.ReplicaID, address string) string {
	switch p {
	case PlaceEmpty:
		return fmt.Sprintf("the peers do not find node %d at its listed address %s; if it has moved, "+
			"stop any other process on a copy of its directory, and use 'viewstamp member address' at "+
			"another member; otherwise check the firewall", node, address)
	case PlaceTaken:
		return fmt.Sprintf("another process runs as node %d, so one of the two has a copy of the "+
			"directory; stop the process that is not at the listed address %s", node, address)
	case PlaceUnknown:
	}
	return ""
}
