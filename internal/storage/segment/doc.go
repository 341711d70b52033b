// Package segment stores the messages of one partition in files, where clients can
// read them after a checkpoint has released them from the write-ahead log (WAL). Segment files roll
// by size, and each has a sparse index by offset and time. Reads by either key cross segments.
//
// [Log.Append] accepts committed batches in op order, and [Log.Sync] makes them durable. A [Mark]
// records how far a checkpoint reaches, and [Open] restores the files to exactly that point.
//
// A server uses a [Store], which wraps a Log for one writer and one reader. The Store also takes in
// missing bytes from other replicas, verifies the files in the background (a scrub) and repairs
// them. [OpenImage] and [Receive] copy all segments at once, for callers without a Store.
//
// [Log.Retain] and [Log.Purge] only move the start of the log, because the last durable checkpoint
// may still need the files. Call [Log.Trim] to delete them once the superblock refers to the next
// checkpoint (R17). For example, the checkpoint of op 100 covers offsets 0 to 999, and op 120
// releases offsets 0 to 499. A crash now restarts from op 100, so the files must stay until a
// checkpoint of op 120 or later is durable.
//
// A Log is not safe for concurrent use. It reads no clock but uses the ops' timestamps, treats
// bodies as opaque, and knows nothing of consumers.
//
// # Invariants
//
//   - A read never returns a batch that fails its checksum (R14; spec/PartitionLog.tla). After a
//     failed write or sync the Log does not continue.
//   - Offsets have no gaps, and ops and timestamps never decrease. Each batch contains the checksum
//     of the previous one, even if that one was never written ([Log.Skip]).
//   - Segment boundaries depend only on the batches, the segment size and the purges. Replicas at
//     the same checkpoint therefore have byte-identical files.
//   - Data that Sync has stored and that a durable Mark covers survives any crash.
//   - Recovery discards everything after the mark. Those ops lie above the checkpoint, and
//     replaying the WAL writes the same bytes again. With Store.Keep they stay, but are not read.
//   - Receive replaces no file until the whole image is verified, and a replacement only extends
//     the file that it replaces (R21). The current checkpoint is therefore always complete.
//   - An index only saves work. A read finds the same batches if the index is missing or wrong.
//
// # Files
//
// OFFSET.log, with 20 decimal digits, contains only the batches from that offset on, back to back.
// OFFSET.index is its index. Numbers are little-endian. A checksum is the first 128 bits of a
// BLAKE3 digest.
//
//	batch, 80 bytes                           index, 112 bytes
//	 0 16  checksum of all that follows        0 16  checksum of all that follows
//	16  4  magic "VSB1", "VSB2"               16  4  magic "VSX1"
//	20  4  size in bytes, with the header     20  4  number of entries
//	24  8  group                              24  8  group
//	32 16  chain                              32  8  offset of the first message
//	48  8  op                                 40  8  bytes of the segment that it covers
//	56  8  offset of the first message        48  8  offset after those bytes
//	64  8  timestamp                          56  8  op of the last batch
//	72  4  number of messages                 64  8  timestamp of the last batch
//	76  4  bytes of the origin                72  8  position of the last batch
//	80     origin, body                       80 16  chain before the first batch
//	                                          96 16  chain after the last batch
//	                                         112     entries, 24 bytes each: offset,
//	                                                 timestamp, position of a batch
//
// Chain is the checksum of the previous batch, or zero before the first. The index has an entry for
// the first batch of a segment, and for each batch that begins at least IndexBytes after the last
// indexed one.
//
// A batch of version 1 has no origin. Version 2, for a request that sends more than 1 KiB, lets a
// node reuse the hash of that request. Hashing the body again would cost a tenth of a node's CPU
// time. The stored body differs from that request: it lacks the request's leading fields, and
// execution has rewritten its first 48 bytes. The origin is a copy of the request's start, through
// the original of those 48 bytes. So the request consists of the origin, followed by the body from
// byte 48 on. The batch's checksum covers the rest of its header, the origin, the body's first 48
// bytes and then the request's checksum, which a read computes again. A file may contain both
// versions.
//
// # Use in the server
//
// A partition keeps executed messages in memory until it has 2 MiB of them, or for half a second.
// If over 100 partitions of a node hold such messages, that time grows with their number, up to 5
// s. A separate I/O queue then appends them to the segments and starts the kernel's write-back, so
// a checkpoint has little left to sync. A poll of messages in memory is answered at once. A poll
// that must read a segment is passed, with the partition's state at that moment, to one of 16
// reader goroutines, so it never holds up the event loop.
//
// If no consumer has polled a replica for a minute, appends of 512 KiB or more bypass the page
// cache. A consumer that comes later reads those messages from the disk.
package segment
