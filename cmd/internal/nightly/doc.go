// Command nightly runs the checks that take too long for the gate, and remembers their verdicts.
// `make nightly` runs it from the root of the source tree.
//
//	nightly [-again] [SUITE...]
//	nightly -status
//	nightly -list [SUITE...]
//
// A suite is a few shell commands and the files that can change their result. A SUITE argument is
// a name such as proof/VSR, or a family such as proof. suites.go has the table.
//
// # The record
//
// .ci/nightly.txt has one line for each suite that has run: its name, its latest verdict, and a
// hash of its commands and input files at that time. A suite is current if it has passed and the
// hash is unchanged, and a run skips such a suite. The file is rewritten after each suite, so a run
// that is stopped loses only the suite in progress. A checkout allows one run at a time. A suite
// whose inputs change during a run gets no verdict from that run.
//
// The hash does not cover the machine or the versions of its tools. -again runs the selected suites
// although they are current.
//
// # The gate
//
// -status runs no suite. It prints those that are not current. It fails if a suite has a recorded
// failure, or if a proof is not current.
//
// Exit status: 0 the selected suites are current, or the gate may pass; 1 a suite or the gate has
// failed; 2 wrong usage, or the tree cannot be read; 3 no suite has failed, but one was undecided,
// could not run on this machine, or was interrupted.
package main
