//go:build linux

package main

import (
	"fmt"
	"maps"
	"slices"
)

// scenario is one kind of fault.
type scenario struct {
	title string
	// sizes are the numbers of nodes that it runs on.
	sizes []int
	run   func(*cluster)
	// only names the one workload that it applies to. It is empty if it applies to all.
	only string
}

var threeAndFive = []int{3, 5}

var scenarios = []scenario{
	{"deaf-primary", threeAndFive, deafPrimary, ""},
	{"deaf-backup", threeAndFive, deafBackup, ""},
	{"mute", threeAndFive, mute, ""},
	{"cut-off", threeAndFive, cutOff, ""},
	{"flapping-link", threeAndFive, flappingLink, ""},
	{"flapping-node", threeAndFive, flappingNode, ""},
	{"star", threeAndFive, star, ""},
	{"chain", []int{5}, chain, ""}, // A chain of three is a star.
	{"new-address", threeAndFive, newAddress, ""},
	{"slow-link", threeAndFive, slowLink, "broker"},
	{"loss-10", threeAndFive, tenPercentLoss, ""},
	{"loss-20", threeAndFive, twentyPercentLoss, ""},
	{"frozen-disk", threeAndFive, frozenDisk, ""},
	{"killed", threeAndFive, killed, ""},
	{"crash-loop", threeAndFive, crashLoop, ""},
	{"blocked-log", threeAndFive, blockedLog, ""},
	{"closed-log", []int{3}, closedLog, ""},
	{"descriptors", threeAndFive, descriptors, ""},
	{"clock-ahead", threeAndFive, clockAhead, "broker"},
	{"old-directory", threeAndFive, oldDirectory, ""},
	{"blank-volume", threeAndFive, blankVolume, ""},
	{"lost-wal", threeAndFive, lostWAL, ""},
	{"write-back", []int{1}, failedWriteBack, "broker"}, // Peers would repair the loss.
	{"power-minority", threeAndFive, powerCutsOfAMinority, ""},
	{"power-all", threeAndFive, powerCutsOfAll, ""},
	{"power-replace", threeAndFive, powerCutsDuringAReplacement, ""},
	{"no-quorum", []int{3}, noQuorum, ""},
}

// trial is a scenario on one number of nodes.
type trial struct {
	scenario
	nodes int
}

func (t trial) name() string { return fmt.Sprintf("%s.%d", t.title, t.nodes) }

// selectTrials returns the trials that have one of the names or titles, or all if none is given.
func selectTrials(workload string, names []string) ([]trial, error) {
	if workloads[workload] == nil {
		return nil, fmt.Errorf("unknown workload %q, expected one of %q", workload,
			slices.Sorted(maps.Keys(workloads)))
	}
	var trials []trial
	found := map[string]bool{}
	for _, s := range scenarios {
		for _, nodes := range s.sizes {
			t := trial{s, nodes}
			named := slices.Contains(names, t.title) || slices.Contains(names, t.name())
			if (named || len(names) == 0) && (s.only == "" || s.only == workload) {
				trials = append(trials, t)
				found[t.title], found[t.name()] = true, true
			}
		}
	}
	for _, name := range names {
		if !found[name] {
			return nil, fmt.Errorf("unknown scenario %q; -list prints the names", name)
		}
	}
	return trials, nil
}
