package states

import (
	"fmt"
	"slices"

	"github.com/viewstamp/viewstamp/internal/util/lists"
	"github.com/viewstamp/viewstamp/internal/util/suggest"
)

// The classes of rules.
var (
	// StepRules are the deviations that a [Checker] finds in a step.
	StepRules = []Rule{
		PrimaryAppends, ClientTable, BackupFollows, CommitInView, VoteBinds, ViewStart, RecoversFirst,
		KeepsLog, ExecutesBodies, ExecutesForward,
	}
	// progressRules are broken by a group that stands still.
	progressRules = []Rule{CatchUp, Progress, MinorityDown, OneWayCut, ReplyAgain}
	// bindingRules cannot be ignored. Once one of them is broken, the rest of a run shows nothing.
	bindingRules = []Rule{Agreement, Quorum, Survival, AtMostOnce, ReplyAfterCommit, NoCrash}
)

func names(rules []Rule) []string { return lists.Map(rules, func(r Rule) string { return r.Name }) }

// Ignorable returns the names of the deviations and of the rules of liveness.
func Ignorable() []string { return names(slices.Concat(StepRules, progressRules)) }

// IsStepRule reports whether a name is that of one of [StepRules].
func IsStepRule(name string) bool { return slices.Contains(names(StepRules), name) }

// ValidateIgnored reports the first of some names that is not [Ignorable].
func ValidateIgnored(ignored []string) error {
	for _, name := range ignored {
		if slices.Contains(Ignorable(), name) {
			continue
		}
		cause := "there is no such rule"
		if name == NoCrash.Name {
			cause = "a crash always fails"
		} else if slices.Contains(names(bindingRules), name) {
			cause = "it is a rule of safety"
		}
		return fmt.Errorf("cannot ignore %.60q, because %s; give a deviation or a rule of liveness, "+
			"of which the nearest is %s", name, cause, suggest.Nearest(name, Ignorable()))
	}
	return nil
}

// deviate records a deviation, which may be nil.
func (c *Checker) deviate(f *Finding) {
	switch {
	case f == nil || c.Deviation != nil:
	case !slices.Contains(c.Ignore, f.Rule.Name):
		c.Deviation = f
	case !Breaks(c.Excused, f.Rule.Name):
		c.Excused = append(c.Excused, f)
	}
}

// Breaks reports whether one of the findings is a breach of the rule with a name.
func Breaks(findings []*Finding, rule string) bool {
	return slices.ContainsFunc(findings, func(f *Finding) bool { return f.Rule.Name == rule })
}

// Ignored counts what became of an ignored rule in some runs. vsrtest.IgnoredRule documents the
// fields.
type Ignored struct {
	Rule     string `json:"rule"`
	Broken   int    `json:"broken"`
	Unjudged int    `json:"unjudged"`
}

// Reason says, for a report of so many runs, why the rule is not among those that were checked.
func (i Ignored) Reason(runs int) string {
	text := fmt.Sprintf("ignored; %d of %d runs broke it, and %d left it unjudged", i.Broken, runs,
		i.Unjudged)
	if i.Broken > 0 && (i.Rule == Progress.Name || i.Rule == ReplyAgain.Name) {
		return text + "; after such a stall, a run gets at most one new request"
	}
	return text
}

// The figures of a JSON report have each count under one of these prefixes and the rule's name.
const brokenFigure, unjudgedFigure = "broken/", "unjudged/"

// Figures returns the counts as figures of a JSON report.
func (i Ignored) Figures() map[string]float64 {
	return map[string]float64{
		brokenFigure + i.Rule: float64(i.Broken), unjudgedFigure + i.Rule: float64(i.Unjudged),
	}
}

// IgnoredIn returns the counts that [Ignored.Figures] has put into some figures, sorted by rule.
func IgnoredIn(figures map[string]float64) (all []Ignored) {
	for _, rule := range slices.Sorted(slices.Values(Ignorable())) {
		if broken, found := figures[brokenFigure+rule]; found {
			all = append(all, Ignored{rule, int(broken), int(figures[unjudgedFigure+rule])})
		}
	}
	return all
}
