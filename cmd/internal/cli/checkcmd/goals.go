package checkcmd

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/viewstamp/viewstamp/internal/check"
	"github.com/viewstamp/viewstamp/internal/spec"
	"github.com/viewstamp/viewstamp/internal/tla/ownspec/explain"
	"github.com/viewstamp/viewstamp/internal/tla/tlc"
	"github.com/viewstamp/viewstamp/internal/tla/tlccfg"
	"github.com/viewstamp/viewstamp/internal/util/lists"
	"github.com/viewstamp/viewstamp/internal/verdict/account"
	"github.com/viewstamp/viewstamp/internal/verdict/runner"
)

// goals returns those in the comments of the cfg.
func (q *question) goals() []check.Goal {
	return lists.Map(tlccfg.Parse(q.text).Goals(), func(name string) check.Goal {
		return check.Goal{Name: name, Text: name, Source: `\* REACH ` + name}
	})
}

// reach answers --reach with a row for each goal. An error in the spec gets a row too.
func (a *answers) reach(ctx context.Context, q question, o check.Options) error {
	a.log("note: --reach checks no invariant, property or deadlock; it ignores SYMMETRY and VIEW, " +
		"and keeps constraints")
	o.Config = check.OnlyGoals(a.evaluatedConfig(q)).String()
	o.Goals, o.SeeksGoals, o.Workers = a.f.own.goals(), true, cmp.Or(a.f.own.workers, 1)
	o.OnGoal = func(goal check.Goal) {
		if time.Since(a.report.Begin) > longSearch {
			a.log("reached " + goal.Text + "; its run follows when the search ends")
		}
	}
	q.cfg = spec.Cfg{ // The manifest's figures are those of a whole search.
		Name: q.cfg.Name, Module: q.cfg.Module, Expect: []string{spec.Clean}, Config: q.cfg.Config,
	}
	began := time.Now()
	limited, stop := a.within(ctx)
	outcome := a.tlc.Check(limited, q.cfg, o)
	stop()
	if failure, ok := errors.AsType[*tlc.RunError](outcome.Err); ok && failure.BadInput {
		return outcome.Err
	}
	a.addGoals(ctx, q, outcome.Goals, began)
	if outcome.Counterexample != nil || len(outcome.Goals) == 0 {
		a.add(ctx, q, outcome, began, nil)
	}
	return nil
}

// longSearch is the time after which a user wants to hear of a goal before the search ends.
const longSearch = 10 * time.Second

// addGoals adds a row for each goal, with the run to it if there is one.
func (a *answers) addGoals(
	ctx context.Context, q question, results []check.GoalResult, began time.Time,
) {
	seconds := time.Since(began).Round(time.Millisecond).Seconds()
	var firstMiss *runner.Check
	var unreached []explain.Other
	for _, result := range results {
		c := result.Check
		c.Name, c.Engine, c.Goal = "reach/"+q.cfg.Name, runner.EngineTLC, result.Text
		c.Module, c.Seconds, c.Reproduce = q.cfg.Module, seconds, a.reproduce(q, runner.EngineTLC)
		a.report.AddEarly(c, func(c *runner.Check) {
			if len(c.Supplied) > 0 && firstMiss != nil { // All missed goals have the same untaken actions.
				c.Detail, c.Supplied = "", firstMiss.Supplied
			} else if len(c.Supplied) > 0 {
				a.addGuards(ctx, q, c)
				firstMiss = c
			}
		})
		c = a.report.Checks[len(a.report.Checks)-1]
		if result.Run != nil {
			page := explain.Page{
				Title: "A run of " + q.cfg.Module, About: cmp.Or(c.Reason, c.Detail),
				Goal: cmp.Or(c.Reason, result.Text+" is reached"),
			}
			a.showRun(ctx, q, runOf(result.Run), page)
		} else if c.Status != runner.Passed {
			unreached = append(unreached, explain.Other{
				Title: c.Reason, Text: c.Reason + "\n" + c.Detail, IsFailure: c.Status == runner.Failed,
			})
		}
	}
	if drawn := a.explanations[a.found]; drawn != nil {
		drawn.page.Others = append(unreached, drawn.page.Others...)
	}
}

// unjudgedGoals lists the goals of a cfg for which its check has no result.
func (a *answers) unjudgedGoals(q question, results []check.GoalResult) (l account.Ledger) {
	for _, goal := range q.goals() {
		isJudged := func(r check.GoalResult) bool { return r.Goal == goal }
		if len(a.f.own.reach) > 0 || slices.ContainsFunc(results, isJudged) {
			continue
		}
		part := l.Enter("goal", goal.Name, "")
		if q.expected != "" {
			part.Excuse("the search ends at the expected violation")
		} else {
			part.Leave("it needs a whole search by TLC on your spec, on one machine")
		}
	}
	return l
}

// accountForTermination enters PlusCal's option -termination, if the cfg lacks the property that
// the translator would add to it.
func (a *answers) accountForTermination(l *account.Ledger, q question) {
	module := a.dir.MustTerminate(q.cfg.Module)
	properties := tlccfg.Parse(q.text).Names(tlccfg.Property)
	if module == "" || q.expected != "" || len(a.f.own.reach) > 0 ||
		slices.Contains(properties, "Termination") {
		return
	}
	l.Enter("PlusCal option", "-termination", module+".tla").
		Leave("the cfg lacks its property; add PROPERTY Termination, or remove the option")
}
