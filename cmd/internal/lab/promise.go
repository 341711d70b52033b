//go:build linux

package main

import (
	"slices"
	"strings"
)

// How much downtime a scenario allows depends on its kind of fault. A node that has failed is found
// once. One that is only degraded must stall writes repeatedly before the others avoid it. Nodes
// cannot see what is lost between them and their clients, so no promise covers that.

// The share of the time for which a group may be down, after its writes have resumed.
const downMax, downMaxDegraded = 0.05, 0.10

// degrading are the scenarios in which the minority has bad links to its peers, slow disks or
// pauses.
var degrading = []string{
	"flapping-link", "flapping-node", "rotating-cut", "brief-cuts", "loose-cable", "congested-in",
	"congested-out", "congested-card", "resets", "lossy-links", "dying-link", "policed-link",
	"stalling-disk", "slow-disk", "pausing", "rare-pauses", "stalls-and-pauses",
}

// losingClientPackets are the scenarios whose availability is only measured.
var losingClientPackets = []string{
	"lossy-card", "dying-card", "failing-card", "dying-sender", "dying-replies", "lossy-clients",
	"dying-clients", "small-mtu", "small-mtu-clients", "dead-path",
}

// promiseFor returns the downtime that a trial allows, or false if it has no limit.
func promiseFor(trial string) (down float64, promised bool) {
	title, _, _ := strings.Cut(strings.TrimPrefix(trial, "kv-"), ".")
	if slices.Contains(degrading, title) {
		return downMaxDegraded, true
	}
	return downMax, !slices.Contains(losingClientPackets, title)
}
