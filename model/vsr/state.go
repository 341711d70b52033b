package vsr

import (
	"cmp"

	"github.com/viewstamp/viewstamp/internal/models/scaffold"
	"github.com/viewstamp/viewstamp/traces"
)

// Status is the status of a replica.
type Status uint8

// The statuses of the spec.
const (
	StatusNormal Status = iota + 1
	StatusViewChange
	StatusRecovering
)

// String is the status as spec and traces write it.
func (s Status) String() string {
	return scaffold.Names[Status]{
		StatusNormal: traces.StatusNormal, StatusViewChange: traces.StatusViewChange,
		StatusRecovering: traces.StatusRecovering,
	}.Of(s)
}

// State is a state of spec/VSR.tla, with a field for each variable. A replica's log (headers) lists
// its entries, and its journal (bodies) has the entries whose requests it stores. A State is
// immutable, and its copies share slices. Its accessors, which explain the fields, take a replica
// from 0 to N-1.
type State struct {
	status         [NMax]Status
	view           [NMax]View
	logView        [NMax]View
	logViewDurable [NMax]View
	commitMin      [NMax]Op
	commitMax      [NMax]Op
	headers        [NMax]Log
	bodies         [NMax]EntrySet
	pipeline       [NMax]Log
	merged         [NMax]*Merged // nil is the spec's <<>>.
	answers        [NMax][]Answer
	network        []*viewMessages // Ascending views; none is empty.
	acknowledged   Log
	requests       Request
	restarts       uint32

	// n is the constant N, the number of replicas. Only the first n elements of each array are used.
	n int
	// lazy is [Config].LazyLogView. It is the same in all states, so it is not part of the state's
	// key. LogViewDurable needs it to report the log view that a restart would find.
	lazy bool
}

// Merged is the log that a new primary has chosen from the votes, with its commit number. The view
// starts with it once the primary has all its bodies (R13).
type Merged struct {
	Log    Log
	Commit Op
}

// Vote is the content of a DoViewChange.
type Vote struct {
	Replica int
	LogView View
	// Commit is the last op that the sender has executed (its commit_min).
	Commit Op
	Log    Log
	// Present holds the entries of the sender's log whose body it stores.
	Present EntrySet
}

// StartView is the content of a StartView: the log of a view and its commit number.
type StartView struct {
	Log    Log
	Commit Op
}

// Answer is a primary's answer to a probe, in which a recovering replica asks for the primary's log
// (R4, R11).
type Answer struct {
	View   View
	Log    Log
	Commit Op
}

func (m StartView) compare(other StartView) int {
	if c := cmp.Compare(m.Commit, other.Commit); c != 0 {
		return c
	}
	return m.Log.compare(other.Log)
}

func (m Answer) compare(other Answer) int {
	if c := cmp.Or(cmp.Compare(m.View, other.View), cmp.Compare(m.Commit, other.Commit)); c != 0 {
		return c
	}
	return m.Log.compare(other.Log)
}

// Init is the one initial state of the spec.
func Init(c Config) State {
	var s State
	s.n, s.lazy = c.N, c.LazyLogView
	for r := range s.n {
		s.status[r] = StatusNormal
	}
	return s
}

// Replicas is the number of replicas.
func (s *State) Replicas() int { return s.n }

// Status is the status of replica r.
func (s *State) Status(r int) Status { return s.status[r] }

// View is the view that replica r is in.
func (s *State) View(r int) View { return s.view[r] }

// LogView is the last view in which replica r changed its log.
func (s *State) LogView(r int) View { return s.logView[r] }

// LogViewDurable is the log view that a restart of r finds: under LazyLogView the
// spec's log_view_durable, else log_view itself.
func (s *State) LogViewDurable(r int) View {
	if s.lazy {
		return s.logViewDurable[r]
	}
	return s.logView[r]
}

// CommitMin is the op up to which replica r has executed.
func (s *State) CommitMin(r int) Op { return s.commitMin[r] }

// CommitMax is the highest op that replica r knows to be committed.
func (s *State) CommitMax(r int) Op { return s.commitMax[r] }

// Log is the log of replica r.
func (s *State) Log(r int) Log { return s.headers[r] }

// Bodies are the entries whose body the journal of replica r holds.
func (s *State) Bodies(r int) EntrySet { return s.bodies[r] }

// WithBodies returns the state in which replica r also stores the bodies of these entries. It is
// not a step of the spec. Trace validation uses it for writes that completed just before a crash,
// and so were not recorded. A trace shows such a body only once the replica's log has its entry,
// which may be much later.
func (s *State) WithBodies(r int, entries []Entry) State {
	t := *s
	for _, e := range entries {
		t.bodies[r] = t.bodies[r].with(e)
	}
	return t
}

// Pipeline holds the entries that replica r has prepared as primary and has not committed. With
// [WalkAndPipeline], an entry stays until it is executed.
func (s *State) Pipeline(r int) Log { return s.pipeline[r] }

// Merged is the log that replica r is about to start its view with, nil if none.
func (s *State) Merged(r int) *Merged { return s.merged[r] }

// Answers are the answers to the probe of replica r, without order.
func (s *State) Answers(r int) []Answer { return s.answers[r] }

// Prepares are the entries that the primary of view v prepared and sent.
func (s *State) Prepares(v View) EntrySet { return s.messages(v).prepares }

// PrepareOKs are the entries that replica r acknowledged in view v.
func (s *State) PrepareOKs(v View, r int) EntrySet { return s.messages(v).prepareOKs[r] }

// Commits is the highest commit number sent in view v.
func (s *State) Commits(v View) Op { return s.messages(v).commit }

// StartViewChanges are the replicas that sent StartViewChange for view v.
func (s *State) StartViewChanges(v View) ReplicaSet { return s.messages(v).startViewChanges }

// Votes are the votes for view v, by replica.
func (s *State) Votes(v View) []Vote {
	var votes []Vote
	for _, vote := range s.messages(v).votes {
		if vote != nil {
			votes = append(votes, *vote)
		}
	}
	return votes
}

// StartViews are the StartViews of view v: at most one, unless a mutant is enabled.
func (s *State) StartViews(v View) []StartView { return s.messages(v).startViews }

// Acknowledged holds the entries that were acknowledged to clients, in op order.
func (s *State) Acknowledged() Log { return s.acknowledged }

// Requests is the number of client requests so far.
func (s *State) Requests() Request { return s.requests }

// Restarts is the number of restarts so far.
func (s *State) Restarts() int { return int(s.restarts) }

func (s *State) isPrimary(r int) bool {
	return s.status[r] == StatusNormal && s.primaryOf(s.view[r]) == r
}

func (s *State) isBackup(r int) bool {
	return s.status[r] == StatusNormal && s.primaryOf(s.view[r]) != r
}

// holds is the spec's Holds: e is in r's log and its body in r's journal.
func (s *State) holds(r int, e Entry) bool {
	return s.headers[r].has(e) && s.bodies[r].Has(e)
}

// stored is the spec's Stored: whether r finds a body for e in its journal. Under the defect
// [StaleBody], the body of any entry of the same op will do.
func (s *State) stored(c *Config, r int, e Entry) bool {
	if c.bug(StaleBody) {
		return len(s.bodies[r].at(e.Op)) > 0
	}
	return s.bodies[r].Has(e)
}

// contiguous is the spec's Contiguous: the highest op such that it and all below are
// stored.
func (s *State) contiguous(c *Config, r int) Op {
	return s.storedPrefix(c, r, s.headers[r])
}

// storedPrefix is the spec's StoredPrefix: the length of the longest prefix of the log whose bodies
// r stores.
func (s *State) storedPrefix(c *Config, r int, log Log) Op {
	for i, e := range log {
		if !s.stored(c, r, e) {
			return Op(i)
		}
	}
	return log.Head()
}

// hasHole is the spec's HasHole: r's log has an entry whose body r lacks.
func (s *State) hasHole(c *Config, r int) bool {
	return s.contiguous(c, r) < s.headers[r].Head()
}

func (s *State) statusCount(status Status, v View) int {
	return scaffold.Count(s.n, func(r int) bool { return s.status[r] == status && s.view[r] == v })
}
