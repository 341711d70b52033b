// Package superblocktest is test support: it checks the superblock's crash safety under
// the fault matrix (package faultmatrix), in tests and in the verify command.
//
// [Subjects] covers the first format, an update, and an update and a boot with one damaged copy. It
// compares records without interpreting them, and requires the following:
//
//   - After any crash the superblock holds the old record or the new one. It holds the new one if
//     Write had returned.
//   - The record that Open returned survives damage to either copy.
//   - After an interrupted first format the directory is empty and can be formatted, or is
//     formatted and can be opened.
package superblocktest
