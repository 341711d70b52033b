package vsr

import (
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/members"
)

// The events of event.go omit some facts, such as which acknowledgements a commit counted, or which
// writes were in flight at a crash. With Config.RecordChoices the core records every choice that
// spec/Core.tla leaves open, so that one state of the specification follows from each event. Each
// function here copies the message or the state that the core really uses.

// The events that exist only with Config.RecordChoices. Package traces documents them.
const (
	eventCreate           Action = "Create"
	eventBeginAppend      Action = "BeginAppend"
	eventDropAppends      Action = "DropAppends"
	eventAcknowledge      Action = "Acknowledge"
	eventBeginExecute     Action = "BeginExecute"
	eventBeginFill        Action = "BeginFill"
	eventRefuseFill       Action = "RefuseFill"
	eventLoseBody         Action = "LoseBody"
	eventReceiveRead      Action = "ReceiveRead"
	eventBeginRound       Action = "BeginRound"
	eventConfirmView      Action = "ConfirmView"
	eventReceiveProbe     Action = "ReceiveProbe"
	eventBeginViewChange  Action = "BeginViewChange"
	eventStoreView        Action = "StoreView"
	eventBeginSeal        Action = "BeginSeal"
	eventConfirmSeal      Action = "ConfirmSeal"
	eventSeal             Action = "Seal"
	eventAbstain          Action = "Abstain"
	eventBeginAdoptMerged Action = "BeginAdoptMerged"
	eventAdoptMerged      Action = "AdoptMerged"
	eventBeginLead        Action = "BeginLead"
	eventBeginAdopt       Action = "BeginAdopt"
	eventBeginEpoch       Action = "BeginEpoch"
	eventEnterEpoch       Action = "EnterEpoch"
	eventBeginInstall     Action = "BeginInstall"
)

// NeedsChoices reports whether a core emits such events only with [Config].RecordChoices.
func (a Action) NeedsChoices() bool {
	switch a { //nolint:exhaustive // The exported actions are always emitted.
	case eventCreate, eventBeginAppend, eventDropAppends, eventAcknowledge, eventBeginExecute,
		eventBeginFill, eventRefuseFill, eventLoseBody, eventReceiveRead, eventBeginRound,
		eventConfirmView, eventReceiveProbe, eventBeginViewChange, eventStoreView,
		eventBeginSeal, eventConfirmSeal, eventSeal, eventAbstain, eventBeginAdoptMerged,
		eventAdoptMerged, eventBeginLead, eventBeginAdopt, eventBeginEpoch, eventEnterEpoch,
		eventBeginInstall:
		return true
	}
	return false
}

// Choices is the part of an [Event] that only [Config].RecordChoices fills. Fields that do not
// apply to the event are zero.
type Choices struct {
	// Base is the op below the first header of the log, after the event.
	Base wire.Op
	// Checkpoint is the last op that the replica's checkpoint covers, after the event.
	Checkpoint wire.Op
	// Wiped is set if, after the event, the replica has lost its disk and has not rejoined (R16).
	Wiped bool
	// Policy is the group's durability policy. Only the event of a boot has it.
	Policy Policy
	// Born is [Config].Born, the view in which the group began. Only the event of a boot has it.
	Born wire.View
	// Snapshot identifies the prepare at the checkpoint. Only the event of a boot has it.
	Snapshot wire.Checksum
	// Parent identifies the predecessor of the prepare that a primary has just created.
	Parent wire.Checksum
	// Change is set if a new prepare changes the voters. It is the view to which the new voters move
	// (R30).
	Change wire.View
	// Voters are the voters of Event.View. They are set if that view may have other voters than the
	// replica's present view.
	Voters members.Nodes
	// Head identifies the last prepare of a vote's log, of a merged log, or of a log that is being
	// adopted.
	Head wire.Checksum
	// LogBase is the op below the first header of a vote or a merged log.
	LogBase wire.Op
	// LogView is the log view of a vote.
	LogView wire.View
	// Commit is the commit number of a vote.
	Commit wire.Op
	// Untrusted is set if a vote says that its log may lack ops which the voter acknowledged.
	Untrusted bool
	// Quorum are the replicas whose acknowledgements a commit counts.
	Quorum []int
	// Blank are the replicas whose votes in a merge carry no log, as after the loss of a disk.
	Blank []int
	// Open lists the ops that a merge leaves undecided.
	Open []wire.Op
	// Abstention is set in a merge if the cluster's feature level lets a wiped replica abstain, that
	// is, send a blank vote.
	Abstention bool
	// Round numbers the request for confirmations that the replica sends or answers. Such a request
	// asks the others whether they are in the same view. It serves linearizable reads (reads.go), or
	// precedes the votes of a view change (seal.go).
	Round uint64
	// Linearizable is set if the read that is answered is not a local one.
	Linearizable bool
	// Stored are the readable bodies. A boot lists all of them, and a vote lists the bodies above its
	// commit number.
	Stored []wire.Checksum
	// Faulty are the corrupt bodies of a boot or a vote.
	Faulty []wire.Checksum
	// Doubtful are the other missing bodies of a boot that may have been acknowledged.
	Doubtful []wire.Checksum
	// Nacked are the ops that a vote nacks: the voter has never acknowledged them.
	Nacked []wire.Checksum
	// Detached are the prepares of a boot or a vote that are intact, but that a damaged log no longer
	// connects to (R14).
	Detached []wire.Checksum
}

// addChoices completes an event with the choices that can be read from the replica's state.
func (r *Replica) addChoices(e *Event) {
	if e.Choices == nil {
		e.Choices = new(Choices)
	}
	c := e.Choices
	c.Base, c.Checkpoint, c.Wiped = r.log.base.Op, r.checkpoint.Op, r.lost.wiped
	switch e.Action { //nolint:exhaustive // The state shows no choice of the others.
	case eventCreate, ActionRestart:
		r.describeBoot(c)
	case ActionSendDoViewChange:
		describeVote(c, r.vote)
	case ActionClientRequest:
		h := &r.appending[len(r.appending)-1].prepare.Header
		c.Parent = h.Parent
		if v, is := r.changeIn(h); is {
			c.Change = v
		}
	}
}

func (r *Replica) describeBoot(c *Choices) {
	c.Policy, c.Born, c.Snapshot = r.config.Policy, r.config.Born, r.checkpoint.Checksum
	for _, id := range r.bodies.all() {
		c.Stored = append(c.Stored, id.Checksum)
	}
	for _, id := range r.missing.faulty {
		c.Faulty = append(c.Faulty, id.Checksum)
	}
	for _, id := range r.missing.maybeAcked {
		c.Doubtful = append(c.Doubtful, id.Checksum)
	}
	c.Detached = checksumsOf(r.detached)
}

func describeVote(c *Choices, vote *wire.DoViewChange) {
	c.Head, c.LogBase, c.LogView = logOfVote(vote).headChecksum(), vote.Base.Op, vote.LogView
	c.Commit, c.Untrusted, c.Detached = vote.Commit, vote.Untrusted, checksumsOf(vote.Detached)
	for i := range vote.Headers {
		h := &vote.Headers[i]
		if h.Op <= vote.Commit {
			continue // A merge decides only the ops above the commit number.
		}
		if vote.Present.Get(i) {
			c.Stored = append(c.Stored, h.Checksum)
		}
		if vote.Faulty.Get(i) {
			c.Faulty = append(c.Faulty, h.Checksum)
		}
		if vote.Nack.Get(i) {
			c.Nacked = append(c.Nacked, h.Checksum)
		}
	}
}

func checksumsOf(headers []wire.PrepareHeader) (checksums []wire.Checksum) {
	for i := range headers {
		checksums = append(checksums, headers[i].Checksum)
	}
	return checksums
}

func (r *Replica) commitChoices(oks replicaSet) *Choices {
	if !r.config.RecordChoices {
		return nil
	}
	return &Choices{Quorum: oks.members()}
}

func (r *Replica) mergeChoices(votes []*wire.DoViewChange) *Choices {
	if !r.config.RecordChoices {
		return nil
	}
	var blank replicaSet
	for _, vote := range votes {
		if isBlank(vote) {
			blank.add(uint8(vote.Replica))
		}
	}
	return &Choices{
		Head: r.merged.log.headChecksum(), LogBase: r.merged.log.base.Op, Blank: blank.members(),
		Open: r.merged.open, Abstention: r.preVote.enabled,
	}
}

func (r *Replica) readChoices(level ReadLevel) *Choices {
	if !r.config.RecordChoices {
		return nil
	}
	return &Choices{Linearizable: level == ReadLinearizable}
}

// record emits an event of Config.RecordChoices. id is the prepare that the event is about, or
// zero.
func (r *Replica) record(action Action, id wire.PrepareID) {
	if r.config.RecordChoices {
		r.emit(Event{Action: action, Op: id.Op, Checksum: id.Checksum, View: r.view})
	}
}

// recordTransition records that the replica begins to store a change of view or log, r.transition.
// commit is the commit number that comes with the transition's log.
func (r *Replica) recordTransition(action Action, commit wire.Op) {
	if t := r.transition; r.config.RecordChoices {
		r.emit(Event{
			Action: action, View: t.view, Op: t.log.head(), Commit: commit,
			Choices: &Choices{Head: t.log.headChecksum(), Voters: r.votersOf(t.view)},
		})
	}
}

func (r *Replica) recordAbstention(m *wire.StartViewChange) {
	if r.config.RecordChoices {
		r.emit(Event{
			Action: eventAbstain, View: m.View, Incarnation: m.Incarnation,
			Choices: &Choices{Voters: r.votersOf(m.View)},
		})
	}
}

// recordSeal records a question or an answer of the exchange in which a replica checks that a
// quorum is in the new view at the same time (seal.go).
func (r *Replica) recordSeal(e Event, round uint64) {
	if r.config.RecordChoices {
		e.View, e.Choices = r.view, &Choices{Round: round}
		r.emit(e)
	}
}

// recordRound records that a primary asks the others to confirm its view, for linearizable reads.
func (r *Replica) recordRound() {
	if r.config.RecordChoices {
		r.emit(Event{Action: eventBeginRound, View: r.view, Choices: &Choices{Round: r.reads.round}})
	}
}

func (r *Replica) recordConfirmation(m *wire.ConfirmView) {
	if r.config.RecordChoices {
		r.emit(Event{
			Action: eventConfirmView, View: m.View, To: m.From(), HasTo: true,
			Incarnation: m.Incarnation, Choices: &Choices{Round: m.Round},
		})
	}
}

// recordProbe records that a primary has received a recovering replica's request for its log.
func (r *Replica) recordProbe(m *wire.RequestStartView) {
	if r.config.RecordChoices {
		r.emit(Event{
			Action: eventReceiveProbe, View: r.view, From: m.From(), HasFrom: true,
			Incarnation: m.Incarnation,
		})
	}
}
