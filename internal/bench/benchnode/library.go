package benchnode

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"go.uber.org/multierr"
)

// libraries are package replicate, and then the libraries that it is compared with.
var libraries = []peerKind{
	{"replicate", "peer-replicate", ""},
	{"etcdraft", "peer-etcdraft", ""},
	{"hraft", "peer-hraft", ""},
	{"dboat", "peer-dragonboat", ""},
}

// stores are the libraries that can apply a batch to a machine on disk, each with the same store.
var stores = []peerKind{
	{"replicate", "peer-replicate", "store"},
	{"hraft", "peer-hraft", "store"},
	{"dboat", "peer-dragonboat", "store"},
}

// measureLibrary compares package replicate with the fastest other library at each client count.
func measureLibrary(
	ctx context.Context, row string, kinds []peerKind, o Options, clients []int,
) (lines []Line, err error) {
	b, err := newBench(o)
	if err != nil {
		return nil, err
	}
	defer multierr.AppendInvoke(&err, multierr.Close(b))
	for _, kind := range kinds {
		if err := b.startPeer(ctx, kind); err != nil {
			return nil, fmt.Errorf("%s: %w", kind.title, err)
		}
	}
	for _, count := range clients {
		report, err := b.Run(ctx, count)
		if err != nil {
			return lines, err
		}
		all := report.Compared
		best := slices.MinFunc(all[1:], func(a, b Comparison) int {
			return cmp.Compare(a.Share, b.Share)
		})
		line := Line{fmt.Sprint(row, "/", count), best.Share, "x " + best.Name, ">= 1.2", o.Rounds, all}
		if !o.embedded {
			lines = append(lines, line)
			continue
		}
		line.Goal = goalFor(count, ">= 1.5")
		tail := float64(all[0].P99) / float64(best.P99)
		lines = append(lines, line,
			Line{fmt.Sprint("p99/", count), tail, line.Unit, goalFor(count, "<= 1"), o.Rounds, nil})
	}
	return lines, nil
}
