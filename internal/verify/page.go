package verify

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/viewstamp/viewstamp/internal/check"
	"github.com/viewstamp/viewstamp/internal/judge/export"
	"github.com/viewstamp/viewstamp/internal/models/merge"
	"github.com/viewstamp/viewstamp/internal/util/lists"
	"github.com/viewstamp/viewstamp/model/core"
	"github.com/viewstamp/viewstamp/model/explore"
	"github.com/viewstamp/viewstamp/model/vsr"
	"github.com/viewstamp/viewstamp/traces"
	"github.com/viewstamp/viewstamp/traces/conform"
)

// refusedTitle marks the first step of a counterexample that the correct model refuses.
const refusedTitle = "The correct protocol does not take this step"

// noneRefused explains a mutant's page on which no step has that mark.
const noneRefused = "\nThe correct protocol can take all these steps too, so none is marked. " +
	"The mutant differs in the steps that are possible after them."

// CounterexamplePage returns what draws a counterexample of Core or VSR. The page marks the state
// that violates the property, and the first step that the correct model refuses. Steps have the
// numbers of the listing, where the initial state is 1. A failure of liveness also has one round of
// its loop.
func CounterexamplePage(found *check.Counterexample) (export.Page, *traces.Trace, error) {
	page := export.Page{Offset: 1, Core: found.Core, Quorums: quorumSizes()}
	if found.WithLoop != nil || found.Property == "NoStall" { // Only VSR has that invariant.
		page.Loop, found = found.States-1, cmp.Or(found.WithLoop, found)
	}
	var trace *traces.Trace
	refused := export.Failure{Title: refusedTitle}
	switch {
	case found.Core != nil:
		trace, page.Logs = found.Core.Trace(), found.Core.Logs()
		trace.Header.Violates = found.Property
		refused.Step = found.Core.Objected()
		if refused.Step > 0 {
			refused.Why = "Core: " + found.Core.Steps[refused.Step-1].Objection + "."
		}
	case len(found.VSR) > 0:
		var err error
		if trace, err = CounterexampleTrace(found); err != nil {
			return page, nil, err
		}
		refused.Step, refused.Why = firstRefused(found.VSRConfig.Clean(), found.VSR)
		if r, err := conform.Trace(trace); err == nil && r.Mismatch != nil &&
			r.Mismatch.Step == refused.Step && len(r.Mismatch.Nearest) > 0 {
			refused.Why = r.Mismatch.Nearest[0] // It names the guard.
		}
		trace.Header.RefusedAt = refused.Step // The page blames the messages of that step.
		for i, step := range found.VSR[1:] {
			page.Sends = append(page.Sends, kindsSent(&found.VSR[i].State, &step.State, step.Action))
			page.Contents = append(page.Contents, contentsSent(&found.VSR[i].State, step))
			log := lists.Map(step.State.Log(step.Action.Replica), vsr.Entry.String)
			page.Logs = append(page.Logs, append([]string{}, log...))
		}
	default:
		return page, nil, errors.New("--html supports only the Go models of Core and VSR; use --mermaid")
	}
	for _, step := range found.Steps[1:] {
		page.Changes = append(page.Changes, append([]string{}, step.Changes...))
	}
	violated := export.Failure{
		Step: len(trace.Events), Title: found.Property + " does not hold", Why: found.Reason,
	}
	mutant, err := describeMutant(found, trace.Header.Mutant)
	if err != nil {
		return page, nil, err
	}
	page.Rule = ruleName.FindString(mutant)
	if page.Loop == 0 {
		violated.Why = strings.TrimSpace(violated.Why + "\n" + mutant)
	} else if err := explainStall(&violated, found, mutant, page.Loop); err != nil {
		return page, nil, err
	}
	refused.Why = "Only the mutant " + trace.Header.Mutant + " allows it.\n" + refused.Why
	switch {
	case refused.Step == 0 && trace.Header.Mutant != "":
		violated.Why += noneRefused
		fallthrough
	case refused.Step == 0:
		page.Failures = []export.Failure{violated}
	case found.Core != nil: // A run of Core is long, so its page opens at the cause.
		page.Failures = []export.Failure{refused, violated}
	default:
		page.Failures = []export.Failure{violated, refused}
	}
	return page, trace, nil
}

var ruleName = regexp.MustCompile(`\bR\d+\b`)

// describeMutant returns a sentence with the rule that a mutant breaks, or "" if bug is empty.
func describeMutant(found *check.Counterexample, bug string) (string, error) {
	if bug == "" {
		return "", nil
	}
	module := "VSR"
	if found.Core != nil {
		module = "Core"
	}
	text, err := check.DescribeMutant(module, bug)
	return text + ".", err
}

// quorumSizes returns the quorums of the correct models, by the number of voters.
func quorumSizes() []export.Quorums {
	sizes := make([]export.Quorums, core.ReplicasMax+1)
	for voters := 1; voters < len(sizes); voters++ {
		q := merge.QuorumsOf(voters)
		sizes[voters] = export.Quorums{Replication: q.Replication, ViewChange: q.ViewChange}
	}
	return sizes
}

// firstRefused returns the number of the first step that a model does not take, and the reason. It
// returns 0 if the model takes them all.
//
// It compares whole states. A trace's refused_at compares only events, which lack the log that a
// merge has chosen and the messages that a step has sent, so it can name a later step or none.
func firstRefused(clean vsr.Config, path []explore.Step[vsr.State, vsr.Action]) (int, string) {
	for i, step := range path[1:] {
		if why := check.RefusalOfStep(clean, path[i].State, step); why != "" {
			return i + 1, why
		}
	}
	return 0, ""
}

// kindsSent returns the kinds of the messages that a step has added to those of its replica's view.
// The model discards a message at once if nobody can use it, so a step may have sent further ones.
func kindsSent(before, after *vsr.State, a vsr.Action) []string {
	r, kinds := a.Replica, []string{}
	v := after.View(r)
	add := func(kind string, isSent bool) {
		if isSent {
			kinds = append(kinds, kind)
		}
	}
	add(export.KindPrepare, len(before.Prepares(v)) < len(after.Prepares(v)))
	add(export.KindPrepareOK, len(before.PrepareOKs(v, r)) < len(after.PrepareOKs(v, r)))
	add(export.KindStartViewChange, after.StartViewChanges(v).Has(r) &&
		!before.StartViewChanges(v).Has(r))
	add(export.KindDoViewChange, len(before.Votes(v)) < len(after.Votes(v)) &&
		int(v)%after.Replicas() != r) // The vote of the primary never travels.
	add(export.KindStartView, len(before.StartViews(v)) < len(after.StartViews(v)))
	return kinds
}

// contentsSent returns the fields of the vote, the StartView or the answer to a probe that a step
// has added to the network, or "".
func contentsSent(before *vsr.State, step explore.Step[vsr.State, vsr.Action]) string {
	after, a := &step.State, step.Action
	v := after.View(a.Replica)
	text := func(log vsr.Log) string { return "log=" + entriesText(log) }
	switch a.Kind { //nolint:exhaustive // The other messages have no log.
	case vsr.ActionSendDoViewChange:
		for _, vote := range after.Votes(v) {
			if vote.Replica == a.Replica {
				return fmt.Sprintf("log_view=%d %s", vote.LogView, text(vote.Log))
			}
		}
	case vsr.ActionBecomePrimary:
		for _, m := range after.StartViews(v) {
			isSame := func(old vsr.StartView) bool { return old.Commit == m.Commit && old.Log.Equal(m.Log) }
			if !slices.ContainsFunc(before.StartViews(v), isSame) {
				return text(m.Log)
			}
		}
	case vsr.ActionAnswerProbe:
		for _, m := range after.Answers(a.Arg) {
			isSame := func(old vsr.Answer) bool {
				return old.View == m.View && old.Commit == m.Commit && old.Log.Equal(m.Log)
			}
			if !slices.ContainsFunc(before.Answers(a.Arg), isSame) {
				return text(m.Log)
			}
		}
	}
	return ""
}
