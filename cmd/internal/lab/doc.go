// Command lab runs real nodes under real faults of the network, the disks and the processes, and
// prints one verdict for each scenario. It needs Linux and root. `make lab` builds and runs it from
// the root of the source tree; the flag -describe prints the fault of each scenario.
//
//	lab [flags] [SCENARIO...]
//
// Each scenario runs in a child process with its own network, mount and process namespaces. They
// have no route to the outside, and end with that process. Inside, each machine has a further
// network namespace on one bridge.
//
// scenarios.go has the table of scenarios, and catalogue.go describes each. They inject faults
// through a cluster, which knows the system under test only as a workload. To add a fault, write a
// function like those in faults_network.go, and list it in both files. To add a system, implement
// that interface and add it to the map workloads and to allTrials.
//
// Exit status: 0 no scenario failed; 1 one failed; 2 wrong usage or a failed build; 3 the machine
// cannot run the lab.
//
// # Load
//
// A persisted and a replicated topic have one partition for each node. Each partition has a
// producer that pauses 50 ms between sends. One client renames a stream with pauses of 100 ms, and
// a linearizable reader polls each node. At the end the lab reads all partitions. It fails on a
// lost, moved or duplicate message, a stale read, and a refused send that took effect.
//
// Each trial draws whether its brokers have storage.skip_sync, and notes that in lab.log. They
// always have it in the scenarios power-NAME, and never in defaults-NAME.
//
// The scenarios kv-NAME run examples/kv on three nodes, with the same checks and verdicts. Four
// writers append to a key each, and move to the next node after an error or 1.5 s. They leave out
// the faults that need five nodes, the broker or its client; make lab LAB=kv ARGS=-list names the
// rest. boltkv-power-minority, boltkv-power-all and boltkv-power-replace cut the power under
// examples/boltkv, whose state is on disk. kv-readers adds two members that never vote.
//
// # Verdict
//
// A group stalls if it acknowledges no write for more than 0.5 s, and the whole gap then counts.
// Writes must resume within 5 s of the fault: if a group's first stall begins in that time, it must
// also end in it. The group's other stalls may take 5 % of the remaining time, including those
// within the first 5 s. If the minority is only degraded, they may take 10 %. If packets of clients
// are lost at random, by size or by path, stalls are only measured. promise.go lists the scenarios
// of both kinds. All nodes must be ready again once the fault ends.
//
// The summary gives the worst group's figures, and how busy the processors were. From 95 % on, a
// stall may be the machine's. A miss is then UNDECIDED. It still fails if
// writes resume after more than 15 s, or a group is down for more than half of the time.
//
// # Validation
//
// Each node records its steps, and the lab adds the faults that it injects into disks. At the end
// it merges the traces by their messages, and fails unless spec/Core.tla allows every step. The
// column STEPS counts them. It validates no cluster with nodes of a release, and none that was
// restored or rebuilt; the summary then says so.
//
// # Kubernetes
//
// The scenario kubernetes runs the pods of the StatefulSet, and needs a static BusyBox. Each topic
// has two partitions. It checks the writes, and gives no verdict on stalls.
//
//  1. Three pods wait on empty volumes until the manual's command founds the cluster.
//  2. Pod 0 loses its volume and its peers. It must wait, and then rejoin without a login at a
//     peer.
//  3. Two pods are added, and each is killed while it starts.
//  4. The manual's commands remove both. They restart, and must stay out. One returns with a new
//     volume.
//  5. All pods are killed, and return at new addresses.
//
// # Certificates
//
// The scenario tls-move runs the manual's commands that move clients to TLS and renew a
// certificate. The lab stands in for systemd, and restarts five writing clients with TLS one by
// one. It checks the writes, and fails if a client has no acknowledgement for 5 s.
//
// # Changes of members
//
// The scenarios that change members check the writes too, and give no verdict on stalls. The names
// members and operations each select a set of them. The number in operations-N is a seed. It
// chooses TLS or a key, other settings than the default, proxies, a learner, and the last release
// as the first build. In the six seeds, any two of these take all four pairs of values.
// TestEveryPairOfFeaturesMeetsEachOperation in cmd/internal/cli/membercmd does the same on
// loopback, without root. VIEWSTAMP_FEATURES=N gives that test another seed.
package main
