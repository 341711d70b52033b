package corpus

import (
	"context"
	_ "embed"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/viewstamp/viewstamp/internal/judge/corecheck"
	"github.com/viewstamp/viewstamp/internal/sim/nodes"
	"github.com/viewstamp/viewstamp/internal/sim/seeds"
	"github.com/viewstamp/viewstamp/model/core"
	"github.com/viewstamp/viewstamp/traces"
)

// Command rewrites corpus.txt.
const Command = "make corpus"

//go:embed corpus.txt
var embedded string

// Corpus maps each seed to disjuncts that its run takes. [core.Cases] names them.
type Corpus map[uint64][]string

// Embedded returns the corpus in corpus.txt.
func Embedded() (Corpus, error) { return parse(embedded) }

// parse reads what [Corpus.String] has written.
func parse(text string) (Corpus, error) {
	c := Corpus{}
	for line := range strings.Lines(text) {
		words := strings.Fields(line)
		if len(words) == 0 || words[0] == "#" {
			continue
		}
		seed, err := strconv.ParseUint(words[0], 10, 64)
		if err != nil {
			return nil, fmt.Errorf("read corpus: %w", err)
		}
		c[seed] = append(c[seed], words[1:]...)
	}
	return c, nil
}

// String has one line for each disjunct.
func (c Corpus) String() string {
	var b strings.Builder
	fmt.Fprintf(&b, "# Written by %q. Each line has a seed and a disjunct that it takes.\n", Command)
	for _, seed := range c.Seeds() {
		for _, name := range c[seed] {
			fmt.Fprintln(&b, seed, name)
		}
	}
	for _, name := range c.Lacks(core.Cases()) {
		fmt.Fprintln(&b, "# No seed has taken", name)
	}
	return b.String()
}

// Seeds returns the seeds in ascending order.
func (c Corpus) Seeds() []uint64 { return slices.Sorted(maps.Keys(c)) }

// Cases returns the disjuncts that some seed takes.
func (c Corpus) Cases() []string {
	lacking := c.Lacks(core.Cases())
	return without(core.Cases(), lacking)
}

// Lacks returns those of the wanted disjuncts that no seed takes.
func (c Corpus) Lacks(wanted []string) []string {
	for _, seed := range c.Seeds() {
		wanted = without(wanted, c[seed])
	}
	return wanted
}

func without(all, some []string) []string {
	isInSome := func(name string) bool { return slices.Contains(some, name) }
	return slices.DeleteFunc(slices.Clone(all), isInSome)
}

// Reduce returns a few of the seeds that take the same disjuncts, and gives each disjunct to one of
// them. It repeatedly picks the seed that adds the most.
func (c Corpus) Reduce() Corpus {
	reduced := Corpus{}
	for left := c.Cases(); len(left) > 0; {
		best, rest := uint64(0), left
		for _, seed := range c.Seeds() {
			if after := without(left, c[seed]); len(after) < len(rest) {
				best, rest = seed, after
			}
		}
		reduced[best], left = without(left, rest), rest
	}
	return reduced
}

// Run runs the candidates in their order on all cores, and returns what each has taken. It stops
// early once enough, which may be nil, accepts the result. It fails if a run fails or ctx ends.
func Run(ctx context.Context, candidates []uint64, enough func(Corpus) bool) (Corpus, error) {
	found, done := Corpus{}, 0
	run := func(i uint64) ([]string, error) { return takenBy(candidates[i]) }
	for taken, err := range seeds.InOrder(ctx, 0, uint64(len(candidates)), run) {
		if err != nil {
			return nil, err
		}
		found[candidates[done]] = taken
		if done++; enough != nil && enough(found) {
			break
		}
	}
	return found, context.Cause(ctx)
}

// takenBy runs one seed, and returns the disjuncts that it has taken.
func takenBy(seed uint64) ([]string, error) {
	counts := map[string]int{}
	judge := func(h traces.Header) (nodes.Judge, error) {
		checker := corecheck.ForTrace(h)
		checker.Cases = counts
		return func(e traces.Event) string { return checker.Add(&e) }, nil
	}
	result, err := nodes.Run(nodes.Options{Seed: seed, Judge: judge})
	if err != nil {
		return nil, fmt.Errorf("seed %d: %w", seed, err)
	}
	if result.Failure != nil {
		return nil, fmt.Errorf("%s: %s", result.Reproduce(), result.Failure)
	}
	return slices.Sorted(maps.Keys(counts)), nil
}
