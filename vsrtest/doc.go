// Package vsrtest tests an implementation of Viewstamped Replication by deterministic simulation.
// It is the library behind 'viewstamp test'.
//
// Wrap one replica in a [Node], which takes an [Input] and returns the messages that it sends and
// its state. Then call [Test] from a Go test:
//
//	func TestReplica(t *testing.T) {
//		vsrtest.Test(t, func() vsrtest.Node { return &adapter{} }, vsrtest.Options{Seeds: 1000})
//	}
//
// [Serve] makes the same Node a program for 'viewstamp test --exec'. [Command] does the reverse:
// it makes a Node of a program in any language.
//
// The package owns the network, the clients, the timers and the restarts. Each seed is one run: a
// phase with faults, sometimes the outage of a minority, and then a fault-free phase. The replicas
// must make progress in the last two. Every state is checked for safety and for conformance to the
// protocol of the paper (spec/Paper.tla). Hollow ops (headers without their bodies) and untrusted
// logs (which may lack acknowledged ops) follow spec/Core.tla. A failing run is shrunk to a short
// [Schedule], which [Replay] plays again.
//
// docs/conformance/node-protocol.md defines the inputs, the outputs and the rules.
//
// A [Scenario] is a run of your own, such as the steps of a bug report:
//
//	scenarios, err := vsrtest.ReadScenarios("testdata/scenarios")
//	if err != nil {
//		t.Fatal(err)
//	}
//	vsrtest.Test(t, newNode, vsrtest.Options{Scenarios: scenarios})
//
// # From the spec to the checker
//
// An implementation reports states, and no action names or message contents. The checker therefore
// does not search the spec's states. It records the facts that the spec's guards (the preconditions
// of its actions) depend on, and evaluates the most permissive form of each guard that is still
// safe. For example, a new log is accepted if some quorum of votes could have produced it. Tests
// keep the checker consistent with the spec: the checker accepts random walks of the model, and
// rejects the counterexample of each mutant (a deliberate defect). The exception is a defect of the
// client table, which a state does not show; it appears as missing progress.
//
// # Runs
//
// The remainder of the seed divided by 4 selects the steps with faults:
//
//   - 0: a directed schedule.
//   - 1: random faults, and idle periods after the fault-free phase (idle.go).
//   - 2: the adversary; every second such run is long.
//   - 3: a group without faults, the adversary or random faults, and then an outage.
//
// A directed schedule, or script, is a built-in scenario that aims at a known bug (built_in.go).
// Seeds 1 to 200 play each script once without random steps. Once all are played, later seeds mix
// random steps in, and then let the adversary continue. A run plays all moves of its script, and
// counts as directed only if the script's preconditions have held. A test plays seeds 0 to 3 first,
// then the seeds up to 200 that have a directed schedule, and then the others. The scenarios on
// transfers come last (play.go). If the nodes offer damage, about half of the random restarts ask
// for it too (damage.go).
//
// With random faults, each seed draws its own rates of loss, duplication, reordering, requests,
// timeouts and restarts. Partitions isolate a minority, cut one direction or cut single links.
//
// The adversary reads the replicas' states and needs no message names. It elects one primary after
// another within minimal quorums, and prefers the replicas that lag furthest. Deposed primaries
// therefore keep their uncommitted ops and get further requests. It stops each exchange of messages
// part of the way. It also delivers old messages. It classifies each by its kind, and by comparing
// the sender's state at the time of sending with the receiver's present state. It then takes one
// from the class that the run has tried least.
//
// Long runs commit ops of one client in few steps until the log is almost 16, 32, 50, 64, 100, 128,
// 256 or 1,024 ops long. These are common sizes of buffers and checkpoint intervals. The adversary
// attacks just before the log reaches the chosen length, and again beyond it. Seeds 1 to 200 reach
// all these lengths. The lengths grow in proportion to --steps.
//
// An outage takes a minority down until the others have made progress. They must become normal in
// one view with a running primary, and execute the outstanding requests and then 2, 70 or 300 new
// ones. The seeds take turns through the minorities, beginning with the primary and the next
// primary. Up to five replicas, 60 seeds cover every minority. With --recovery diskless, a
// recovering replica counts as one of the f failures.
//
// A one-way cut is an outage in which a replica cannot send, or cannot receive. During it, a
// timeout goes only to a replica that is not normal, to a backup that has not heard from its
// primary, and to a primary that has not heard from a quorum. Some implementations have a pre-vote:
// a replica asks the others before it leaves a view. For those, only a heartbeat or a new op counts
// as hearing from the primary. A backup that hears neither gets a timeout in any outage, and in the
// fault-free phase too (pre_vote.go).
//
// In the fault-free phase, the messages in flight are lost, and no later message is. Each round
// repeats the outstanding requests to all replicas, ticks all replicas, and delivers messages in
// order. Other timeouts come only while the replicas are not all normal in one view, at least three
// rounds apart. Once they are, ticks and repeated requests alone must get every committed or
// outstanding request executed everywhere, and then one new request. The run fails after 100 rounds
// without progress, or 100 for each replica while the views differ. An outage has the same rounds
// and limits.
//
// # Failures
//
// The test stops at a violation or a crash. A deviation is a step that the paper's protocol does
// not allow. After a deviation, the test looks for a violation that results from it: the adversary
// continues from that step in many ways, and then up to 200 more seeds run. --safety-only and
// --ignore hide deviations, but still follow them.
//
// A stall is a lack of progress, and --ignore can name its rule. An ignored stall in an outage ends
// that outage, and the fault-free phase follows. An ignored stall in the fault-free phase ends the
// run, after that phase's new request. A run gets no further idle period after an ignored stall, or
// after a replica has failed to catch up without a new request.
//
// --keep-going runs all seeds and reports each distinct fault once. Safety violations count as one
// fault if they begin with a deviation from the same rule. Crashes count as one if their stack
// traces end in the same line. Stalls count by their rule and symptom, and other failures by their
// rule. The files of the second fault get the suffix -2, and so on.
//
// # Accepted variations
//
//   - Normal case: batches; cumulative or single acknowledgements; buffered prepares; executing at
//     commit or later; a backup that sees a quorum and commits; a primary that sends Prepare while
//     it writes.
//   - View change: more votes than a quorum; a quorum without the new primary; voting without
//     waiting for StartViewChange; returning to the old view before a vote; a noop or queued
//     requests in the new log; a lower commit from StartView, if the state reports Executed or
//     Applied.
//   - Nacks and hollow ops: dropping a hollow or unacknowledged op on a quorum of nacks; starting a
//     view before all bodies are there; a primary-elect that stores its merged log before the view
//     starts.
//   - State transfer: from any normal replica; reporting the old view, or the new view with any
//     status, while the old log is kept.
//   - Restart: losing commit and executed; resuming in the same view or by a view change; a primary
//     that loses ops for whose commit it did not count itself, and then starts a view change.
package vsrtest
