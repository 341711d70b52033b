package tracecmd

import (
	"github.com/spf13/cobra"

	"github.com/viewstamp/viewstamp/cmd/internal/cli"
	"github.com/viewstamp/viewstamp/internal/judge/states"
	"github.com/viewstamp/viewstamp/internal/verdict/account"
	"github.com/viewstamp/viewstamp/internal/verdict/runner"
)

// ignoredRules has the flags that keep a deviation in recorded states from failing the check.
type ignoredRules struct {
	// safetyOnly ignores all deviations.
	safetyOnly bool
	// names has the rules of --ignore.
	names []string
}

func (i *ignoredRules) declare(command *cobra.Command) {
	command.Flags().BoolVar(&i.safetyOnly, "safety-only", false,
		"for recorded states, ignore deviations from the paper's protocol")
	command.Flags().StringSliceVar(&i.names, "ignore", nil,
		"for recorded states, do not fail on a deviation from this `rule`;\n"+
			"with --spec: take the guard of this name or at this FILE:LINE as true; may be repeated")
	cli.Complete(command, "ignore", states.Ignorable()...)
}

// apply enters the flags and their counts into a check. It returns the deviation of a verdict, or
// nil if that deviation is ignored.
func (i *ignoredRules) apply(
	v states.Verdict, c *runner.Check, ledger *account.Ledger,
) *states.Finding {
	if i.safetyOnly {
		c.Reproduce += " --safety-only"
	}
	for _, rule := range states.Union(nil, i.names) {
		counts := states.Ignored{Rule: rule}
		switch {
		case states.Breaks(v.Excused, rule):
			counts.Broken = 1
		case v.Deviation != nil || v.Violation != nil || !states.IsStepRule(rule):
			counts.Unjudged = 1 // The checker has stopped early, or a recording cannot show the rule.
		}
		c.Reproduce += " --ignore " + rule
		c.Figures.Add(counts.Figures())
		ledger.Enter("rule", rule, "").Excuse(counts.Reason(1))
	}
	if i.safetyOnly {
		return nil
	}
	return v.Deviation
}
