package corecheck

import (
	"fmt"
	"slices"

	"github.com/viewstamp/viewstamp/model/core"
	"github.com/viewstamp/viewstamp/traces"
)

// An old copy boots only after enough voters have reported their views to it (R40). A trace has the
// copy's question and each report. Only the report is a step of Core. The question tells which of
// the copy's boots a report is for, and lets a merge put the report after the fault.

// question identifies the request of an old copy for the views of one group.
type question struct {
	group string
	asker int
	id    string
}

// ask notes a question.
func (c *Checker) ask(e *traces.Event) string {
	q := question{e.Group, e.Replica, e.Args.Incarnation}
	if _, isKnown := c.questions[q]; isKnown || q.id == "" {
		return "the question has no identifier, or that of an earlier question"
	}
	c.questions[q] = true
	return ""
}

// endQuestions follows the replacement of a node's disk. The answers to the node's earlier
// questions cannot reach its next boot.
func (c *Checker) endQuestions(node int) {
	for q := range c.questions { //nolint:maporder // It only clears values.
		if q.asker == node {
			c.questions[q] = false
		}
	}
}

// report takes the step of a report. It changes nothing if the report comes too late, because the
// asker has booted or has lost its disk again.
func (c *Checker) report(e *traces.Event) string {
	if e.Args.To == nil {
		return "the event does not name the replica that has asked"
	}
	to := *e.Args.To
	isOpen, isKnown := c.questions[question{e.Group, to, e.Args.Incarnation}]
	if !isKnown {
		return "that replica has not asked that question"
	}
	g := c.groups[e.Group]
	if g == nil {
		return "" // No replica has booted, so none has anything to forget.
	}
	if promised := g.Replicas[e.Replica].Promised; e.Args.View < promised {
		return fmt.Sprintf("the replica reports view %d, and has acted in view %d", e.Args.View, promised)
	}
	if !isOpen || !g.Replicas[to].IsOldCopy() {
		return ""
	}
	step := core.Step{Kind: core.ConfirmToWiped, Replica: e.Replica, Peer: to}
	if refusal := g.apply(&step); refusal != "" {
		return fmt.Sprintf("%s is not enabled: %s", step.Kind, refusal)
	}
	return ""
}

// inventReports serves a trace of version 3, which has no reports. Each replica that has forgotten
// nothing reports its view to each old copy, at the earliest moment. A real report comes later, and
// has the same view or a higher one. The boot of a copy is therefore rejected only if no reports
// can justify its view.
func (g *group) inventReports() {
	if !g.checker.inventsReports {
		return
	}
	for to := range g.Replicas {
		asker := &g.Replicas[to]
		for from := 0; asker.IsOldCopy() && from < len(g.Replicas); from++ {
			r := &g.Replicas[from]
			hasReported := slices.ContainsFunc(asker.Confirmations, func(c core.Confirmation) bool {
				return c.From == from && c.View <= r.Promised
			})
			if !hasReported && !r.Wiped {
				g.apply(&core.Step{Kind: core.ConfirmToWiped, Replica: from, Peer: to})
			}
		}
	}
}
