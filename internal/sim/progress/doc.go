// Package progress checks that no state of the production core is dead. A state is dead if some
// view-change quorum cannot get out of it alone.
//
// # A rescue
//
// A [Rescue] copies the members of one quorum, forgets all other replicas and all packets, and
// gives the copy a perfect network and a server's timers. The quorum must then answer a write and a
// linearizable read, and each of its members must execute the whole log. During a change of voters,
// a quorum is one of both the old and the new voters. Each larger set of replicas is tried too,
// because a further member can stall the others, or have the only copy of an op.
//
// A voter outside the quorum counts as faulty, and so does a member whose disk has lost something
// that it has not repaired yet. If the other voters are still a quorum, the state has no excuse.
// Otherwise it may have one of the excuses in excuse.go, each of which is an entry of
// docs/broker/limits.md.
//
// TestNoStateIsDead in internal/sim gives rescues to a sample of the states of random runs.
// [Search] gives them to all states of a [Scope].
//
// # The search
//
// The steps of the search are coarse. Either one replica acts alone, or two replicas talk until
// nothing changes, while the network loses one kind of message. No packet and no disk write
// outlives a step. So a state is just one number for each replica, and the result of each step and
// of each rescue is computed once. The search is breadth-first, so it reports a shortest way to a
// dead state.
//
// # What the search leaves out
//
//   - Late packets, crashes within a write, slow state machines and full disks. The sample has
//     them.
//   - View changes that need three replicas at once. With four voters or more, they complete only
//     in the rescue.
//   - Hosts. The failure detector is an imitation, and all replicas get a member list at once.
//   - Other timings. Each rescue has one [Manner], and one draw of the timers.
//   - The order of a WAL's records. Two WALs count as equal if a boot finds the same in both.
//   - Safety. Core does not judge these steps, but a core that panics fails the search.
package progress
