package prove

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/viewstamp/viewstamp/internal/tla/prove/logic"
	"github.com/viewstamp/viewstamp/internal/tla/sany"
	"github.com/viewstamp/viewstamp/internal/tla/tlc"
	"github.com/viewstamp/viewstamp/internal/tla/tlcdefects"
	"github.com/viewstamp/viewstamp/internal/util/lists"
	"github.com/viewstamp/viewstamp/internal/verdict/account"
	"github.com/viewstamp/viewstamp/internal/verdict/runner"
)

// The solver proves formulas that the translator has made, so a defect of the translator can prove
// a false claim. Suppose that it dropped one disjunct of Next. Z3 would then prove the invariant
// for a system that lacks those steps.
//
// This file lets TLC look for such a defect, because TLC shares only the parser with the
// translator. On a few small instances of Scope, such as N = 2, TLC checks the claims on the user's
// own text. The translation must also take the same steps as TLC (comparison.go), which would show
// the dropped disjunct even if it broke no claim.
//
// This is a test, and no part of the proof. It can take a pass away, and it never grants one. If
// TLC cannot run an instance, the report says that the proof is unconfirmed.

const (
	// DefaultStates is the number of states after which TLC stops in an instance.
	DefaultStates = 2000
	// workPerState limits the interpreter, in evaluated terms for each state that TLC may visit. It
	// covers all states of a small protocol, and a sample of the states of a large one.
	workPerState = 500
	// timePerState ends the search early if states are costly, after 10 s by default. The states so
	// far still count.
	timePerState = 5 * time.Millisecond
	// graceTime is how much longer TLC may run. It parses the modules first, and it stops only between
	// two states, one of which may have a vast number of successors. Only a busy machine or such a
	// state needs more than a few seconds of it.
	graceTime = 50 * time.Second
)

// confirmation is what TLC found on the instances of a proof.
type confirmation struct {
	// confirmed has a line for each instance on which TLC agrees.
	confirmed []string
	// obstacle says why an instance could not be run, or why there is none.
	obstacle string
	// unevaluated lists the claims that TLC cannot evaluate.
	unevaluated []string
	// theoremInstances counts the instances on which TLC has confirmed the theorems too.
	theoremInstances int
	// theoremObstacle says why TLC could not check the theorems on one of the confirmed instances.
	theoremObstacle string
	// objection is not nil if TLC contradicts the proof.
	objection *objection
	// reached has the theorems whose premises hold in some state of an instance.
	reached map[*theorem]bool
	// ledger says of each theorem whether it may be vacuous.
	ledger account.Ledger
}

// objection is a difference between TLC and the proof.
type objection struct {
	// reason is one line for the verdict, and detail has the states that show the difference.
	reason, detail string
	// claim is the definition that TLC found to be false. It is empty for any other difference.
	claim string
}

// confirm has TLC check a proof that the solver has accepted, and shows that its theorems are not
// vacuous.
func (y *system) confirm(
	ctx context.Context, tools *tlc.Tools, solver *Solver, o Options,
) (whole confirmation, err error) {
	switch {
	case o.States < 0:
		whole.obstacle, tools = "--confirm is 0", nil
	case len(y.variables) == 0:
		whole.obstacle, tools = "the module has no variable", nil
	}
	if tools == nil && len(y.theorems) == 0 {
		return whole, nil
	}
	instances, err := y.instances(ctx, solver, cmp.Or(o.Size, DefaultSize))
	if err != nil {
		return whole, err
	} else if len(instances) == 0 {
		whole.obstacle = "a search found no small constants in Scope"
	}
	var claims []string
	claims, whole.unevaluated = y.claims()
	runs := lists.Map(instances, func(values valuation) *harness {
		return &harness{y, values, cmp.Or(max(o.States, 0), DefaultStates), claims, y.premises()}
	})
	if err := whole.collect(ctx, tools, runs, o); err != nil || whole.objection != nil {
		return whole, err
	}
	o.Limit = cmp.Or(o.Limit, DefaultLimit)
	err = auditor{y, solver, o, &whole.ledger}.accountForVacuity(ctx, tools, runs, whole.reached)
	return whole, err
}

// collect runs the instances, and adds their results. If tools is nil, TLC does not run.
func (f *confirmation) collect(
	ctx context.Context, tools *tlc.Tools, runs []*harness, o Options,
) error {
	parts := make([]confirmation, len(runs))
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(max(o.Workers, 1))
	for i, h := range runs {
		group.Go(func() (err error) {
			defer runner.Recover(&err)
			if tools != nil {
				err = h.runPooled(ctx, o.Pooled, tools, &parts[i])
			}
			if parts[i].reached == nil && len(h.premises) > 0 {
				h.follow(ctx, nil, &parts[i])
			}
			return cmp.Or(err, context.Cause(ctx))
		})
	}
	err := group.Wait()
	f.reached = map[*theorem]bool{}
	for _, part := range parts {
		f.confirmed = append(f.confirmed, part.confirmed...)
		f.obstacle = cmp.Or(f.obstacle, part.obstacle)
		f.theoremInstances += part.theoremInstances
		f.theoremObstacle = cmp.Or(f.theoremObstacle, part.theoremObstacle)
		maps.Copy(f.reached, part.reached)
		if f.objection == nil || f.objection.claim == "" && part.objection != nil &&
			part.objection.claim != "" {
			f.objection = part.objection
		}
	}
	return err
}

// claims returns the definitions that must hold in each reachable state of an instance, and those
// of them that TLC cannot evaluate because they quantify over an infinite set. Scope is a claim
// too, unless a mutant or a CHOOSE may give a constant another value than TLC expects.
func (y *system) claims() (checked, unevaluated []string) {
	all := slices.Concat(y.listed(defInductive), y.listed(defAxioms), y.listed(defSafety))
	if d := y.module.definitions[defScope]; d != nil && len(y.fixed) == 0 &&
		!d.body.reaches(func(x *expr) bool { return x.is("$BoundedChoose") }) {
		all = slices.Insert(all, 0, d.call())
	}
	for _, x := range lists.Distinct(all, func(x *expr) string { return x.name }) {
		t := *y.translator
		t.memo, t.unbounded = map[memoKey]value{}, false
		if t.translate(x, scope{}); t.unbounded {
			unevaluated = append(unevaluated, x.name)
		} else {
			checked = append(checked, x.name)
		}
	}
	return checked, unevaluated
}

// beyondTLC matches the errors that show a limit of TLC, and no fault of the module: it cannot
// list an infinite or vast set, and its numbers have 32 bits.
var beyondTLC = regexp.MustCompile(`(?i)enumera|overflow|too (many|big|large|deep)|out of memory|` +
	`can't handle a number`)

// searchTime returns the time after which TLC ends its search of an instance.
func (h *harness) searchTime() time.Duration {
	return time.Duration(max(h.statesMax, DefaultStates)) * timePerState
}

// runPooled is [harness.run] on a shared JVM, if pooled is not nil. Earlier runs can affect such a
// JVM, so any result but a confirmation comes from a second run on a new one.
func (h *harness) runPooled(ctx context.Context, pooled, tools *tlc.Tools, c *confirmation) error {
	if pooled != nil {
		err := h.run(ctx, pooled, c)
		if err != nil || len(c.confirmed) > 0 && c.theoremObstacle == "" {
			return err
		}
		*c = confirmation{}
	}
	return h.run(ctx, tools, c)
}

// run checks one instance, and writes what it finds into c.
func (h *harness) run(ctx context.Context, tools *tlc.Tools, c *confirmation) error {
	limit := h.searchTime() + graceTime
	bounded, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	steps, outcome, err := h.explore(bounded, tools)
	where := h.describeConstants(h.values)
	failure, failed := errors.AsType[*tlc.RunError](err)
	switch {
	case ctx.Err() != nil:
		return context.Cause(ctx)
	case errors.Is(err, context.DeadlineExceeded):
		c.obstacle = fmt.Sprintf("TLC did not finish within %v for %s", limit, where)
	case failed && !failure.BadInput && !beyondTLC.MatchString(failure.Message):
		c.objection = &objection{
			reason: "TLC fails for " + where + ": " + failure.Message, detail: h.behaviour(outcome),
		}
	case failed:
		c.obstacle = "TLC cannot run the module: " + failure.Message
	case err != nil:
		c.obstacle = err.Error()
	case outcome.Status == tlc.Violated:
		i, _ := strconv.Atoi(strings.TrimPrefix(outcome.Property, claimPrefix))
		c.objection = &objection{
			claim: h.claims[i], detail: h.behaviour(outcome),
			reason: fmt.Sprintf("TLC finds that %s is false in state %d for %s", h.claims[i],
				len(outcome.Trace), where),
		}
	default:
		h.compare(ctx, steps, outcome, c)
	}
	if c.objection != nil && outcome != nil {
		h.doubtTLC(outcome.Version, c.objection)
	}
	if len(c.confirmed) > 0 && len(h.theorems) > 0 {
		return h.confirmTheorems(ctx, tools, c)
	}
	return nil
}

// doubtTLC makes an objection undecided if a known defect of TLC may be its cause.
func (h *harness) doubtTLC(version string, o *objection) {
	var roots []*sany.Node
	for _, name := range append([]string{defInit, defNext}, h.claims...) {
		if d := h.module.definitions[name]; d != nil {
			roots = append(roots, d.source)
		}
	}
	for _, t := range h.theorems {
		roots = append(roots, t.place.def.source)
	}
	run := tlcdefects.Run{Version: version, Tree: h.module.tree}
	if trigger := run.Trigger(roots...); trigger != "" {
		o.claim, o.reason = "", o.reason+"; "+trigger
	}
}

// explore has TLC check the claims, and returns the successors of each state that it has visited.
func (h *harness) explore(
	ctx context.Context, tools *tlc.Tools,
) (steps map[string][]string, outcome *tlc.Outcome, err error) {
	defer logic.Catch(&err)
	return tools.Successors(ctx, h.invariantJob())
}

// behaviour returns the states of TLC's counterexample.
func (h *harness) behaviour(outcome *tlc.Outcome) string {
	var text strings.Builder
	for i, st := range outcome.Trace {
		fmt.Fprintf(&text, "\\* State %d:\n%s\n", i+1, strings.TrimSpace(st.Text))
	}
	return text.String()
}

// follow runs the translation through TLC's steps, or alone if steps is nil. It notes in c which
// premises it has reached, and returns the number of compared states and the first difference.
func (h *harness) follow(
	ctx context.Context, steps map[string][]string, c *confirmation,
) (int, string) {
	m := &comparison{
		interpreter: interpreter{system: h.system, values: h.values, workMax: h.statesMax * workPerState},
		theirs:      steps, seen: map[string]bool{}, pending: map[string][]visit{},
		sought: slices.Clone(h.premises),
	}
	difference := m.run(ctx)
	c.reached = map[*theorem]bool{}
	for _, p := range h.premises {
		if !slices.Contains(m.sought, p) {
			c.reached[p.theorem] = true
		}
	}
	return m.compared, difference
}

// compare holds the translation to the steps of a clean run, and writes the result into c.
func (h *harness) compare(
	ctx context.Context, steps map[string][]string, outcome *tlc.Outcome, c *confirmation,
) {
	where := h.describeConstants(h.values)
	compared, difference := h.follow(ctx, steps, c)
	if difference != "" {
		c.objection = &objection{
			reason: "the translation and TLC take different steps for " + where + "; this is a defect " +
				"of one of them, so please report it with the modules",
			detail: difference,
		}
		return
	}
	line := fmt.Sprintf("%s: all %s", where, count(outcome.Distinct, "state"))
	if outcome.Queued > 0 {
		line = fmt.Sprintf("%s: the first %s", where, count(outcome.Distinct, "state"))
	}
	if compared < outcome.Distinct {
		line += fmt.Sprintf(", steps compared in %d", compared)
	}
	c.confirmed = []string{line}
}

// report adds to the report of a pass.
func (f confirmation) report(c *runner.Check) {
	c.Figures[FigureConfirmed] = float64(len(f.confirmed))
	if len(f.confirmed) == 0 {
		c.Detail += "unconfirmed, so the pass rests on the translation and Z3 alone: " + f.obstacle + "\n"
		return
	}
	c.Detail += "confirmed by TLC on " + count(len(f.confirmed), "instance") + "\n"
	for _, line := range f.confirmed {
		c.Detail += "  " + line + "\n"
	}
	if f.obstacle != "" {
		c.Detail += "unconfirmed on another instance: " + f.obstacle + "\n"
	}
	if f.theoremObstacle != "" {
		c.Detail += "unconfirmed on " + count(len(f.confirmed)-f.theoremInstances, "instance") +
			": the theorems, because " + runner.OneLine(f.theoremObstacle) + "\n"
	}
	if len(f.unevaluated) > 0 {
		c.Detail += "unconfirmed, because TLC cannot quantify over an infinite set: " +
			strings.Join(f.unevaluated, ", ") + "\n"
	}
}

// report replaces a pass. Only a false claim shows that the proof is wrong. Any other difference
// leaves it undecided.
func (o *objection) report(c *runner.Check) {
	c.Reason, c.Detail = runner.OneLine("Z3 proved every obligation, but "+o.reason), o.detail
	if o.claim != "" {
		c.Status = runner.Failed
		c.Counterexamples, _ = json.Marshal([]map[string]string{ // Strings always encode.
			{"obligation": "TLC/" + o.claim, "text": o.detail},
		})
	}
}
