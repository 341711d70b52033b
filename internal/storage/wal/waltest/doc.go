// Package waltest is test support: it checks the write-ahead log's crash safety
// under the fault matrix (package faultmatrix), in tests and in the verify command.
//
// [Subjects] covers append, state record, roll, release, move, giving up spare files, and boot. It
// checks each record's position and body without replaying it, and requires the following:
//
//   - A completed Append survives a process crash, and a completed Sync survives a power loss.
//   - Recovery finds consecutive records, starting at the first one or where a requested release
//     ended.
//   - A second boot finds what the first one found. Truncated data does not come back, and an
//     untrusted log stays untrusted. Only a release may be undone, and only as a whole.
package waltest
