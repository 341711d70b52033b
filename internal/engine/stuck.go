package engine

import (
	"fmt"
	"io"
	"sync/atomic"
	"time"
)

// The event loop never waits for the state machine, so a machine that hangs would leave its node
// looking healthy. As primary, that node would answer no command. Each tick therefore checks that
// the machine makes progress. If it makes none, the node is not ready, and gives up the primary's
// role.

const (
	// commandPatience is the time limit for the calls of the user's code that delay commands, such as
	// Apply. It is twice the heartbeat timeout, so a slow call is tolerated for longer than a crashed
	// primary.
	commandPatience = 3 * time.Second
	// statePatience is the time limit for the calls that handle the whole state. It is long, because
	// an encoder may work for long before it writes its first byte. And all nodes take a snapshot at
	// the same op, so a short limit would make them all unready at once.
	statePatience = time.Minute
)

// method is a kind of call of the user's code, with the time for which it may make no progress.
type method struct {
	name     string
	patience time.Duration
}

var (
	methodApply        = method{"Apply", commandPatience}
	methodHungBatch    = method{"ApplyBatch", commandPatience}
	methodRead         = method{"the function of a read, or a backup", commandPatience}
	methodNew          = method{"the machine's constructor", statePatience}
	methodAppliedIndex = method{"AppliedIndex", statePatience}
	methodSnapshot     = method{"Snapshot", statePatience}
	methodFreeze       = method{"Freeze", statePatience}
	methodRestore      = method{"Restore", statePatience}
	methodSync         = method{"Sync", statePatience}
	methodStateDigest  = method{"StateDigest", statePatience}
	methodClose        = method{"Close", statePatience}
)

// methodApplyBatch allows each command of a batch the time of one Apply. Batches are sized to take
// far less, but commands can be much slower than those before them. If this node is far behind
// another voter, however, the commands were quick on that voter, so they cannot explain a slow
// batch. checkMachine then uses methodHungBatch, which has the time limit of a single Apply.
func methodApplyBatch(commands int) *method {
	return &method{methodHungBatch.name, min(time.Duration(commands)*commandPatience, statePatience)}
}

// watch shows the event loop what the machine is doing.
type watch struct {
	// running is the call in progress, or nil.
	running atomic.Pointer[method]
	// steps counts the signs of progress: a call begins or ends, or reads or writes a snapshot.
	steps atomic.Uint64
}

func (w *watch) begin(m *method) {
	w.running.Store(m)
	w.steps.Add(1)
}

type watchedReader struct {
	from  io.Reader
	watch *watch
}

// Read implements io.Reader.
func (r watchedReader) Read(p []byte) (int, error) {
	r.watch.steps.Add(1)
	return r.from.Read(p)
}

type watchedWriter struct {
	to    io.Writer
	watch *watch
}

// Write implements io.Writer.
func (w watchedWriter) Write(p []byte) (int, error) {
	w.watch.steps.Add(1)
	return w.to.Write(p)
}

// stall is the event loop's state for detecting a machine that hangs.
type stall struct {
	// steps is the last count of the watch, and ticks is for how long that count has not changed.
	// Counting ticks keeps a pause of the whole process from looking like a hang.
	steps, ticks uint64
	// stuck is the call that has exceeded its time limit, or nil. Any goroutine may read it.
	stuck atomic.Pointer[method]
}

// checkMachine checks at each tick that the machine makes progress. If the machine makes none
// within the time limit of its call, the node hands over its role as primary. If the node is
// already stopping, it also fails.
func (e *Engine) checkMachine() {
	s, w := &e.stall, &e.state.applier.watch
	running, steps := w.running.Load(), w.steps.Load()
	// The worker is waiting for the machine's lock, so a read or a backup is holding it up.
	if running == nil && e.state.awaitsTurn.Load() {
		running = &methodRead
	}
	if running != nil && running.name == methodHungBatch.name && e.backlog.behind() {
		running = &methodHungBatch
	}
	s.ticks++
	if running == nil || steps != s.steps {
		s.steps, s.ticks = steps, 0
	}
	if running == nil || time.Duration(s.ticks)*e.config.Tick < running.patience {
		if s.stuck.Swap(nil) != nil {
			e.log.Info("the state machine makes progress again")
		}
		return
	}
	if s.stuck.Swap(running) == nil {
		e.log.Error("the state machine is stuck; other nodes take over if they can", "in", running.name,
			"for", running.patience)
	}
	e.node.Leave()
	if e.running.Err() != nil { // A shutdown would wait in vain for its last snapshot.
		_ = e.fail(fmt.Errorf("the state machine is stuck: %s has not returned for %s", running.name,
			running.patience))
	}
}
