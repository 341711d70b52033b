package merge

import "github.com/viewstamp/viewstamp/internal/models/scaffold"

const (
	// ReplicasMax is the largest group.
	ReplicasMax = 5
	// OpMax is the longest log.
	OpMax = 3
)

// Body is what a replica knows of the body of an op of its log.
type Body uint8

// What is known of a body.
const (
	// Stored: the replica holds it.
	Stored Body = iota + 1
	// Hollow: a trusted log adopted the header, and the body never came.
	Hollow
	// Doubtful: the replica may have held it once. An untrusted log adopted the header,
	// or an untrusted restart did not find the body.
	Doubtful
	// Faulty: the replica held it and knows that it has lost it.
	Faulty
	// Below: the log begins above the op, so it was committed. The header is a ghost.
	Below
	// Gone: the record is lost, and the log ends below it. The header is a ghost.
	Gone
	// Detached: the replica holds the prepare, and has lost what placed it in its log.
	Detached
)

// there reports whether the replica holds the body: Merge!There.
func (b Body) there() bool { return b == Stored || b == Detached }

// String is the knowledge as the module writes it.
func (b Body) String() string {
	return scaffold.Names[Body]{
		Stored: "stored", Hollow: "hollow", Doubtful: "doubtful", Faulty: "faulty",
		Below: "below", Gone: "gone", Detached: "detached",
	}.Of(b)
}

// Log is a log as far as Length. Entry i, from 1, is the op i with the view that created
// it, in Headers[i-1]: that is its checksum. Bodies[i-1] says what is known of its body.
// What is beyond Length is zero.
type Log struct {
	Length  uint8
	Headers [OpMax]uint8
	Bodies  [OpMax]Body
}

// has reports whether the log has entry <<op, view>>: MergeVote!HasHeader.
func (l *Log) has(op, view uint8) bool {
	return op <= l.Length && l.Headers[op-1] == view && l.Bodies[op-1] != Gone
}

// head is the op below the first that is gone or detached: MergeVote!HeadOf.
func (l *Log) head() uint8 {
	op := l.Length
	for op > 0 && (l.Bodies[op-1] == Gone || l.Bodies[op-1] == Detached) {
		op--
	}
	return op
}

// cut shortens the log to that length, if it is longer.
func (l *Log) cut(length uint8) {
	for l.Length > length {
		l.Length--
		l.Headers[l.Length], l.Bodies[l.Length] = 0, 0
	}
}

// add appends an entry.
func (l *Log) add(view uint8, body Body) {
	l.Headers[l.Length], l.Bodies[l.Length] = view, body
	l.Length++
}

// Vote is a DoViewChange: the log that the voter hands to the new primary.
type Vote struct {
	Replica uint8
	// LogView is the view that the log speaks for, Commit the commit number known.
	LogView, Commit uint8
	// Trusted says that the log lacks nothing that the voter acknowledged (R15).
	Trusted bool
	Log     Log
}

// Saying is what one vote says about one entry. The rules give at most one of them.
type Saying struct {
	// Proves: the voter holds that very body.
	Proves bool
	// Nacks: no commit can have counted the voter's acknowledgement.
	Nacks bool
	// KnowsLoss: the voter held the body and has lost it.
	KnowsLoss bool
}

// WhatVoteSays says what a vote, of whatever log view, says about entry <<op, view>> of
// the canonical log. R12, R15; MergeVote!Proves, Nacks, KnowsLoss.
func (r Rules) WhatVoteSays(vote *Vote, op, view uint8) Saying {
	var s Saying
	body, same := Body(0), vote.Log.has(op, view)
	if op <= vote.Log.Length {
		body = vote.Log.Bodies[op-1]
	}
	s.Proves = same && body.there()
	s.KnowsLoss = same && body == Faulty
	s.Nacks = vote.Trusted && (!same || body == Hollow)
	return s
}
