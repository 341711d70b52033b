package node

import (
	"context"
	"errors"
	"fmt"
	"time"

	"go.uber.org/multierr"
)

// ErrStuck is what a process ends with whose disk does not answer: it must end now. Until then it
// keeps the data directory to itself, as nobody knows what is still written there.
var ErrStuck = errors.New("disk I/O is still pending")

// Run serves until the context is done or the process cannot go on. It ends gracefully: other
// nodes take over as primaries, pending requests are answered, what was acknowledged is synced, and
// a checkpoint covers what was executed, so that the next boot has little to do.
//
// Errors: what the process died of, [ErrStuck] among others. After nil all was orderly.
func (n *Node) Run(ctx context.Context) error {
	select {
	case <-ctx.Done():
		n.log.Info("stopping")
	case <-n.ctx.Done(): // A lane has failed.
	}
	return n.close()
}

// ResetRootPassword is [broker.Broker.ResetRootPassword]. The node logs a successful reset.
func (n *Node) ResetRootPassword(ctx context.Context, password string) (name string, err error) {
	if name, err = n.broker.ResetRootPassword(ctx, password); err == nil {
		n.log.Info("administrative change", "change", "reset_root_password", "user", name)
	}
	return name, err
}

// close ends everything that has been started, in reverse order. Who still waits for an answer when
// a lane has failed is told that there is none: the outcome is not known.
func (n *Node) close() error {
	defer n.logged.flush()
	var err error
	ctx, cancel := context.WithTimeout(context.Background(), time.Duration(n.config.Run.Shutdown))
	defer cancel()
	if n.server != nil {
		defer context.AfterFunc(n.ctx, n.server.GiveUp)()
		n.handOver(ctx)
		err = multierr.Append(err, n.server.Shutdown(ctx))
	}
	if n.mesh != nil {
		err = multierr.Append(err, n.mesh.Close())
	}
	if n.server != nil { // All had been started.
		defer context.AfterFunc(n.ctx, cancel)()
		n.await(ctx, func(g hosted) bool { return g.host.Cover() }) // The log has what remains.
	}
	n.stop()
	ended, failed := n.workers()
	err = multierr.Append(err, failed)
	err = multierr.Append(err, n.trace.close())
	if n.admin != nil {
		err = multierr.Append(err, n.admin.close())
	}
	if !ended {
		return err
	}
	return multierr.Append(err, n.closeDirectory())
}

// workers waits for the end of all that uses the disk, as long again as a graceful end may take.
func (n *Node) workers() (ended bool, err error) {
	done := make(chan error, 1)
	go func() { done <- n.work.Wait() }()
	limit := time.Duration(n.config.Run.Shutdown)
	timer := time.NewTimer(limit)
	defer timer.Stop()
	select {
	case err = <-done:
		return true, err
	case <-timer.C:
		return false, fmt.Errorf("shutdown timed out: %w after %s; requests that were not "+
			"acknowledged may or may not have been stored", ErrStuck,
			limit)
	}
}

// closeDirectory lets others use the data directory.
func (n *Node) closeDirectory() error {
	var err error
	if n.storage != nil && n.storage.Err() == nil {
		err = n.storage.Seal()
	}
	if n.storage != nil {
		err = multierr.Append(err, n.storage.Close())
	}
	if n.disk != nil {
		err = multierr.Append(err, n.disk.Close())
	}
	if n.lockFile != nil {
		err = multierr.Append(err, n.lockFile.Close())
	}
	if n.lock != nil {
		err = multierr.Append(err, n.lock.Close())
	}
	return err
}

// handOver lets other nodes take over this node's primaries, while it still serves its clients.
func (n *Node) handOver(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, time.Duration(n.config.Run.Shutdown)/4)
	defer cancel()
	defer context.AfterFunc(n.ctx, cancel)()
	n.broker.Leave()
	n.await(ctx, func(g hosted) bool { return g.group.HandedOver() })
}

// awaitPause is the time between two passes over the groups.
const awaitPause = 5 * time.Millisecond

// await calls done for each group, repeatedly, until it holds for all or the context ends.
func (n *Node) await(ctx context.Context, done func(hosted) bool) {
	ticker := time.NewTicker(awaitPause)
	defer ticker.Stop()
	for {
		all := true
		for _, s := range n.shards {
			err := s.Do(ctx, func() {
				for _, g := range s.groups {
					all = done(g) && all
				}
			})
			if err != nil {
				return
			}
		}
		if all {
			return
		}
		select {
		case <-ctx.Done():
			return
		case <-n.ctx.Done(): // A lane has failed.
			return
		case <-ticker.C:
		}
	}
}
