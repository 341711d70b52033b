package journal

import (
	"github.com/viewstamp/viewstamp/internal/models/scaffold"
	"github.com/viewstamp/viewstamp/model/explore"
)

// Journal returns the model of Journal.tla under c: the disk of one replica, with a
// crash at every step, decay and boot. With c.Bugs empty all invariants hold; the
// comment of each invariant names the mutants that break it.
//
// A configuration that Validate refuses is the caller's bug and panics.
func Journal(c Config) explore.Model[State, Action] {
	j := newJournal(c)
	return explore.Model[State, Action]{
		Name:      "Journal",
		Init:      j.init,
		Next:      j.next,
		Key:       func(dst []byte, s State) []byte { return s.appendKey(dst) },
		Canonical: func(dst []byte, s State) []byte { return j.appendCanonical(dst, &s) },
		Always:    j.invariants(),
		Sometimes: j.goals(),
		Format:    func(s State) []string { return j.format(&s) },
	}
}

// journal is the model under one configuration.
type journal struct {
	Config
	bugs    switches
	unknown uint8 // JournalDisk!Unknown.
	// before are the logs of JournalDisk!LogsBefore, by view.
	before [ViewMax + 1][]Log
}

func newJournal(c Config) *journal {
	scaffold.MustValidate(c)
	j := &journal{Config: c, bugs: scaffold.Switches[switches](c.Bugs), unknown: uint8(c.MaxView) + 1}
	for v := range j.before {
		eachJournalLog(c.MaxOp, v, func(l Log) {
			if l.head() < 2 || l.at(1) <= l.at(2) {
				j.before[v] = append(j.before[v], l)
			}
		})
	}
	return j
}

// init is Journal!Init.
func (j *journal) init() []State {
	return []State{{Base: 1, Status: Running, StateSynced: true}}
}

// next yields the steps out of s: Journal!Next. What no crash can follow shows
// nothing, so after the last boot nothing more is done.
func (j *journal) next(s State, yield func(Action, State)) {
	switch {
	case s.Status == Down:
		j.decay(&s, yield)
		j.boot(&s, yield)
	case s.Status == Running && int(s.Crashes) < j.MaxCrash:
		// Every step of a running replica ends with speaking.
		work := func(a Action, t *State) {
			j.speak(t)
			yield(a, *t)
		}
		j.log(&s, work)
		j.writeBatch(&s, work)
		j.syncWAL(&s, work)
		j.superblock(&s, work)
		if j.Checkpoints {
			j.checkpoint(&s, work)
		}
		j.kill(&s, yield)
		j.powerLoss(&s, yield)
	}
}

// take is how a step of a running replica is handed on: the state is copied.
type take func(a Action, t *State)

// speak is JournalDisk!Speak: in the state after a step the replica votes and
// acknowledges whatever it may (R1, R3).
func (j *journal) speak(s *State) {
	can := s.canSpeak()
	if can || j.bugs.ViewSentBeforeWrite && s.Status == Running {
		s.SentView = max(s.SentView, s.View)
	}
	acknowledged := Entries(0)
	if can {
		s.SentLogView = max(s.SentLogView, s.LogView)
		stored := s.BodiesWritten
		if j.Policy == Persisted && !j.bugs.AckBeforeFlush {
			stored = s.BodiesSynced
		}
		for o := uint8(1); o <= s.Headers.head(); o++ {
			acknowledged |= stored & (1 << s.Headers.prefix(o))
		}
	}
	for v := range s.PrepareOKs {
		if v < int(s.SentLogView) { // The vote has replaced them.
			s.PrepareOKs[v], s.Owed[v] = 0, 0
		}
		s.PrepareOKs[v] &^= acknowledged
		s.Owed[v] &^= acknowledged
	}
	s.PrepareOKs[s.LogView] |= acknowledged
	s.Owed[s.LogView] |= acknowledged
}

// room is Journal!Room.
func (j *journal) room(s *State) bool { return int(s.Queue.Count) < j.MaxRecords }

// log has the actions about the log of the replica.
func (j *journal) log(s *State, take take) {
	j.appendPrepare(s, take)
	j.repairPrepare(s, take)
	j.appendOther(s, take)
	j.enterView(s, take)
	j.adopt(s, take)
}

// appendPrepare is Journal!AppendPrepare: the next op of the view.
func (j *journal) appendPrepare(s *State, take take) {
	if !j.room(s) || !s.normal() || int(s.Headers.head()) >= j.MaxOp {
		return
	}
	t := *s
	t.Headers = s.Headers.add(s.LogView)
	t.Queue.add(Record{Kind: Prepare, Entry: t.Headers, LogView: s.LogView})
	if t.Headers.head() > s.History[s.LogView].head() {
		t.History[s.LogView] = t.Headers
	}
	if !j.bugs.AckByOldBody {
		t.BodiesWritten &^= 1 << t.Headers
		t.BodiesSynced &^= 1 << t.Headers
	}
	take(Action{Kind: AppendPrepare}, &t)
}

// repairPrepare is Journal!RepairPrepare: a hollow or faulty op gets its body (R9).
func (j *journal) repairPrepare(s *State, take take) {
	if !j.room(s) || !s.normal() {
		return
	}
	history := s.History[s.LogView]
	stored := s.BodiesWritten | s.Queue.bodies()
	for op := s.SnapshotCache + 1; op <= min(s.Headers.head(), history.head()); op++ {
		entry := history.prefix(op)
		if stored.has(entry) {
			continue
		}
		t := *s
		t.Headers = s.Headers.with(op, entry.last())
		t.Queue.add(Record{Kind: Prepare, Entry: entry, LogView: s.LogView})
		take(Action{Kind: RepairPrepare, Number: op}, &t)
	}
}

// appendOther is Journal!AppendOther: another group of the node has something to write.
func (j *journal) appendOther(s *State, take take) {
	if !j.OtherGroups || s.Queue.Count > 0 {
		return
	}
	t := *s
	t.Queue.add(Record{Kind: Other})
	take(Action{Kind: AppendOther}, &t)
}

// enterView is Journal!EnterView: a view change begins.
func (j *journal) enterView(s *State, take take) {
	if int(s.View) >= j.MaxView {
		return
	}
	t := *s
	t.View++
	take(Action{Kind: EnterView}, &t)
}

// adopt is Journal!Adopt: a StartView, or the merge of a new primary.
func (j *journal) adopt(s *State, take take) {
	if !j.room(s) {
		return
	}
	for v := s.View; int(v) <= j.MaxView; v++ {
		if v == s.LogView {
			if s.InDoubt || s.LogLost {
				j.adoptLog(s, v, s.History[v], take)
			}
			continue
		}
		for _, log := range j.before[v] {
			if s.Committed.fits(log, j.unknown) {
				j.adoptLog(s, v, log, take)
			}
		}
	}
}

func (j *journal) adoptLog(s *State, v uint8, log Log, take take) {
	t := *s
	if v > s.LogView {
		t.Adopted[v] = log
	}
	t.View, t.LogView, t.Headers, t.InDoubt, t.LogLost = v, v, log, false, false
	t.History[v] = log
	record := j.stateRecord(v, log, s.Superblock.Checkpoint, false)
	if j.bugs.HollowHeadersOnly {
		for o := uint8(1); o <= log.head(); o++ {
			if !s.BodiesWritten.has(log.prefix(o)) {
				record.Hollow |= 1 << (o - 1)
			}
		}
	}
	t.Queue.add(record)
	t.StateSynced, t.StateBase = false, s.Superblock.Checkpoint
	take(Action{Kind: Adopt, Number: v, Log: log}, &t)
}

// stateRecord is JournalDisk!StateRecord (R2).
func (j *journal) stateRecord(v uint8, log Log, from uint8, doubt bool) Record {
	record := Record{
		Kind: StateRecord, LogView: v, From: from, Head: log.head(), InDoubt: doubt,
	}
	if !j.bugs.LogViewWithoutHeaders {
		record.Entry = log.suffix(from)
	}
	return record
}
