package node

import (
	"context"
	"errors"

	"go.uber.org/multierr"

	"github.com/viewstamp/viewstamp/internal/storage/memberlist"
)

// Run serves until the context is done or the process cannot go on. It ends gracefully: other
// nodes take over as primaries, pending requests are answered, what was acknowledged is synced, and
// a checkpoint covers what was executed, so that the next boot has little to do.
//
// Errors: the failure that stopped the node, such as process.ErrStuck. Nil means a clean
// shutdown.
func (n *Node) Run(ctx context.Context) error {
	select {
	case <-ctx.Done():
		n.log.Info("stopping")
	case <-n.process.Context().Done(): // An I/O queue has failed, or the node was removed.
	}
	err := n.close()
	if errors.Is(err, memberlist.ErrRemoved) { // A removed node is expected to stop.
		n.log.Info("stopped", "reason", memberlist.ErrRemoved)
		return nil
	}
	return err
}

// ResetRootPassword is [broker.Broker.ResetRootPassword]. The node logs a successful reset.
func (n *Node) ResetRootPassword(ctx context.Context, password string) (name string, err error) {
	if name, err = n.broker.ResetRootPassword(ctx, password); err == nil {
		n.log.Info("administrative change", "change", "reset_root_password", "user", name)
	}
	return name, err
}

// close ends everything that has been started. If an I/O queue has failed, clients that still wait
// are told that their outcome is unknown.
func (n *Node) close() error {
	defer n.logged.endAll()
	if n.server != nil {
		defer context.AfterFunc(n.process.Context(), n.server.GiveUp)()
	}
	return n.process.Close(n.server.Shutdown, func() error {
		err := n.trace.Close()
		if n.admin != nil {
			err = multierr.Append(err, n.admin.close())
		}
		return err
	})
}
