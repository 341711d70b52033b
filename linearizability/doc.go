// Package linearizability checks whether a history of client operations is linearizable, and
// explains why not.
//
// A history is linearizable if each operation can be given one moment between its call and its
// return such that, in that order, all results are those of a single sequential object. The
// package knows nothing of replicas, so the history may come from any system.
//
// # Use
//
//  1. Get a history. [Load] reads this package's JSON lines and the files of Jepsen and Maelstrom,
//     and detects format and model. A recorder can also build a [History] in memory.
//  2. Check it, with [Source.Check] or [Check]. The context's deadline and [CheckOptions] bound
//     the work. A limit gives the verdict [Undecided], never [Linearizable].
//  3. Report it. A [Result] has a one-line explanation, the first operation that cannot be
//     ordered, a small witness, JSON and a web page.
//
// To check against a sequential specification of your own, see [CustomModel]. [Generate] makes
// histories that are linearizable or have an injected violation, for tests of the checker.
//
// docs/reference/histories.md defines the file formats, the operations of each model, and the
// meaning of times, keys and pending operations. [Operation] has the rules for clients and ids.
// A file without its end mark is refused, because the missing part may explain a read.
//
// # Methods
//
// Checking is NP-complete in general, so the package searches only where no direct method applies.
// The direct methods take O(n log n) time, and are sound and complete:
//
//	register   at least 64 operations, unique writes, no compare-and-set    zones.go
//	set        always                                                       set_levels.go
//	queue      unique elements                                              model_queue.go
//	partition  unique records                                               package partitionlog
//	kafka      always                                                       model_kafka.go
//	unique-ids always                                                       model_unique.go
//
// Everything else is searched, unless a counter's read is out of bounds (model_counter.go). A
// reduction removes pending operations which cannot matter (reduce.go), and pruning (order.go,
// machine.go) cuts the search. A descent in linear memory looks for an order (descend.go), and
// Porcupine decides where it finds none. Tests compare each method with Porcupine or brute force.
//
// A client's operation precedes its next one even if a coarse clock gives the return and the call
// one time. client_order.go adds that constraint to each method.
//
// A witness is a subset of one key's operations. It may show a write as pending if the violation
// does not need that write's result. shrink.go and machine.go explain which operations may be
// dropped without making the witness misleading.
//
// Equal options and seeds generate equal histories, and equal histories give equal files.
package linearizability
