package broker

import (
	"cmp"
	"context"
	"errors"
	"io"
	"sync"
	"sync/atomic"
	"time"

	"github.com/viewstamp/viewstamp/impl/credentials"
	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/statemachine/metadata"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/runtime/groups"
	"github.com/viewstamp/viewstamp/internal/wake"
)

// errBehind says that this replica may not know yet what others know.
var errBehind = errors.New("this replica has not caught up")

// catalogue is the metadata's machine as the rest of the process uses it. The machine is
// used in turns of its shard alone: others ask through do.
type catalogue struct {
	clock   Clock
	random  io.Reader
	group   *Group
	machine *metadata.Machine
	// op is the last that was executed here: what was read at another one may be stale. more is
	// closed and replaced with each.
	op   atomic.Uint64
	mu   sync.Mutex
	more chan struct{}
	// revisions say which ops affect which partitions.
	revisions revisions
	// changed has a value when partitions may have come or gone.
	changed chan struct{}
	// iggy and handingOver copy the machine's state for other goroutines. handovers has a value when
	// a pending handover may be drained.
	iggy, handingOver atomic.Bool
	handovers         chan struct{}
	// levels copies the machine's feature levels for other goroutines.
	levels atomic.Pointer[metadata.Levels]
	// founded is closed when this node has nothing to propose for a new cluster.
	founded chan struct{}
	// hashing bounds how many passwords are hashed at once.
	hashing chan struct{}
	// passwords are those that were right lately.
	passwords *credentials.Memory
	throttle  throttle
}

// How many passwords are remembered, and for how long.
const (
	passwordsMax  = 1024
	passwordsKept = 5 * time.Minute
)

func newCatalogue(around Surroundings, hashes int) *catalogue {
	passwords, err := credentials.NewMemory(around.Random, passwordsMax, passwordsKept)
	if err != nil {
		panic(err) // Documented never to happen.
	}
	return &catalogue{
		clock: around.Clock, random: around.Random, passwords: passwords,

		machine: metadata.New(metadata.DefaultLimits()), changed: make(chan struct{}, 1),
		more: make(chan struct{}), handovers: make(chan struct{}, 1), founded: make(chan struct{}),
		hashing: make(chan struct{}, max(1, hashes)),
	}
}

// do runs f in a turn of the metadata's shard.
func (c *catalogue) do(ctx context.Context, f func()) error { return c.group.shard.Do(ctx, f) }

// executed notes that an op of the metadata was executed here.
func (c *catalogue) executed(op wire.Op) {
	c.iggy.Store(c.machine.Iggy())
	if old := c.levels.Load(); old == nil || *old != c.machine.Levels() {
		c.levels.Store(new(c.machine.Levels()))
	}
	c.handingOver.Store(c.machine.HandingOver())
	c.wakeHandovers()
	c.mu.Lock()
	c.op.Store(uint64(op))
	close(c.more)
	c.more = make(chan struct{})
	c.mu.Unlock()
	wake.Up(c.changed)
}

// reach waits until this replica has executed an op: a client is not shown a state from before
// its own login, or before what it was told has happened.
func (c *catalogue) reach(ctx context.Context, op wire.Op) error {
	for {
		if c.op.Load() >= uint64(op) {
			return nil
		}
		c.mu.Lock()
		more := c.more
		c.mu.Unlock()
		if c.op.Load() >= uint64(op) {
			return nil
		}
		if c.clock.Wait(ctx, more, groups.RetryPause) {
			continue
		}
		if ctx.Err() != nil || !c.group.broker.runtime.ReachesQuorum() {
			return cmp.Or(ctx.Err(), errBehind)
		}
	}
}

// refusalError keeps a request out of the log with a status.
type refusalError protocol.Status

func (e refusalError) Error() string { return protocol.Status(e).String() }

// admit makes a body for the log of a client's request: without passwords and tokens.
func (c *catalogue) admit(ctx context.Context, m *wire.Request) ([]byte, string, error) {
	var admission metadata.Admission
	if err := c.do(ctx, func() { admission = c.machine.Admit(m.Operation, m.Body) }); err != nil {
		return nil, "", err
	}
	if status := admission.Refusal(); status != protocol.StatusOK {
		return nil, "", refusalError(status)
	}
	if admission.Slow() {
		select {
		case c.hashing <- struct{}{}:
			defer func() { <-c.hashing }()
		case <-ctx.Done():
			return nil, "", ctx.Err()
		}
	}
	return admission.Body(c.random)
}

// query asks the machine as a user.
func (c *catalogue) query(ctx context.Context, user uint32, code protocol.Code, body []byte) (
	answer []byte, status protocol.Status, err error,
) {
	err = c.do(ctx, func() { answer, status = c.machine.QueryAs(user, uint32(code), body) })
	return answer, status, err
}
