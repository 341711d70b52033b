// Package diskfaults tries every single fault of one node's disk.
//
// A simulator injects the faults that somebody has thought of. Nobody thought of an operator who
// deletes the oldest file of the WAL, and that fault lost acknowledged writes. So [TryEachFault]
// chooses none. It damages each file, folder and sector in turn.
//
// # The run
//
// Three whole nodes of a [System] run in virtual time. A broker has the metadata, a quiet partition
// and a busy one. The run takes one node, the victim, through moments such as a checkpoint, a view
// change, a state transfer, and the time between a fetched checkpoint and its state record
// (run.go). At each moment, the sweep tries each fault on a copy of the cluster (faults.go):
//
//   - A file is deleted, emptied, cut, zeroed, or put back to its version of the previous moment.
//   - A folder is deleted or put back.
//   - A sector has one of four bytes flipped, or is zeroed, overwritten by another or put back.
//
// It also tries a power loss after each piece of the victim's disk work, a kill after each of the
// first pieces that follow a boot, and both after a clean shutdown.
//
// # A case
//
// All nodes of the copy are killed, and the fault strikes the victim. The validator of Core is told
// exactly which prepares the fault can have destroyed. The nodes then boot (trial.go).
//
// The victim may refuse to boot only for the faults that outcome.go lists. Otherwise the validator
// must accept its boot and all later steps. Each node must then become ready, and return each
// acknowledged write from its own files. A victim that has distrusted a log boots once more, and
// must trust it then. With [Options].Text, package diskeval also holds each boot and the whole run
// to spec/Disk.tla.
//
// A boot must also find proof of lost writes if a WAL file with a synced batch is missing, and
// must find none after a kill or a power loss (lost_writes.go).
//
// # Limits
//
// A case has one fault, or one power loss. The nodes have no sockets, and so neither the file lock
// nor the roster, whose files are empty. A test of real processes in cmd/internal/cli/recoverycmd
// deletes those. The files of a user's machine on disk lie outside the data directory, and get no
// faults.
package diskfaults
