// Command lab runs real nodes under real faults of the network, the disks and the processes, and
// prints one verdict for each scenario. It needs Linux and root. `make lab` builds and runs it from
// the root of the source tree; docs/reference/checks.md describes the scenarios.
//
//	lab [flags] [SCENARIO...]
//
// Each scenario runs in a child process with its own network, mount and process namespaces. They
// have no route to the outside, and end with that process. Inside, each machine has a further
// network namespace on one bridge.
//
// scenarios.go has the table of scenarios. They inject faults through a cluster, which knows the
// system under test only as a workload. To add a system, implement that interface and add it to
// the map workloads and to allTrials.
//
// Exit status: 0 no scenario failed; 1 one failed; 2 wrong usage or a failed build; 3 the machine
// cannot run the lab.
package main
