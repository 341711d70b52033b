package statuscmd

import (
	"fmt"
	"time"

	"github.com/viewstamp/viewstamp/internal/broker/node"
	"github.com/viewstamp/viewstamp/internal/runtime/clocks"
)

// warnings lists the faults that leave the cluster ready. They do not change the exit status,
// because scripts wait for it to be 0.
func warnings(answers []answer) []string {
	lines := []string{}
	for _, a := range answers {
		if a.Status == nil {
			continue
		}
		for _, warning := range a.Status.Warnings {
			lines = append(lines, fmt.Sprintf("node %d: %s", a.Status.Replica, warning))
		}
		for _, peer := range a.Status.Peers {
			if warning := warningAbout(peer); warning != "" {
				lines = append(lines, fmt.Sprintf("node %d: %s", a.Status.Replica, warning))
			}
		}
	}
	return lines
}

func warningAbout(peer node.PeerStatus) string {
	offset := time.Duration(peer.ClockOffset * float64(time.Second))
	switch {
	case !peer.Connected:
		return ""
	case peer.Unstable: // Its late heartbeats can look like a clock that is behind.
		return fmt.Sprintf("node %d keeps failing or is slow, or did so in the last minute; "+
			"check the load of its machine, its disk and its network", peer.Replica)
	case offset.Abs() <= clocks.Tolerance:
		return ""
	}
	direction := "ahead of"
	if offset < 0 {
		direction = "behind"
	}
	return fmt.Sprintf("the clock of node %d is %s %s this node's; synchronize them",
		peer.Replica, offset.Abs().Round(time.Second), direction)
}
