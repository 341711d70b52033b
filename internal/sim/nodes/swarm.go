package nodes

import (
	"context"

	"github.com/viewstamp/viewstamp/internal/sim/seeds"
)

// Swarm runs all seeds of an inclusive range with the same options, on all cores, and sums up their
// results; see [seeds.Sum]. It fails if an option is out of range.
func Swarm(
	ctx context.Context, from, to uint64, options Options, progress func(seeds.Progress),
) (*seeds.Swarm, error) {
	run := func(seed uint64) (seeds.Outcome, error) {
		options := options
		options.Seed = seed
		result, err := Run(options)
		if err != nil {
			return seeds.Outcome{}, err
		}
		return result.Outcome(), nil
	}
	return seeds.Sum(ctx, from, to, NewCoverage(options.Judge != nil, to-from+1), run, progress)
}
