package process

import (
	"context"
	"errors"
	"fmt"
	"net"
	"time"

	"go.uber.org/multierr"

	"github.com/viewstamp/viewstamp/internal/runtime/groups"
)

// ErrStuck reports that the disk does not answer, so the program must exit. The process keeps the
// data directory locked, because a write may still be in flight.
var ErrStuck = errors.New("disk I/O is still pending")

// awaitPause is the time between two passes over the groups.
const awaitPause = 5 * time.Millisecond

// Close stops whatever has been opened or started, and returns the failure of the process, if any.
//
// A running process first hands its primaries over to other nodes. It then calls drain, which
// should let pending requests finish. Last, it takes checkpoints so that the next boot has little
// to do. Close calls stopped when the event loops have ended, before it unlocks the directory. Both
// functions may be nil.
func (p *Process) Close(drain func(context.Context) error, stopped func() error) (err error) {
	p.closing.Store(true)
	ctx, cancel := context.WithTimeout(context.Background(), p.config.Shutdown)
	defer cancel()
	if p.node != nil {
		p.handOver(ctx)
	}
	if p.node != nil && drain != nil {
		err = drain(ctx)
	}
	if p.mesh != nil {
		err = multierr.Append(err, p.mesh.Close())
	}
	if p.node != nil {
		p.await(ctx, func(g *groups.Group) bool { return g.Host().Cover() }) // Only saves replay.
	}
	p.stop()
	ended, failed := p.awaitWorkers()
	err = multierr.Append(err, failed)
	if stopped != nil {
		err = multierr.Append(err, stopped())
	}
	if !ended {
		return err
	}
	return multierr.Append(err, p.closeDirectory())
}

// listenerGrace is how long a process goes on after its listener was closed from outside. A program
// that shuts down may close its port first and its node next, which is no failure.
const listenerGrace = time.Second

// watchListener is the task that stops the process if the mesh's listener is closed from outside.
// The open connections still work, so the node first hands its primaries over.
func (p *Process) watchListener(ctx context.Context) error {
	select {
	case <-ctx.Done():
		return nil
	case <-p.mesh.ListenerClosed():
	}
	systemClock{}.Wait(ctx, nil, listenerGrace)
	p.handOver(ctx)
	if p.closing.Load() {
		return nil
	}
	return fmt.Errorf("the listener was closed, so no peer could connect again; close the node "+
		"before its listener: %w", net.ErrClosed)
}

// awaitWorkers waits for all goroutines that use the disk, for at most Config.Shutdown.
func (p *Process) awaitWorkers() (ended bool, err error) {
	done := make(chan error, 1)
	go func() { done <- p.work.Wait() }()
	select {
	case err = <-done:
		return true, err
	case <-time.After(p.config.Shutdown):
		return false, fmt.Errorf("shutdown timed out: %w after %s; requests that were not "+
			"acknowledged may or may not have been stored", ErrStuck, p.config.Shutdown)
	}
}

// closeDirectory records a clean shutdown, and unlocks the data directory.
func (p *Process) closeDirectory() error {
	var err error
	if p.storage != nil && p.storage.Err() == nil {
		err = p.storage.MarkCleanShutdown()
	}
	if p.storage != nil {
		err = multierr.Append(err, p.storage.Close())
	}
	if p.disk != nil {
		err = multierr.Append(err, p.disk.Close())
	}
	if p.lockFile != nil {
		err = multierr.Append(err, p.lockFile.Close())
	}
	if p.lock != nil {
		err = multierr.Append(err, p.lock.Close())
	}
	return err
}

// handOver lets other nodes take over this node's primaries, while it still serves its clients.
func (p *Process) handOver(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, p.config.Shutdown/4)
	defer cancel()
	p.node.Leave()
	p.await(ctx, (*groups.Group).HandedOver)
}

// await calls done for each group, repeatedly, until done returns true for all groups, the context
// ends or the process fails.
func (p *Process) await(ctx context.Context, done func(*groups.Group) bool) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer context.AfterFunc(p.ctx, cancel)()
	ticks := time.Tick(awaitPause)
	for {
		all := true
		if p.Each(ctx, func(g *groups.Group) { all = done(g) && all }) != nil || all {
			return
		}
		select {
		case <-ctx.Done():
			return
		case <-ticks:
		}
	}
}

// Each calls visit for each group in the group's event loop, one shard after the other.
//
// Errors: the context ends; visit may still be called afterwards.
func (p *Process) Each(ctx context.Context, visit func(*groups.Group)) error {
	for _, s := range p.shards {
		err := s.Do(ctx, func() {
			for _, g := range s.groups {
				visit(g.group)
			}
		})
		if err != nil {
			return err
		}
	}
	return nil
}
