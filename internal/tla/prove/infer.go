package prove

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/viewstamp/viewstamp/internal/tla/prove/logic"
	"github.com/viewstamp/viewstamp/internal/util/lists"
	"github.com/viewstamp/viewstamp/internal/verdict/runner"
)

// Inference finds an inductive invariant, writes it into the proof module, and leaves the verdict
// to [Check]. So no pass depends on these files:
//
//	infer_domains.go      the sets over which a formula may quantify, such as Node and Quorum
//	infer_types.go        atoms from the types of the variables
//	infer_definitions.go  atoms from the specification's own formulas
//	infer_atoms.go        their variants with \E, and the formula of a clause
//	infer_worlds.go       small values of the constants, and the truth of the atoms in a state
//	infer_samples.go      random walks through the reachable states
//	infer_violations.go   when a sample refutes the property
//	infer_induction.go    counterexamples to induction in one world
//	infer_search.go       the loop that excludes each counterexample by a clause
//	infer_proof.go        the proof for all constants, and the lines for the module
//	infer_syntax.go       formulas as text

const (
	// DefaultInferTime is how long inference may take, with the check of its result.
	DefaultInferTime = 4 * time.Minute
	// FigureInferred is the number of conjuncts that inference has written.
	FigureInferred = "inferred_conjuncts"
	// The search may take half of the time. Each of the two steps after a search without success may
	// take an eighth: the walks in larger worlds, and the sorting of the partial result. The rest is
	// for parsing and for the check.
	searchShare, retreatShare = 2, 8
	// defTypes is what specifications usually call their Shapes.
	defTypes = "TypeOK"
)

// Inference says how [Infer] searches, and where its result goes.
type Inference struct {
	// Time bounds all of [Infer].
	Time time.Duration
	// Progress is often told how far the search is. It may be nil.
	Progress func(text string)
	// Text is the proof module as its file has it, with the same line endings.
	Text string
	// Save stores the new text of the proof module. It is not called if the text stays the same.
	Save func(text string) error
}

// errTimeIsUp ends a search that has reached its bound.
var errTimeIsUp = errors.New("the time is up")

// inferred is the outcome of a search.
type inferred struct {
	// lines has the text for the proof module.
	lines []string
	// conjuncts counts the inferred conjuncts among them.
	conjuncts int
	// summary says how much the search has seen.
	summary string
	// obstacle says why the invariant is incomplete. It is empty after a success.
	obstacle string
	// behaviour is not empty if the obstacle is a reachable state. It shows the way there.
	behaviour string
}

// Infer looks for an inductive invariant that implies Safety, saves it in the proof module, and
// then does what [Check] does. If the search stops early, it saves what it has, and the check is
// undecided.
func Infer(
	ctx context.Context, files map[string][]byte, module string, o Options, in Inference,
	c *runner.Check,
) error {
	bounded, cancel := context.WithTimeoutCause(ctx, in.Time, errTimeIsUp)
	defer cancel()
	err := inferAndCheck(bounded, files, module, o, in, c)
	if err != nil && ctx.Err() == nil && bounded.Err() != nil {
		c.Status, c.Reason = runner.Undecided, "inference stopped: "+reachedTime(in.Time)
		return nil
	}
	return err
}

func reachedTime(limit time.Duration) string {
	return fmt.Sprintf("it reached --time %v; raise that, or add a conjunct to Inductive", limit)
}

func inferAndCheck(
	ctx context.Context, files map[string][]byte, module string, o Options, in Inference,
	c *runner.Check,
) error {
	solver, tools, err := locate(ctx, c)
	if tools == nil {
		return err
	}
	defer solver.Close()
	name := module + Suffix + ".tla"
	filesWith := func(block []string) (map[string][]byte, error) {
		text, err := withBlock(name, string(files[name]), block)
		changed := maps.Clone(files)
		changed[name] = []byte(text)
		return changed, err
	}
	bare, err := filesWith([]string{factsLine})
	if err != nil {
		return err
	}
	m, err := Parse(ctx, tools, bare, module+Suffix, o.ClassPath...)
	if err != nil {
		return err
	}
	found, err := infer(ctx, solver, m, o, in)
	if err != nil {
		return err
	}
	if found.behaviour != "" {
		c.Fail("%s", found.obstacle)
		c.Detail = found.behaviour
		c.Counterexamples, _ = json.Marshal([]map[string]string{{"text": found.behaviour}})
		return nil
	}
	// The first call has found the place of the block, so these two cannot fail.
	files, _ = filesWith(found.lines)
	if text, _ := withBlock(name, in.Text, found.lines); text != in.Text {
		if err := in.Save(text); err != nil {
			return err
		}
	}
	o.Suggests = false
	err = Check(ctx, files, module, o, c)
	if c.Status != runner.Passed && errors.Is(context.Cause(ctx), errTimeIsUp) {
		c.Status, c.Detail = runner.Undecided, ""
		c.Reason = fmt.Sprintf("the check reached --time %v; to finish it, prove without --infer",
			in.Time)
	} else if err != nil {
		return err
	}
	found.report(c, name)
	return nil
}

// report adds the outcome of the search to the check of its result.
func (found inferred) report(c *runner.Check, file string) {
	c.Figures[FigureInferred] = float64(found.conjuncts)
	text := fmt.Sprintf("inferred %s from %s", count(found.conjuncts, "conjunct"), found.summary)
	if len(found.lines) > 0 {
		text += "; " + file + " now has:\n  " + strings.Join(found.lines, "\n  ")
	}
	if found.obstacle != "" && c.Status != runner.Passed {
		// A counterexample to an incomplete invariant says nothing against the property.
		text += "\nwith this invariant, " + c.Reason
		c.Status, c.Reason = runner.Undecided, "inference stopped: "+found.obstacle
	}
	c.Detail = text + "\n" + c.Detail
}

// infer searches for the invariant of a module, which need not define Inductive.
func infer(
	ctx context.Context, solver *Solver, m *Module, o Options, in Inference,
) (found inferred, err error) {
	defer catch(&err)
	defer logic.Catch(&err)
	o.Limit, o.Size, o.Dump = cmp.Or(o.Limit, DefaultLimit), cmp.Or(o.Size, DefaultSize), ""
	base, y := startDraft(m, o)
	v, err := newVocabulary(ctx, solver, y)
	if err != nil {
		return found, err
	}
	f := newInference(v, solver, y.givenConjuncts(), o.Seed)
	f.progress = in.Progress
	bounded, cancel := context.WithTimeoutCause(ctx, in.Time/searchShare, errTimeIsUp)
	defer cancel()
	if err = f.completeOrStop(bounded, base, o); err != nil {
		if !f.isRefutation(err) {
			err = cmp.Or(f.refuteInLargerWorlds(ctx, in.Time/retreatShare), err)
		}
		if found, err = f.explain(err, in.Time); err != nil || found.behaviour != "" {
			return found, err
		}
	}
	var doubtful []*conjunct
	if found.obstacle != "" {
		grace, cancel := context.WithTimeout(ctx, in.Time/retreatShare)
		defer cancel()
		doubtful = f.retreat(grace)
	}
	d := f.draftOf(base, f.axioms)
	found.lines, found.conjuncts = d.lines(), len(f.inferred())
	if len(doubtful) > 0 {
		found.lines = append(found.lines, `\* These hold in all sampled states, but may need more:`)
	}
	for _, c := range doubtful {
		found.lines = append(found.lines, `\*   `+writer{module: d.module}.text(c.formula, levelAny))
	}
	found.summary = count(f.samples, "sampled state") + " and " +
		count(f.counterexamples, "counterexample") + " to induction"
	return found, context.Cause(ctx)
}

// completeOrStop is [inference.complete]. It returns a [logic.Error] if a formula is too large.
func (f *inference) completeOrStop(ctx context.Context, base *draft, o Options) (err error) {
	defer logic.Catch(&err)
	return f.complete(ctx, base, o)
}

// startDraft supplies Shapes if the module lacks it, and translates the module.
func startDraft(m *Module, o Options) (*draft, *system) {
	base := newDraft(m)
	if types := m.definitions[defTypes]; m.definitions[defShapes] == nil && types != nil {
		base.define(defShapes, types.call())
	}
	first := newDraft(base.module)
	shapes := base.module.definitions[defShapes]
	if m.definitions[defInductive] == nil && shapes != nil {
		first.define(defInductive, shapes.call())
	}
	return base, newSystem(first.module, m.bugs(o.Bugs))
}

// givenConjuncts returns the user's invariant and the properties, with which the search begins.
func (y *system) givenConjuncts() []*expr {
	for _, property := range y.listed(defSafety) {
		if property.def.source.IsTemporal() {
			property.refuse("--infer cannot make %s a part of the invariant, because it has []; name the "+
				"predicate inside, and list that under Safety, or under ProofSafety if the specification "+
				"defines Safety", property.name)
		}
	}
	all := slices.Concat(y.listed(defInductive), y.listed(defSafety))
	return lists.Distinct(all, func(x *expr) string { return x.name })
}

// explain puts into words why a search has stopped. It returns any other error as it is.
func (f *inference) explain(err error, limit time.Duration) (found inferred, _ error) {
	const advice = "; add a conjunct to Inductive, or define a predicate with parameters that one " +
		"could use"
	violation, isViolation := errors.AsType[*violationError](err)
	_, isStuck := errors.AsType[*stuckError](err)
	_, isTooLarge := errors.AsType[logic.Error](err)
	switch {
	case f.isRefutation(err):
		found.obstacle = violation.conjunct + " is false in a reachable state"
		found.behaviour = f.describeBehaviour(violation.sample)
	case isViolation:
		found.obstacle = "no short formula excludes a state that leads to a violation of " +
			violation.conjunct + "; if the protocol is right" + strings.Replace(advice, ";", ",", 1)
	case isStuck, isTooLarge:
		found.obstacle = err.Error() + advice
	case errors.Is(err, errTimeIsUp):
		found.obstacle = reachedTime(limit)
	default:
		return found, err
	}
	return found, nil
}
