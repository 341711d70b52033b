// Package clienttable deduplicates client requests, so that a retried request executes at most once
// (R18). A [Table] has one row for each client, with its session, its owner, its highest executed
// request number (the watermark) and a ring of recent replies. A client opens a session with a
// Register request. A later Register rebinds its row, which means that it gives the row a new
// session. [Table.AppendSnapshot] and [Restore] save and load the table in checkpoints.
//
// # Use
//
//	an op executes:  Execute(op, message) ---> Ignored, Bound, ...: send Result.Answer
//	                                      \--> Execute: run the state machine
//	                                                \--> Complete(op, body): send the reply
//	the next request of a batch:  ExecuteAlso(op, message), likewise
//	a request arrives at a primary:  Preflight.Judge(table, message) ---> Prepare, or an answer
//	              at other replicas:  Table.Answer(message)
//
// Whether a request runs is decided when its op executes. [Preflight] tracks a primary's in-flight
// requests, only to avoid preparing a request that would be ignored. A stale or wrong Preflight
// does no harm, because the table checks each request again when its op executes.
//
// The table is a function of the log and its [Config]: it uses no clock, randomness, map order,
// goroutine or I/O. It knows nothing of views or roles, so the caller must act on Prepare only at a
// primary. The caller also encodes the session into a reply.
//
// # Invariants
//
//   - A request executes if and only if it has its row's session and its number is the watermark
//     plus one. A number therefore executes at most once per row, however often it commits.
//   - A row records three ops: the Register that created it (born), the Register of its present
//     session, which is the session's number, and the op that last used it (newest). They are
//     ordered: born <= session <= newest <= the table's op. No two rows share both newest and its
//     position in a request batch. The least recently used row is evicted first, unless
//     [Table.Spare] has named its client.
//   - Requests that share an op behave as if each had its own op, in order. Mutants
//     clienttable_batch_executes_first and clienttable_batch_order_lost break this.
//   - A row keeps at most Config.Ring replies, for consecutive numbers that end at the watermark.
//     Their ops and sessions never decrease.
//   - A Register with the same number repeats its answer, and one with a lower number changes
//     nothing. A higher number rebinds the row and keeps born, watermark and replies. Only the
//     owner can rebind a row or learn its contents.
//   - SessionGiven stays true until the client's next Register. Every other answer, except Silent
//     and Prepare, stays true forever.
//   - Equal logs give byte-identical snapshots. A restored table gives the same answers, evictions
//     and slots as the original. A replayed reply has the same bytes.
//
// [Table.CheckInvariants] checks those that concern a single table.
//
// # Apache Iggy's clients
//
// Shape [Upstream] serves clients whose Registers have no number and whose request numbers have
// gaps. Every committed Register then rebinds, and every number above the watermark executes. A
// number still executes at most once per session, but other guarantees are weaker:
//
//   - A delayed Register ends the current session, and the client is told. So the spec's property
//     OnlyEviction does not hold.
//   - A request that its successor has overtaken is Gone although it never executed, so the client
//     must not take Gone for success. The spec's property GoneIsForeign holds only with one request
//     in flight.
//   - A request without a checksum gets whichever reply is stored under its number.
//   - A Register does not report which requests executed, so their outcome is unknown after a
//     rebind.
//
// A server's table has shape [Numbered] and holds both kinds of clients. A Register with the number
// [Unnumbered] allows gaps in its own row only. That row has the last three weaknesses above. It
// does not have the first, because a repeated Register does not rebind it.
//
// # Size
//
// Config.MemoryBytes bounds a full table, Config.SnapshotBytes its snapshot:
//
//	capacity  ring  reply bytes   memory, at most   snapshot, at most
//	    8192     5          256           17.6 MB             12.9 MB
//	    8192     5         4096          194.6 MB            170.2 MB
//	   65536     8         1024          668.3 MB            564.7 MB
//
// A larger reply is stored only while it fits into Config.LargeReplyBytes. Otherwise it is sent
// once, and a retry is answered with Gone. A Resize changes the capacity, up to [SlotsMax].
//
// Lookups do not allocate.
//
// # Snapshot
//
// Numbers are little-endian. Nothing follows the checksum. Each line gives the offset of a field,
// its size in bytes, its name and its content:
//
//	 0   4  magic             "VCT1", or "VCT2" if a body is larger than the reply bytes
//	 4   1  shape             1 Numbered, 2 Upstream
//	 5   3  zero
//	 8   4  capacity          slots: 1 to 65536
//	12   4  ring              Config.Ring
//	16   4  reply bytes       Config.ReplyBytes
//	20   4  rows              the number of rows
//	24   8  op                the last executed op
//	32      slots             one byte for each slot: 1 if it is used, else 0
//	        rows              the row of each used slot, in the order of the slots
//	    16  checksum          BLAKE3-128 of all bytes before it
//
// Row, 72 bytes and its replies:
//
//	 0  16  client            the client's ID: nonzero, and in one row only
//	16   4  owner             the user who registered the row
//	20   2  replies           the number of replies that follow, oldest first
//	22   2  place             the newest request's position in its batch, from 0
//	24   8  registration      the number of the Register that opened the session
//	32   8  session           the op of that Register
//	40   8  born              the op of the Register that created the row
//	48   8  watermark         the highest executed request number
//	56   8  bound watermark   the watermark at the last Register
//	64   8  newest            the op that last used the row; with place, it orders evictions
//
// Reply, 44 bytes and its body:
//
//	 0   8  session           the session in which the request executed
//	 8   8  number            the request's number
//	16  16  checksum          the request's checksum
//	32   8  op                the op at which the request executed
//	40   4  size              the body's size, or 0xffffffff if the body was not kept
//	44      body
//
// The snapshot records shape, ring and reply bytes, because replicas that differed in them would
// execute or keep different requests. [Restore] refuses a snapshot with other values. The checksum
// detects accidental damage only, so Restore also checks each field against the invariants before
// it allocates. It allocates a body's size for a body, less than three times the encoded size for a
// row or reply, and a pointer for a slot.
package clienttable
