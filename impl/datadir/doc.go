// Package datadir defines the layout of a node's data directory.
//
//	superblock.a, superblock.b       the two copies of the superblock, written via superblock.tmp
//	superblock.base-NAME.a and .b    the part of a large superblock that has not changed lately
//	lock                             locked by the running process; it stays after a crash
//	feature-level-N                  empty; a build without that level must not use the directory
//	wal/                             the write-ahead log of all groups
//	set-aside/                       committed ops that a group has lost; usually absent
//	groups/GROUP/snapshots/          the snapshots of a group, 16 hexadecimal digits
//	groups/GROUP/segments/           the segments of a partition
//	groups/GROUP/incoming/           the checkpoint that a group fetches from another replica
//
// Paths are clean, use slashes, and are relative to the data directory. Apart from the root, each
// directory belongs to one group and one component. [Check] reports whether a directory can be a
// data directory. The package knows no file format, and only [PinLevel] changes anything.
package datadir
