package benchnode

import (
	"context"
	"fmt"
	"path/filepath"

	"go.uber.org/multierr"

	"github.com/viewstamp/viewstamp/internal/harness/meshtest"
)

// compareEncrypted compares nodes that speak TLS to each other with nodes that do not. It returns a
// line for each count of clients. Nodes with only a key skip TLS on loopback, so these get
// certificates. After the handshake, both kinds of TLS do the same work.
func compareEncrypted(ctx context.Context, o Options, clients []int) (lines []Line, err error) {
	b, err := newBench(o)
	if err != nil {
		return nil, err
	}
	defer multierr.AppendInvoke(&err, multierr.Close(b))
	files, err := meshtest.NewAuthority(b.root, "127.0.0.1")
	if err != nil {
		return nil, err
	}
	b.ours, err = startOurs(ctx, "encrypted", filepath.Join(b.root, "encrypted"), o,
		files.Settings()...)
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
