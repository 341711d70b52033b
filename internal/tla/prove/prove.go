package prove

import (
	"cmp"
	"context"
	"fmt"
	"regexp"
	"slices"

	"github.com/viewstamp/viewstamp/internal/tla/prove/logic"
	"github.com/viewstamp/viewstamp/internal/tla/tlc"
	"github.com/viewstamp/viewstamp/internal/util/lists"
	"github.com/viewstamp/viewstamp/internal/util/suggest"
	"github.com/viewstamp/viewstamp/internal/verdict/account"
)

// This file has the solver's part of a check, in order. [Prove] translates the module, makes the
// obligations, and gives them to Z3. If one stays open, it searches for a counterexample to show
// the user. If all are proved, it makes sure that their hypotheses can hold (premises.go), and that
// no claim of the module was passed over (supplied.go).

const (
	// DefaultLimit is the solver's resource limit for one obligation. The hardest one of VSR needs
	// between 0.6 and 9.5 million, depending on the seed.
	DefaultLimit = 20_000_000
	// DefaultSize is the most elements of a set or sequence in a search.
	DefaultSize = 6
	// searchesMax is the number of open obligations for which a counterexample is sought.
	searchesMax = 4
)

// Options change how a proof is checked. The zero value checks all of it, on one core.
type Options struct {
	// Seed is the solver's random seed. It can change which proofs Z3 finds.
	Seed    int
	Limit   int            // 0 stands for [DefaultLimit].
	Size    int            // 0 stands for [DefaultSize].
	Workers int            // The number of solvers that run at once.
	Only    *regexp.Regexp // If not nil, selects obligations by name.
	Bugs    []string       // Replaces the value of the constant Bugs.
	Dump    string         // If not empty, a folder for the solver's input files.
	// States is the most states of each instance on which TLC confirms the proof. 0 stands for
	// [DefaultStates], and a negative number leaves the proof unconfirmed.
	States int
	// Pooled, if not nil, are tools from [tlc.Tools.Pooled], whose JVMs confirm the proof.
	Pooled *tlc.Tools
	// ClassPath is that of a specdir.Folder. It is nil if there are no libraries.
	ClassPath []string
	// Suggests lets [Check] look for a conjunct that excludes a counterexample to induction.
	Suggests bool
}

// Result is what [Prove] found.
type Result struct {
	Properties []string // The conjuncts of Safety.
	Axioms     []Axiom  // They are examined only if every obligation is proved.
	Overrides  []string // The definitions whose values Scope replaces.
	// Obligations counts those that were selected, Left those that were not.
	Obligations, Left int
	// Resources is the most that the solver used for an obligation that it proved.
	Resources int
	// Open has the obligations that are not proved, or else an axiom that is false.
	Open []Open
	// Contradiction is not empty if the proof is vacuous. It names what cannot hold.
	Contradiction string
	// Doubt is not empty if the premises were neither confirmed nor refuted. It has the remedy.
	Doubt string
	// Disabled lists the actions that can never happen.
	Disabled []string

	// system is the translated module.
	system *system
	// ledger accounts for the modules. It stays empty unless every obligation is proved.
	ledger account.Ledger
	// confirmation is what TLC found. It stays empty unless the solver's part is complete.
	confirmation confirmation
}

// Open is an obligation that is not proved, or an axiom that is false.
type Open struct {
	*Obligation
	// AtLimit is true if the solver ran out of resources, and false if it ran out of ideas.
	AtLimit bool
	// Counterexample is a state or step that violates the obligation, in TLA+. It may be empty.
	Counterexample string

	// cause has the line and the reason, if an expression has no value in Counterexample.
	cause string
	// searched is the size of the largest sets that the search has tried.
	searched int
	// tooLarge reports that larger sets were beyond the search.
	tooLarge bool
	// isSuspect is set if the search found a counterexample that the solver could not confirm.
	isSuspect bool
	// example has the values of Counterexample. It is nil for an axiom.
	example *instance
}

// Prove checks the proof in a module. Its error is an *[InputError] if the module is at fault.
func Prove(ctx context.Context, solver *Solver, m *Module, o Options) (r *Result, err error) {
	defer catch(&err)
	y := newSystem(m, m.bugs(o.Bugs))
	r = &Result{
		Properties: lists.Map(y.listed(defSafety), func(x *expr) string { return x.name }),
		Overrides:  y.overrides, system: y,
	}
	all := y.obligations()
	selected := lists.Filter(all, func(ob *Obligation) bool {
		return o.Only == nil || o.Only.MatchString(ob.Name())
	})
	r.Obligations, r.Left = len(selected), len(all)-len(selected)
	o.Limit, o.Size = cmp.Or(o.Limit, DefaultLimit), cmp.Or(o.Size, DefaultSize)
	answers, err := solver.prove(ctx, selected, o)
	if err != nil {
		return nil, err
	}
	for i, a := range answers {
		if a.verdict == unsat {
			r.Resources = max(r.Resources, a.resources)
		} else {
			r.Open = append(r.Open, Open{Obligation: selected[i], AtLimit: a.resources >= o.Limit})
		}
	}
	if len(r.Open) == 0 && r.Left == 0 {
		if err := y.checkPremises(ctx, solver, all, o, r); err != nil || !r.isProved() {
			return r, err
		}
		return r, auditor{y, solver, o, &r.ledger}.run(ctx, all)
	}
	for i := range r.Open[:min(len(r.Open), searchesMax)] {
		err = y.refute(ctx, solver, &r.Open[i], o.Size)
		if err != nil || r.Open[i].Counterexample != "" {
			break
		}
	}
	return r, err
}

// bugs returns the value of the constant Bugs that switches these mutants on.
func (m *Module) bugs(names []string) map[string]smt {
	if len(names) == 0 {
		return nil
	}
	var known []string
	// An unnamed instance brings the BugNames of its module, so OwnBugNames takes precedence.
	for _, set := range slices.Concat(m.conjuncts("BugNames"), m.conjuncts("OwnBugNames")) {
		known = lists.Map(set.args, func(x *expr) string { return x.name })
	}
	for _, name := range names {
		if !slices.Contains(known, name) {
			panic(&InputError{m.name + ".tla", fmt.Sprintf(
				"BugNames has no mutant %q, %s", name, suggest.Hint(name, known))})
		}
	}
	return map[string]smt{"Bugs": logic.Listed(lists.Map(names, logic.Text)...)}
}
