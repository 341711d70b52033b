// Package atomic is the Go model of spec/AtomicViewChange.tla, an abstract protocol
// that model/vsr must refine. Here a replica leaves its view and promises its log in one step. A
// new primary chooses the log, fetches what it lacks and starts the view in one step. The messages
// of a view change and all derived numbers are absent.
//
// The model has the module's [State], actions, invariants and mutants. [Image] is the refinement
// mapping of spec/Refinement.tla, from a state of model/vsr to a state of this model. With it,
// explore.Refine checks that each step of model/vsr is one step here or a stutter.
//
// The package was written from the protocol rules, not from model/vsr. It uses only that package's
// exported accessors, and no production code. Image never corrects a state: if a mutant of
// model/vsr reaches a state that this protocol lacks, the next step from it is refused.
//
// # Invariants
//
//   - At equal bounds this model and TLC have the same labelled state graph.
//   - The model uses no clock, randomness or map order. A state is immutable once yielded.
//   - Sets are sorted slices without duplicates, so equal states have equal keys.
package atomic
