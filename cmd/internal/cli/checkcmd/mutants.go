package checkcmd

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"github.com/viewstamp/viewstamp/internal/check"
	"github.com/viewstamp/viewstamp/internal/tla/tlc"
	"github.com/viewstamp/viewstamp/internal/verdict/runner"
)

// weigh is --mutants for a user's spec. It adds to the report's latest check, which is that of the
// question, and leaves its status alone.
func (a *answers) weigh(ctx context.Context, q question, options check.Options) {
	c := &a.report.Checks[len(a.report.Checks)-1]
	if c.Status != runner.Passed || q.expected != "" || !q.cfg.IsClean() {
		a.log(fmt.Sprintf("--mutants skips cfg %s: it needs a pass without a violation", q.cfg.Name))
		return
	}
	ctx, stop := a.within(ctx)
	defer stop()
	mutation := check.Mutation{
		Cfg: q.cfg, Options: options, States: int(c.Figures[check.FigureDistinct]),
		Selected: a.f.own.guards, OwnLine: a.dir.Line,
		Doubt: func(ctx context.Context, files map[string][]byte, run *tlc.Outcome) string {
			if !mayBeFalseLoop(q, run) {
				return ""
			}
			edited := answers{evaluated: a.dir.Folder, tlc: a.tlc}
			edited.evaluated.Modules = files
			return edited.doubtLoop(ctx, q, run)
		},
		Progress: a.progressOf("mutants of " + q.cfg.Name),
	}
	var worth *check.Worth
	tools, err := a.tools(ctx)
	if err == nil {
		worth, err = mutation.Weigh(ctx, tools)
	}
	a.report.Bar.Clear()
	if err != nil {
		a.log(fmt.Sprintf("warning: --mutants has failed for cfg %s: %v", q.cfg.Name, err))
	}
	if worth == nil {
		return
	}
	a.unmatched = append(a.unmatched, worth.Unmatched)
	if a.report.JSON {
		c.Mutants, _ = json.Marshal(worth) // It has only strings and numbers.
	} else {
		a.report.Below(a.dir.Spell(worth.Text()))
	}
}

// refuseUnmatched returns an error for a value of --guards that has selected no guard in any cfg.
func (a *answers) refuseUnmatched() error {
	for _, selector := range a.f.own.guards {
		isMatched := func(unmatched []string) bool { return !slices.Contains(unmatched, selector) }
		if len(a.unmatched) > 0 && !slices.ContainsFunc(a.unmatched, isMatched) {
			return fmt.Errorf("--guards %s: found no guard there; expected an action, or a place such as "+
				"Raft.tla:42 or Raft.tla:40-60, as --mutants prints them without this flag", selector)
		}
	}
	return nil
}

// progressOf draws on the bar. Without a terminal, it logs a line now and then.
func (a *answers) progressOf(what string) func(done, total int) {
	const interval = 10 * time.Second
	logged := time.Now()
	return func(done, total int) {
		a.report.Bar.Show(what, done, total)
		if a.report.Bar == nil && time.Since(logged) >= interval {
			logged = time.Now()
			a.log(fmt.Sprintf("%s: %d of %d are done", what, done, total))
		}
	}
}
