//go:build linux

package main

import (
	"fmt"
	"slices"
	"strings"
)

// scenario is one kind of fault.
type scenario struct {
	title string
	// sizes are the numbers of nodes that it runs on.
	sizes []int
	run   func(*cluster)
	// brokerOnly reports that it needs a feature of the broker, or of the server's program.
	brokerOnly bool
}

var threeAndFive = []int{3, 5}

var scenarios = []scenario{
	{"deaf-primary", threeAndFive, deafPrimary, false},
	{"deaf-backup", threeAndFive, deafBackup, false},
	{"mute", threeAndFive, mute, false},
	{"cut-off", threeAndFive, cutOff, false},
	{"flapping-link", threeAndFive, flappingLink, false},
	{"flapping-node", threeAndFive, flappingNode, false},
	{"rotating-cut", threeAndFive, rotatingCut, false},
	{"brief-cuts", threeAndFive, briefCuts, false},
	{"loose-cable", threeAndFive, looseCable, false},
	{"star", threeAndFive, star, false},
	{"chain", []int{5}, chain, false}, // A chain of three is a star.
	{"short-chain", []int{5}, shortChain, false},
	{"tail", []int{5}, tail, false},
	{"new-address", threeAndFive, newAddress, false},
	{"slow-link", threeAndFive, slowLink, true},
	{"congested-in", threeAndFive, congestedInbound, false},
	{"congested-out", threeAndFive, congestedOutbound, false},
	{"congested-card", threeAndFive, congestedCard, false},
	{"closed-to-clients", threeAndFive, closedToClients, true},
	{"resets", threeAndFive, resets, false},
	{"lossy-card", threeAndFive, lossyCard, false},
	{"dying-card", threeAndFive, dyingCard, false},
	{"failing-card", threeAndFive, failingCard, false},
	{"dying-sender", threeAndFive, dyingSender, false},
	{"dying-replies", threeAndFive, dyingReplies, true},
	{"lossy-clients", threeAndFive, lossyClients, true},
	{"lossy-links", threeAndFive, lossyLinks, false},
	{"dying-clients", threeAndFive, dyingClients, true},
	{"dying-link", threeAndFive, dyingLink, false},
	{"policed-link", threeAndFive, policedLink, false},
	{"small-mtu", threeAndFive, smallMTU, true},
	{"small-mtu-clients", threeAndFive, smallMTUOfClients, true},
	{"dead-path", threeAndFive, deadPath, false},
	{"loss-10", threeAndFive, tenPercentLoss, false},
	{"loss-20", threeAndFive, twentyPercentLoss, false},
	{"frozen-disk", threeAndFive, frozenDisk, false},
	{"stalling-disk", threeAndFive, stallingDisk, false},
	{"slow-disk", threeAndFive, slowDisk, false},
	{"full-disk", threeAndFive, fullDisk, true},
	{"no-room", []int{3}, noRoomToCatchUp, true},
	{"pausing", threeAndFive, pausing, false},
	{"rare-pauses", threeAndFive, rarePauses, false},
	{"killed", threeAndFive, killed, false},
	{"crash-loop", threeAndFive, crashLoop, false},
	{"reboot-loop", threeAndFive, rebootLoop, false},
	{"frozen-and-deaf", []int{5}, frozenAndDeaf, false},
	{"frozen-relay", []int{5}, frozenRelay, false},
	{"stalls-and-pauses", []int{5}, stallsAndPauses, false},
	{"blocked-log", threeAndFive, blockedLog, false},
	{"closed-log", []int{3}, closedLog, true},
	{"descriptors", threeAndFive, descriptors, true},
	{"clock-ahead", threeAndFive, clockAhead, true},
	{"old-directory", threeAndFive, oldDirectory, false},
	{"blank-volume", threeAndFive, blankVolume, false},
	{"lost-wal", threeAndFive, lostWAL, false},
	{"write-back", []int{1}, failedWriteBack, true}, // Peers would repair the loss.
	{"power-minority", threeAndFive, powerCutsOfAMinority, false},
	{"power-all", threeAndFive, powerCutsOfAll, false},
	{"power-large", []int{3}, powerCutsWithLargeSends, true},
	{"power-member", []int{3}, powerCutUnderAMember, true},
	{"power-replace", threeAndFive, powerCutsDuringAReplacement, false},
	{"no-quorum", []int{3}, noQuorum, false},
}

// trial is a scenario with one workload on one number of nodes.
type trial struct {
	scenario
	workload string
	nodes    int
}

func (t trial) name() string { return fmt.Sprintf("%s.%d", t.title, t.nodes) }

// allTrials has the broker on each size, and then kv on three nodes. The scenarios for five expect
// that each node of the minority leads a group, and kv has only one. The pods come last.
func allTrials() (trials []trial) {
	for _, s := range scenarios {
		for _, nodes := range s.sizes {
			trials = append(trials, trial{s, "broker", nodes})
		}
	}
	for _, s := range scenarios {
		if !s.brokerOnly && slices.Contains(s.sizes, 3) {
			s.title = "kv-" + s.title
			trials = append(trials, trial{s, "kv", 3})
		}
	}
	trials = append(trials, trial{scenario{title: "kv-readers", run: deadAndFullReaders}, "kv", 3})
	for _, s := range scenarios { // Only a power cut treats a machine on disk differently.
		if strings.HasPrefix(s.title, "power-") && !s.brokerOnly {
			s.title = "boltkv-" + s.title
			trials = append(trials, trial{s, "boltkv", 3})
		}
	}
	for _, s := range defaultsScenarios {
		trials = append(trials, trial{s, "defaults", 3})
	}
	trials = append(trials, operationTrials()...)
	trials = append(trials, trial{scenario{title: "tls-move", run: moveToTLS}, "tls", 3})
	return append(trials, trial{scenario{title: "kubernetes", run: kubernetes}, "kubernetes", 3})
}

// selectTrials returns the trials that have one of the names, titles or workloads, or all if none
// is given.
func selectTrials(names []string) ([]trial, error) {
	var trials []trial
	found := map[string]bool{}
	for _, t := range allTrials() {
		selected := len(names) == 0
		for _, name := range []string{t.name(), t.title, t.workload} {
			found[name] = true
			selected = selected || slices.Contains(names, name)
		}
		if selected {
			trials = append(trials, t)
		}
	}
	for _, name := range names {
		if !found[name] {
			return nil, fmt.Errorf("unknown scenario %q; -list prints the names", name)
		}
	}
	return trials, nil
}
