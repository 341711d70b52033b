package corerun

import (
	"fmt"

	"github.com/viewstamp/viewstamp/internal/util/lists"
	"github.com/viewstamp/viewstamp/model/core"
)

// Run has the behaviours of a run of CoreRuns.tla, under the constants of one cfg.
type Run struct {
	// Name is the run's name in CoreRuns.tla.
	Name string
	// Mutant is the mutant that the run shows. It is empty for a correct run.
	Mutant string
	// Replicas counts the voters and the learners.
	Replicas int
	// Checkpoints is set if replicas may take checkpoints, and may send a part of a log.
	Checkpoints bool
	// Start returns the initial state, or nil if Core itself cannot complete the run. Its first call
	// searches the behaviours.
	Start func() *Node
}

// Node is a state from which the run can be completed. A correct run is complete after its last
// step, and the run of a mutant once it has taken its bad step and an invariant is broken.
type Node struct {
	// State is the state of Core.
	State *core.State
	// Next has the outcomes of the run's next step. It is empty if the run is complete.
	Next []Edge
}

// Edge is a step with one set of choices, and the node that follows.
type Edge struct {
	Taken

	// To is the next node.
	To *Node
}

// Taken is a step that a model of Core has taken.
type Taken struct {
	core.Step

	// After is the state after the step.
	After *core.State
	// Cases are the [core.Cases] of the step.
	Cases []string
	// Objection says why Core without its mutant does not take the step. It is empty if it does.
	Objection string
}

// OpName names a prepare by its op and the view that numbered it: 2@1 is op 2 of view 1. It names
// a log by its last prepare.
func OpName(e *core.Entry) string {
	switch {
	case e == nil:
		return "none"
	case e.Change != 0:
		return fmt.Sprintf("%d@%d(to view %d)", e.Op, e.View, e.Change)
	}
	return fmt.Sprintf("%d@%d", e.Op, e.View)
}

// LogText lists the prepares of a log, as in [1@0 2@1].
func LogText(log *core.Entry) string {
	return "[" + lists.Join(log.Above(0), " ", OpName) + "]"
}

// SetText lists a set of prepares, as in {1@0 1@1}.
func SetText(set core.Set) string { return "{" + lists.Join(set, " ", OpName) + "}" }
