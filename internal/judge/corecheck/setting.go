package corecheck

import (
	"fmt"

	"github.com/viewstamp/viewstamp/model/core"
	"github.com/viewstamp/viewstamp/traces"
)

// Some rules of Core depend on how a cluster is set up. A node below feature level 5 may vote
// without a seal, and a group with the policy replicated may lose ops to a power loss. A trace
// tells only which of those rules a replica has chosen to follow. A server that never seals would
// therefore pass as one of level 4.
//
// A simulator has set the cluster up, so it knows which rules apply. This file holds a replica to
// those.

// Setting is what the caller knows of the replica of an event, without asking that replica.
type Setting struct {
	// Seals is set if its node has the feature level from which it votes only in a sealed view (R38).
	Seals bool
	// AllSeal is set if every node has had that level from the start. A wiped replica abstains on
	// the word of the others, so only then must it wait for a seal too.
	AllSeal bool
	// Abstention is set if its node has the feature level from which a blank vote lets a merge drop
	// an op (R16).
	Abstention bool
	// Replicated is set if its group has the policy replicated.
	Replicated bool
}

// CheckSetting returns how the next event follows another rule than its setting prescribes, or "".
// Call it before [Checker.Add].
func (c *Checker) CheckSetting(e *traces.Event, s Setting) string {
	if e.Choices == nil {
		return ""
	}
	kind := kinds[e.Action]
	needsSeal := kind == core.SendVote && s.Seals || kind == core.Abstain && s.AllSeal
	view := e.Args.View
	if kind == core.SendVote { // Core reads no view from the arguments of a vote.
		view = e.After.View
	}
	switch g := c.groups[e.Group]; {
	case isBoot(e) && e.Choices.Replicated != s.Replicated:
		return "the replica boots with another policy than its group was given"
	case kind == core.Merge && e.Choices.Abstention != s.Abstention:
		return fmt.Sprintf("the merge has abstention %t, and the feature level prescribes %t",
			e.Choices.Abstention, s.Abstention)
	case needsSeal && g != nil && !g.In(view).Sealed:
		return fmt.Sprintf("%s is not enabled: no replica has sealed the view", kind)
	}
	return ""
}
