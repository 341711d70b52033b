// Package explore is an explicit-state model checker for models written in Go. Start with the
// examples: examples/twophase (two-phase commit) and examples/lockservice (a lock with leases).
// Each has a deliberate defect (a mutant) that the checker finds.
//
// A [Model] supplies the initial states, the steps from a state, a key that identifies a state, and
// the properties. [Check] searches all reachable states breadth first on every CPU. It reports the
// first violated invariant with a shortest counterexample, which [Print] formats. The same model
// also works with these functions:
//
//   - [GraphOf] and [Compare] test whether two models, or a model and a TLA+ module, have the same
//     labelled state graph.
//   - [Refine] tests whether each step of a model is a step of a more abstract one.
//   - [CheckLiveness] checks "leads to" properties under weak fairness, and [FairCycle] finds a
//     cycle of fair steps. Other temporal formulas need TLC.
//   - [Follow] validates a recorded trace, and [NoDeadlock] is an invariant for any model.
//   - [Cover] and [Walk] produce paths for model-based tests.
//   - [ShortestTo] and [WalkTowards] find a path to a given situation.
//   - [PrintPath] and [PrintStory] print a path. [WriteTLA] saves it as a TLA+ module, and
//     [WriteMermaid] as a sequence diagram.
//
// The package knows nothing of Viewstamped Replication, and writes no file except Options.SaveTo.
//
// # Invariants
//
//   - The search is deterministic. It uses no clock or map order, and no randomness except the
//     source that the caller passes to a random walk.
//   - A run that did not visit every state reports that (Result.Complete).
//   - Every field of [Result] except CPUSeconds is independent of the number of workers, unless the
//     context or the memory limit ended the run.
//   - A search gives the same result however often it was saved and resumed.
//   - Each distinct state is expanded once, and each invariant sees it once.
//   - A state's depth is the number of states on a shortest path to it. An initial state has depth
//     1, as in TLC.
//   - Among the violations of the first violating level, the search reports the first property in
//     the model's order, and then the smallest key in byte order.
//   - The reported shortest path is built backwards. It takes the predecessor with the smallest
//     fingerprint, and that predecessor's first step to the state, regardless of which worker came
//     first.
//   - Every path is re-executed on the model before it is returned. If the model answers
//     differently the second time, the error is [ErrNondeterministic].
//
// # Fingerprints
//
// Check does not keep visited states. It keeps each state's fingerprint (fp), the 64-bit XXH3 hash
// of its key, in a hash table. A state's slot also has the predecessor's fingerprint, the state's
// index among that predecessor's successors (step), and the depth. A slot has 24 bytes:
//
//	0        8        16     20     24
//	| fp u64 | parent | step | depth |     fp 0 = free slot, parent 0 = initial
//
// The slots are in 256 open-addressed shards, selected by the top 8 bits. A shard grows by half
// when it is three quarters full. A state therefore costs 32 to 48 bytes in the table, and 8 more
// while it waits to be expanded (Result.OverheadPerState). Two states with the same fingerprint
// count as one. Result.CollisionEstimate is the expected number of such pairs, n(n-1)/2^65. GraphOf
// and Cover compare whole keys instead.
//
// # Saved searches
//
// The file has the following parts, in this order. Numbers are 8 bytes, little-endian, and a list
// or a string begins with its length. The current level is the one that was being expanded.
//
//   - "explore\n", the format's version, the model's name, and Options.Identity.
//   - The names of the invariants, and those of the goals.
//   - The current level's depth and size, the numbers of states and of transitions, the largest
//     combined size of two consecutive levels, and the current level's smallest fingerprint.
//   - The number of states for each out-degree, and the number of successors for each action name.
//   - A flag for each goal (reached), and one for each invariant (violated).
//   - For each violation: the invariant's index, the state's fingerprint, and the reason.
//   - The fingerprints of the current level's unexpanded states, and then those of the next level.
//   - For each visited state: fp, parent, and depth<<32|step.
//   - The XXH3-128 of all earlier bytes.
//
// The file contains no states. To resume, [Check] runs the model along the paths to the unexpanded
// states and verifies each fingerprint. That takes a fraction of the original search time.
//
// # Canonical text
//
// [WriteTLA] parses the output of Model.Canonical, which has no white space. It consists of
// numbers, T and F, strings as strconv.Quote writes them, 'name for a model value, {a,b} for a set,
// and [key:value,...] for a function. The keys of a record are strings, and those of a sequence are
// 1..n. A state is a record of its variables.
//
// # Graph digest
//
// A state's id is the first 16 bytes of the SHA-256 of its canonical text. The digest is the
// SHA-256 of the following bytes, numbers in little-endian order:
//
//	"states" | count u64 | per state, sorted by id: id [16], initial u8 (0 or 1)
//	"edges"  | count u64 | per edge, sorted by hash: SHA-256(from [16], to [16], label)
//
// # Networks
//
// Network holds the messages in flight. Put one in the state, and add it to Key with AppendKey. It
// reorders messages, and Next chooses the other faults:
//
//	for m := range s.net.All() {
//		yield(action{"Receive", m.to}, s.handle(m)) // m stays in flight, so it can be duplicated.
//		lost := s
//		lost.net = s.net.Remove(m)
//		yield(action{"Lose", m.to}, lost)
//	}
//
// # Symmetry
//
// If the processes are interchangeable, Symmetric counts states that differ only in their numbering
// as one. You supply the function that renumbers a state:
//
//	model = explore.Symmetric(model, 2, func(s state, to []int) state {
//		t := s
//		for p, at := range s.at {
//			t.at[to[p]] = at
//		}
//		return t
//	})
//
// With n processes, the number of states falls by a factor of up to n factorial. The reduction is
// wrong for a model that treats one process differently, such as a protocol that picks its leader
// by number. The checker therefore compares the steps and properties of each visited state with
// those of all its renamings, and stops with an error if they differ. That test calls Next once for
// each renaming, so symmetry saves memory rather than time. Liveness, refinement, walks and trace
// validation use the unreduced model.
package explore
