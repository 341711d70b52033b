package journal

// Observer answers what a reader outside this package asks about a state of Journal.tla.
type Observer struct{ j *journal }

// NewObserver observes states of the model under c.
//
// A configuration that Validate refuses is the caller's bug and panics.
func NewObserver(c Config) Observer { return Observer{newJournal(c)} }

// Scan is what boot reads of the WAL (JournalBoot!Scan).
type Scan struct {
	used uint32
	// End is the sequence behind the last batch that boot reads.
	End uint8
	// Rot: some batch below End cannot be read and was synced.
	Rot bool
}

// Uses reports whether boot reads the batch of a sequence.
func (s Scan) Uses(sequence uint8) bool { return s.used&(1<<sequence) != 0 }

// Scan returns what boot reads in a state.
func (o Observer) Scan(s State) Scan {
	read := o.j.scan(&s)
	return Scan{used: read.used, End: read.end, Rot: read.rot}
}

// Misplaced is JournalBoot!Misplaced: traces of a write that landed in another slot.
func (o Observer) Misplaced(s State) bool {
	return o.j.misplaced(&s, o.j.scan(&s).end)
}

// Boot returns the state after Boot in a state that is down.
func (o Observer) Boot(s State) (booted State) {
	o.j.boot(&s, func(_ Action, t State) { booted = t })
	return booted
}

// Unknown is the header of an op of which no more is known than that it is there.
func (o Observer) Unknown() uint8 { return o.j.unknown }

// Views returns the views in which the ops of a log were first prepared, oldest first.
func (l Log) Views() []uint8 {
	views := make([]uint8, 0, OpMax)
	for op := uint8(1); op <= l.head(); op++ {
		views = append(views, l.at(op))
	}
	return views
}

// LogOf is the log of so many ops, first prepared in these views.
func LogOf(views ...uint8) Log {
	var l Log
	for _, v := range views {
		l = l.add(v)
	}
	return l
}

// EachLog calls visit with every log that a model can hold.
func EachLog(visit func(Log)) {
	eachJournalLog(OpMax, ViewMax+2, visit)
}
