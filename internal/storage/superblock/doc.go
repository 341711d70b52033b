// Package superblock stores what a node must never forget about each group that it
// hosts: view, log view, commit max and checkpoint reference. One record covers all groups. The
// caller decides what to write and when. The package is not safe for concurrent use: a node has one
// superblock and one writer.
//
// # Two copies
//
// The files superblock.a and superblock.b are copies of the record. An update replaces one and
// then the other, each by write, sync, rename and directory sync.
//
// A replica may send messages that depend on an update only when both copies are replaced (R1).
// [Open] makes them equal before it returns, so one damaged copy loses nothing (R16). For example,
// a replica that voted in view 5 with only one copy replaced would return to view 4 if that copy
// were corrupted, and could break its promise. Apache Iggy differs here: each of its updates
// replaces only one of its two files, in turn.
//
// # Base
//
// Rewriting thousands of groups for a change to one would make an update slow. A record of over 256
// groups is therefore split. Its base, superblock.base-NAME.a and .b, is a record of version 1 with
// all groups as of some earlier update, and is never changed. The two copies, superblock.a and
// superblock.b, then have version 2. They name the base, and hold only the groups that have changed
// since. An update needs a new base if more than 256 groups have changed, or if groups are dropped.
// It writes both files of the new base, then the two copies, and then removes the old base. A copy
// counts as damaged if neither file of its base is intact.
//
// # Errors
//
// Damage is never mistaken for a fresh disk. [Read] has three outcomes: [Empty], [Present] and
// [Unreadable]. The error for [Unreadable] tells the operator what to do. A refused directory is
// left unchanged. A sync is never retried: after an error that leaves the disk's contents unknown,
// the [Store] refuses further writes.
//
// # Invariants
//
//   - At every moment at least one file on the disk holds the last complete record or the record
//     being written.
//   - After Open and after Write both files hold the same bytes, and their names are durable.
//   - The sequence starts at 1 and increases by one with each update.
//   - No group's view, log view or checkpoint ever decreases.
//   - Groups are in strictly ascending order and belong to one cluster. No log view exceeds its
//     view.
//
// Source: R1, R2, R16; Disk!WriteCopy and Disk!StoredView.
//
// # Record
//
// Numbers are little-endian, and checksums are the first 128 bits of a BLAKE3 digest. Fields marked
// zero must be zero.
//
//	offset  bytes
//	     0      4  magic       "VSSB"
//	     4      2  version     1, or 2 with a base; magic and version never move
//	     6      2  zero
//	     8      8  sequence    of the update, from 1
//	    16     16  cluster
//	    32      4  groups      how many follow, 0 to 65,536
//	    36      4  zero
//	    40      8  base        low 64 bits of the base's digest, with bit 0 set; zero in version 1
//	    48     16  checksum    of bytes 0 to 47 and of all bytes from 64 on
//	    64         groups, 72 bytes each:
//	             0      8  group
//	             8     58  VsrState
//	            66      6  zero
//
// # VsrState
//
// The layout is that of iggy#3767:
//
//	offset  bytes
//	     0     16  cluster
//	    16      1  replica id
//	    17      1  replica count
//	    18      4  view
//	    22      4  log view              at most the view
//	    26      8  commit max            an op that is known to be committed
//	    34      8  checkpoint op         0: no checkpoint
//	    42     16  checkpoint checksum   zero if and only if the op is zero
package superblock
