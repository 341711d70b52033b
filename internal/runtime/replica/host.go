package replica

import (
	"cmp"
	"fmt"
	"log/slog"
	"slices"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/members"
	"github.com/viewstamp/viewstamp/internal/runtime/clienttable"
	"github.com/viewstamp/viewstamp/internal/runtime/coreconfig"
	"github.com/viewstamp/viewstamp/internal/runtime/statemachine"
	"github.com/viewstamp/viewstamp/internal/storage/advice"
)

// The protocol core (package vsr) does no I/O: each step only returns the work to be done. The Host
// does that work. It feeds the core ticks, messages and completions, passes writes to the shared
// Storage, sends messages, and executes committed ops. It also drops input for which it has no
// space.

// executesMax bounds the ops that one call of a host executes, so that a replica which is catching
// up does not stall the other groups of its shard. An op counts once more for each executeBytes of
// its body.
const executesMax, executeBytes = 64, 64 << 10

// Host is one replica of one group: the core with its storage, state machine and network. Use it
// from one goroutine at a time. The package comment explains how to drive it.
type Host struct {
	config   Config
	core     *vsr.Replica
	storage  *Storage
	group    *group
	sessions *statemachine.Sessions
	clock    Clock
	network  Network

	// inputs are the results of the host's own work that wait for the core, oldest first.
	inputs []vsr.Input
	// executes are ops that the core wants executed, oldest first.
	executes []wire.PrepareID
	// replaying is set if the last call stopped at executesMax with ops left to execute. Only Work and
	// Tick then continue with those ops. If the host executed more of them for each received message,
	// a full inbox would delay the next tick by thousands of ops.
	replaying   bool
	bodies      bodies
	walReads    walReads
	stashed     int64 // This host's part of Storage.stashedBytes.
	early       early
	checkpoints checkpoints
	files       files
	stream      stream
	repair      repair
	incoming    *incoming
	pins        []*pin
	holders     holders
	// lostWrites is set if a boot has found that synced writes are missing from the WAL. It stays
	// set until a peer has repaired this group's log (lost_writes.go).
	lostWrites bool
	// readFailed reports that a stored op could not be read in this boot.
	readFailed bool
	// served has the tick at which each large prepare was last sent to a peer for repair, so that it
	// is not sent again too soon.
	served map[served]int
	ticks  int
	// preflight has the requests that this primary has accepted and not executed yet. view is the view
	// in which it accepted them.
	preflight clienttable.Preflight
	view      wire.View
	readers   readers
	// answers holds the answers of the last executed op.
	answers []clienttable.Answer
	// results and encoded are reused buffers for the answers of a request batch.
	results []vsr.RequestResult
	encoded []byte

	progress   progress
	outage     outage
	noRoom     noRoom
	divergence divergence
	retention  retention
	unsynced   unsynced
	// executedMembers is the member list as of the last executed op. It is part of the replicated
	// state, like the client table.
	executedMembers *members.List

	// phase says whether the host takes part in its group.
	phase phase
	// pendingStart is the unfinished work of a boot (start.go).
	pendingStart pendingStart
	// recalls counts the restarts of the core within this boot (hold.go).
	recalls uint64
	// wake is set while the host sleeps and gets no ticks. The host calls it to get ticks again
	// (idle.go).
	wake func()

	discarded int
	counters  Counters
}

// Counters count what a host did since its boot.
type Counters struct {
	// Executed counts ops, and Requests the requests in them. Replies counts the replies sent, and
	// Refused the refused requests by reason.
	Executed, Requests, Replies uint64
	Refused                     [refusalCount]uint64
	// Dropped counts the messages dropped for lack of space, or because no replica sends their kind.
	Dropped uint64
	// Unreadable counts failed reads of the WAL, of snapshots and of the state machine's files.
	Unreadable uint64
	// Checkpoints counts the checkpoints taken here. Installed counts those installed from other
	// replicas, and Refetched those that were fetched and could not be installed.
	Checkpoints, Installed, Refetched uint64
	// Repeated counts the state records that were rewritten so that the WAL could release a file.
	Repeated uint64
	// FetchedBytes counts the bytes of checkpoints that have arrived by state transfer.
	FetchedBytes uint64
	// LoggedBytes is the size of the prepares that were given to the WAL.
	LoggedBytes uint64
}

// NewHost boots a replica from its group's data in the storage. The state machine must have
// executed nothing.
//
// If a crash has interrupted a checkpoint, the boot finishes it. On a full disk the host is
// returned anyway. It then takes no part in its group, and passes no event to Config.OnEvent, until
// there is space.
//
// Errors, each in one line: an invalid configuration; stored data that contradicts the
// configuration or itself; a state machine that refuses the snapshot; disk errors. The process
// cannot host the group then. The storage stays usable, but the boot may have written to it.
func NewHost(
	config Config, storage *Storage, machine statemachine.Machine, clock Clock, network Network,
) (_ *Host, err error) {
	defer func() { err = advice.OnDiskError(err) }()
	config.Timers = cmp.Or(config.Timers, vsr.DefaultTimers())
	config.Sessions = cmp.Or(config.Sessions, DefaultSessions())
	config.Policy = cmp.Or(config.Policy, vsr.PolicyPersisted)
	config.CheckpointOps = cmp.Or(config.CheckpointOps, DefaultCheckpointOps)
	config.ChunkBytes = cmp.Or(config.ChunkBytes, vsr.ChunkBytes)
	config.Log = cmp.Or(config.Log, slog.New(slog.DiscardHandler))
	if err := config.Sessions.Validate(); err != nil {
		return nil, fmt.Errorf("host group %d: %w", config.Group, err)
	}
	group, boot, err := storage.boot(config.GroupConfig)
	if err != nil {
		return nil, fmt.Errorf("host group %d: %w", config.Group, err)
	}
	h := &Host{
		config: config, storage: storage, group: group, clock: clock, network: network,
		sessions: statemachine.NewSessions(machine, config.Sessions), discarded: boot.Discarded,
		served: map[served]int{}, bodies: bodies{storage: storage},
		lostWrites: storage.unrepaired.has(config.Group),
	}
	if err := h.restore(&boot); err != nil {
		storage.forget(config.Group)
		return nil, fmt.Errorf("host group %d: %w", config.Group, err)
	}
	h.core, err = vsr.New(coreconfig.Server(vsr.Config{
		Cluster: storage.options.Cluster, Group: config.Group, Replica: config.Replica,
		ReplicaCount: config.ReplicaCount, Policy: config.Policy, Timers: config.Timers,
		Incarnation: storage.options.Incarnation, Seed: config.Seed, Suffix: config.Suffix,
		RecordEvents: config.OnEvent != nil, Defects: config.Core,
		Limits: withDefaults(config.Limits, storage),
		Gather: config.Gather, RecordChoices: config.RecordChoices && config.OnEvent != nil,
		Members: config.Members, Born: config.Born,
	}), boot.Recovered)
	if err != nil {
		storage.forget(config.Group)
		if config.peers() == 0 { // The core's error advises a restore, so add a warning.
			err = fmt.Errorf("%w; %s", err, advice.KeepDirectory)
		}
		return nil, fmt.Errorf("host group %d: %w", config.Group, err)
	}
	// A new, empty replica cannot know yet whether its peers have filled the log without it.
	h.progress.unconfirmed = config.Confirm && boot.Recovered.Formatted && !config.solo(0)
	if err := h.start(&boot); err != nil {
		storage.forget(config.Group)
		return nil, fmt.Errorf("host group %d: %w", config.Group, err)
	}
	if slices.Contains(storage.SetAside(), asideName(config.Group, suffixHalted)) {
		h.halt()
	} else if slices.Contains(storage.SetAside(), asideName(config.Group, suffixDiffers)) {
		h.haltAsDiffering()
	}
	return h, nil
}

// Tick advances the host and its core by one tick.
func (h *Host) Tick() {
	if h.phase.is(waiting) {
		h.tickStart()
		return
	}
	if h.Held() {
		h.tickHold()
		return
	}
	h.replaying = false
	if h.stashed > 0 {
		h.trimStash(h.storage.options.PrepareBytes / 2)
	}
	h.tickCheckpoints()
	h.tickLostWrites()
	if h.phase.is(halted) {
		return
	}
	h.dropHeld()
	h.step(vsr.Tick{})
	h.watchOutage()
	h.watchRoom()
	if h.progress.unconfirmed {
		h.askForConfirmation()
	}
}

// Receive handles a message from another replica. wire.Decode must have verified the frame, and the
// transport its sender (R20). The host keeps the message.
func (h *Host) Receive(m wire.Message) {
	if h.phase != serving || h.keepsEarly(m) {
		return
	}
	if h.dropsForSpace(m) || h.storage.outrunBy(m) {
		h.counters.Dropped++ // its sender sends it again (R10)
		return
	}
	switch m := m.(type) { //nolint:gochecksumtype // The core checks all others.
	case *wire.RequestCheckpoint, *wire.CheckpointChunk:
		if h.intercepts(m) {
			return
		}
	case *wire.Request, *wire.Reply:
		h.counters.Dropped++ // no replica sends these
		return
	case *wire.Prepare:
		if h.full() || h.crowdsOut(m.Header.Op) {
			h.counters.Dropped++ // its sender sends it again (R10)
			return
		}
	case *wire.RepairPrepare: // Dropped less readily, because a checkpoint may need this op.
		now, op := h.core.Standing(), m.Prepare.Header.Op
		h.logRepair(op)
		extends := now.Status == vsr.StatusNormal && op > now.Head // Otherwise the WAL may refuse it.
		if extends && (h.storage.Full() || h.crowdsOut(op)) {
			h.counters.Dropped++ // its sender sends it again (R10)
			return
		}
	}
	if h.receive(m); m.Command() == wire.CommandPrepare {
		h.trimStash(h.storage.options.PrepareBytes / 2)
	}
	if h.progress.unconfirmed {
		h.confirm(m)
	}
}

// Complete handles a completion that the storage has returned for this group.
func (h *Host) Complete(done Completion) {
	h.wakeIfAsleep()
	switch {
	case done.checkpoint != nil && done.checkpoint.job.ofBoot:
		h.resumeStart()
	case done.checkpoint != nil:
		h.onCheckpoint(done.checkpoint)
	case done.data != nil:
		h.onData(done.data)
	case done.read != nil:
		done.read.done(done.read.results)
		h.run()
	case done.synced != nil:
		(*done.synced)()
	case done.input != nil:
		if done.unstorable > 0 {
			h.lacksRoom(done.unstorable)
		}
		h.step(done.input)
		h.receiveEarly()
	}
}

// LeaveView makes the replica start a view change now.
func (h *Host) LeaveView() { h.step(vsr.LeaveView{}) }

// EnablePreVote makes the replica ask its peers before it starts a view change; see
// [vsr.EnablePreVote].
func (h *Host) EnablePreVote() { h.step(vsr.EnablePreVote{}) }

// EnableSeals makes the replica vote in a view only once a quorum has been in that view at the same
// time; see [vsr.EnableSeals].
func (h *Host) EnableSeals() { h.step(vsr.EnableSeals{}) }

// SuspectPrimary makes the replica seek a view change, as after a timeout; see
// [vsr.SuspectPrimary].
func (h *Host) SuspectPrimary() { h.step(vsr.SuspectPrimary{}) }

// Arriving tells the core that a large message from a peer is still arriving, so that the core
// waits for it; see [vsr.Arriving].
func (h *Host) Arriving(from wire.ReplicaID, message wire.Preview) {
	h.step(vsr.Arriving{From: from, Message: message})
}

// Announce makes a primary send its commit number to the backups now.
func (h *Host) Announce() { h.step(vsr.Announce{}) }

// Unprepared returns how many accepted requests are not in the log yet; see
// [vsr.Replica.Unprepared].
func (h *Host) Unprepared() int { return h.core.Unprepared() }

// Busy reports whether ops wait to be executed, or requests that were gathered into a batch wait to
// be prepared. The caller must then call [Host.Work].
func (h *Host) Busy() bool { return h.canExecute() || h.core.Gathered() }

// Work prepares the gathered requests, and continues to execute ops. Request batches are larger if
// the caller first delivers all events that are waiting.
func (h *Host) Work() {
	h.replaying = false
	if h.core.Gathered() {
		h.apply(vsr.PrepareGathered{})
	}
	h.run()
}

func (h *Host) canExecute() bool {
	return len(h.executes) > 0 && !h.throttled() && !h.walReads.awaited
}

// Group returns the host's group.
func (h *Host) Group() wire.GroupID { return h.config.Group }

// Doubts reports whether the log may lack acknowledged ops. It is also true if the log has a
// corrupt op, or lacks the body of an op that this replica may have acknowledged.
func (h *Host) Doubts() bool { return h.core.Doubts() }

// Wiped reports whether the replica has lost its disk, and holds no current log yet.
func (h *Host) Wiped() bool { return h.core.Wiped() }

// Stop returns the reason why the core is not executing further ops.
func (h *Host) Stop() vsr.StopReason {
	if h.Held() {
		return vsr.StopNotNormal
	}
	return h.core.Stop()
}

// Lacks returns an op whose body this primary-elect needs to start its view, or 0; see
// [vsr.Replica.Lacks].
func (h *Host) Lacks() wire.Op { return h.core.Lacks() }

// State returns the part of the replica's state that a trace records.
func (h *Host) State() vsr.State { return h.core.State() }

// Refused returns how often the core refused an input for a reason.
func (h *Host) Refused(reason vsr.Refusal) uint64 { return h.core.Refused(reason) }

// Merged returns how many of this replica's merges have had the given outcome (R12).
func (h *Host) Merged(outcome vsr.Outcome) uint64 { return h.core.Merged(outcome) }

// Counters returns what the host has counted.
func (h *Host) Counters() Counters { return h.counters }

// Discarded returns how many of the group's records the boot found outside its log.
func (h *Host) Discarded() int { return h.discarded }

// Sessions returns the state machine with its client table. The caller must only read them.
func (h *Host) Sessions() *statemachine.Sessions { return h.sessions }

// Query answers a query from this replica's state at [vsr.Standing].CommitMin, which may be stale
// (R19). The answer is nil if the state machine supports no queries.
//
// Errors: a file with part of the state cannot be read. Another replica may be able to answer.
func (h *Host) Query(code uint32, body []byte) ([]byte, error) {
	answer := h.sessions.Query(code, body)
	if err := h.sessions.Unreadable(); err != nil {
		h.counters.Unreadable++
		h.CheckRead(err)
		return nil, fmt.Errorf("query group %d: %w", h.config.Group, err)
	}
	return answer, nil
}

// step gives the core an input, after any inputs that are already queued, and does all the
// resulting work.
func (h *Host) step(in vsr.Input) {
	if len(h.inputs) == 0 {
		h.apply(in)
	} else {
		h.inputs = append(h.inputs, in)
	}
	h.run()
}

// receive is step for a message. It avoids an allocation unless the input has to wait.
func (h *Host) receive(m wire.Message) {
	if len(h.inputs) > 0 {
		h.step(vsr.Receive{Message: m})
		return
	}
	h.apply(vsr.Receive{Message: m})
	h.run()
}

// run feeds waiting inputs to the core and executes ops, until none is left or executesMax is
// reached.
func (h *Host) run() {
	for executed := 0; ; {
		switch {
		case len(h.inputs) > 0:
			in := h.inputs[0]
			h.inputs = slices.Delete(h.inputs, 0, 1)
			h.apply(in)
		case h.canExecute() && executed < executesMax && !h.replaying:
			executed += 1 + h.execute()/executeBytes
		default:
			h.replaying = h.canExecute()
			return
		}
	}
}

// apply steps the core once, and carries out its output. In two cases the core does not get the
// input now. The boot may be unfinished (start.go). Or the input reports a checkpoint,
// and a lagging peer still needs the log that the core would release (retain.go).
func (h *Host) apply(in vsr.Input) {
	h.wakeIfAsleep()
	if h.phase.is(booting) {
		h.holdBack(in)
		return
	}
	if h.delaysCheckpoint(in) {
		return
	}
	out := h.core.Step(in)
	h.checkDivergence(in)
	if _, stored := in.(vsr.PrepareStored); stored && !h.group.durable() {
		h.unsynced.stored = true
	}
	if stored, changed := in.(vsr.SuperblockStored); changed {
		if sb := stored.Superblock; sb.LogView == sb.View {
			h.unsynced.stored = false // The sync of the new log's state record covered all prepares.
		}
		h.adopted()
		h.askForViewStart()
	}
	h.carryOut(&out)
	clear(out.Messages) // The core reuses both lists, which would keep large bodies in memory.
	clear(out.StorePrepares)
}

// carryOut performs the I/O and executions requested by a core's output. The parts do not depend on
// each other.
func (h *Host) carryOut(out *vsr.Output) {
	h.report(out.Events) // First, so that a trace has each event before its messages are sent.
	if len(out.StorePrepares) > 0 {
		h.prepared(out.StorePrepares)
		h.storage.storePrepares(h.group, h.syncsPrepares(), h.checkpoints.applied.Op, out.StorePrepares)
	}
	if out.StoreState != nil && h.checkAdoption() {
		h.storeState(out.StoreState)
	}
	if out.StoreSuperblock != nil {
		h.storage.storeSuperblock(h.group, *out.StoreSuperblock, h.core.Standing().CommitMax)
	}
	for _, e := range out.Messages {
		h.sendFromCore(e)
	}
	for _, read := range out.Reads {
		h.read(read)
	}
	h.carryOutTransfer(out)
	if out.Release > 0 {
		h.storage.release(h.group, out.Release)
	}
	h.executes = append(h.executes, out.Executes...)
	h.answerReads(out)
	for _, reply := range out.Replies {
		h.onReply(reply)
	}
}

func (h *Host) report(events []vsr.Event) {
	if h.config.OnEvent == nil {
		return
	}
	for _, e := range events {
		h.config.OnEvent(e)
	}
}
