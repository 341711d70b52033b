package benchnode

import (
	"context"
	"fmt"

	"go.uber.org/multierr"
)

// People choose between this broker and another broker, so the row "small" compares with NATS
// JetStream under the same guarantees. etcd's Raft runs beside them, and shows the cost of a log
// that does nothing else.

func measureSmall(ctx context.Context, o Options, clients []int) (lines []Line, err error) {
	o.against = &syncedNATS
	b, err := Start(ctx, o)
	if err != nil {
		return nil, err
	}
	defer multierr.AppendInvoke(&err, multierr.Close(b))
	if err := b.startPeer(ctx, peerKinds[1]); err != nil {
		return nil, err
	}
	for i, count := range clients {
		report, err := b.Run(ctx, count)
		if err != nil {
			return lines, err
		}
		all, name := report.Compared, fmt.Sprint("small/", count)
		lines = append(lines,
			Line{name, all[1].Share, "x " + all[1].Name, goalFor(count, ">= 1.75"), o.Rounds, all},
			Line{name + "/raft", all[2].Share, "x " + all[2].Name, "none", o.Rounds, nil})
		if i == 0 { // The peak never falls, so only the first load has one of its own.
			lines = append(lines, Line{name + "/peak", all[0].PeakMiB, "MiB peak", "<= 70", 1, nil})
		}
	}
	return lines, nil
}
