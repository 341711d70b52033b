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

// fullAttempts is how many writes must find the disk full before Checkpoint reports that. After
// the first, the WAL gives up a spare file, so the second may succeed.
const fullAttempts = 2

// pastFailures are the failures from before a call of Checkpoint. The call does not report them,
// because their cause may have ended.
type pastFailures struct {
	// snapshot is the error of the last snapshot that had failed, or nil.
	snapshot *error
	// fullWrites is how many writes had found the disk full.
	fullWrites uint64
}

// awaitCheckpoint asks the host for a checkpoint at each tick, until one covers an op or a snapshot
// fails.
func (e *Engine) awaitCheckpoint(c *call, op wire.Op) error {
	if !e.state.await(c, op) {
		return c.Err()
	}
	earlier := pastFailures{e.space.lastFailure.Load(), e.storage.FullWrites()}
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
// that has failed after the earlier ones. It runs in the event loop.
func (e *Engine) cover(op wire.Op, earlier pastFailures) (isCovered bool, failure error) {
	host := e.group.Host()
	switch last := e.space.lastFailure.Load(); {
	case host.Checkpoint().Op >= op:
		return true, nil
	case last != earlier.snapshot:
		return false, *last
	case host.Halted():
		return false, errHalted
	case e.storage.FullWrites()-earlier.fullWrites >= fullAttempts:
		return false, storage.ErrFull
	case e.skipsSnapshot():
		return false, nil // A checkpoint would release the ops that a peer needs next.
	}
	host.Cover()
	return false, nil
}
