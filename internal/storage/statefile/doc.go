// Package statefile stores a state machine's snapshot in a file of its own, so that no node holds
// the snapshot in memory.
//
// A state file contains exactly the bytes that the state machine wrote. Its [Manifest] takes the
// place of the state in the checkpoint's snapshot (package checkpoint), and has a checksum for each
// block of the file. Every block is verified before it is restored, sent or stored.
//
// A state file is durable before the snapshot that has its manifest is written. It is removed only
// after that snapshot has been removed (R17).
//
// A state machine that keeps its state on disk needs no state file for its node's checkpoints. It
// writes one only to send its state to a peer (spec/Durable.tla).
//
// # Files
//
//	OP-DIGEST.state  the state for the checkpoint of op OP (20 decimal digits)
//	machine          empty; a state machine that keeps its state on disk has used the directory
//	unchecked        empty; the node has not yet accepted the state that this machine came with
//	new.tmp          a state file that is being written
//	incoming.tmp     a state file that is being fetched
//
// # Manifest
//
// Numbers are little-endian. A checksum is the first 128 bits of a BLAKE3 digest. The first state
// is the data that the cluster had before its first command ([FirstState]).
//
//	offset  bytes
//	     0      4  magic "VSSF"
//	     4      2  version   3 with a first state; else 2 with an index or flags; else 1
//	     6      2  zero
//	     8      8  bytes of a block; the last one may be shorter
//	    16      8  op
//	    24      8  bytes of the file
//	    32      8  bytes of the bodies of all ops up to op
//	    40      8  position of op in the schedule of snapshots
//	    48      8  from version 2: index of the last command in the state
//	    56      8  from version 2: flags; 1 means that there is no state file
//	    64     40  in version 3: the fields of FirstState, in their order
//	               checksums of the blocks, 16 bytes each
package statefile
