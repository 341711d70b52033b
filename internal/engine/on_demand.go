package engine

import (
	"cmp"
	"context"
	"fmt"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/storage"
)

// Checkpoint returns once a durable checkpoint covers each command that completed before the call.
// It waits for one fixed op, so later commands cannot keep it from ending.
func (e *Engine) Checkpoint(ctx context.Context) error {
	c := e.begin(ctx)
	defer c.end()
	op, err := e.readIndex(c)
	if err == nil {
		err = e.awaitCheckpoint(c, op)
	}
	if err != nil {
		return fmt.Errorf("checkpoint: %w", e.withFoundingCause(err))
	}
	return nil
}

// awaitCheckpoint asks the host for a checkpoint at each tick, until one covers an op or a snapshot
// fails.
func (e *Engine) awaitCheckpoint(c *call, op wire.Op) error {
	if !e.state.await(c, op) {
		return c.Err()
	}
	earlier := e.space.lastFailure.Load()
	for {
		var isCovered bool
		var failure error
		err := e.env.Shard(e.group.ID()).Do(c, func() { isCovered, failure = e.cover(op, earlier) })
		if err != nil {
			return cmp.Or(c.Err(), err)
		}
		if isCovered || failure != nil {
			return failure
		}
		e.env.Clock.Wait(c, nil, e.config.Tick)
	}
}

// cover begins a checkpoint, unless one covers the op already. It returns the error of a snapshot
// that has failed after the earlier one. It runs in the event loop.
func (e *Engine) cover(op wire.Op, earlier *error) (isCovered bool, failure error) {
	host := e.group.Host()
	switch last := e.space.lastFailure.Load(); {
	case host.Checkpoint().Op >= op:
		return true, nil
	case last != earlier:
		return false, *last
	case host.Halted():
		return false, errHalted
	case e.storage.CheckpointLacksSpace():
		return false, storage.ErrFull
	case e.skipsSnapshot():
		return false, nil // A checkpoint would release the ops that a peer needs next.
	}
	host.Cover()
	return false, nil
}
