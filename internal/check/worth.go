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
	// Doubt says why the violation of a temporal property in edited modules may be false, or "".
	Doubt func(ctx context.Context, files map[string][]byte, run *tlc.Outcome) string
	// Progress is called after each guard and premise, from one goroutine at a time.
	Progress func(done, total int)
}

// Weigh searches once for each guard and each premise. Each search has one worker, and a fixed
// place in the order of one JVM, so the same question gets the same answer. If the context ends,
// the rest is undecided.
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
	w := &Worth{
		States: m.States, StatesMax: max(mutantStatesFactor*m.States, mutantStatesFloor),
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
	err = mutator{Mutation: m, config: config, found: found, statesMax: w.StatesMax}.
		do(ctx, tools, tasks)
	w.keepTellingPremises(found.Premises)
	return w, err
}

// mutator runs the searches of one JVM.
type mutator struct {
	Mutation
	config    tlccfg.Config
	found     guards.Found
	statesMax int

	ctx     context.Context //nolint:containedctx // A mutator lives for one call.
	tools   *tlc.Tools
	timeMax time.Duration
	// unedited is the number of states without an edit. broken is the error of that search.
	unedited int
	broken   error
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

// searchUnedited comes first in each JVM. TLC orders strings by their first use there, and CHOOSE
// depends on that order. It also shows that a difference is due to an edit.
func (s *mutator) searchUnedited() {
	began := time.Now() //nolint:forbidigo // It is for a time limit.
	run, err := s.search(s.Options.Files, s.config)
	switch {
	case err != nil:
		s.broken = err
	case run.Status != tlc.Clean || s.isCut(run):
		s.broken = errors.New("a second search of the unedited spec has not passed")
	default:
		s.unedited = run.Distinct
	}
	s.timeMax = max(mutantTimeFloor, mutantTimeFactor*time.Since(began)) //nolint:forbidigo // Ditto.
}

func (s *mutator) search(files map[string][]byte, config tlccfg.Config) (*tlc.Outcome, error) {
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
	return runOwnTLC(ctx, s.tools, s.Cfg, Options{
		Workers: 1, MaxStates: s.statesMax,
		Files: files, Config: config.String(), ClassPath: s.Options.ClassPath, Dir: s.Options.Dir,
	})
}

func (s *mutator) isCut(run *tlc.Outcome) bool {
	return run.Distinct >= s.statesMax || run.Queued > 0
}

// drop classifies a guard. If an invariant of types may be what fails, a second search goes
// without those, so that they hide no other violation.
func (s *mutator) drop(guard *sany.Node, f *Finding) {
	types := s.found.TypeConjuncts
	s.classify(guards.Replace(s.Options.Files, "TRUE", guard), s.config, f)
	if f.Class == ClassNoNewState && !s.found.OnlyAddsSteps(guard) { // The states may be others.
		f.Class, f.States = ClassUnnoticed, s.unedited
	}
	if f.Class != ClassCaught || f.Property == tlc.Deadlock || f.Property == assertion ||
		len(types) == 0 && !slices.Contains(s.found.TypeInvariants, f.Property) {
		return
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
}

// assertion stands for the property of a run that ends in a false Assert.
const assertion = "Assert"

// classify enters the result of one search of edited modules.
func (s *mutator) classify(files map[string][]byte, config tlccfg.Config, f *Finding) {
	run, err := s.search(files, config)
	failure, _ := errors.AsType[*tlc.RunError](err)
	switch {
	case failure != nil && strings.Contains(failure.Message, "argument of Assert"):
		f.Class, f.Property, f.States = ClassCaught, assertion, len(run.Trace)
	case failure != nil:
		f.Class, f.Reason = ClassUndecided, fmt.Sprintf("TLC fails: %.200s", failure.Message)
	case err != nil:
		f.Class, f.Reason = ClassUndecided, err.Error()
	case run.Status == tlc.Violated:
		s.classifyViolation(files, config, run, f)
	case s.isCut(run):
		f.Class, f.Reason = ClassUndecided, fmt.Sprintf("the search ends at %d states", s.statesMax)
	case run.Distinct == s.unedited:
		f.Class = ClassNoNewState
	default:
		f.Class, f.States = ClassUnnoticed, run.Distinct
	}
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
