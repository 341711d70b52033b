package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"runtime"
	"slices"
	"strings"
	"sync"

	"golang.org/x/sync/errgroup"
	"golang.org/x/sync/semaphore"

	"github.com/viewstamp/viewstamp/internal/util/suggest"
)

// state says what the record knows about a suite as the tree has it now.
type state string

const (
	stateCurrent   state = "current"
	stateFailed    state = "failed"
	stateUndecided state = "undecided"
	stateStale     state = "stale"
	stateNeverRun  state = "never run"
)

// night decides which suites run, and keeps the record.
type night struct {
	// suites are all suites of the tree, and hashes has the present hash of each.
	suites []suite
	hashes map[string]string
	// reload reads the tree again, which the user may change during a run.
	reload func(context.Context) (*tree, error)
	// record is saved in file after each suite.
	record record
	file   string
	// out gets one line for each suite that runs, and a summary.
	out io.Writer
	// cores is the number of processors.
	cores int64

	// mu guards record, out and counts while suites run.
	mu sync.Mutex
	// counts has the number of suites with each verdict in this run.
	counts map[verdict]int
}

func newNight(t *tree, suites []suite, file string, out io.Writer) (*night, error) {
	r, err := readRecord(file)
	if err != nil {
		return nil, err
	}
	n := &night{
		suites: suites, hashes: map[string]string{}, record: r, file: file, out: out,
		cores: int64(runtime.GOMAXPROCS(0)), counts: make(map[verdict]int),
	}
	for _, s := range suites {
		if n.hashes[s.name], err = t.hash(s); err != nil {
			return nil, err
		}
	}
	maps.DeleteFunc(n.record, func(name string, _ entry) bool { return n.hashes[name] == "" })
	return n, nil
}

// state returns the state of a suite. A failure stays until the suite has run again, because a
// change of its inputs need not be the repair.
func (n *night) state(s suite) state {
	latest, hasRun := n.record[s.name]
	switch {
	case !hasRun:
		return stateNeverRun
	case latest.verdict == failed:
		return stateFailed
	case latest.hash != n.hashes[s.name]:
		return stateStale
	case latest.verdict == undecided:
		return stateUndecided
	}
	return stateCurrent
}

// selected returns the suites that have one of the names or lie below one. No names select all.
func (n *night) selected(names []string) ([]suite, error) {
	for _, name := range names {
		if !slices.ContainsFunc(n.suites, func(s suite) bool { return within(s.name, name) }) {
			return nil, fmt.Errorf("unknown suite %q, %s (make nightly ARGS=-list prints all)", name,
				suggest.Hint(name, slices.Sorted(maps.Keys(n.hashes))))
		}
	}
	return slices.DeleteFunc(slices.Clone(n.suites), func(s suite) bool {
		return len(names) > 0 && !withinAny(s.name, names)
	}), nil
}

// status prints the suites that are not current, and returns the exit status of the gate.
func (n *night) status() int {
	var blocking []string
	byState := make(map[state][]string)
	for _, s := range n.suites {
		now := n.state(s)
		byState[now] = append(byState[now], s.name)
		if now == stateFailed || now != stateCurrent && s.family() == proofFamily {
			blocking = append(blocking, s.name)
		}
	}
	for _, now := range []state{stateFailed, stateUndecided, stateStale, stateNeverRun} {
		if names := byState[now]; len(names) > 0 {
			fmt.Fprintf(n.out, "%s: %s\n", now, strings.Join(names, " "))
		}
	}
	fmt.Fprintf(n.out, "nightly: %d of %d suites are current\n", len(byState[stateCurrent]),
		len(n.suites))
	if len(blocking) > 0 {
		fmt.Fprintf(n.out, "A suite has failed, or a proof is not current. Run this, and commit %s:\n"+
			"  make nightly SUITES='%s'\n", recordFile, strings.Join(blocking, " "))
		return exitFailed
	}
	return exitPassed
}

// executor runs one suite. It returns an empty verdict if the suite could not run or was
// interrupted, and the record then stays as it is.
type executor func(context.Context, suite) (v verdict, detail string)

// run runs those of the suites that are not current, or all if again is set. They begin in their
// order, and each waits until the processors that it uses are free.
func (n *night) run(
	ctx context.Context, suites []suite, again bool, execute executor,
) (status int, err error) {
	due := slices.DeleteFunc(slices.Clone(suites), func(s suite) bool {
		return !again && n.state(s) == stateCurrent
	})
	var running errgroup.Group
	free := semaphore.NewWeighted(n.cores)
	for _, s := range due {
		cores := n.cores
		if s.oneCore {
			cores = 1
		}
		if free.Acquire(ctx, cores) != nil {
			break
		}
		running.Go(func() error {
			defer free.Release(cores)
			v, detail := n.executeUnchanged(ctx, s, execute)
			return n.note(s, v, detail)
		})
	}
	if err := running.Wait(); err != nil {
		return 0, err
	}
	return n.summarize(len(due), len(suites)-len(due)), nil
}

// executeUnchanged runs a suite. It gives no verdict unless the inputs before and after are those
// with which the run began, because the programs were built from those.
func (n *night) executeUnchanged(
	ctx context.Context, s suite, execute executor,
) (v verdict, detail string) {
	if err := n.checkInputs(ctx, s); err != nil {
		return "", err.Error()
	}
	if v, detail = execute(ctx, s); v == "" {
		return v, detail
	}
	if err := n.checkInputs(context.WithoutCancel(ctx), s); err != nil {
		return "", err.Error()
	}
	return v, detail
}

// checkInputs returns an error if the hash of a suite is no longer the one in n.hashes.
func (n *night) checkInputs(ctx context.Context, s suite) error {
	t, err := n.reload(ctx)
	if err != nil {
		return err
	}
	hash, err := t.hash(s)
	if err == nil && hash != n.hashes[s.name] {
		return errors.New("its inputs have changed since this run began; run make nightly again")
	}
	return err
}

// note prints the outcome of a suite, and saves its verdict.
func (n *night) note(s suite, v verdict, detail string) error {
	n.mu.Lock()
	defer n.mu.Unlock()
	if v == "" {
		fmt.Fprintf(n.out, "nightly: %s SKIPPED: %s\n", s.name, detail)
		return nil
	}
	fmt.Fprintf(n.out, "nightly: %s %s %s\n", s.name, v, detail)
	n.counts[v]++
	n.record[s.name] = entry{verdict: v, hash: n.hashes[s.name]}
	return n.record.write(n.file)
}

// summarize prints the counts of a run, and returns its exit status.
func (n *night) summarize(due, unchanged int) (status int) {
	counts := n.counts
	notRun := due - counts[passed] - counts[failed] - counts[undecided]
	fmt.Fprintf(n.out, "nightly: %d passed, %d unchanged, %d failed, %d undecided, %d not run\n",
		counts[passed], unchanged, counts[failed], counts[undecided], notRun)
	switch {
	case counts[failed] > 0:
		return exitFailed
	case counts[undecided]+notRun > 0:
		return exitUndecided
	}
	return exitPassed
}
