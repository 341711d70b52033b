// Package linearizability checks whether a history of client operations is linearizable, and
// explains why not.
//
// If a test has a [porcupine.Model], replace its call of CheckOperations or CheckEvents:
//
//	result, err := linearizability.CheckModel(ctx, model, history)
//
// The test passes if result.Verdict is [Linearizable]. Otherwise print the result, which names the
// first operation that cannot be ordered, or draw it with [Result.WriteHTML].
//
// A history is linearizable if each operation can be given one moment between its call and its
// return such that, in that order, all results are those of a single sequential object. The
// package knows nothing of replicas, so the history may come from any system.
//
// # Files and built-in models
//
//  1. Get a history. [Load] reads this package's JSON lines and the files of Jepsen and Maelstrom,
//     and detects format and model. A recorder can also build a [History] in memory.
//  2. Check it, with [Source.Check] or [Check]. The context's deadline and [CheckOptions] bound
//     the work. A limit gives the verdict [Undecided], never [Linearizable].
//  3. Report it. A [Result] has a one-line explanation, the first operation that cannot be
//     ordered, a small witness, JSON and a web page.
//
// To check a file against a model of your own, see [CustomModel].
//
// docs/histories/formats.md defines the file formats, the operations of each model, and the
// meaning of times, keys and pending operations. [Operation] has the rules for clients and ids. A
// file in this package's format ends with a line that counts its operations. A file without that
// line is refused, because the missing part may explain a read. Flags such as --model, and the exit
// status, are those of the command "viewstamp lin check".
//
// # Methods
//
// Checking is NP-complete in general, so the package searches only where no direct method applies.
// The direct methods take O(n log n) time, and are sound and complete:
//
//	register   at least 64 operations, unique writes, no compare-and-set    zones.go
//	kv         at least 8 operations, unique puts and appends               appends.go
//	set        always                                                       set_levels.go
//	queue      unique elements                                              model_queue.go
//	partition  unique records                                               internal/logcheck
//	kafka      always                                                       model_kafka.go
//	unique-ids always                                                       model_unique.go
//
// If a kv key is deleted several times, a result does not show which delete came before it, so the
// kv method tries the possible deletes in turn (appends_deletes.go). That takes quadratic time, and
// the search decides instead if the attempts exceed their budget.
//
// Everything else is searched, unless a counter's read is outside the range that the adds allow
// (model_counter.go). A reduction removes pending operations which cannot matter (reduce.go), and
// pruning (order.go, machine.go) cuts the search. A depth-first search in linear memory, the
// descent, then looks for an order (descend.go). If it finds none, Porcupine decides. For a model
// that the caller supplies, two more searches come before the descent. The first follows the order
// of the returns (custom_quick.go). The second branches only where the state changes (lazy.go), and
// does not try each subset of the pending operations (lazy_pending.go). A register with few values
// and pending writes gets that second search too (lazy_register.go). Tests compare each method with
// Porcupine or brute force.
//
// A direct method, a short part of the history, or that search of a register can show a violation
// without Porcupine. Porcupine then gets up to 30,000 steps to find an order all the same
// (confirm.go). If it finds one, the verdict is undecided. That check does not cover kafka,
// unique-ids and serializable polls.
//
// A client's operation precedes its next one even if a coarse clock gives the return and the next
// call the same timestamp. client_order.go adds that constraint to each method.
//
// A witness is a small subset of one key's operations that demonstrates a violation. An operation
// is pending if its outcome is unknown, as after a timeout. A witness may show a write as pending
// if the violation does not need that write's result. shrink.go and machine.go explain which
// operations may be dropped without making the witness misleading.
//
// # Values and fields
//
// A list equals a vector of the same elements, and the order within a set or map does not matter.
// 1.0 equals 1 in JSON but not in EDN. An #inst in RFC 3339, a #uuid, a decimal such as 1.50M and
// the keywords of a map such as #:a{:b 1} are compared by meaning. Characters, symbols and ratios
// are compared by spelling.
//
// Several operations of one client may all begin and end at one instant. If the client's ids rise
// with time, the ids order these operations. Otherwise their lines in the file do. If ids and lines
// disagree, those operations count as concurrent.
//
// Letter case does not matter in field names and kinds, and a register or kv accepts get and read
// as synonyms, and likewise put, set and write. Unknown fields are skipped, and the report counts
// them by name. The verdict does not cover them, so a pass names them in a note. The reader refuses
// an unknown field instead in these cases:
//
//   - It looks like a missing key, output or return, as end_time or retrun do.
//   - It says that a completed operation failed, as "ok":false or "error":"timeout" do.
//   - It repeats the key or an argument with another value.
//
// In Go, only Load and LoadFrom are this tolerant. ReadFile and Reader refuse unknown fields.
//
// # Models of the broker
//
// The tests of this project's message broker use three more models. S is a string, and N a whole
// number.
//
//   - offsets: store_offset takes {"offset":N}. get_offset returns {"offset":N} or null.
//     delete_offset returns {"ok":true} or false.
//   - metadata: create takes {"name":S} and returns {"id":N}, which is null if the name exists.
//     delete takes {"name":S} and returns {"ok":true}, or false if the name does not exist. lookup
//     takes {"name":S} and returns {"id":N} or null. name_of takes {"id":N} and returns {"name":S}
//     or null.
//   - sessions: execute takes {"session":S,"request":N} and returns {"position":N}, which is null
//     if the request was refused as old. count returns {"count":N}.
//
// # Jepsen and Maelstrom
//
// The report counts every entry that is not checked, and also the values that the model does not
// use: the argument of a read, the result of an :incr, a lock's fencing token, a result with :info,
// and fields other than :index and :node. The verdict says nothing about them. A completion that
// contradicts its invocation is refused. So is a Kafka offset that is neither a whole number nor
// nil, and a successful :generate without an id.
//
// :final-read and :strong-read are reads of a register or a set. :set, :del, :inc and :dec stand
// for :write, :delete, :incr and :decr. The completion of a write repeats its value, or has nil,
// :ok or "OK". The completion of a :cas may be true, or false if it found another value. A lock's
// operation that completes with false, such as a try-lock, counts as failed.
//
// A :drain dequeues until it finds the queue empty, and returns the elements. It is not atomic. The
// checker lets each element leave, and the queue be empty, at any moment during the drain, so the
// order within one drain is not checked. A drain with :info may have removed any number of
// elements; its value is counted and not used. A witness shows a whole drain even if it needs only
// some elements.
//
// Maelstrom's broadcast, g-set and counter workloads promise only convergence. The exit status is
// still about linearizability, and a note says whether the final reads are right. Final reads are
// those with :final? true or :f :final-read. Without such marks, they are the reads with which
// processes ended after the last acknowledged add. An element that a read lacks is called "late" if
// the last read has it, and "lost" otherwise. If only some final reads lack it, the report names a
// process that it never reaches.
//
// :k stands for :key. Inside a map, :v and :val stand for :value, :old and :expected for :from, and
// :new for :to; further fields are counted and not checked. With --keys independent or --keys map,
// a read, a :delete or a lock's operation may have its key alone as its value, as in :f :acquire,
// :value "a". --model multi-register reads {1 3, 2 4} as one atomic read or write of several keys.
//
// The layout says where in its value an operation has its key, if anywhere. It is detected from a
// read, a :delete or a lock's operation that names its key, such as [1 nil], {1 nil} or {:key 1}.
// It is also detected from a :cas in a map, and from a :cas of the form [1 [3 4]] if all other
// values are pairs. Otherwise the layout is a guess. If every value is a pair, its first part is
// taken for the key. Other pairs and maps are taken for plain values, and :acquire "a" for an
// operation on the only lock. A note names each guess and the flag for the other reading, and a
// second note appears if that reading changes the verdict. The report's line "detected" gives the
// model and the layout that were taken from the file.
//
// # Results
//
// The verdict may depend on a flag that says how to interpret the file. So after the verdict, the
// checker tries other settings with a short search, and prints a note for each setting that changes
// the verdict. For --initial it tries the first value that was read, and then --initial-unknown. It
// tries the other setting of --failed-cas only for up to 100,000 operations.
//
// Several clients may each have a return and their next call at the same timestamp. Each such pair
// of operations is ordered, although their times overlap. Only a search can check the orders of all
// those clients together, and across keys. If the model has no search, or a short search does not
// decide, the checker checks each client's order separately. A pass then says so in a note.
//
// A violation is reported for one key, unless it appears only when the orders of such clients are
// checked across keys. The first operation that cannot be ordered is the one whose return turns
// that key's history into a violation. A conditional write that is still running and later fails
// counts as having no effect. If the search for that operation runs out of steps, a later one may
// be named; for kafka it is usually the last operation of the witness. The witness and the
// explanation describe this violation. A result that came after the return of that first operation
// may be shown as "?". If a limit stops the search, the witness may show a later violation.
//
// The explanation names that first operation, and what the object held while it ran. "For example"
// there means that other values may have been possible too. The checker then widens the interval of
// one operation, as little as possible, until the history up to the failing operation passes. That
// change is the [Conflict], and docs/histories/formats.md says how the checker chooses it. The
// direct methods of set, queue, partition, kafka, unique-ids and counter give reasons of their own
// instead. The witness has each operation that the explanation names.
//
// # The JSON report
//
// With "lin check --json", the check of each file that could be read has the object history, with
// these fields:
//
//   - path, format, model: how the file was read.
//   - verdict, explanation, notes: linearizable, violation or undecided, and why.
//   - counts, nemesis_events: ok, pending, failed, and ignored by description.
//   - first, witness: operations with client, id, line, return_line, kind, input, output, call,
//     return, text. For a caller's model, witness may also have start and short; see [Witness].
//   - conflict: kind (stale, early, answers, order or impossible), the operations first and second,
//     and widened, which is "first" or "second"; see [Conflict]. It is missing if none was found.
//     Times here and above are in nanoseconds if the file has ms, us or s.
//   - order: for each key, the client, id and line of its operations in a valid order. A drain
//     appears once for each element and once for its end. Reads of nil are left out with --nil-read
//     unknown.
//   - keys_without_order: the number of keys that order lacks. It lacks all keys of a history of
//     more than 100,000 operations, and may lack a long or highly concurrent queue or partition.
//
// # The Kafka workload
//
// An operation of several sends or polls is refused. Offsets may have gaps, and polls may lag.
// These are violations:
//
//   - An offset with two records, a record at two offsets, or a record that was not sent.
//   - Offsets that contradict the order of the sends in time, or a record polled before its send.
//   - A consumer that skips a record or goes back, unless it was reassigned or is subscribed.
//   - An acknowledged record that no poll returned, below one that a poll did return.
//
// # Memory of the search
//
// The search first looks for an order, which takes about 200 bytes for each step that it tries. To
// prove that no order exists is harder: that needs at least n²/8 bytes for n operations on one key,
// unless a short part of the history shows the violation, or the model is the caller's.
package linearizability
