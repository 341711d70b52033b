package validate

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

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

// countIgnored counts the ignored guards that the step to a point has needed.
func (v *validator) countIgnored(p *point) {
	for _, name := range lists.Unique(p.ignored) {
		action := cmp.Or(strings.Join(v.spec.LeavesAmong(p.calls), " and "), v.spec.Next)
		if v.result.NeededBy[name] == nil {
			v.result.NeededBy[name] = map[string]int{}
		}
		v.result.Needed[name]++
		v.result.NeededBy[name][action]++
	}
}

// ByAction lists some counts of steps, as in "2 of Look, 1 of PayOut".
func ByAction(counts map[string]int) string {
	return lists.Join(slices.Sorted(maps.Keys(counts)), ", ", func(action string) string {
		return fmt.Sprintf("%d of %s", counts[action], action)
	})
}

// accountForIgnored says how many steps have needed each ignored guard.
func (r request) accountForIgnored(result *Result) {
	for _, guard := range r.options.Ignored {
		part, count := result.Account.Enter(KindIgnored, guard.Name, ""), result.Needed[guard.Name]
		switch {
		case count > 0:
			part.Assume(fmt.Sprintf("--ignore takes it as true, which %d of %d steps needed: %s",
				count, len(result.path)-1, ByAction(result.NeededBy[guard.Name])))
		case result.Status == runner.Passed:
			part.Excuse("no step needed --ignore " + guard.Name + ", so the flag can go")
		default:
			part.Excuse("none of the steps that fit needed --ignore " + guard.Name)
		}
	}
	if len(result.Needed) > 0 && !result.HasPlainStep && !r.options.OtherRunHasPlainStep {
		result.Account.Enter("run", "as a whole", "").Leave("every step needed --ignore, so the spec " +
			"allows none of them; record a longer run, or remove the flag")
	}
}

// offersMax is the number of false guards that the explanation of a line shows.
const offersMax = 3

// offersToIgnore returns a line for each false guard of a blocked step, on how to go on past it.
func (s *search) offersToIgnore(b Blocked) []string {
	if b.obstacle.Stage > stepper.StageGuard {
		return nil
	}
	causes := lists.Distinct(b.obstacle.Causes, func(c stepper.Cause) stepper.Place { return c.Place })
	offers := lists.Map(causes[:min(len(causes), offersMax)], func(c stepper.Cause) string {
		return s.offerToIgnore(b.Action, c)
	})
	return lists.Unique(lists.Filter(offers, func(offer string) bool { return offer != "" }))
}

// offerToIgnore returns such a line for one guard, or "".
func (s *search) offerToIgnore(action string, c stepper.Cause) string {
	place := s.spec.PlaceOfGuard(action, c)
	if place == "" {
		return ""
	}
	name := s.spec.NameOfGuard(c)
	for _, guard := range s.options.Ignored {
		if guard.Name == name || guard.Name == place {
			return "--ignore " + guard.Name + " does not help, because the rest of the step then has " +
				"no value"
		}
	}
	offer := "if this is a known difference, --ignore " + place + " goes on past it"
	if name != "" {
		offer += "; --ignore " + name + " goes on past it in every action"
	}
	return offer
}
