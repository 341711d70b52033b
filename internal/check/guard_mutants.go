package check

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"go.uber.org/multierr"

	"github.com/viewstamp/viewstamp/internal/spec"
	"github.com/viewstamp/viewstamp/internal/tla/guards"
	"github.com/viewstamp/viewstamp/internal/tla/sany"
	"github.com/viewstamp/viewstamp/internal/tla/tlc"
	"github.com/viewstamp/viewstamp/internal/tla/tlccfg"
	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// This file finds out what a pass of a user's cfg is worth. It drops one guard at a time and
// searches again. It also makes the conclusion of each premise false, which changes nothing if the
// premise never holds.

const (
	// A search ends at mutantStatesFactor times the states of the plain one, or mutantStatesFloor.
	mutantStatesFactor = 10
	mutantStatesFloor  = 5_000
	// Without a guard, one state may take forever. So a search also ends at mutantTimeFactor times
	// the time of the plain one, or mutantTimeFloor.
	mutantTimeFactor = 100
	mutantTimeFloor  = 2 * time.Minute
	// A further JVM pays off from about searchesPerJVM searches on. Each may take a quarter of the
	// machine's memory.
	searchesPerJVM = 12
	jvmsMax        = 4
	// never is FALSE, but no constant. An older TLC misjudges temporal formulas with constant parts.
	never = "ENABLED FALSE"
)

// Mutation asks what a pass is worth.
type Mutation struct {
	Cfg spec.Cfg
	// Options are those of the plain search, and States is the number of its distinct states.
	Options Options
	States  int
	// Selected has actions and places such as M.tla:12. If it has any, only their guards are dropped,
	// and no premise is tested.
	Selected []string
	// OwnLine returns the line of the user's file from which a line of a module comes. Only places in
	// Selected need it.
	OwnLine func(module string, line int) int
	// Doubt says why the violation of a temporal property in edited modules may be false, or "".
	Doubt func(ctx context.Context, files map[string][]byte, run *tlc.Outcome) string
	// Progress is called after each guard and premise, from one goroutine at a time.
	Progress func(done, total int)
}

// Weigh searches for each guard and each premise. Each search has one worker, so the same question
// gets the same answer. If the context ends, the rest is undecided.
func (m Mutation) Weigh(ctx context.Context, tools *tlc.Tools) (*Worth, error) {
	o := m.Options
	job := tlc.Job{Files: o.Files, Module: m.Cfg.Module, ClassPath: o.ClassPath}
	text, err := tools.Export(ctx, job)
	if err != nil {
		return nil, err
	}
	tree, err := sany.Read(text)
	if err != nil {
		return nil, err
	}
	config := tlccfg.Parse(cmp.Or(o.Config, m.Cfg.Config.String())).Without(tlccfg.Alias)
	found := guards.Find(tree, m.Cfg.Module, config)
	unmatched := found.Select(tree, m.Selected, m.OwnLine)
	w := &Worth{
		Unmatched: unmatched,
		States:    m.States, StatesMax: max(mutantStatesFactor*m.States, mutantStatesFloor),
		Guards: []*Finding{}, Premises: []*Finding{}, TestsOfPC: len(found.TestsOfPC),
	}
	var tasks []func(*mutator)
	add := func(list *[]*Finding, site guards.Site, judge func(*mutator, *Finding)) {
		f := &Finding{Place: site.Where(), In: site.In, Formula: guards.Quote(o.Files, site.Node)}
		if *list = append(*list, f); o.Files[site.Module()+".tla"] == nil {
			f.Class, f.Reason = ClassSkipped, "it is in a library"
		} else {
			tasks = append(tasks, func(s *mutator) { judge(s, f) })
		}
	}
	for _, g := range found.Guards {
		add(&w.Guards, g, func(s *mutator, f *Finding) { s.drop(g.Node, f) })
	}
	for _, g := range found.Read {
		add(&w.Guards, g, func(_ *mutator, f *Finding) {
			f.Class, f.Reason = ClassSkipped, "a property reads it"
		})
	}
	for _, p := range found.Premises {
		add(&w.Premises, p.Site, func(s *mutator, f *Finding) { s.refute(p, f) })
	}
	e := evidence{config: config, module: m.Cfg.Module, tree: tree}
	err = mutator{
		Mutation: m, config: config, found: found, statesMax: w.StatesMax,
		reductions: e.reductionsToLift(), variables: e.variables(),
	}.do(ctx, tools, tasks)
	w.keepTellingPremises(found.Premises)
	w.addEmptyClaims(found.Empty, o.Files)
	return w, err
}

// mutator runs the searches of one JVM.
type mutator struct {
	Mutation
	config    tlccfg.Config
	found     guards.Found
	statesMax int
	// reductions has the keywords that merge states, and variables those of the module.
	reductions, variables []string
	// mayGrow is [tlc.Job.MayGrow].
	mayGrow []string

	ctx     context.Context
	tools   *tlc.Tools
	timeMax time.Duration
	// unedited is the search without an edit. broken is its error.
	unedited *tlc.Outcome
	broken   error
	// uneditedSteps is the [tlc.Outcome.Steps] of that search, once a guard has needed it.
	uneditedSteps *int
	// unreduced searches without the reductions, once a guard has needed it.
	unreduced *mutator
}

// do shares the tasks out among copies of the mutator.
func (s mutator) do(ctx context.Context, tools *tlc.Tools, tasks []func(*mutator)) error {
	jvms := min(max(s.Options.Workers, 1), jvmsMax, (len(tasks)+searchesPerJVM-1)/searchesPerJVM)
	errs, done := make([]error, jvms), 0
	var mutex sync.Mutex
	var group sync.WaitGroup
	for jvm := range jvms {
		group.Go(func() {
			own := s
			pooled, release := tools.Pooled()
			own.ctx, own.tools = ctx, pooled
			own.searchUnedited()
			for i := jvm; i < len(tasks); i += jvms {
				tasks[i](&own)
				mutex.Lock()
				done++
				s.Progress(done, len(tasks))
				mutex.Unlock()
			}
			errs[jvm] = release()
		})
	}
	group.Wait()
	return multierr.Combine(errs...)
}

// searchUnedited comes first. It shows that a later difference is due to an edit.
func (s *mutator) searchUnedited() {
	began := time.Now() //nolint:forbidigo // It is for a time limit.
	run, err := s.search(s.Options.Files, s.config)
	switch {
	case err != nil:
		s.broken = err
	case run.Status != tlc.Clean || s.isCut(run):
		s.broken = errors.New("a second search of the unedited spec has not passed")
	}
	s.unedited = run
	s.timeMax = max(mutantTimeFloor, mutantTimeFactor*time.Since(began)) //nolint:forbidigo // Ditto.
}

func (s *mutator) search(files map[string][]byte, config tlccfg.Config) (*tlc.Outcome, error) {
	return s.run(Options{Files: files, Config: config.String()})
}

// run completes the options of a search, and runs it within the bounds.
func (s *mutator) run(o Options) (*tlc.Outcome, error) {
	if err := cmp.Or(context.Cause(s.ctx), s.broken); err != nil {
		return nil, err
	}
	// With a deadline, TLC would need a JVM of its own, to stop there and print its figures.
	ctx, cancel := context.WithCancelCause(context.WithoutCancel(s.ctx))
	defer cancel(nil)
	defer context.AfterFunc(s.ctx, func() { cancel(context.Cause(s.ctx)) })()
	if s.timeMax > 0 {
		tooLong := errors.New("the search takes far longer than the plain one")
		defer time.AfterFunc(s.timeMax, func() { cancel(tooLong) }).Stop() //nolint:forbidigo // Ditto.
	}
	o.Workers, o.MaxStates, o.mayGrow = 1, s.statesMax, s.mayGrow
	o.ClassPath, o.Dir = s.Options.ClassPath, s.Options.Dir
	return runOwnTLC(ctx, s.tools, s.Cfg, o)
}

func (s *mutator) isCut(run *tlc.Outcome) bool {
	return run.Distinct >= s.statesMax || run.Queued > 0
}

// drop classifies a guard.
func (s *mutator) drop(guard *sany.Node, f *Finding) {
	run := s.dropOnce(guard, f)
	if f.Class == ClassNoNewState && !s.found.OnlyAddsSteps(guard) { // The states may be others.
		f.Class, f.States = ClassUnnoticed, run.Distinct
	} else if f.Class == ClassNoNewState && run.Generated != s.unedited.Generated {
		s.compareSteps(guard, f)
	}
	if len(s.reductions) > 0 && (f.Class == ClassNoNewState || f.Class == ClassUnnoticed) {
		s.dropUnreduced(guard, f)
	}
}

// compareSteps finds out whether the loss of a guard adds steps between the same states. Without
// holder = "nobody", a client steals a lock, although each client could hold it before.
func (s *mutator) compareSteps(guard *sany.Node, f *Finding) {
	count := func(files map[string][]byte) (int, error) {
		run, err := s.run(Options{Files: files, Config: s.config.Only().String(), countsSteps: true})
		if err != nil {
			return 0, err
		}
		return run.Steps, nil
	}
	steps, err := count(guards.Replace(s.Options.Files, "TRUE", guard))
	if err == nil && s.uneditedSteps == nil {
		var unedited int
		if unedited, err = count(s.Options.Files); err == nil {
			s.uneditedSteps = &unedited
		}
	}
	if err != nil {
		f.Class = ClassUndecided
		f.Reason = fmt.Sprintf("it adds no state, but may add steps: %.200s", err)
	} else if steps > *s.uneditedSteps {
		f.Class, f.States, f.NewSteps = ClassUnnoticed, s.unedited.Distinct, steps-*s.uneditedSteps
	}
}

// dropUnreduced follows up a guard whose loss has gone unnoticed under a SYMMETRY or a VIEW. Those
// may merge the new states with old ones. As after the plain search, a bounded search goes without.
func (s *mutator) dropUnreduced(guard *sany.Node, f *Finding) {
	if s.unreduced == nil {
		u := *s
		u.config = s.config.Without(tlccfg.Postcondition)
		for _, keyword := range s.reductions {
			u.config = u.config.Without(keyword)
		}
		u.reductions, u.mayGrow, u.statesMax, u.uneditedSteps = nil, s.variables, unreducedStatesMax, nil
		// This search may reach its bound. Each edit then reaches it too, unless it is caught.
		u.unedited, u.broken = u.search(s.Options.Files, u.config)
		s.unreduced = &u
	}
	var second Finding
	s.unreduced.drop(guard, &second)
	merged := "only a search without the " + strings.Join(s.reductions, " and the ") + " shows "
	switch {
	case second.Class == ClassCaught, second.Class == ClassTypes:
		f.Class, f.Property, f.States, f.NewSteps = second.Class, second.Property, second.States, 0
		f.Reason = second.Reason
		if second.Class == ClassCaught {
			f.Reason = merged + "this"
		}
	case s.ctx.Err() != nil:
		f.Class, f.States, f.NewSteps, f.Reason = ClassUndecided, 0, 0, context.Cause(s.ctx).Error()
	case f.Class == ClassNoNewState && second.Class == ClassUnnoticed &&
		!slices.Contains(s.reductions, "VIEW"): // A VIEW hides some differences on purpose.
		f.Class, f.States, f.Reason = ClassUnnoticed, second.States, merged+"the new states or steps"
	}
}

// dropOnce classifies a guard by the number of states, and returns the search without it. If an
// invariant of types may be what fails, a second search goes without those, so that they hide no
// other violation.
func (s *mutator) dropOnce(guard *sany.Node, f *Finding) *tlc.Outcome {
	types := s.found.TypeConjuncts
	run := s.classify(guards.Replace(s.Options.Files, "TRUE", guard), s.config, f)
	if f.Class != ClassCaught || f.Property == tlc.Deadlock || f.Property == tlccfg.Assertion ||
		len(types) == 0 && !slices.Contains(s.found.TypeInvariants, f.Property) {
		return run
	}
	files := guards.Replace(s.Options.Files, "TRUE", append(slices.Clone(types), guard)...)
	var second Finding
	s.classify(files, s.config.Except(s.found.TypeInvariants...), &second)
	switch {
	case second.Class == ClassCaught:
		f.Property, f.States = second.Property, second.States
	case s.ctx.Err() != nil:
		f.Class, f.Property, f.States, f.Reason = ClassUndecided, "", 0, second.Reason
	default:
		f.Class, f.Reason = ClassTypes, second.Reason
	}
	return run
}

// classify enters the result of one search of edited modules, and returns that search.
func (s *mutator) classify(files map[string][]byte, config tlccfg.Config, f *Finding) *tlc.Outcome {
	run, err := s.search(files, config)
	failure, _ := errors.AsType[*tlc.RunError](err)
	switch {
	case isFalseAssertion(err):
		f.Class, f.Property, f.States = ClassCaught, tlccfg.Assertion, len(run.Trace)
	case failure != nil:
		f.Class, f.Reason = ClassUndecided, fmt.Sprintf("TLC fails: %.200s", failure.Message)
	case err != nil:
		f.Class, f.Reason = ClassUndecided, err.Error()
	case run.Status == tlc.Violated:
		s.classifyViolation(files, config, run, f)
	case s.isCut(run):
		f.Class, f.Reason = ClassUndecided, fmt.Sprintf("the search ends at %d states", s.statesMax)
	case run.Distinct == s.unedited.Distinct:
		f.Class = ClassNoNewState
	default:
		f.Class, f.States = ClassUnnoticed, run.Distinct
	}
	return run
}

func (s *mutator) classifyViolation(
	files map[string][]byte, config tlccfg.Config, run *tlc.Outcome, f *Finding,
) {
	if suspects := strings.Split(run.Property, ","); len(suspects) > 1 { // TLC does not say which.
		for _, name := range suspects {
			var alone Finding
			if s.classify(files, config.Only(name), &alone); alone.Class == ClassCaught {
				f.Class, f.Property, f.States = ClassCaught, alone.Property, alone.States
				return
			}
		}
		f.Class, f.Reason = ClassUndecided, "no search of one property confirms TLC's violation"
		return
	}
	switch doubt := s.Doubt(s.ctx, files, run); {
	case doubt != "":
		f.Class, f.Reason = ClassUndecided, "TLC's violation may be false, because "+doubt
	case s.ctx.Err() != nil:
		f.Class, f.Reason = ClassUndecided, context.Cause(s.ctx).Error()
	default:
		f.Class, f.Property = ClassCaught, run.Property
		f.States = counterexampleOfTLC(s.Cfg.Module, run).States
	}
}

// refute gives a premise a class, unless it holds somewhere.
func (s *mutator) refute(p *guards.Premise, f *Finding) {
	f.Property = p.Property
	files := guards.Replace(s.Options.Files, never, p.Conclusion)
	run, err := s.search(files, s.config.Only(p.Property))
	switch {
	case err != nil:
		f.Class, f.Reason = ClassUndecided, fmt.Sprintf("%.200s", err)
	case run.Status == tlc.Clean && !s.isCut(run):
		f.Class = ClassNeverHolds
		if p.IsInitial && !p.IsConstant() {
			f.Reason = "it stands under no [], so only the first state counts"
		} else if p.HasSubscript {
			f.Reason = "it stands in [A]_v, so only the steps that change v count"
		}
	}
}

// keepTellingPremises drops the premises that hold, and those under one that never does. all has
// the premise of each finding.
func (w *Worth) keepTellingPremises(all []*guards.Premise) {
	findings := slices.Clone(w.Premises)
	for i, p := range all {
		if outer := slices.Index(all, p.Outer); outer >= 0 && findings[i].Class == ClassNeverHolds {
			findings[i].Under = findings[outer].Formula
			if findings[outer].Class == ClassNeverHolds {
				w.Premises[i] = &Finding{}
			}
		}
	}
	w.Premises = append([]*Finding{},
		lists.Filter(w.Premises, func(f *Finding) bool { return f.Class != "" })...)
}

// addEmptyClaims lists each empty invariant, unless the same formula is a premise that never holds.
func (w *Worth) addEmptyClaims(all []guards.Empty, files map[string][]byte) {
	for _, claim := range all {
		f := &Finding{
			Place: claim.Where(), In: claim.In, Formula: guards.Quote(files, claim.Node),
			Class: ClassEmpty, Property: claim.Invariant,
			Reason: fmt.Sprintf("%s is true in any case, because the specification never has %q",
				claim.Invariant, claim.Text),
		}
		if claim.Nearest != "" {
			f.Reason += fmt.Sprintf("; it has %q", claim.Nearest)
		}
		if !slices.ContainsFunc(w.Premises, func(p *Finding) bool {
			return p.Class == ClassNeverHolds && p.Property == f.Property && p.Place == f.Place
		}) {
			w.Premises = append(w.Premises, f)
		}
	}
}
