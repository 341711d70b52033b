// Package marker encodes and reads the small files that a node keeps beside its write-ahead log,
// such as the witness and the book of ages.
//
// A file has a magic of four bytes, a body, and a checksum of 16 bytes over both. The first three
// bytes of the magic name the kind of file, and the fourth is the version of its format.
//
// Each owner of a file decides what its absence or corruption means. No owner may go on with an
// intact file of another version, because that file has evidence which this release cannot read.
package marker
