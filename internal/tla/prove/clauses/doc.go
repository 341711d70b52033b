// Package clauses finds a short formula that holds in some sampled states, and fails in another.
//
// Suppose that no sampled state of a lock has a node that holds the lock while the server has it
// too. Given a state with such a node, a [Learner] returns the clause
//
//	\A n \in Node : ~holds[n] \/ ~serverHolds
//
// The package knows nothing of TLA+. An [Atom] such as holds[n] is only a table of truth values in
// each [State]. A [Clause] is a guess, because the samples are not all reachable states, so the
// caller must prove it.
package clauses
