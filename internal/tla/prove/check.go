package prove

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/viewstamp/viewstamp/internal/tla/pluscal"
	"github.com/viewstamp/viewstamp/internal/tla/tlc"
	"github.com/viewstamp/viewstamp/internal/util/lists"
	"github.com/viewstamp/viewstamp/internal/verdict/account"
	"github.com/viewstamp/viewstamp/internal/verdict/runner"
)

// This file runs the whole check of "viewstamp prove", and turns its result into a verdict:
//
//   - It fails if there is a counterexample to an obligation or an axiom, if the hypotheses
//     contradict each other, or if TLC finds a claim false.
//   - It is undecided if Z3 has found no proof and the search no counterexample. It is also
//     undecided if --only has left obligations out, if the proof may be vacuous, if a claim of the
//     module is left unchecked, or if TLC takes other steps than the translation.
//   - It passes if every obligation is proved and none of the above applies.
//
// A counterexample to an obligation need not be reachable. It shows that the proof is wrong, and
// the specification may still be right.

const (
	// Engine names the solver in a report.
	Engine = "z3"
	// FigureObligations is the number of proved obligations in a check's figures.
	FigureObligations = "obligations"
	// FigureConfirmed is the number of instances on which TLC has confirmed a proof.
	FigureConfirmed = "confirmed_instances"
	// FigureTheoremsConfirmed is the number of instances on which TLC has confirmed the theorems.
	// Only a proof with theorems has it.
	FigureTheoremsConfirmed = "theorem_instances"
	// FigureAssumed is the number of axioms that a proof assumes without a proof of them. A proof
	// that has none lacks the figure.
	FigureAssumed = "assumed_axioms"
	// Suffix ends the name of the module that has the proof for another module.
	Suffix = "Proof"
	// openShownMax is the number of open obligations that a check lists.
	openShownMax = 10
)

// Proved returns the modules that have a proof among the files, sorted.
func Proved(files map[string][]byte) (modules []string) {
	for name := range files {
		if module, ok := strings.CutSuffix(name, Suffix+".tla"); ok && module != "" {
			modules = append(modules, module)
		}
	}
	slices.Sort(modules)
	return modules
}

// Check checks the proof of a module and fills in c. Without Java or Z3 it skips the check, unless
// the environment requires them. It returns the errors of [Parse] and [Prove].
func Check(
	ctx context.Context, files map[string][]byte, module string, o Options, c *runner.Check,
) error {
	solver, tools, err := locate(ctx, c)
	if tools == nil {
		return err
	}
	defer solver.Close()
	m, err := Parse(ctx, tools, files, module+Suffix, o.ClassPath...)
	if err != nil {
		return err
	}
	var algorithms account.Ledger
	err = pluscal.Account(ctx, tools, tlc.Job{Files: m.files, Module: m.name}, m.tree, &algorithms)
	if err != nil {
		return err
	}
	result, err := Prove(ctx, solver, m, o)
	if err == nil && result.isProved() {
		result.confirmation, err = result.system.confirm(ctx, tools, solver, o)
	}
	if err == nil && o.Suggests {
		result.addSuggestion(ctx, solver, o.Seed)
	}
	if err == nil {
		result.ledger.Add(algorithms)
		result.report(c, solver)
	}
	return err
}

// locate finds Z3 and TLC. If one is missing, it records that in c, and returns no tools.
func locate(ctx context.Context, c *runner.Check) (solver *Solver, tools *tlc.Tools, err error) {
	solver, err = LocateSolver(ctx)
	if err == nil {
		tools, err = tlc.Locate(ctx)
	}
	if err != nil && ctx.Err() != nil { // A tool that is killed seems to be missing.
		return nil, nil, ctx.Err()
	}
	_, noSolver := errors.AsType[*Unavailable](err)
	parser, noParser := errors.AsType[*tlc.Unavailable](err)
	if noParser {
		err = fmt.Errorf("the TLA+ parser is not available: %s; it needs Java 11 or newer, and Maven "+
			"once, as from `apt-get install default-jre-headless maven`", parser.Reason)
	}
	switch {
	case (noSolver || noParser) && Required():
		c.Fail("%s=1 requires the proofs: %v", EnvRequire, err)
		return nil, nil, nil
	case noSolver || noParser:
		c.Status, c.Reason = runner.Skipped, runner.OneLine(err.Error())
		return nil, nil, nil
	}
	return solver, tools, err
}

// isProved reports whether the solver's part of the check has passed.
func (r *Result) isProved() bool {
	return len(r.Open) == 0 && r.Left == 0 && r.Contradiction == "" && r.Doubt == ""
}

// report writes the verdict into c. It is undecided unless one of the cases shows more.
func (r *Result) report(c *runner.Check, solver *Solver) {
	c.Figures[FigureObligations] = float64(r.Obligations - len(r.Open))
	c.Status = runner.Undecided
	switch {
	case len(r.Open) > 0:
		r.reportOpen(c)
	case r.Obligations == 0:
		c.Reason = "--only matches no obligation; their names have the form Action/Conjunct"
	case r.Left > 0:
		c.Reason = fmt.Sprintf("Z3 proved all that --only selects (%s); the proof is incomplete "+
			"without the other %d", count(r.Obligations, "obligation"), r.Left)
	case r.Contradiction != "":
		c.Fail("the proof is vacuous: %s", r.Contradiction)
	case r.Doubt != "":
		c.Reason = "Z3 proved every obligation, but " + r.Doubt
	case r.confirmation.objection != nil:
		r.confirmation.objection.report(c)
	default:
		r.reportPass(c, solver)
	}
	for _, override := range r.Overrides {
		c.Detail = strings.TrimSuffix(c.Detail, "\n") + "\nScope overrides " + override + "\n"
	}
	c.Detail = strings.TrimPrefix(c.Detail, "\n")
	if r.isProved() && r.confirmation.objection == nil {
		c.Account(r.account())
	}
}

// account returns what became of each part of the modules.
func (r *Result) account() (l account.Ledger) {
	l.Add(r.ledger)
	for _, axiom := range r.Axioms {
		axiom.account(&l)
	}
	l.Add(r.confirmation.ledger)
	return l
}

// count returns a number with its noun.
func count(n int, noun string) string {
	if n == 1 {
		return "1 " + noun
	}
	return fmt.Sprintf("%d %ss", n, noun)
}

// reportPass says what was proved, and what the proof rests on.
func (r *Result) reportPass(c *runner.Check, solver *Solver) {
	c.Status = runner.Passed
	c.Detail = fmt.Sprintf("proved by Z3 %s, for all constants in Scope: %s\n",
		solver.Version, strings.Join(r.Properties, ", "))
	for _, t := range r.system.theorems {
		c.Figures[FigureTheoremsConfirmed] = float64(r.confirmation.theoremInstances)
		c.Detail += "  and " + r.system.describeTheorem(t) + "\n"
	}
	proved := lists.Filter(r.Axioms, func(a Axiom) bool { return a.IsProved })
	if len(proved) > 0 {
		c.Detail += "axioms proved for sets of any size: " +
			lists.Join(proved, ", ", func(a Axiom) string { return a.Name }) + "\n"
	}
	if len(proved) < len(r.Axioms) {
		c.Figures[FigureAssumed] = float64(len(r.Axioms) - len(proved))
	}
	r.confirmation.report(c)
	if len(r.Disabled) > 0 {
		c.Detail += "never enabled in Scope: " + strings.Join(r.Disabled, ", ") + "\n"
	}
}

// reportOpen lists the open obligations, with advice for the first. It fails the check only if one
// has a counterexample.
func (r *Result) reportOpen(c *runner.Check) {
	c.Figures["open"] = float64(len(r.Open))
	first := r.Open[0]
	advice := "the claim may be false for larger values, the invariant may be too weak, or the step " +
		"may need a lemma or a fact of SetFacts"
	if first.hasList {
		advice = "check what " + first.usesList() + " lists"
	}
	if first.isSomeDue() {
		advice += `; if the due action is that of the process with the least value, add the lemma ` +
			`"some element is least" from docs/specs/proof-modules.md`
	}
	search := "the formulas are too large to search for a counterexample"
	if first.searched > 0 {
		search = "no counterexample with sets of up to " + count(first.searched, "element") +
			" and small numbers"
	}
	if first.isSuspect {
		search = "a quantifier over an infinite set keeps it from confirming a small counterexample"
	} else if !first.tooLarge {
		search += " (--size raises that)"
	}
	c.Reason = fmt.Sprintf("Z3 found no proof that %s, and %s; %s", first.claim(), search, advice)
	if first.AtLimit {
		c.Reason = fmt.Sprintf("Z3 reached its limit before it proved that %s; "+
			"list fewer hypotheses in %s, or raise --limit", first.claim(), first.usesList())
	}
	names := lists.Unique(lists.Map(r.Open, func(o Open) string { return o.Name() }))
	if len(names) > openShownMax {
		names = append(names[:openShownMax], fmt.Sprintf("and %d more", len(names)-openShownMax))
	}
	c.Detail = "not proved: " + strings.Join(names, ", ") + "\n"
	for _, open := range r.Open {
		if open.Counterexample != "" {
			c.Fail("%s", open.refutation())
			c.Detail += open.Counterexample
			c.Counterexamples, _ = json.Marshal([]map[string]string{ // Strings always encode.
				{"obligation": open.Name(), "text": open.Counterexample},
			})
		}
	}
}

// claim says in words what the obligation states, such as "Vote keeps OneLeader".
func (o *Obligation) claim() string {
	switch {
	case o.Defined:
		return "each expression of " + o.Goal + " has a value"
	case o.rule != nil:
		return o.rule.holds
	case o.Action == "":
		return "Inductive implies " + o.Goal
	case o.Action == defInit:
		return "Init implies " + o.Goal
	}
	return o.Action + " keeps " + o.Goal
}

// refutation says in words that the obligation is false.
func (o *Open) refutation() string {
	switch {
	case o.cause != "":
		return "an expression of " + o.Goal + " has no value: " + o.cause
	case o.Defined:
		return "an expression of " + o.Goal + " has no value"
	case o.rule != nil:
		return o.rule.fails
	case o.Action == defAxioms:
		return "the axiom " + o.Goal + " is false; an assumption about constants belongs in Scope"
	case o.Action == "":
		return "Inductive does not imply " + o.Goal
	case o.Action == defInit:
		return "Init does not imply " + o.Goal
	}
	return o.Action + " does not keep " + o.Goal
}
