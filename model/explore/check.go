package explore

import (
	"bytes"
	"context"
	"fmt"
	"maps"
	"runtime"
	"slices"
	"sync"
	"sync/atomic"
	"unsafe"

	"github.com/viewstamp/viewstamp/internal/util/cpu"
)

// Check searches the states of m breadth first, level by level, and stops after the level in which
// an invariant fails, unless Options.KeepGoing is set. The verdict is in the result. An error means
// that the search itself could not be done, because the model lacks a function, has no initial
// state, is not deterministic ([ErrNondeterministic]), is not as symmetric as it claims, or panics
// (*[PanicError]).
//
// If ctx ends, the search stops within milliseconds and returns its result so far, with Complete =
// false. The counts then depend on timing, as they do if Options.MemoryMax ends the search. A
// violation that was found before the stop is reported.
//
// If Options.SaveTo is set, a search that ends without a verdict is saved to that file, and can be
// resumed. If the file cannot be written, Check returns both the result and the error.
func Check[S any, A Action](
	ctx context.Context, m Model[S, A], o Options,
) (*Result[S, A], error) {
	if err := m.validate(); err != nil {
		return nil, fmt.Errorf("check model %q: %w", m.Name, err)
	}
	cpuStart := cpu.Seconds()
	s := newSearch(m, o)
	defer s.memory.begin(o.MemoryMax)()
	stop, err := s.run(ctx)
	if err != nil {
		return nil, fmt.Errorf("check model %q: %w", m.Name, err)
	}
	result, err := s.result(stop)
	if err != nil {
		return nil, fmt.Errorf("check model %q: %w", m.Name, err)
	}
	result.CPUSeconds = cpu.Seconds() - cpuStart
	if o.SaveTo != "" && stop != StopComplete && stop != StopViolation {
		if err := s.save(o.SaveTo); err != nil {
			return result, fmt.Errorf("check model %q: %w", m.Name, err)
		}
		result.Saved = true
	}
	return result, nil
}

// search is one run of Check. A level is the set of states at one depth, and to expand a state is
// to compute its successors. While the workers expand a level, the visited set is the only shared
// search data that they write. The search collects their other results between levels. A
// fingerprint (fp) is the 64-bit hash by which the visited set knows a state.
type search[S any, A Action] struct {
	model   Model[S, A]
	options Options
	visited *visited
	workers []*worker[S, A]

	level       []*chunk[S] // The unexpanded states at the current depth, in batches.
	depth       int
	queue       int // The number of states of that depth.
	distinct    int
	transitions int
	peakStates  int    // The most states that two neighbouring levels had together.
	deepest     uint64 // The smallest fingerprint of the last level that had states.
	reached     []bool // By goal.
	settled     []bool // By invariant: whether an earlier level has violated it.
	found       []finding

	// rest has the unexpanded states of the previous level, if the search stopped within that level.
	// The field began has the search's progress at the start of that level.
	rest  []*chunk[S]
	began mark
	// The field before has the counts of successors, by action name, from the saved search that this
	// one resumes.
	before map[string]int
	memory memoryLimit
	sizes  []int // The number of states in each level of this run.
}

// finding is a violation whose path has not been computed yet: the index of the invariant in
// Model.Always, and the fingerprint of the violating state.
type finding struct {
	property int
	fp       uint64
	reason   error
}

func newSearch[S any, A Action](m Model[S, A], o Options) *search[S, A] {
	if o.Workers <= 0 {
		o.Workers = runtime.GOMAXPROCS(0)
	}
	s := &search[S, A]{
		model:   m,
		options: o,
		visited: newVisited(),
		reached: make([]bool, len(m.Sometimes)),
		settled: make([]bool, len(m.Always)),
	}
	for range o.Workers {
		s.workers = append(s.workers, newWorker(s))
	}
	return s
}

// run searches until all states are visited, or until a violation, a bound or the context stops it.
func (s *search[S, A]) run(ctx context.Context) (Stop, error) {
	within := false // Set if a resumed search continues in the middle of a level.
	if s.options.ResumeFrom != "" {
		var err error
		if within, err = s.resume(s.options.ResumeFrom); err != nil {
			return 0, err
		}
	} else {
		states, err := s.model.initial()
		if err != nil {
			return 0, err
		}
		first := s.workers[0]
		first.depth = 1
		for _, state := range states {
			first.offer(state)
		}
		s.closeLevel()
	}
	for {
		if err := s.defect(); err != nil {
			return 0, err
		}
		if len(s.level) == 0 {
			return StopComplete, nil
		}
		// A search that resumes within a level continues that level before it tests the bounds.
		if stop := s.mustStop(ctx); stop != 0 && !within {
			return stop, nil
		}
		within = false
		s.began = s.mark()
		stop, err := s.expandLevel(ctx)
		if err != nil {
			return 0, err
		}
		s.closeLevel()
		if stop != 0 {
			if len(s.found) > 0 && !s.options.KeepGoing {
				stop = StopViolation
			}
			return stop, s.defect()
		}
		s.rest = nil
	}
}

// mustStop is called between levels. It returns the reason to stop, or 0 to continue.
func (s *search[S, A]) mustStop(ctx context.Context) Stop {
	switch {
	case len(s.found) > 0 && !s.options.KeepGoing,
		len(s.found) > 0 && len(s.found) == len(s.model.Always):
		return StopViolation
	case s.options.MaxDepth > 0 && s.depth >= s.options.MaxDepth:
		return StopDepth
	case s.full():
		return StopStates
	}
	return s.halted(ctx)
}

// halted returns the reason to stop in the middle of a level, or 0 to continue.
func (s *search[S, A]) halted(ctx context.Context) Stop {
	switch {
	case ctx.Err() != nil:
		return StopContext
	case s.memory.exceeded():
		return StopMemory
	}
	return 0
}

func (s *search[S, A]) full() bool {
	if s.options.MaxStates <= 0 {
		return false
	}
	distinct := 0
	for _, w := range s.workers {
		distinct += w.distinct
	}
	return distinct >= s.options.MaxStates
}

// expandLevel visits the successors of the level's states. If a bound or ctx stops it midway, it
// returns the reason and leaves the unexpanded states in s.rest. With Options.MaxStates, it expands
// the level in blocks, sorted by fingerprint, so that the point at which it stops does not depend
// on the workers.
func (s *search[S, A]) expandLevel(ctx context.Context) (Stop, error) {
	level, block := s.level, len(s.level)
	s.level = nil
	if s.options.MaxStates > 0 {
		level, block = byFingerprint(level), blockChunks
	}
	for len(level) > 0 {
		taken := s.expand(ctx, level[:min(block, len(level))])
		for _, w := range s.workers {
			if w.err != nil {
				return 0, w.err
			}
		}
		level = level[taken:]
		s.rest = level
		if len(level) == 0 {
			break
		}
		if stop := s.halted(ctx); stop != 0 {
			return stop, nil
		}
		if s.full() {
			return StopStates, nil
		}
	}
	return 0, nil
}

// expand hands chunks to the workers and waits for them. It returns the number of chunks, from the
// first on, that they have expanded.
func (s *search[S, A]) expand(ctx context.Context, chunks []*chunk[S]) (taken int) {
	var next atomic.Int64
	work := func(w *worker[S, A]) {
		w.depth = uint32(s.depth) + 1
		for w.err == nil && s.halted(ctx) == 0 {
			i := int(next.Add(1)) - 1
			if i >= len(chunks) {
				return
			}
			w.expand(chunks[i])
		}
	}
	var group sync.WaitGroup
	for _, w := range s.workers[1:max(1, min(len(s.workers), len(chunks)))] {
		group.Go(func() { work(w) })
	}
	work(s.workers[0])
	group.Wait()
	return min(int(next.Load()), len(chunks))
}

func (s *search[S, A]) closeLevel() {
	distinctBefore, queueBefore := s.distinct, s.queue
	s.distinct, s.transitions, s.level = 0, 0, nil
	for _, w := range s.workers {
		s.distinct += w.distinct
		s.transitions += w.transitions
		s.level = append(s.level, w.full...)
		w.full = nil
		if len(w.open.fps) > 0 {
			s.level = append(s.level, w.open)
			w.open = w.nextChunk()
		}
		for i, reached := range w.reached {
			s.reached[i] = s.reached[i] || reached
		}
	}
	for _, w := range s.workers {
		copy(w.reached, s.reached)
	}
	s.queue = s.distinct - distinctBefore
	s.sizes = append(s.sizes, s.queue)
	s.peakStates = max(s.peakStates, queueBefore+s.queue)
	if s.queue > 0 {
		s.depth++
		s.deepest = smallestFingerprint(s.level)
	}
	s.closeViolations()
	if s.options.Progress != nil {
		s.options.Progress(Progress{
			Depth: s.depth, Distinct: s.distinct,
			Transitions: s.transitions, Queue: s.queue, Estimate: estimate(s.sizes, s.distinct),
		})
	}
}

// closeViolations records the level's violations in s.found. For each invariant it picks the
// violating state with the smallest key, so that the choice does not depend on the workers. Without
// Options.KeepGoing, it records only the first violated invariant.
func (s *search[S, A]) closeViolations() {
	for i := range s.model.Always {
		var least violator
		for _, w := range s.workers {
			v := w.violations[i]
			w.violations[i] = violator{}
			if v.reason != nil && (least.reason == nil || bytes.Compare(v.key, least.key) < 0) {
				least = v
			}
		}
		if least.reason == nil {
			continue
		}
		s.settled[i] = true
		s.found = append(s.found, finding{property: i, fp: least.fp, reason: least.reason})
		if !s.options.KeepGoing {
			return
		}
	}
}

func smallestFingerprint[S any](level []*chunk[S]) uint64 {
	least := ^uint64(0)
	for _, c := range level {
		least = min(least, slices.Min(c.fps))
	}
	return least
}

func (s *search[S, A]) actions() map[string]int {
	actions := map[string]int{}
	maps.Copy(actions, s.before)
	for _, w := range s.workers {
		for _, c := range w.counts {
			actions[c.action.Name()] += c.successors
		}
	}
	return actions
}

// result builds the Result, and rebuilds the path of each counterexample. It also rebuilds the path
// to one of the deepest states, which detects a nondeterministic model even if no invariant failed.
func (s *search[S, A]) result(stop Stop) (*Result[S, A], error) {
	n := float64(s.distinct)
	var state S
	// The overhead is the visited set, and a fingerprint for each queued state.
	overhead := float64(s.visited.bytes()) + float64(s.peakStates)*float64(unsafe.Sizeof(s.deepest))
	r := &Result[S, A]{
		Model: s.model.Name, Distinct: s.distinct, Transitions: s.transitions, Depth: s.depth,
		Actions: s.actions(), Goals: map[string]bool{},
		Complete: stop == StopComplete, Stop: stop, Waiting: s.waiting(),
		CollisionEstimate: n * (n - 1) / (1 << 65),
		BytesPerState:     (overhead + float64(s.peakStates)*float64(unsafe.Sizeof(state))) / n,
		OverheadPerState:  overhead / n,
		Degrees:           degreesOf(s.degrees()),
	}
	for i, g := range s.model.Sometimes {
		r.Goals[g.Name] = s.reached[i]
	}
	if _, err := s.path(s.deepest); err != nil {
		return nil, err
	}
	for _, f := range s.found {
		path, err := s.path(f.fp)
		if err != nil {
			return nil, err
		}
		p := s.model.Always[f.property]
		if p.Check(path[len(path)-1].State) == nil {
			return nil, fmt.Errorf("property %s failed (%w) and holds when evaluated again: %w",
				p.Name, f.reason, ErrNondeterministic)
		}
		v := &Violation[S, A]{Property: p.Name, Reason: f.reason.Error(), Path: path}
		// With a reduction by symmetry, the path must be converted to one of the original model.
		if !s.model.concrete(v) {
			return nil, fmt.Errorf("%s fails only after renaming processes, so %w; "+
				"check that rename covers the whole state", p.Name, errNotSymmetric)
		}
		r.Violations = append(r.Violations, v)
	}
	if len(r.Violations) > 0 {
		r.Violation = r.Violations[0]
	}
	return r, nil
}
