// Package inspect explains a data directory offline: what recovery would keep and
// discard, and why.
//
// It checks the directory's layout, then the superblock, the write-ahead log, and each group's
// snapshots and segments. It runs the real recovery code on an overlay that keeps all changes in
// memory. A node runs the last step, [CheckBoot], on its own disk before it boots.
//
// A directory of package replicate has a state file in place of segments, which is verified too.
//
// Contents, names and modification times never change: [Directory] opens no file for writing, and
// follows no symbolic link inside the directory. A path that cannot be a data directory gets a
// single one-line error.
package inspect
