package vsr

// The methods of this file are not part of the spec. The conformance checker uses them to follow
// traces of replicas that take and transfer checkpoints (R17, R21). This spec has no checkpoints:
// it treats an op that a replica has discarded after a checkpoint as stored and executed. Each With
// method makes a change that is not a step of the spec. The caller must ensure any condition that
// the method's comment states. Core.tla has those steps, and its proof shows that they are safe.

// WithVotesFrom returns the state in which the voters' votes for view v have their commit number
// raised to op, although the voters have not executed that far. In the spec, a vote's commit number
// is the last op that its sender has executed. A real vote may omit a committed prefix of the log,
// and then reports that whole prefix as committed, even if its sender has not executed it since a
// restart. A vote whose log lacks the committed entry at op stays unchanged. op must be at most the
// head of [State.Acknowledged], the committed log.
func (s *State) WithVotesFrom(v View, voters ReplicaSet, op Op) State {
	t := *s
	m := t.editMessages(v)
	for r, vote := range m.votes {
		e, ok := s.acknowledged.At(op)
		if vote != nil && voters.Has(r) && ok && vote.Commit < op && vote.Log.has(e) {
			raised := *vote
			raised.Commit = op
			m.votes[r] = &raised
		}
	}
	return t
}

// WithKnown returns the state in which replica r knows that the ops up to op are committed. op must
// be at most the head of [State.Acknowledged].
func (s *State) WithKnown(r int, op Op) State {
	t := *s
	t.commitMax[r] = max(s.commitMax[r], op)
	return t
}

// Acts reports whether replica r is the primary of its view, in normal status.
func (s *State) Acts(r int) bool { return s.isPrimary(r) }

// WithBase returns the state in which replica r, which has just restarted, resumes from its
// checkpoint, with commit_min = executed and commit_max = known. executed must be at most the last
// op that r had executed before the restart, and the ops up to known must be committed.
func (s *State) WithBase(r int, executed, known Op) State {
	t := *s
	t.commitMin[r], t.commitMax[r] = executed, known
	return t
}

// WithInstalled returns the state in which replica r has installed the checkpoint at op. It then
// stores and has executed all ops up to op, which must be committed and in r's log.
func (s *State) WithInstalled(r int, op Op) State {
	log := s.headers[r]
	if m := s.merged[r]; m != nil {
		log = m.Log
	}
	t := s.WithBodies(r, log.upTo(op))
	t.commitMin[r], t.commitMax[r] = op, max(s.commitMax[r], op)
	return t
}

// WithoutBodies returns the state in which replica r has only the headers of these entries. This
// happens if r crashes when the record with its log's headers is durable and the bodies are not.
func (s *State) WithoutBodies(r int, entries Log) State {
	t := *s
	t.bodies[r] = s.bodies[r].without(entries)
	return t
}

// WithCommit returns the state in which primary p has learned from a backup that the ops up to k
// are committed. The primary needs that because a backup that has discarded an op after a
// checkpoint can no longer acknowledge it.
func (s *State) WithCommit(p int, k Op) State {
	t := *s
	t.commitMax[p] = k
	for len(t.pipeline[p]) > 0 && t.pipeline[p][0].Op <= k {
		t.pipeline[p] = t.pipeline[p][1:]
	}
	for op := s.acknowledged.Head() + 1; op <= k; op++ {
		t.acknowledged = t.acknowledged.with(s.headers[p][op-1])
	}
	t.editMessages(s.view[p]).commit = k
	return t
}

// WithHead returns the state in which backup r has learned the headers up to head, and the commit
// number, from a StartView of its current view. It returns false if the primary has not prepared or
// committed that far in the view.
func (s *State) WithHead(r int, head, commit Op) (State, bool) {
	v := s.view[r]
	if commit > s.messages(v).commit {
		return State{}, false
	}
	t := *s
	for op := s.headers[r].Head() + 1; op <= head; op++ {
		e, ok := s.inView(v, op)
		if !ok {
			return State{}, false
		}
		t.headers[r] = t.headers[r].with(e)
	}
	t.commitMax[r] = max(s.commitMax[r], commit)
	return t, true
}

// inView returns the entry at op in the log of view v. It looks in the primary's log, or, if the
// primary has another view's log by now, in the messages of v. It returns false if it finds none.
func (s *State) inView(v View, op Op) (Entry, bool) {
	if p := s.primaryOf(v); s.logView[p] == v {
		return s.headers[p].At(op)
	}
	if sent := s.messages(v).prepares.at(op); len(sent) == 1 {
		return sent[0], true
	}
	for _, start := range s.messages(v).startViews {
		if e, ok := start.Log.At(op); ok {
			return e, true
		}
	}
	return Entry{}, false
}

// WithMergedDurable returns the state in which new primary p has made its merged log (the log that
// it has chosen from the votes) durable, with its view as the log view. p has not started the view
// yet, because it must fetch a checkpoint first.
func (s *State) WithMergedDurable(p int) State {
	t := *s
	m := s.merged[p]
	t.headers[p], t.logView[p] = m.Log, s.view[p]
	t.commitMax[p] = max(s.commitMax[p], m.Commit)
	return t
}
