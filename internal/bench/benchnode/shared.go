package benchnode

import (
	"context"
	"fmt"

	"go.uber.org/multierr"
)

// A program usually has one client, which all its goroutines share. The row "shared" measures that.
// It compares with etcd's Raft twice: with a connection for each caller, as in the row "small", and
// with one connection that all callers share.

// manyCallers is the count from which the rows "small", "shared" and "embedded" have a goal.
const manyCallers = 64

// goalFor returns a goal that holds only for many callers.
func goalFor(callers int, goal string) string {
	if callers < manyCallers {
		return "none"
	}
	return goal
}

func measureShared(ctx context.Context, o Options, callers []int) (lines []Line, err error) {
	o.against = &peerKinds[1]
	b, err := Start(ctx, o)
	if err != nil {
		return nil, err
	}
	defer multierr.AppendInvoke(&err, multierr.Close(b))
	etcd := b.targets[1].(*peer)
	sharing := *b
	sharing.targets = []target{sharedClient{b.ours}, etcd, sharedConnection{etcd}}
	for _, count := range callers {
		report, err := sharing.Run(ctx, count)
		if err != nil {
			return lines, err
		}
		all, name := report.Compared, fmt.Sprint("shared/", count)
		lines = append(lines,
			Line{name, all[1].Share, "x " + all[1].Name, goalFor(count, ">= 2"), o.Rounds, all},
			Line{name + "/1", all[2].Share, "x " + all[2].Name, goalFor(count, ">= 1.2"), o.Rounds, nil})
	}
	return lines, nil
}

// sharedClient is the cluster with callers that share one client.
type sharedClient struct{ *ours }

func (s sharedClient) clients(ctx context.Context, count int) ([]Client, error) {
	first, err := s.open(ctx)
	if err != nil {
		return nil, err
	}
	all := make([]Client, count)
	for i := range all {
		all[i] = &ourClient{Client: first.Client, to: first.to, bytes: first.bytes}
	}
	return all, nil
}
