package reportcmd

import (
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/viewstamp/viewstamp/cmd/internal/cli"
	"github.com/viewstamp/viewstamp/internal/check"
	"github.com/viewstamp/viewstamp/internal/judge/states"
	"github.com/viewstamp/viewstamp/internal/spec"
	"github.com/viewstamp/viewstamp/internal/verdict/account"
	"github.com/viewstamp/viewstamp/internal/verdict/coverage"
	"github.com/viewstamp/viewstamp/internal/verdict/runner"
	"github.com/viewstamp/viewstamp/internal/verify"
)

// join returns the checks of the unsharded run. Where several shards report a check of one
// name, such as a swarm, each has done a share of it.
func join(ctx context.Context, shards []shard) []runner.Check {
	first := shards[0]
	var checks []runner.Check
	earlier := map[[3]string]int{} // The places in checks that earlier shards filled.
	for _, s := range shards {
		added := map[[3]string]int{}
		for _, c := range s.Checks {
			key := [3]string{c.Section, c.Name, c.Engine}
			if at, shared := earlier[key]; shared && s.Verb != "lin check" {
				add(&checks[at], c)
			} else {
				added[key], checks = len(checks), append(checks, c)
			}
		}
		maps.Copy(earlier, added)
	}
	for i := range checks {
		c := &checks[i]
		if c.Name == verbTest {
			accountIgnored(c)
		}
		switch {
		case c.Name == "mutants/tlc":
			recountMutants(ctx, c, checks)
		case c.Name == verbTest && c.Status == runner.Passed && c.Figures["committed"] == 0:
			c.Status, c.Reason = runner.Undecided, "no run committed an op"
		case len(c.FailedSeeds) > 0:
			_, cause, _ := strings.Cut(c.Reason, "; ")
			c.Fail("%d of %.0f seeds failed; %s", len(c.FailedSeeds), c.Figures[runner.FigureSeeds],
				cause)
		case c.Status == runner.Passed && strings.HasPrefix(first.Verb, "sim "):
			c.Reproduce = first.Whole.Command
		}
	}
	unfinished := runner.Count(checks)[runner.Undecided] > 0
	for _, name := range slices.Sorted(maps.Keys(first.Whole.Coverage)) {
		c := judgeCoverage(name, shards)
		c.Reproduce = first.Whole.Command
		if c.Status == runner.Failed && unfinished {
			c.Status = runner.Undecided // The unfinished work might have reached the rest.
		}
		checks = append(checks, c)
	}
	return checks
}

// add adds a share of a check to the sum. The first share with the worst status gives the
// reason and the reproduce command.
func add(sum *runner.Check, share runner.Check) {
	order := []runner.Status{runner.Passed, runner.Skipped, runner.Undecided, runner.Failed}
	if slices.Index(order, share.Status) > slices.Index(order, sum.Status) {
		sum.Status, sum.Reason, sum.Reproduce = share.Status, share.Reason, share.Reproduce
	}
	sum.Chosen, sum.FailedSeeds = nil, append(sum.FailedSeeds, share.FailedSeeds...)
	figures, seen := runner.Figures{}, coverage.Counts{}
	for _, c := range []runner.Check{*sum, share} {
		figures.Add(c.Figures)
		if c.Name == verbTest {
			for _, name := range testMaxima {
				figures[name] = max(sum.Figures[name], share.Figures[name])
			}
		}
		for group, counts := range c.Seen {
			if seen[group] == nil {
				seen[group] = map[string]int{}
			}
			for name, count := range counts {
				seen[group][name] += count
			}
		}
	}
	sum.Figures, sum.Seen = figures, seen
}

// accountIgnored names each rule that the shards of a test have ignored, with its summed counts.
func accountIgnored(sum *runner.Check) {
	var ledger account.Ledger
	for _, counts := range states.IgnoredIn(sum.Figures) {
		ledger.Enter("rule", counts.Rule, "").Excuse(counts.Reason(int(sum.Figures["runs"])))
	}
	sum.Account(ledger)
}

// recountMutants sums up a section of mutants again, because the cfgs of one mutant may be in
// several shards, each of which counted it.
func recountMutants(ctx context.Context, sum *runner.Check, checks []runner.Check) {
	manifest, err := spec.Read()
	if err != nil {
		sum.Fail("%v", err)
		return
	}
	cfgs := slices.DeleteFunc(slices.Clone(checks), func(c runner.Check) bool {
		return c.Section != sum.Section || c.Name == sum.Name
	})
	section := verify.MutantSection(sum.Name, sum.Engine, manifest.Cfgs, new(verify.Models).ByTLC)
	sum.Figures = section.Finish(ctx, cfgs)[0].Figures
}

// judgeCoverage says whether the shards together reached everything that a check demands.
func judgeCoverage(name string, shards []shard) runner.Check {
	reached := map[string]bool{}
	for _, s := range shards {
		for item, yes := range s.Whole.Coverage[name] {
			reached[item] = reached[item] || yes
		}
	}
	if name == check.CoverageName {
		return verify.FromOutcome(check.CoverageOf(reached))
	}
	missing := slices.DeleteFunc(slices.Sorted(maps.Keys(reached)),
		func(item string) bool { return reached[item] })
	c := runner.Done(name, runner.EngineSim, runner.Figures{
		"covered": float64(len(reached) - len(missing)), "expected": float64(len(reached)),
	}, "")
	if len(missing) > 0 {
		c.Fail("never seen in any shard: %s", strings.Join(missing, ", "))
	}
	return c
}

// joinSpecs names all modules that the shards checked, or returns nil.
func joinSpecs(shards []shard) *cli.Spec {
	if shards[0].Spec == nil {
		return nil
	}
	union := func(a, b []string) []string {
		return slices.Compact(slices.Sorted(slices.Values(slices.Concat(a, b))))
	}
	all := &cli.Spec{Source: shards[0].Spec.Source, Modules: map[string]string{}}
	for _, s := range shards {
		if s.Spec != nil {
			maps.Copy(all.Modules, s.Spec.Modules)
			all.Differs = union(all.Differs, s.Spec.Differs)
			all.Changed = union(all.Changed, s.Spec.Changed)
		}
	}
	return all
}
