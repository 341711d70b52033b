package statuscmd

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"github.com/viewstamp/viewstamp/internal/broker/node"
	"github.com/viewstamp/viewstamp/internal/runtime/clocks"
	"github.com/viewstamp/viewstamp/internal/util/lists"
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
		var unencrypted []int
		for _, peer := range a.Status.Peers {
			if peer.Unencrypted && !peer.Loopback {
				unencrypted = append(unencrypted, int(peer.Replica))
			}
			if warning := warningAbout(peer); warning != "" {
				lines = append(lines, fmt.Sprintf("node %d: %s", a.Status.Replica, warning))
			}
		}
		if len(unencrypted) > 0 {
			lines = append(lines, fmt.Sprintf("node %d: the traffic with %s is not encrypted; give all "+
				"nodes a cluster.key, and upgrade them", a.Status.Replica, nodesText(unencrypted)))
		}
	}
	if wait := levelWait(answers); wait != nil {
		lines = append(lines, fmt.Sprintf("feature level %d waits for %s; start, upgrade or remove each "+
			"such member", wait.Level, nodesText(wait.Nodes)))
	}
	return lines
}

// levelWait returns what the feature level waits for, or nil. A node that lags or is cut off knows
// less than the others, so the shortest list counts.
func levelWait(answers []answer) (wait *node.LevelWait) {
	var enabled uint8
	for _, a := range answers {
		enabled = max(enabled, cmp.Or(a.Status, &node.Status{}).FeatureLevel)
	}
	for _, a := range answers {
		next := cmp.Or(a.Status, &node.Status{}).LevelWait
		if next != nil && next.Level > enabled && (wait == nil || len(next.Nodes) < len(wait.Nodes)) {
			wait = next
		}
	}
	return wait
}

func nodesText(nodes []int) string {
	names := lists.Map(nodes, func(node int) string { return fmt.Sprint("node ", node) })
	return strings.Join(names, " and ")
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
