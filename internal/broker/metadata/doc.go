// Package metadata is the state machine of a cluster's metadata: streams, topics
// with their partitions and options, consumer groups, users, permissions and access tokens.
//
// [Machine.Execute] applies an operation. [Machine.Query] and [Machine.QueryAs] answer queries.
// [Machine.MayPoll] and similar methods authorize requests to partitions. [Machine.Groups] and
// [Machine.TakeChanges] report which replica group serves each partition. [Machine.AppendSnapshot]
// and [Machine.Restore] save and load checkpoints.
//
// A node converts a request to the body of a log entry with [Machine.Admit]. After each op it
// starts and stops replicas to match the partitions:
//
//	request ---> Admit: hash the password, make the token ---> prepare, commit
//	         ---> Execute ---> reply
//	                      \--> TakeChanges: start and stop replicas of partition groups
//
// The state machine uses no clock, randomness, map order, goroutine or I/O. Time is the prepare's
// timestamp, in microseconds. It sees only hashes of passwords and tokens. It executes every op
// that it receives, and leaves deduplication to the client table (R18). It trusts the user in a
// prepare's header, which the admitting node sets from the session; user 0 is root. Sizes and
// offsets belong to the partitions, and the caller supplies them for replies ([Figures]).
//
// # Invariants
//
//   - Equal logs give byte-identical states and results. A restored state machine behaves like the
//     original.
//   - A refused op changes nothing, except that it may remove expired tokens. Its result has a
//     status code.
//   - Names and ids are unique: streams and users within the cluster, topics within a stream,
//     consumer groups within a topic, and tokens within a user.
//   - Ids increase and are never reused, so a request or permission for a deleted object cannot
//     reach a newer one. The exception is the Iggy profile, in which a cluster imitates Apache
//     Iggy. It reuses the lowest free id of a stream or topic, and removes the old permissions.
//   - Each partition has one replica group. Group ids start at 1 and are never reused. A
//     partition's id is its position in the topic, from 0.
//   - In each consumer group, each partition of the topic is assigned to at most one member. It
//     lacks an owner only while no member is present. A member has a session, and a generation
//     identifies one assignment (spec/ConsumerGroups.tla).
//   - Root exists, is active, has every permission and is the only user with id 0.
//   - Only hashes are stored as passwords.
//   - A caller that applies the changes from TakeChanges, at any times, has exactly the groups that
//     exist.
//
// # Bodies
//
// Operations, codes and bodies are those of package protocol. A node changes the following bodies
// before they enter the log:
//
//   - The passwords in CreateUser and ChangePassword are hashes. ChangePassword's current password
//     is the stored hash against which the given one was verified, so the operation is a
//     compare-and-set.
//   - CreateToken is followed by the token's digest, 32 bytes.
//   - DeleteSegments is followed by the offset below which segments are dropped, 8 bytes. The node
//     gets that offset from the partition, so a retry drops nothing more. Nodes log it as
//     [OperationDeleteSegmentsOf], which adds the partition's replica group, 8 bytes.
//   - Nodes log DeletePartitions as [OperationDeleteExactPartitions], CreateTopic as
//     [OperationCreateTopic2] or [OperationCreateTopic3], and JoinGroup as
//     [OperationJoinWithHandover].
//   - Options in Apache Iggy's spelling, such as "7 days", become numbers.
//
// The result of CreateToken has no payload, because the secret is not in the log. The admitting
// node adds the secret to its reply, and it cannot be retrieved later.
//
// # Snapshot
//
// Numbers are little-endian, and the figure after a field is its size in bytes. A flag is a byte
// that is 0 or 1. A "group" without "consumer" is a replica group. A name is a length byte followed
// by its bytes. A field such as "tokens 4" counts the items that follow, and one such as "next
// user" is the id that the next item gets. Nothing follows the checksum.
//
//	 0   4  magic        "VMD2"
//	 4  36  limits       nine, 4 bytes each, in the order of [Limits]
//	40   8  next group
//	48   4  next user
//	52   4  users        that follow, by id
//	56   4  next stream
//	60   4  streams      that follow, by id
//	        users
//	        streams
//	    16  checksum     BLAKE3-128 of all bytes before it
//
// Label, for every object with an id and a name:
//
//	id 4 | created 8 | name
//
// User:
//
//	label | status 1 | hash, as a name | flag | if set: permissions size 4 | permissions
//	tokens 4 | of each, by name: created 8 | expires 8, 0 is never | digest 32 | name
//
// Stream:
//
//	label | next topic 4 | topics 4 | of each, by id, the following
//
// Topic:
//
//	label | effective settings, 41 bytes
//	options 4 | of each, as the clients gave them: key | kind 1 | value, as a name
//	partitions 4 | next consumer group 4 | consumer groups 4
//	of each partition: group 8 | created 8 | purges 8 | deleted below this offset 8
//	of each consumer group, by id: label | id of the member that joined last 4 | generation 8
//	    members 4 | of each, as they joined: id 4 | client 16
//
// Effective settings:
//
//	compression 1 | expiry 8 | max bytes 8 | segment bytes 8 | durability 1
//	offset durability 1 | flush messages 4 | flush bytes 8 | enforce fsync 1 | preallocate 1
//
// A state that version 2 cannot express has the magic "VMD3". One byte follows the magic: 1 for the
// Iggy profile, else 0. In a handover, a member finishes its messages of a partition before the
// next owner reads it (handover.go). This extension follows the streams:
//
//	of each topic: the version of its options 1
//	of each member of each consumer group: flag, set if it takes part in handovers
//	of each handover, until the checksum: group 8 | consumer group 4 | client 16 | generation 8
//
// A state in which a consumer group records its owners has the magic "VMD4", and needs feature
// level 6. It is like version 3, with this between the streams and the extension:
//
//	of each consumer group: flag | if set, of each partition: its owner's index among the members 4
//
// A member is absent while no node hears from it (absence.go). A state with such a member, or with
// a topic whose options have version 2, has the magic "VMD5", and needs feature level 7. It is like
// version 4, but the index 2^32-1 stands for no owner, and this precedes the owners:
//
//	of each member of each consumer group: milliseconds of its absence 4
//
// Once a feature level above 1 is proposed, "VMDL" and the three bytes of [Levels] come first.
//
// The snapshot records the limits because the state depends on them. The checksum detects
// accidental damage only. Before it allocates, Restore also checks the invariants, and checks each
// count against the remaining bytes.
package metadata
