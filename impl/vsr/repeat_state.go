package vsr

// RepeatState asks the replica to write a new state record of its current log. A shared WAL can
// reclaim its oldest file only if each group with a record in that file has a newer state record.
// An idle group would otherwise hold up all others. One record may answer several inputs.
//
// The host cannot copy the old record instead. A replay of the WAL replaces the log with the
// record's headers, so the copy would cut off the ops prepared since (mutant move_verbatim).
//
// Source: R2, R17; Disk!RepeatState. To the protocol it is a stutter: neither log nor view changes.
type RepeatState struct{}

func (RepeatState) isInput() {}

// StateRecord returns the record that [RepeatState] would ask for. It serves a host that must free
// WAL space before the replica may take its first step. Such a host sends no [StateStored], and
// must let the write complete before that step.
func (r *Replica) StateRecord() *StateRecord { return r.recordOf(r.log) }

// storing reports whether a state record with an unchanged log view is being stored.
func (b *rebase) storing() bool { return !b.to.IsZero() || b.repeating }

func (r *Replica) repeatState() {
	if !r.rebase.repeat {
		return
	}
	r.rebase.repeat, r.rebase.repeating = false, true
	r.storeLog(r.log)
}
