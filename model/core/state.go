package core

import (
	"cmp"
	"slices"
)

// State is the state of one replica group in the model, with all messages that were sent.
// CoreState.tla explains each variable and field.
//
// A log is represented by its last [Entry]. An entry has a header, which identifies it, and a body,
// which is its request. A replica may know a header and lack the body. A boot is one run of a
// replica, from a start to the next crash.
type State struct {
	*Config
	// Replicas has the state of each replica.
	Replicas [ReplicasMax]Replica
	// Views has the messages of each view that has any, in ascending order.
	Views []*Messages
	// Committed is the longest log that a primary has committed.
	Committed *Entry
	// Checkpoints are the entries at which some replica has had a checkpoint.
	Checkpoints Set
	// StaleRead is set once a read has missed an op that was committed before it arrived.
	StaleRead bool
}

// Status is what a replica is doing. A replica that has never booted has the empty status.
type Status string

// The statuses.
const (
	// Blank is the status from the loss of the disk until the next boot.
	Blank      Status = "blank"
	Normal     Status = "normal"
	ViewChange Status = "view_change"
	Recovering Status = "recovering"
)

// Replica is the state of one replica.
type Replica struct {
	// Status is empty before the first boot.
	Status Status
	// Boot counts the replica's restarts. It stays 0 unless [Config].Seals is set.
	Boot int
	// View is the current view.
	View View
	// Promised is the last view that the replica has acted in. A boot must not start in a lower view.
	Promised View
	// LogView is the view whose log the replica holds.
	LogView View
	// Log is the whole log, including the part below Base that the replica does not know.
	Log *Entry
	// Base is the op below the first header that the replica knows.
	Base Op
	// Tip is Log with the entries that are being appended.
	Tip *Entry
	// Written are the bodies whose write to this disk has ever begun.
	Written Set
	// Filling are the repaired bodies that are being written.
	Filling Set
	// Stored are the readable bodies above the checkpoint.
	Stored Set
	// Faulty are the bodies of the log that were stored and are lost.
	Faulty Set
	// Doubtful are the other missing bodies of the log that the replica may have acknowledged. Its
	// votes must not nack a faulty or doubtful entry, which would deny that it ever acknowledged it.
	Doubtful Set
	// Refused are the committed bodies that the replica could not write in this boot, for lack of disk
	// space.
	Refused Set
	// Detached are the bodies that a boot with an untrusted log found outside that log.
	Detached Set
	// Untrusted is set while the log may lack acknowledged ops.
	Untrusted bool
	// Intact has the log and the bodies that the replica had before its log became untrusted, or is
	// nil. It is immutable.
	Intact *Holding
	// Wiped is set from the loss of the disk until the replica adopts a log from another replica.
	Wiped bool
	// Checkpoint is the last op that the snapshot covers.
	Checkpoint Op
	// CommitMin is the last executed op.
	CommitMin Op
	// CommitMax is the last op that the replica knows to be committed.
	CommitMax Op
	// Executing is the entry that the state machine was given, or nil.
	Executing *Entry
	// Fetching is the checkpoint that is being fetched, or nil.
	Fetching *Entry
	// Installing is the checkpoint that is being installed, or nil.
	Installing *Entry
	// Pending is the change of view or log that is being written.
	Pending Pending
	// Asked are the peers, each with its boot, that this replica has asked: "are you still in my
	// view?" If a quorum confirms, the view becomes sealed, and replicas may vote in it (seal.go). The
	// slice is immutable.
	Asked []Boot
	// Stayed are the replicas that have confirmed the view in answer to the latest such question.
	Stayed Replicas
	// Voted is set once the replica has voted in its view.
	Voted bool
	// Merged is the log that a primary-elect has chosen, or nil. It is immutable.
	Merged *Merged
	// Answers has one element for each view whose primary has received a probe of this boot. A probe
	// is a recovering replica's request for the primary's log.
	Answers []Answer
	// Confirmations are the confirmations of views that other replicas have sent to this wiped replica
	// in this boot.
	Confirmations []Confirmation
	// Abstained is the highest view for which this boot has sent a blank vote, which is the vote of a
	// wiped replica and has no log.
	Abstained View
	// Faults are the faults that were injected since the last boot.
	Faults Faults
	// Exposed are the entries that an injected fault can have destroyed. It is used only if
	// [Config].Exact is set, so that each fault lists those entries. It is immutable.
	Exposed Set
	// Struck is set once a fault was injected that can destroy any op. It is used in place of Exposed
	// if [Config].Exact is not set.
	Struck bool
}

// Holding is the log and the bodies of a replica at a time when its log was trusted. A later boot
// must find that log again if the replica is to trust it.
type Holding struct {
	// LogView is the view of Log.
	LogView View
	// Log is the log.
	Log *Entry
	// Base is the op below its first header.
	Base Op
	// Had are the bodies that are stored, faulty or doubtful.
	Had Set
}

// Pending is a change of view or log that is being written. It is zero if there is none.
type Pending struct {
	// Kind is the action that will complete the change.
	Kind Kind
	// View is the new view.
	View View
	// LogView is the new log view, if the log changes.
	LogView View
	// Log is the new log, if the log changes.
	Log *Entry
	// Commit is the commit number that comes with the new log.
	Commit Op
}

// ChangesLog reports whether the change replaces the log.
func (p *Pending) ChangesLog() bool { return p.Kind != 0 && p.Kind != EnterViewChange }

// Merged is the log that the primary-elect of a view has chosen from the votes.
type Merged struct {
	// Log is the log of the new view.
	Log *Entry
	// Base is the op below the first header that the primary-elect knows.
	Base Op
	// Commit is the last op that the votes show to be committed.
	Commit Op
	// Open are the undecided ops: no voter has the body, and too few votes nack the op to drop it.
	Open []Op
}

// Answer records that the primary of a view has received a probe.
type Answer struct {
	// View is that primary's view.
	View View
	// Op is the last op that it had sent by then. Its answer must include that op.
	Op Op
}

// Confirmation records that a replica was still in a view when a wiped replica asked.
type Confirmation struct {
	// From is the replica that confirmed.
	From int
	// View is its view.
	View View
}

// Messages summarizes what has been sent in one view.
type Messages struct {
	// View is the view's number.
	View View
	// Left are the replicas that have left their earlier views, and announced the change to this one.
	Left Replicas
	// Boots are the senders of those announcements. They are recorded only if [Config].Seals is set.
	// The slice is immutable.
	Boots []Boot
	// Sealed is set once a replica has confirmed that a view-change quorum was in this view at the
	// same time, and has told the others that they may vote.
	Sealed bool
	// Votes are the votes for this view. Each is immutable.
	Votes []*Vote
	// Logs are the logs that were chosen for the view. There should be at most one.
	Logs []*Entry
	// Starts counts how often the view has started.
	Starts int
	// Tip is the view's log with every prepare that its primary has sent.
	Tip *Entry
	// Commit is the highest commit number of a replica in status normal in this view.
	Commit Op
	// Acks has the highest op that each replica has acknowledged.
	Acks [ReplicasMax]Op
	// Reads are the linearizable reads that the primary has not answered, oldest first.
	Reads []Read
}

// Vote is a DoViewChange message, in which a replica reports its log to the primary-elect.
type Vote struct {
	// From is the voter.
	From int
	// LogView is the voter's log view.
	LogView View
	// Log is the voter's log.
	Log *Entry
	// Base is the op below the first header that the vote carries.
	Base Op
	// Commit is the vote's commit number. The sets below, except Detached, cover the ops above it.
	Commit Op
	// Untrusted is set if the voter's log is untrusted.
	Untrusted bool
	// Stored are the entries whose bodies the voter has.
	Stored Set
	// Faulty are the entries whose bodies the voter has lost.
	Faulty Set
	// Nacked are the entries of the log whose bodies the voter never had, and so never acknowledged.
	Nacked Set
	// Detached are the bodies that the voter has outside its log.
	Detached Set
}

// Read is a linearizable read that waits at a primary.
type Read struct {
	// Index is the op that the primary must execute first.
	Index Op
	// Confirmed are the replicas that have confirmed the view since the read arrived.
	Confirmed Replicas
	// Committed is the last op that was committed anywhere when the read arrived.
	Committed Op
}

// New returns the initial state, in which no replica has booted. View 0 has the empty log (nil) as
// its chosen log.
func New(config *Config) *State {
	return &State{Config: config, Views: []*Messages{{Logs: []*Entry{nil}}}}
}

// Clone returns a state that shares nothing mutable with s, except the configuration.
func (s *State) Clone() *State {
	c := *s
	for i := range c.Replicas {
		r := &c.Replicas[i]
		sets := [...]*Set{&r.Written, &r.Filling, &r.Stored, &r.Faulty, &r.Doubtful, &r.Refused}
		for _, set := range sets {
			*set = slices.Clone(*set)
		}
		// These slices only grow. After Clip, an append copies them, so they need no copy now.
		r.Answers, r.Confirmations = slices.Clip(r.Answers), slices.Clip(r.Confirmations)
	}
	c.Checkpoints = slices.Clone(s.Checkpoints)
	c.Views = make([]*Messages, len(s.Views))
	views := make([]Messages, len(s.Views))
	for i, m := range s.Views {
		view := &views[i]
		*view = *m
		view.Votes, view.Logs = slices.Clip(m.Votes), slices.Clip(m.Logs)
		view.Reads = slices.Clone(m.Reads)
		c.Views[i] = view
	}
	return &c
}

func (s *State) search(v View) (int, bool) {
	if last := len(s.Views) - 1; last >= 0 && s.Views[last].View == v { // Most steps are in that view.
		return last, true
	}
	return slices.BinarySearchFunc(s.Views, v, func(m *Messages, v View) int {
		return cmp.Compare(m.View, v)
	})
}

// silence is the empty Messages that In returns for a view without messages. It is never written.
var silence Messages

// In returns the messages of a view. The caller must not change them.
func (s *State) In(v View) *Messages {
	if i, found := s.search(v); found {
		return s.Views[i]
	}
	return &silence
}

// send returns the messages of a view, so that the caller can add one.
func (s *State) send(v View) *Messages {
	i, found := s.search(v)
	if !found {
		s.Views = slices.Insert(s.Views, i, &Messages{View: v})
	}
	return s.Views[i]
}

func (s *State) from(v View) []*Messages {
	i, _ := s.search(v)
	return s.Views[i:]
}

// IsPrimary reports whether a replica leads its view.
func (s *State) IsPrimary(replica int) bool {
	r := &s.Replicas[replica]
	return r.Status == Normal && s.Primary(r.View) == replica
}

func (s *State) isBackup(replica int) bool {
	return s.Replicas[replica].Status == Normal && !s.IsPrimary(replica)
}

// committedBy reports whether a view or an earlier one has committed an op.
func (s *State) committedBy(v View, op Op) bool {
	hasCommitted := func(m *Messages) bool { return m.View <= v && op <= m.Commit }
	return op == 0 || slices.ContainsFunc(s.Views, hasCommitted)
}

// settled reports whether the log's prefix up to op is known to be committed. That is so if view v,
// or an earlier one, has that prefix in its log and has sent a commit number of at least op.
func (s *State) settled(log *Entry, op Op, v View) bool {
	e := log.Prefix(op)
	callsCommitted := func(m *Messages) bool { return m.View <= v && op <= m.Commit && m.Tip.Has(e) }
	return op == 0 || op <= log.Len() && slices.ContainsFunc(s.Views, callsCommitted)
}

func (r *Replica) isUp() bool { return r.Status != "" && r.Status != Blank }

// isIdle reports whether the replica is not writing a change of view or log.
func (r *Replica) isIdle() bool { return r.Pending.Kind == 0 }

// knows reports whether the replica has the header of an entry in its log.
func (r *Replica) knows(e *Entry) bool { return e.Len() > r.Base && r.Log.Has(e) }

func (r *Replica) store(e *Entry) {
	if e.Op > r.Checkpoint {
		r.Stored.add(e)
	}
	r.Faulty.remove(e)
	r.Doubtful.remove(e)
	r.Refused.remove(e)
}
