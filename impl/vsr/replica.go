package vsr

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/viewstamp/viewstamp/impl/wire"
)

// Replica is one replica of one group. It is not safe for concurrent use.
type Replica struct {
	config  Config
	quorums Quorums // of the voters of the view
	rng     jitter
	out     Output
	membership

	status Status
	// view is the view the replica is in, and logView is the last view in which it adopted a log. Both
	// are durable: see transition.go.
	//
	// Invariants: logView <= view; status normal => logView = view.
	view, logView wire.View
	log           log
	bodies        storedBodies
	missing       missing // why bodies are missing (bodies.go)
	// unstored has exactly the ops of the log whose bodies are not stored.
	unstored unstored
	// untrusted is set if the log may lack ops that this replica acknowledged (R15).
	untrusted bool
	// detached are the stored prepares that the boot found outside an untrusted log, by op (R14).
	detached []wire.PrepareHeader
	lost     lostDisk // the state after the loss of the disk (wiped.go)
	// checkpoint identifies the last op that the newest durable snapshot covers. The host may discard
	// the log up to it (R17). applied identifies the last executed op, commitMin.
	//
	// Invariants: checkpoint <= log base, commitMin; log base <= commitMax.
	checkpoint, applied wire.PrepareID
	appliedAt           uint64          // the timestamp of commitMin
	rebase              rebase          // a pending move of the base (checkpoint.go)
	below               []*wire.Prepare // fetched for the gap below the log's base (hole.go)
	transfer            transfer
	transfers           Transfers
	// commitMin is the last executed op, and commitMax the last op known to be committed.
	//
	// Invariant: commitMin <= commitMax.
	commitMin, commitMax wire.Op
	executing            bool           // the state machine is executing op commitMin+1
	handed               wire.PrepareID // that op's identity
	handedAt             uint64         // its timestamp
	executed             *Executed      // its result, held until status is normal
	declined             bool           // the host cannot execute it; see [Declined]

	// appending are prepares that are being stored at the head, in op order (normal.go).
	appending []appending
	// stash holds the prepares that arrived before their predecessor (stash.go).
	stash stash
	// highestDropped is the highest op of this view that the stash had no memory for, or 0.
	highestDropped wire.Op
	// filling are bodies that are being stored for ops whose headers are known (repair.go).
	filling []wire.PrepareID
	// pipeline is the primary's log above commitMax, in op order (normal.go).
	pipeline []inFlight
	// transition is a change of view or log that is not durable yet, or nil.
	transition *transition

	preVote   preVote
	seal      seal
	svcFrom   replicaSet           // the senders of StartViewChange for this view
	votes     []*wire.DoViewChange // of this view, by replica; nil if none
	vote      *wire.DoViewChange   // this replica's vote, once it has been sent
	merged    *merged              // the log that a new primary has chosen from the votes (R13)
	startView *wire.StartView      // the message that began this primary's view

	queue queue   // requests that wait for a place in the pipeline (queue.go)
	asked wire.Op // the last op of the window that repair has asked for (repair.go)
	// awaitedBelow counts the ops and bytes that may still arrive in answer to the last request for
	// prepares below the log's base (hole.go).
	awaitedBelow repairWindow
	// answeredBytes is the size of the bodies that have been stored since the last repair request.
	answeredBytes int
	rotation      peerRotation // the peer that repair asks next (repair_peer.go)
	reads         reads        // linearizable reads that wait at this primary (reads.go)
	timers        timers
	// viewChangeDoublings is how often the time for a view change has been doubled (slow.go).
	viewChangeDoublings int
	refused             [refusalCount]uint64
	// outcomes counts this replica's merges by outcome.
	outcomes outcomeCounts
}

// New returns a replica in the state that its storage holds.
//
// It fails if the configuration is invalid or the recovered state is inconsistent. Source: R1, R2,
// R16. Spec: Core!Restart.
func New(config Config, recovered Recovered) (*Replica, error) {
	config.Limits = config.Limits.withDefaults()
	config.Timers.ProbeAttempts = cmp.Or(config.Timers.ProbeAttempts, ProbeAttemptsMax)
	if err := config.validate(); err != nil {
		return nil, fmt.Errorf("configure replica: %w", err)
	}
	r := &Replica{
		config: config, rng: newJitter(config), status: StatusNormal,
		votes: make([]*wire.DoViewChange, config.ReplicaCount),
		seal:  seal{enabled: !config.DeferSeals},
	}
	if err := r.recover(recovered); err != nil {
		return nil, fmt.Errorf("recover replica %d: %w", config.Replica, err)
	}
	r.beginInEpoch()
	r.timers.rearm(r)
	r.checkInvariants()
	return r, nil
}

// Step applies one input and returns the effects that the host must carry out.
//
// Equal states and inputs give equal states and outputs. The returned slices are valid until
// the next call.
func (r *Replica) Step(in Input) Output {
	r.out.reset()
	r.dispatch(in)
	r.advance()
	return r.out
}

func (r *Replica) dispatch(in Input) { //nolint:funlen // One switch must list every input.
	switch in := in.(type) {
	case Tick:
		r.onTick()
		r.prepareGathered() // in case the backups are slow, or the host never asks
	case Receive:
		r.onReceive(in.Message)
	case PrepareStored:
		r.onPrepareStored(in.ID)
	case FillRefused:
		r.onFillRefused(in.ID)
	case AppendsDropped:
		r.onAppendsDropped()
	case PrepareLost:
		r.onPrepareLost(in.ID)
	case StateStored:
		r.onStateStored(in.LogView)
	case SuperblockStored:
		r.onSuperblockStored(in.Superblock)
	case PreparesRead:
		r.onPreparesRead(in)
	case Executed:
		r.onExecuted(in)
	case NotExecuted:
		r.onNotExecuted(in.ID)
	case Declined:
		r.onDeclined(in.ID)
	case Expire:
		r.onExpire(in)
	case ReadRequest:
		r.onReadRequest(in)
	case Recall:
		r.onRecall(in)
	case LeaveView:
		r.startViewChange()
	case EnablePreVote:
		r.preVote.enabled = true
	case EnableSeals:
		r.enableSeals()
	case SuspectPrimary:
		r.onSuspectPrimary()
	case Arriving:
		r.onArriving(in)
	case Announce:
		r.announce()
	case PrepareGathered:
		r.prepareGathered()
	case RepeatState:
		r.rebase.repeat = true
	case Checkpointed:
		r.onCheckpointed(in.ID)
	case ChunkRead:
		r.onChunkRead(in)
	case ChunkStored:
		r.onChunkStored(in)
	case CheckpointInstalled:
		r.onCheckpointInstalled(in)
	case CheckpointRefused:
		r.onCheckpointRefused(in.ID)
	}
}

// advance ends a step. It does the work that any input may have made possible.
func (r *Replica) advance() {
	r.advanceTransfer()
	r.advanceRebase()
	r.advanceEpoch()
	r.advanceTransition()
	r.answerReads()
	if !r.keepsGathering() {
		r.prepareQueued()
	}
	r.checkInvariants()
}

// onReceive checks the sender (R20) and passes the message to its handler. crossesEpochs first
// applies the rules for a change of voters (epoch.go). While a change of view or log is being
// stored, onReceive refuses every message that could change the state; the senders retransmit.
func (r *Replica) onReceive(m wire.Message) {
	if reason := r.checkSender(m); reason != 0 {
		r.refuse(reason, m)
		return
	}
	if r.serve(m) {
		return
	}
	if r.transition != nil {
		r.refuse(RefuseInTransition, m)
		if request, ok := m.(*wire.Request); ok {
			r.deny(request, wire.ReplyNotPrimary) // a client need not wait for a timeout
		}
		return
	}
	if !r.crossesEpochs(m) {
		r.handle(m)
	}
}

// handle passes a message that may change the state to its handler.
func (r *Replica) handle(m wire.Message) {
	switch m := m.(type) {
	case *wire.Request:
		r.onRequest(m)
	case *wire.Prepare:
		r.onPrepare(m)
	case *wire.PrepareOK:
		r.onPrepareOK(m)
	case *wire.Commit:
		r.onCommit(m)
	case *wire.StartViewChange:
		r.onStartViewChange(m)
	case *wire.DoViewChange:
		r.onDoViewChange(m)
	case *wire.StartView:
		r.onStartView(m)
	case *wire.RequestStartView:
		r.onRequestStartView(m)
	case *wire.RepairPrepare:
		r.onRepairPrepare(m)
	case *wire.CheckpointChunk:
		r.onCheckpointChunk(m)
	case *wire.ConfirmView:
		r.onConfirmView(m)
	case *wire.ConfirmViewOK:
		r.onConfirmViewOK(m)
	case *wire.PreVote:
		r.onPreVote(m)
	case *wire.Reply, *wire.RequestPrepares, *wire.RequestCheckpoint, *wire.Heartbeat, *wire.Relay:
		r.refuse(RefuseCommand, m)
	}
}

// serve answers a peer's request for prepares or for a checkpoint, and reports whether m was one.
// Such a request only reads the disk, so a replica answers it in any status.
func (r *Replica) serve(m wire.Message) bool {
	switch m := m.(type) { //nolint:gochecksumtype // all others may change the state
	case *wire.RequestPrepares:
		r.onRequestPrepares(m)
	case *wire.RequestCheckpoint:
		r.onRequestCheckpoint(m)
	default:
		return false
	}
	return true
}

// checkSender returns why a message is not for this replica or not from a peer, or 0.
func (r *Replica) checkSender(m wire.Message) Refusal {
	if m.ClusterID() != r.config.Cluster {
		return RefuseCluster
	}
	if m.GroupID() != r.config.Group {
		return RefuseGroup
	}
	if _, ok := m.(*wire.Request); ok {
		return 0
	}
	if !r.nodes.Has(m.From()) || m.From() == r.config.Replica {
		return RefuseSender
	}
	return 0
}

// Clone returns an independent copy: the same inputs give both the same outputs.
func (r *Replica) Clone() *Replica {
	c := *r
	c.out = Output{}
	c.log = r.log.clone()
	c.bodies = r.bodies.clone()
	c.unstored = slices.Clone(r.unstored)
	c.below = slices.Clone(r.below)
	c.appending = slices.Clone(r.appending)
	c.missing = r.missing.clone()
	c.filling = slices.Clone(r.filling)
	c.pipeline = slices.Clone(r.pipeline)
	c.queue.requests = slices.Clone(r.queue.requests)
	c.reads = r.reads.clone()
	c.votes = slices.Clone(r.votes)
	if r.transition != nil {
		t := *r.transition
		c.transition = &t
	}
	if r.merged != nil {
		m := *r.merged // repair extends its log
		// The two copies must not both extend their logs into the same spare memory.
		m.log.spare = nil
		m.unstored = slices.Clone(m.unstored)
		c.merged = &m
	}
	return &c
}

// Refused returns how often inputs were refused for a reason since the boot.
func (r *Replica) Refused(reason Refusal) uint64 { return r.refused[reason] }

func (r *Replica) isPrimary() bool {
	return r.status == StatusNormal && r.primaryOf(r.view) == r.config.Replica
}

func (r *Replica) isBackup() bool {
	return r.status == StatusNormal && r.primaryOf(r.view) != r.config.Replica
}

func (r *Replica) send(to wire.ReplicaID, m wire.Message) {
	if r.nodes.Has(to) {
		r.out.Messages = append(r.out.Messages, Envelope{To: to, Message: m})
	}
}

// broadcast queues a message to every other replica, learners included.
func (r *Replica) broadcast(m wire.Message) {
	for to := range r.nodes.All {
		if to != r.config.Replica {
			r.send(to, m)
		}
	}
}

// checkInvariants panics if the state contradicts itself; the list is in doc.go.
func (r *Replica) checkInvariants() {
	if r.logView > r.view {
		r.violated("log_view <= view", "log_view=%d view=%d", r.logView, r.view)
	}
	if r.status == StatusNormal && r.logView != r.view {
		r.violated("normal => log_view = view", "log_view=%d view=%d", r.logView, r.view)
	}
	base, checkpoint := r.log.base.Op, r.checkpoint.Op
	if checkpoint > base || checkpoint > r.commitMin || base > r.commitMax {
		r.violated("checkpoint <= log base, commit_min; log base <= commit_max",
			"checkpoint=%d base=%d commit_min=%d commit_max=%d", checkpoint, base, r.commitMin,
			r.commitMax)
	}
	if r.commitMin > r.commitMax || r.commitMin > r.log.head() {
		r.violated("commit_min <= commit_max, head", "commit_min=%d commit_max=%d head=%d",
			r.commitMin, r.commitMax, r.log.head())
	}
	leads := r.isPrimary()
	if !leads && len(r.pipeline) > 0 {
		r.violated("only a primary has a pipeline", "pipeline=%d", len(r.pipeline))
	}
	if !leads && len(r.queue.requests) > 0 {
		r.violated("only a primary has a queue", "queue=%d", len(r.queue.requests))
	}
	if leads && wire.Op(len(r.pipeline))+r.commitMax != r.log.head() && !r.mutantHasSecondDriver() {
		r.violated("the pipeline is the log above commit_max", "pipeline=%d commit_max=%d head=%d",
			len(r.pipeline), r.commitMax, r.log.head())
	}
	for i := range r.pipeline {
		id := r.pipeline[i].id
		backed := r.bodies.has(id) || r.missing.isFaulty(id) || r.mutantStartsWithoutBodies()
		if !r.log.contains(id) || !backed {
			r.violated("the pipeline is backed by the log and the stored bodies", "id=%v", id)
		}
	}
}

func (r *Replica) violated(invariant, format string, args ...any) {
	panic(fmt.Sprintf("vsr: replica %d violates %q: %s; status=%s view=%d log_view=%d head=%d "+
		"commit=%d/%d", r.config.Replica, invariant, fmt.Sprintf(format, args...), r.status,
		r.view, r.logView, r.log.head(), r.commitMin, r.commitMax))
}
