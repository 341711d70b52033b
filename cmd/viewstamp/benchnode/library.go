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

// measureLibrary compares package replicate with the fastest other library at each client count.
func measureLibrary(ctx context.Context, o Options, clients []int) (lines []Line, err error) {
	b, err := newBench(o)
	if err != nil {
		return nil, err
	}
	defer multierr.AppendInvoke(&err, multierr.Close(b))
	for _, kind := range libraries {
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
		lines = append(lines,
			Line{fmt.Sprint("library/", count), best.Share, "x " + best.Name, ">= 1.2", o.Rounds, all})
	}
	return lines, nil
}
