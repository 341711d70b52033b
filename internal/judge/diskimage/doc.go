// Package diskimage says what a node has written to a simulated disk, and what a fault has left of
// it. The sweep of single faults tells the validator of Core from this what a fault can have
// destroyed, and package diskeval makes states of spec/Disk.tla from it.
//
// A judge of the boot must not share the boot's mistakes. So this package uses no code of the
// storage packages. It reads the formats that their doc.go files describe. A [Recorder] keeps each
// batch of the WAL as it was written, and a part of a batch counts as damaged if its bytes differ
// now.
package diskimage
