// Package applications has tests that run programs on the real Go client against simulated brokers.
//
// The brokers run on package testbed, as the library does in replicatetest. The client needs no
// hook but Options.Dial: it runs with its own goroutines and timers in the virtual time of package
// testing/synctest. A seed fixes the order of the faults. Go's scheduler and the
// client's jitter still vary, so a failure may take several runs of its seed to show again.
//
// A run of TestApplicationsUnderFaults has every kind of fault in faults_test.go, each followed by
// a calm period. It requires:
//
//   - A send that has failed is in no log, and no message is in a log twice.
//   - An acknowledged message stays at its offset, unless a power loss was allowed to take it.
//   - A send whose bytes have not reached a socket does not have an unknown outcome.
//   - In a calm period, the first calls of an idle client succeed, and impatient callers close no
//     connection.
//   - A member that only waits stays in its group.
//   - A group's offset never passes a message that the group has not received. On a persisted topic
//     it never falls.
//   - Each surviving message reaches each group.
//
// A run of TestWorkersUnderOperations has a pool of workers that turn jobs into results. It draws
// the pool's shape, and the order of the events in operations_test.go. Each seed runs with Next and
// Commit, and again with GroupConsumer.Work and jobs that fail at times. It requires:
//
//   - Without faults, a rolling deployment repeats no job.
//   - The partitions of a silent worker are read again within clients.member_absence and 5 s.
//   - While one worker is in a crash loop, the others still read every partition. Only the runs
//     with Next require this, and a few seeds beyond the default ones fail it.
//   - After each event, also a restore, each job in the log gets a result.
//   - No worker ends with an error, and a producer goes on after a restore.
//
// The short tests include one seed of the latter. The patch mutants whose names begin with
// application_ are the negative controls. The runs have no TLS, no change of the cluster's members
// and no disk fault.
package applications
