package benchnode

import (
	"context"
	"crypto/rand"
	"fmt"
	"path/filepath"

	"go.uber.org/multierr"
)

// compareEncrypted compares nodes that speak TLS to each other with nodes that do not. It returns a
// line for each count of clients.
func compareEncrypted(ctx context.Context, o Options, clients []int) (lines []Line, err error) {
	b, err := newBench(o)
	if err != nil {
		return nil, err
	}
	defer multierr.AppendInvoke(&err, multierr.Close(b))
	b.ours, err = startOurs(ctx, "encrypted", filepath.Join(b.root, "encrypted"), o,
		"cluster.key="+rand.Text())
	if err != nil {
		return nil, err
	}
	b.targets = append(b.targets, b.ours)
	plain, err := startOurs(ctx, "plain", filepath.Join(b.root, "plain"), o)
	if err != nil {
		return nil, err
	}
	b.targets = append(b.targets, plain)
	for _, count := range clients {
		report, err := b.Run(ctx, count)
		if err != nil {
			return nil, err
		}
		all, name := report.Compared, fmt.Sprint("encrypted/small/", count)
		lines = append(lines, Line{name, all[1].Share, "x plain", "about 1", o.Rounds, all})
	}
	return lines, nil
}
