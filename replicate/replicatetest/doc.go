// Package replicatetest tests a state machine and its client code under faults, from go test.
//
//	func TestStore(t *testing.T) {
//		replicatetest.Run(t, replicatetest.Test[*Store]{
//			New: NewStore,
//			Client: func(c *replicatetest.Client[*Store]) {
//				command := fmt.Appendf(nil, "add %d", c.Rand.IntN(100))
//				c.Node().Submit(c.Context(), command)
//			},
//		})
//	}
//
// [Run] executes the code of package replicate on a simulated clock, network and disks. A seed
// determines the whole run, so go test -run repeats a failure. docs/library/tutorial.md builds
// and tests a lock service.
//
// # Faults
//
// A run has three or five nodes and five clients. For 15 simulated seconds, nodes crash, also
// between two disk operations. They lose power, which tears unsynced writes. They pause, and they
// hand over the primary's role and shut down. They lose their disks, one node at a time. The
// network delays, reorders, repeats and drops messages, and is partitioned in one or both
// directions. Snapshots are frequent, and lagging nodes fetch them. In half of the runs, nodes are
// also added, removed and replaced. Machines are slow or hang for seconds, the writer of a snapshot
// fails, and Restore gets short reads. Then all faults end. In a third of the runs, most clients
// use the same node, and their commands share requests. With [Test].Reader, each run also has a
// member that never votes. It gets the same faults, and may be promoted, moved or removed.
//
// A [replicate.Durable] gets a real directory from [Test].Open. A crash leaves its files as they
// are between two calls, without its Close. A power cut may reset the files to their state at the
// last Sync. Errors of its disk stop the node. [CrashPoint] adds crashes between the transactions
// of one call. The machine may change its files in the background, as a log-structured store does.
//
// Nodes take backups and call [replicate.Node.Checkpoint], so that frozen snapshots overlap with
// commands, reads and checkpoints, as far as [replicate.Machine] allows. To overlap commands with
// an isolated read, call [Client.Sleep] in that read.
//
// # Checks
//
//   - Determinism. Every copy of the machine must return the same result and write the same
//     snapshot after each command, whenever it applies the command. A read must not change the
//     snapshot. One copy runs in another time zone.
//   - Snapshots. A machine that is restored from a snapshot must behave like the original. The
//     function of a [replicate.Freezer] must write the state as of Freeze.
//     For a [replicate.Digester], its digest is compared in place of its snapshot. The snapshots
//     of any other Durable are compared unless they turn out to differ for equal states, as copies
//     of a file do. If they do differ, a test that finds no mistake is undecided. Such a test
//     fails, or ends as skipped if [Test].AllowUndecided is set.
//   - Files. After a crash, a Durable must have the state that its index names, and at least the
//     commands that it had at its last Sync. A copy from a [CrashPoint] must also apply the next
//     commands correctly. A batch must have the effect of its commands one by one.
//   - Order. A Read sees every call that returned before it began. Each Submit is applied at most
//     once, returns the result of that Apply, and is not applied after [replicate.ErrNotApplied].
//   - Protocol. The specification of the protocol, spec/Core.tla, must allow every step of every
//     node. A failure of this check is a defect of viewstamp.
//   - Progress. After the faults, all nodes must catch up, and all operations must end.
//   - Linearizability, if [Test] has a Model: see [Client.Record].
//   - Whatever the clients assert with Client.T.
//
// The test fails if these checks had nothing to check: no command was applied, no command changed
// the snapshot, or a Model got no completed operation.
//
// The checks use more copies of the machine than there are nodes, and some copies get a command
// long after the others. Each gets only the commands of the log, in order and with their indexes.
//
// # Time
//
// Each seed runs in a bubble of [testing/synctest] whose clock is the simulated one. Client code
// may therefore use time.Now and context.WithTimeout. It should wait with [Client.Sleep], because
// time.Sleep and timers suspend the whole simulation while the clock advances. A message and a disk
// operation each take at least 10 ms. Keep the application's own times, such as leases, well below
// the 15 s of a run.
//
// # Limits
//
// Clients run one at a time, and switch only within a call of a node or of Sleep. Clients may not
// start goroutines: one that calls a node ends the test binary with a panic. A machine may have
// goroutines that its Close ends, as database/sql does. The simulator finds no data races. Clocks
// never differ, and disks neither fill up nor corrupt data. All nodes run the same version of the
// machine. A crash hits a method only at a CrashPoint, and nothing checks that Sync reaches the
// disk.
//
// All copies share one process. So a machine passes even if it depends on the host name, the
// environment, files, the Go version or the architecture (the size of int, floating-point results).
//
// The copy in another time zone sets time.Local for the whole process while it runs, at the end of
// each seed. A test that calls t.Parallel therefore omits this check, and says so with -v. A
// program that has set time.Local to time.UTC needs no such check. The check misses a zone that the
// application has saved beforehand, and one that only Restore or a read uses.
//
// A digest that the machine stores, such as a hash chain of its commands, stays right when rows are
// lost, or are written in another transaction than the index. The simulator then finds the mistake
// only if a result or a checked read depends on those rows. With -v, it quotes snapshots that
// differ although their digests are equal. To have all rows checked, let StateDigest compute its
// result from them in tests.
//
// A field that Snapshot omits is found only if it affects a later result or snapshot, or a read
// that a client checks. Each copy takes a snapshot after each command, so a large state is slow to
// test. A command may have up to 32 KiB.
package replicatetest
