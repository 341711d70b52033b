// Package witness finds out whether the write-ahead log (WAL) has lost its end (R15).
//
// If the newest WAL file is deleted or zeroed, what remains is a valid log with a clean end. Only
// evidence outside the WAL can show that it was longer. A node therefore keeps a witness: a file
// that records the newest synced batch. The node updates the file after each sync of the WAL,
// before it acknowledges anything. The update reaches only the page cache, so it costs no second
// sync. It is synced when the WAL begins a file, goes idle or is shut down cleanly, and before a
// checkpoint.
//
// If the log ends before the witness's batch, a node with peers treats it as untrusted: the log may
// lack acknowledged ops. The only voter of a cluster refuses it ([ErrLost]). A node with peers also
// remembers the loss for each group until a peer has repaired that group ([Unrepaired]), because a
// group must stop if all its voters have certainly lost synced writes. A missing file counts in the
// same way, wherever it was. The exception is the oldest files, if a clean shutdown has recorded
// that checkpoints cover them ([RecordCovered]).
//
// A directory of release 0.2.0 has no witness, and a fault can destroy it. [OpenLog] then compares
// the log with the superblock, the checkpoints and the segments. That evidence is weaker: it lags,
// and a state transfer can put it ahead of an intact log.
//
// The witness has 28 bytes. Numbers are little-endian.
//
//	 0  4  magic "VSW1"
//	 4  8  sequence number of the batch
//	12 16  checksum of bytes 0 to 11
//
// The list of unrepaired groups has the magic "VSU1", 8 bytes for each group, and a checksum of 16
// bytes over all that. The record of a clean shutdown is laid out as the witness is, with the magic
// "VSC1".
//
// Source: R15; Disk!MustDoubt.
package witness
