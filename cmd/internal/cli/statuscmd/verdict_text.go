package statuscmd

import (
	"fmt"
	"strings"
)

// describe returns a step in words.
func (s *step) describe() string {
	nodes := nodesText(s.Nodes)
	switch s.Action {
	case doNothing:
		return "nothing"
	case doWait:
		return "wait for " + nodes + "; if nodes stay without a connection, check their addresses " +
			"and the network"
	case doAsk:
		return "give status the admin address of " + nodes + ", which the peers reach"
	case doStart:
		return "start " + nodes + ", or give status the admin address of each that runs"
	case doResolve:
		return "resolve the problems above of " + nodes
	case doMove:
		return "if the address of " + nodes + " has changed, stop any original and run 'viewstamp " +
			"member address'; otherwise open the firewall; see 'Change an address' in " +
			"docs/broker/members.md"
	case doReplace:
		return "replace the directory of " + nodes + ", and keep the old one, which may have the last " +
			"copy of a write; see 'Replace a disk' in docs/broker/recover.md"
	case doGiveUp:
		return "stop all nodes, run 'viewstamp rebuild' with the directories of " + nodes + " to find " +
			"the lost op, and then 'viewstamp give-up'; see 'Give up an op' in docs/broker/recover.md"
	case doRebuild:
		return "stop all nodes, and run 'viewstamp rebuild' with the directories of " + nodes +
			", and with each that you have moved aside; its report says what is lost"
	case doChoose:
		return "stop all nodes, and choose one of two histories: run 'viewstamp rebuild' with the " +
			"directories of either " + nodes + ", or " + nodesText(s.Others) + "; the other history's " +
			"writes are lost, so compare both reports, and keep all directories"
	case doRestore:
		return "run 'viewstamp rebuild' with any directory that is left, even a damaged one; if there " +
			"is none, run 'viewstamp backup restore'"
	}
	return string(s.Action)
}

// String returns the verdict as the last lines of the command's output.
func (v verdict) String() string {
	var counts []string
	for _, count := range []struct {
		voters int
		name   string
	}{
		{v.Voters.Intact, "intact"},
		{v.Voters.Copies, "on an old copy"},
		{v.Voters.Replaced, "replaced"},
		{v.Voters.Halted, "halted"},
		{v.Voters.Silent, "silent"},
	} {
		if count.voters > 0 {
			counts = append(counts, fmt.Sprintf("%d %s", count.voters, count.name))
		}
	}
	if len(counts) == 0 {
		counts = []string{"unknown"}
	}
	text := "voters: " + strings.Join(counts, ", ") + "\nnext step: " + v.Next.Text
	if v.IfGone != nil {
		text += "\nonly if a disk is gone, or its node refuses to start: " + v.IfGone.Text
	}
	return text
}
