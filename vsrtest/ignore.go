package vsrtest

import (
	"slices"

	"github.com/viewstamp/viewstamp/internal/judge/states"
)

// IgnoredRule counts how the runs fared with one rule of [Options.Ignore].
type IgnoredRule struct {
	// Rule is the rule's name.
	Rule string `json:"rule"`
	// Broken counts the runs that broke the rule.
	Broken int `json:"broken"`
	// Unjudged counts the other runs in which some finding, or an error, ended the check of this rule
	// early or kept it from beginning. Such a run may break the rule once that finding is repaired.
	Unjudged int `json:"unjudged"`
}

func (o Options) ignores(f *Finding) bool {
	return o.SafetyOnly && f.Class == Deviation || slices.Contains(o.Ignore, f.Rule)
}

func (o Options) counted(f *Finding) *Finding {
	if f == nil || o.ignores(f) {
		return nil
	}
	return f
}

// deviation returns the run's first deviation (a step that the protocol does not allow) whose rule
// is not ignored. If there is none, it returns the first ignored deviation, or nil.
func (c *cluster) deviation() *states.Finding {
	if c.checker.Deviation == nil && len(c.checker.Excused) > 0 {
		return c.checker.Excused[0]
	}
	return c.checker.Deviation
}

func (c *cluster) broke(rule string) bool {
	if states.Breaks(c.checker.Excused, rule) {
		return true
	}
	return slices.ContainsFunc(append([]*stall{c.stuck, c.omission}, c.ignoredStalls...),
		func(s *stall) bool { return s != nil && s.Rule == rule })
}

// judged reports whether the run has checked a rule completely. A rule about single steps needs a
// run that no finding has cut short. A rule about an outage needs the planned outage, if it is of
// that kind, to have finished. The other rules need the fault-free phase to have finished.
func (c *cluster) judged(rule string) bool {
	switch o := c.planned; {
	case states.IsStepRule(rule):
		return c.checker.Deviation == nil && !c.over()
	case rule == states.CatchUp.Name:
		return c.checker.Deviation == nil && c.settled
	case rule == states.MinorityDown.Name || rule == states.OneWayCut.Name:
		return o == nil || o.rule().Name != rule
	}
	return c.settled
}

func (v *Coverage) countIgnored(c *cluster) {
	if v.Ignored == nil {
		for _, rule := range states.Union(nil, c.options.Ignore) {
			v.Ignored = append(v.Ignored, IgnoredRule{Rule: rule})
		}
	}
	for i := range v.Ignored {
		if counts := &v.Ignored[i]; c.broke(counts.Rule) {
			counts.Broken++
		} else if !c.judged(counts.Rule) {
			counts.Unjudged++
		}
	}
}
