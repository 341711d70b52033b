package corecheck

import (
	"slices"

	"github.com/viewstamp/viewstamp/model/core"
	"github.com/viewstamp/viewstamp/traces"
)

// In Core an answer reaches the latest question of a replica at once. The code numbers its
// questions instead, and ignores answers to earlier ones. This file translates between the two.

// checkQuestion requires that a BeginSeal has the next number, and follows the announcement that it
// names. A merge of traces would otherwise place it before that announcement.
func (g *group) checkQuestion(e *traces.Event) string {
	from, boot := e.Args.From, e.Args.Incarnation
	switch {
	case from == nil || boot == "":
		return "the event does not name the replica and the boot that have announced the view"
	case e.Choices.Round != g.boots[e.Replica].sealRound+1:
		return "the question does not have the next number of this boot"
	case slices.Contains(g.boots[*from].earlier, boot):
	case boot != g.boots[*from].incarnation:
		return "no boot of the replica that has announced the view has that incarnation"
	case !g.HasAnnounced(*from, e.Args.View) && g.Replicas[*from].Status != core.Blank:
		return "that boot has not announced the view"
	}
	return ""
}

// answerQuestion completes a ConfirmSeal. An answer that must not count becomes a stuttering step,
// so Core refuses a seal that has counted it.
func (g *group) answerQuestion(e *traces.Event, step *core.Step) string {
	if e.Args.To == nil || e.Args.Incarnation == "" {
		return "the event does not name the replica and the boot that have asked"
	}
	step.Peer = *e.Args.To
	switch asker := &g.boots[step.Peer]; {
	case slices.Contains(asker.earlier, e.Args.Incarnation):
		step.Kind = 0
	case e.Args.Incarnation != asker.incarnation || e.Choices.Round > asker.sealRound:
		return "no boot of that replica has asked that question"
	case e.Choices.Round < asker.sealRound, !g.IsAsked(e.Replica, step.Peer):
		step.Kind = 0
	}
	return ""
}
