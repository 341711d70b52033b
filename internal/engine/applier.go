package engine

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"time"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/runtime/clienttable"
	"github.com/viewstamp/viewstamp/internal/runtime/statemachine"
	"github.com/viewstamp/viewstamp/internal/storage/checkpoint"
	"github.com/viewstamp/viewstamp/internal/storage/statefile"
)

// This file turns committed ops into calls of the user's state machine, the machine for short. It
// also loads checkpoints into the machine. A machine on disk is one that keeps its own state in
// files ([Machine.Durable]). Two things could apply a command twice.
//
// The first is a retry. Suppose that a caller resends request 5 after a view change, and the log
// has it as op 8 and as op 11. The applier passes each op through a client table, which lets only
// the first copy through. The table depends on nothing but the log, so all nodes drop the same
// copies.
//
// The second is a replay. Suppose that a machine on disk has stored the commands up to op 12, the
// node's checkpoint is at op 9, and the node restarts. Ops 10 to 12 must pass through the client
// table again, or it would forget those requests. But the machine must not get them. So each
// command has an index, which is determined by the log alone and rises with each command. The
// machine stores the index of its last command together with that command's effects. The applier
// skips exactly the commands up to that index (spec/Durable.tla).
//
// No command is left out either. A machine syncs before a checkpoint relies on it, so after a crash
// it has all commands up to the checkpoint. If it lacks some, as after its files were lost,
// [Applier.Load] restores it or fails.

// runCommandsMax and runBytesMax bound the commands in a run: the consecutive ops that one call of
// [Applier.Run] applies. No caller gets its result, and no read can start, before the whole run is
// applied. So a slow machine gets shorter runs (pace.go). A single op can have up to runCommandsMax
// commands.
const runCommandsMax, runBytesMax = 256, CommandBytesMax

// sessionsConfig returns the configuration of every node's client table. Snapshots store it.
func sessionsConfig() clienttable.Config {
	return clienttable.Config{
		Shape: clienttable.Numbered, Capacity: sessionsKept, Ring: 1, ReplyBytes: 1 + keptResultBytes,
		LargeReplyBytes: sharedResultBytes,
	}
}

// Applier feeds a log to the user's state machine, so that each command takes effect exactly once
// (R18, spec/Durable.tla). A node and a disaster recovery both use it. It is not safe for
// concurrent use, and after an error the state cannot be trusted.
type Applier struct {
	newMachine func() (*Machine, error)
	log        *slog.Logger
	// machine is nil before the first Load, and after Close.
	machine *Machine
	// retired are the replaced machines that may be closed only when the applier is closed.
	retired []*Machine
	// unused is set while the machine has applied no command and restored no checkpoint. It stays set
	// after the machine has restored the first state, which is the data that the cluster had before
	// its first command (first_state.go).
	unused bool
	// index is the index of the last command in the machine's state, or 0 if that is not known. A
	// state with index 0 need not be empty (first_state.go).
	index uint64
	// loaded is the op of the checkpoint that was loaded last, or 0.
	loaded wire.Op
	// indexChecked is set once the machine has reported the right index after several commands.
	indexChecked bool
	// origin describes the state before the first command.
	origin origin
	// files are the state files of the data directory. The first Load sets them.
	files statefile.Store
	// alive is cancelled when the applier must begin no further write to the disk.
	alive context.Context
	// retryAfter is an optional callback for a failed snapshot. It pauses, and reports whether to try
	// again.
	retryAfter func(error) bool
	// compareDigest is an optional callback that submits a digest of the state for comparison with the
	// peers' digests.
	compareDigest func(digest)

	// table is the client table that drops retried requests, and passes the other commands to
	// collector. It stores no results. The replica's host stores those in a second client table, which
	// executes each op after the applier.
	table *statemachine.Sessions
	// collector has the commands of the present run. It is empty between two runs.
	collector collector
	// last is the last op that the table has executed.
	last wire.PrepareID
	// timestamp is the time of that op.
	timestamp uint64
	// header is the header for the next state file, which is the file that holds a snapshot. The
	// header has the last executed op, and that op's position in the schedule of snapshots.
	header statefile.Header

	// watch records each call of the machine, so that the event loop can detect a hang (stuck.go).
	watch watch
	// pace sizes the batches.
	pace pace
}

// NewApplier returns an applier without a machine. Call [Applier.Open] and [Applier.Load] first.
func NewApplier(newMachine func() (*Machine, error), log *slog.Logger) *Applier {
	return &Applier{
		newMachine: newMachine, log: log, header: statefile.Header{BlockBytes: vsr.ChunkBytes},
		alive: context.Background(),
	}
}

// Last returns the last op that the applier has executed, and its timestamp.
func (a *Applier) Last() (wire.PrepareID, uint64) { return a.last, a.timestamp }

// Index returns the index of the last command in the machine's state. The checkpoint of a machine
// in memory does not record that index. After such a checkpoint and until the next command, Index
// returns the highest index that a command of the checkpoint can have.
func (a *Applier) Index() uint64 {
	if a.index > 0 || a.loaded == 0 {
		return a.index
	}
	return uint64(a.loaded+1)<<indexBits - 1
}

// Ahead reports whether the machine has commands of ops after [Applier.Last].
func (a *Applier) Ahead() bool { return opOf(a.index) > a.last.Op }

// call runs f, which calls the method m of the machine. It records the call for the detection of
// hangs, and turns a panic into an error.
func (a *Applier) call(m *method, op wire.Op, f func() error) error {
	a.watch.begin(m)
	defer a.watch.begin(nil)
	return guard(m.name, op, f)
}

func (a *Applier) open() error {
	if a.machine != nil {
		return nil
	}
	a.unused, a.index = true, 0
	err := a.call(&methodNew, a.last.Op, func() (err error) {
		a.machine, err = a.newMachine()
		return err
	})
	if err != nil {
		return err
	}
	if a.machine.Incomplete != nil {
		return a.machine.Incomplete
	}
	return a.readIndex()
}

func (a *Applier) readIndex() error {
	if !a.machine.Durable() {
		return nil
	}
	return a.call(&methodAppliedIndex, a.last.Op, func() (err error) {
		a.index, err = a.machine.AppliedIndex()
		return err
	})
}

// Close closes the machine, and those that [Applier.retire] has kept.
func (a *Applier) Close() error {
	err := a.closeMachine(a.machine)
	for _, m := range a.retired {
		// A retired machine may share a handle with the machine that was just closed, so only warn.
		if err := a.closeMachine(m); err != nil {
			a.log.Warn("a replaced state machine could not be closed", "reason", err)
		}
	}
	a.machine, a.retired = nil, nil
	return err
}

func (a *Applier) closeMachine(m *Machine) error {
	if m == nil || m.Closing == CloseNever {
		return nil
	}
	return a.call(&methodClose, a.last.Op, m.Close)
}

// retire detaches the machine, so that a new one can take its place. It closes the machine now, or
// keeps it for [Applier.Close], as the machine's [Closing] says.
func (a *Applier) retire() error {
	m := a.machine
	a.machine = nil
	if m.Closing != CloseAtStop {
		return a.closeMachine(m)
	}
	a.retired = append(a.retired, m)
	a.log.Warn("a replaced state machine stays in memory until the node stops; set " +
		"Traits.OwnsResources to have it closed at once")
	return nil
}

// Load continues from a checkpoint, which has op 0 for an empty log. It restores the checkpoint's
// state file, unless a machine on disk already has all of the checkpoint's commands.
//
// Errors: [ErrBehind]; [ErrDiverged]; statefile.ErrCorrupt; errors of the disk and of the machine.
func (a *Applier) Load(s *checkpoint.Snapshot, files statefile.Store) error {
	a.table = statemachine.NewSessions(&a.collector, sessionsConfig())
	a.last, a.loaded, a.timestamp, a.files = s.Prepare, s.Prepare.Op, s.Timestamp, files
	var manifest statefile.Manifest
	if s.Prepare.Op > 0 {
		var err error
		if manifest, err = readCheckpoint(s, a.table); err != nil {
			return err
		}
	}
	a.header.Op, a.header.LogBytes = s.Prepare.Op, manifest.LogBytes
	a.header.Position = manifest.Position
	// The old machine is dropped first, so that the two states need not fit into memory together.
	if a.machine != nil && !a.machine.Durable() && !a.unused {
		if err := a.retire(); err != nil {
			return err
		}
	}
	if err := a.open(); err != nil || s.Prepare.Op == 0 {
		return err
	}
	if a.machine.Durable() {
		a.origin.cluster = manifest.First
	}
	if has, err := a.has(&manifest); has || err != nil {
		return err
	}
	if manifest.Omitted {
		return fmt.Errorf("%w: it needs a Durable machine with index %d, and found index %d", ErrBehind,
			manifest.Index, a.index)
	}
	return a.restore(&manifest, files.NewReader(&manifest))
}

// has reports whether the machine has all commands of a checkpoint. A machine gets its commands in
// the order of their indexes, so a machine with index 900 has all commands of a checkpoint that
// ends at index 700. If the checkpoint's manifest m names no index, the machine must have a command
// of an op after the checkpoint.
func (a *Applier) has(m *statefile.Manifest) (bool, error) {
	switch {
	case !a.machine.Durable():
		return false, nil
	case a.index == 0:
		return a.keepsFirstState(m)
	case a.origin.unchecked: // The node has not accepted these files, so ignore their index.
		return false, nil
	case m.Index == 0 && !m.Omitted:
		return opOf(a.index) > m.Op, nil
	}
	return a.index >= m.Index, nil
}

// restore replaces the machine's state by that of a state file. A machine on disk must then report
// the file's index. If it kept its old index, the applier would repeat or skip commands.
//
// A corrupt file is reported as such, whatever error it has caused in the user's Restore.
func (a *Applier) restore(m *statefile.Manifest, from *statefile.Reader) error {
	err := a.restoreFrom(from)
	if errors.Is(from.Err(), statefile.ErrCorrupt) {
		return from.Err()
	}
	if err = cmp.Or(err, from.Err()); err != nil {
		return err
	}
	a.index = m.Index
	switch err := a.readIndex(); {
	case err != nil:
		return err
	case m.Index == 0 && opOf(a.index) > m.Op:
		return fmt.Errorf("AppliedIndex is %d after Restore, but the snapshot was taken without an "+
			"index, so the node would skip commands: pass the database to Import as a Durable, or set "+
			"its index to 0 first", a.index)
	case m.Index != 0 && a.index != m.Index:
		return fmt.Errorf("AppliedIndex is %d after Restore, expected %d: the snapshot must include "+
			"the index", a.index, m.Index)
	}
	return a.acceptRestored(m)
}

// request is one command, with the identity of the client request that has carried it.
type request struct {
	Command
	// client is the session that has sent the command.
	client wire.ClientID
	// number is that client request's number in that session.
	number wire.RequestNumber
	// place is the command's position, from 0, in a client request that carries several
	// commands (combine.go).
	place int
	// commandCount is the number of commands in such a request, or 0 if the command came alone.
	commandCount int
}

// collector is the state machine behind the applier's client table. It only lists the commands that
// the table lets through.
type collector struct {
	statemachine.Plain
	// requests are those commands.
	requests []request
	// firstState is the body of the first operationFirstState that precedes all those commands, or
	// nil.
	firstState []byte
}

// Execute implements statemachine.Machine. It copies the commands, because the host keeps the
// prepare for repair.
func (c *collector) Execute(p *wire.Prepare) []byte {
	h := &p.Header
	switch h.Operation { //nolint:exhaustive // The others change the members.
	case operationApply:
		c.add(h, p.Body, 0, 0)
	case operationFirstState:
		if c.firstState == nil && len(c.requests) == 0 {
			c.firstState = p.Body
		}
	case operationApplyMany:
		rest, count := p.Body, countParts(p.Body)
		for place := range count {
			var command []byte
			command, rest = cutPart(rest)
			c.add(h, command, place, count)
		}
	}
	return nil
}

// add lists a command, and gives it the next index of its op.
//
// The index is the op, followed by indexBits bits that count the commands within it. The three
// commands of op 2 thus have 131072, 131073 and 131074. A run never ends within an op, so each node
// and each replay computes the same indexes.
func (c *collector) add(h *wire.PrepareHeader, command []byte, place, count int) {
	index := uint64(h.Op) << indexBits
	if n := len(c.requests); n > 0 {
		index = max(index, c.requests[n-1].Index+1)
	}
	c.requests = append(c.requests, request{
		Command: Command{
			Data: bytes.Clone(command), Op: uint64(h.Op), Index: index,
			Time: time.UnixMicro(int64(h.Timestamp)).UTC(),
		},
		client: h.Client, number: h.Request, place: place, commandCount: count,
	})
}

// Checksum implements statemachine.Machine.
func (*collector) Checksum() wire.Checksum { return wire.Checksum{} }

// AppendSnapshot implements statemachine.Machine. A collector has no state between two runs.
func (*collector) AppendSnapshot(dst []byte) []byte { return dst }

// Restore implements statemachine.Machine.
func (*collector) Restore([]byte) error { return nil }

// outcome is a callback that receives the result of a command. If the machine already had the
// command, applied is false and there is no result. The result is valid only during the call.
type outcome func(r *request, result []byte, applied bool)

// Replay applies all the given ops, which must follow [Applier.Last].
func (a *Applier) Replay(ops []*wire.Prepare) error {
	for len(ops) > 0 {
		taken, _, err := a.Run(ops, spacingMax, func(*request, []byte, bool) {})
		if err != nil {
			return err
		}
		ops = ops[taken:]
	}
	return nil
}

// Run applies a prefix of ops, at least one op, and returns its length in taken. The ops must
// follow [Applier.Last]. Run stops at an op after which a snapshot is due, and then sets due.
// spacing is the distance between two snapshots (schedule.go).
//
// A run has two phases. First all its ops pass through the client table, which yields the list of
// commands. The machine then gets the commands that it lacks, in batches. Indexes rise, so the
// commands that it already has are the first ones of the list.
func (a *Applier) Run(
	ops []*wire.Prepare, spacing uint64, done outcome,
) (taken int, due bool, err error) {
	size := 0
	for ; taken < len(ops) && !due; taken++ {
		p := ops[taken]
		if p.Header.Op >= 1<<(64-indexBits) { // The index would wrap, and its command be skipped.
			return 0, false, fmt.Errorf("op %d is beyond the last Index of a command: start a new "+
				"cluster with Import, from a machine whose index is 0", p.Header.Op)
		}
		size += len(p.Body)
		room := a.pace.limit() - len(a.collector.requests)
		if taken > 0 && (size > runBytesMax || commandsOf(p) > room) {
			break
		}
		a.table.Decide(p, func(*wire.Prepare, clienttable.Answer) {})
		due = a.advance(&p.Header, spacing)
	}
	commands := a.collector.requests
	defer func() { clear(commands); a.collector.requests = commands[:0] }()
	if body := a.collector.firstState; body != nil {
		a.collector.firstState = nil
		if err := a.executeFirstState(decodeProposal(body)); err != nil {
			return taken, due, err
		}
	}
	if len(commands) > 0 {
		if err := a.beginCommands(wire.Op(commands[0].Op)); err != nil {
			return taken, due, err
		}
	}
	had := 0
	for ; had < len(commands) && commands[had].Index <= a.index; had++ {
		done(&commands[had], nil, false)
	}
	err = a.apply(commands[had:], done)
	a.pace.completed(taken)
	return taken, due, err
}

// manifest returns the manifest of the present state, without the fields that describe a state
// file. It includes the index only if a reader needs it. A manifest without an index keeps the
// format that earlier releases read.
//
// A reader needs the index if the machine is on disk, or is ahead of the log. A machine in memory
// can be ahead after it was restored from a peer's snapshot. Its own snapshot must then say which
// commands it already has.
func (a *Applier) manifest() statefile.Manifest {
	m := statefile.Manifest{Header: a.header}
	if a.machine.Durable() || a.Ahead() {
		m.Index = a.index
	}
	return m
}

// identified reports whether a checkpoint can rely on the machine's files, in place of a copy of
// the state. The machine must be on disk, and must have an index or be unused. If it has restored a
// state without an index, the next boot could not distinguish that state from an empty machine.
func (a *Applier) identified() bool { return a.machine.Durable() && (a.index > 0 || a.unused) }

// sync makes the state of a machine on disk durable, and returns the manifest of a checkpoint that
// relies on it.
//
// The order matters. The checkpoint releases the log, so the commands up to the checkpoint must
// first be safe from a power loss.
func (a *Applier) sync() (statefile.Manifest, error) {
	m := a.manifest()
	m.Omitted = true
	return m, a.call(&methodSync, a.last.Op, a.machine.Sync)
}

// digest returns the machine's own digest. It is nil if the machine has none.
func (a *Applier) digest() (sum []byte, err error) {
	if a.machine.StateDigest != nil {
		err = a.call(&methodStateDigest, a.last.Op, func() error {
			sum = bytes.Clone(a.machine.StateDigest())
			return nil
		})
	}
	return sum, err
}

func (a *Applier) snapshot(w io.Writer) error {
	return a.call(&methodSnapshot, a.last.Op, func() error {
		return a.machine.Snapshot(watchedWriter{w, &a.watch})
	})
}

// capture returns a function that writes the present state. The caller must call it once. frozen
// reports that the machine's Freeze has captured the state, so that the applier may be used while
// the function runs.
func (a *Applier) capture() (write func(io.Writer) error, frozen bool, err error) {
	m, op := a.machine, a.last.Op
	if m.Freeze == nil {
		return a.snapshot, false, nil
	}
	var writeFrozen func(io.Writer) error
	err = a.call(&methodFreeze, op, func() error { writeFrozen = m.Freeze(); return nil })
	return func(w io.Writer) error {
		return guard(methodSnapshot.name, op, func() error { return writeFrozen(w) })
	}, true, err
}
