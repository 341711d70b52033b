package validate

import (
	"fmt"
	"slices"

	"github.com/viewstamp/viewstamp/internal/tla/ownspec/stepper"
	"github.com/viewstamp/viewstamp/internal/util/lists"
	"github.com/viewstamp/viewstamp/internal/verdict/runner"
)

// A program and its specification may differ in one known guard. That guard would end each run
// that meets it, and hide every later line. With [Options.Ignored] the search takes it as true,
// but tries such steps last, so that the report counts few more than the logs need.

// KindIgnored is the kind of an ignored guard in a ledger.
const KindIgnored = "guard"

// needsIgnored reports whether the step to a point has passed a false guard.
func needsIgnored(p *point) bool { return len(p.ignored) > 0 }

// accountForIgnored says how many steps have needed each ignored guard.
func (r request) accountForIgnored(result *Result) {
	for _, guard := range r.options.Ignored {
		part, count := result.Account.Enter(KindIgnored, guard.Name, ""), result.Needed[guard.Name]
		switch {
		case count > 0:
			part.Assume(fmt.Sprintf("--ignore takes it as true, which %d of %d steps needed", count,
				len(result.path)-1))
		case result.Status == runner.Passed:
			part.Excuse("no step needed --ignore " + guard.Name + ", so the flag can go")
		default:
			part.Excuse("none of the steps that fit needed --ignore " + guard.Name)
		}
	}
	if len(result.Needed) > 0 && !result.hasPlainStep {
		result.Account.Enter("run", "as a whole", "").Leave("every step needed --ignore, so the spec " +
			"allows none of them; record a longer run, or remove the flag")
	}
}

// offerToIgnore returns a line on how to go on past a false guard, or "".
func (s *search) offerToIgnore(o stepper.Obstacle) string {
	if o.Stage > stepper.StageGuard || len(o.Causes) == 0 || o.Causes[0].Outcome != "false" {
		return ""
	}
	ignored := lists.Map(s.options.Ignored, func(g stepper.Guard) string { return g.Name })
	switch name, isGuard := s.spec.NameOfGuard(o.Causes[0]); {
	case !isGuard:
		return ""
	case name == "":
		return "the guard has no name; if this is a known difference, give the guard a definition of " +
			"its own, which makes it ignorable with --ignore NAME"
	case slices.Contains(ignored, name):
		return "--ignore " + name + " does not help, because the rest of the step then has no value"
	default:
		return "if this is a known difference, --ignore " + name + " goes on past it"
	}
}
