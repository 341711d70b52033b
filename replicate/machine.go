package replicate

import (
	"io"
	"time"
)

// Machine is the replicated state. Its methods must not call the [Node].
//
// A slow method does not stop the node, but makes callers wait. If the machine is far behind that
// of another node, or Apply has not returned for 3 s, the node reports that it is not ready. It
// also gives up the primary's role. A failed Snapshot is tried again. Any other error, or a panic,
// stops the node.
//
// # What runs at the same time
//
// The methods of a machine never overlap with each other, and by default not with reads. So a
// machine needs no lock. This table has all overlaps. "Isolated" stands for [Traits].IsolatedReads.
//
//	                           the function of a read   the function that Freeze returns
//	Apply, ApplyBatch          if isolated              yes
//	AppliedIndex, StateDigest  if isolated              yes
//	Sync                       if isolated              if isolated
//	Snapshot, Freeze           if isolated              no
//	Restore, Close             no                       no
//	the function of a read     if isolated, or with     yes
//	                           Config.ConcurrentReads
//
// # Watchers
//
// A watcher is code in the same process that wants to learn of changes. Apply, ApplyBatch and
// Restore may notify watchers, if that does not block and has no effect on the state or a result.
// Each node applies each command, and may do so again after a restart, so let a watcher ignore a
// [Command].Index that it has seen. The commands that a snapshot contains are never passed to
// Apply, so Restore must tell the watchers to read the state again.
//
// # Closing
//
// The node closes three kinds of machine as soon as it has finished with them, provided that they
// are an [io.Closer]: a [Durable], a [Digester], and a machine with [Traits].OwnsResources.
//
// Any other machine may share its handles with the program, or with the machine that replaces it
// when the node fetches a snapshot. If it declares a method Close, the node calls that only when it
// stops, and keeps a replaced machine until then. The node never calls a Close that such a machine
// has only by embedding a handle, such as an *os.File.
type Machine interface {
	// Apply executes a committed command and returns its result. It must be deterministic: the result
	// and the new state depend only on the old state and the command. A command that is invalid gets a
	// result too. Apply may keep the command's data, and reuse the memory of the result.
	Apply(Command) []byte
	// Snapshot writes the whole state. Equal states must give equal bytes, because nodes compare their
	// snapshots. So write a map in sorted order: encoding/json does, and encoding/gob does not. A
	// [Digester] or a [Durable] is exempt from that rule. The writer is buffered. Commands and reads
	// wait meanwhile, unless the machine is a [Freezer].
	Snapshot(io.Writer) error
	// Restore reads what Snapshot wrote. It is called on a new machine, except for a [Durable].
	Restore(io.Reader) error
}

// Traits are optional properties of a [Machine]. A machine declares them with this method, which
// must return the same for all machines of a program:
//
//	func (*Store) Traits() replicate.Traits { return replicate.Traits{IsolatedReads: true} }
type Traits struct {
	// IsolatedReads lets commands go on during a long read, and lets the node call Sync and shorten
	// its log during a long snapshot. Set it if the store isolates readers from its writer, as bbolt
	// and SQLite in WAL mode do.
	//
	// A read must see all commands whose Apply or ApplyBatch returned before it began, and no part of
	// a command. It may see later commands, so use one transaction for queries that must agree. Sync
	// must succeed, without waiting, while reads and a frozen snapshot are open.
	IsolatedReads bool
	// OwnsResources says that the machine's Close releases nothing that another machine or the program
	// uses. The node then closes the machine before it makes the next one.
	OwnsResources bool
}

// Freezer is a [Machine] whose snapshots are written while commands and reads go on.
type Freezer interface {
	Machine
	// Freeze quickly captures the present state, for example by copy-on-write. The node calls write
	// once, concurrently with the calls that [Machine] lists. write must produce the bytes that
	// Snapshot would have written at the time of Freeze.
	Freeze() (write func(io.Writer) error)
}

// Digester is a [Machine] whose snapshots may differ between nodes with equal states, as copies of
// a database file do. Nodes compare its digests instead of its snapshots.
type Digester interface {
	Machine
	// StateDigest returns a checksum of the state's contents, or nil to skip the comparison. Commands
	// wait meanwhile, so keep the digest of a large state up to date in Apply.
	StateDigest() []byte
}

// Durable is a [Machine] that keeps its state on disk. It stores the [Command].Index of its last
// command in the same transaction as that command's effects. A crash may lose its last
// transactions, but no part of one.
//
// [Open] makes such a machine once. Open restores no snapshot, and applies only the commands above
// the machine's index. After the first command, the node takes a snapshot only for a peer or a
// backup, and compares states only if the machine is a [Digester]. examples/boltkv and
// examples/sqlite are complete examples.
//
// To begin with an existing database, use [Import], or format one node and add the others. An
// imported state has no index until the first command. Until then each start restores it, and the
// node copies it at each checkpoint (the point up to which it may discard its log).
//
// The nodes that a cluster is formatted with must begin with equal states. A node whose digest
// shows a different state stops with [ErrDiverged] before it changes the machine. Without a digest
// the nodes compare their snapshots, which can differ even for equal states. A node whose snapshot
// differs therefore does not stop. It keeps a copy of its state in its directory, warns, and
// restores the cluster's state (docs/library/limits.md has the limits).
//
// The snapshots of a Durable must include the index. Restore is called on the running machine, and
// must replace the whole state and the index in one step, for example by renaming a file.
//
// The machine's files belong to one data directory. Keep them outside of that directory, and remove
// them whenever that directory is emptied.
type Durable interface {
	Machine
	// ApplyBatch applies commands in order, and returns a result for each. The node calls it in place
	// of Apply. Nodes divide the commands into batches differently, so the division must have no
	// effect. A batch has as many commands as the machine has recently applied in 0.5 s, and at most
	// 256. An error stops the node: return one only if the disk fails.
	ApplyBatch([]Command) ([][]byte, error)
	// AppliedIndex returns the index of the last command in the state, or 0 if there is none.
	AppliedIndex() (uint64, error)
	// Sync makes the state survive a power cut. The node then drops the commands from its log.
	Sync() error
	// Close releases the machine's files. The node calls it once, after all other calls.
	Close() error
}

// Command is one committed call of [Node.Submit]. It is equal on all nodes.
type Command struct {
	Data []byte
	// Op is the command's place in the log. It never decreases. Commands that are replicated together
	// share an op.
	Op uint64
	// Time is when the primary accepted the command, in UTC. It never decreases. Use it in place of
	// the clock. It is only as accurate as the nodes' clocks, and can briefly lag after the primary
	// has been suspended for 2 s or more.
	Time time.Time
	// Index identifies the command. It is above 0 and rises with each command, with gaps. It rises
	// across a [Restore] too, but two clusters that are restored from one file use the same indexes.
	Index uint64
}
