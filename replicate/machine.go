package replicate

import (
	"io"
	"time"
)

// Machine is the replicated state. Its methods and the functions of reads never run concurrently,
// so it needs no lock. Its methods must not call the [Node].
//
// An error or a panic in a method stops the node.
type Machine interface {
	// Apply executes a committed command and returns its result. It must be deterministic: the result
	// and the new state depend only on the old state and the command. A command that is invalid gets a
	// result too. Apply may keep the command's data, and reuse the memory of the result.
	Apply(Command) []byte
	// Snapshot writes the whole state. Equal states must give equal bytes, because nodes compare their
	// snapshots. So write a map in sorted order: encoding/json does, and encoding/gob does not. The
	// writer is buffered. Commands and reads wait meanwhile, unless the machine is a [Freezer].
	Snapshot(io.Writer) error
	// Restore reads what Snapshot wrote. It is always called on a new machine.
	Restore(io.Reader) error
}

// Freezer is a [Machine] whose snapshots are written while commands and reads go on.
type Freezer interface {
	Machine
	// Freeze quickly captures the present state, for example by copy-on-write. The node calls write
	// once, concurrently with later calls of Apply. write must produce the bytes that Snapshot would
	// have written at the time of Freeze. The next Freeze comes after write has returned.
	Freeze() (write func(io.Writer) error)
}

// Command is one committed call of [Node.Submit]. It is equal on all nodes.
type Command struct {
	Data []byte
	// Op is the command's place in the log. It never decreases. Commands of one batch share an op.
	Op uint64
	// Time is when the primary accepted the command, in UTC. It never decreases. Use it in place of
	// the clock. It is only as right as the nodes' clocks, and can briefly lag after the primary has
	// been suspended for 2 s or more.
	Time time.Time
}
