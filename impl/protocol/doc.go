// Package protocol encodes the bodies of client requests and replies. It defines each request's
// [Code] and operation, the [Status] values, one type for each body, identifiers, options and
// result framing, and it tells the two kinds of login apart. Package wire defines the headers
// around the bodies: Request, Reply and Eviction.
//
// The package has no I/O and no state. It does not check that a name exists, and treats message
// batches as opaque bytes.
//
// # Invariants
//
//   - [Decode] never panics, and allocates in proportion to its input.
//   - Each value has one encoding: [Encode] reproduces exactly the bytes that Decode accepted.
//   - Decode accepts whatever Encode writes, and returns the same value.
//   - Encode and Decode share one description of each layout.
//   - An error names the body, the field, the byte offset and what was expected.
//
// # Layouts
//
// The layouts are those of Apache Iggy's protocol version 0.11.0. Integers are little-endian.
//
//	name     a length of one byte, 1 to 255, and that many bytes
//	text     like name, but may be empty; text32 has a length of four bytes
//	ident    a kind (1 number, 2 name), a length, and four bytes or the name's bytes
//	options  a list of {kind u8, length u32, key, kind u8, length u32, value}; the key's kind
//	         is 2 (text), and key and value have 1 to 255 bytes
//	x*       x, repeated to the end
//
// The requests and their replies follow. The column op has the operation of a request that enters a
// log. "has" is a flag of one byte, and a part in square brackets is present only if that flag is
// set. "as 20" means the layout of code 20. In a request, stream, topic and group are idents.
// "current" is the offset of a partition's newest message, and n counts the items that follow it.
//
//	code  op   request                                        reply
//	   1       -                                              -
//	  12       -                                              name text32, n u32, node*
//	  11       compression u8, n u8, kind u8*                 a ZIP archive
//	  13       scope u8                                       n u32, {key name, kind u8, default
//	                                                          text32, description text32}*
//	  14       client u128, session u64, metadata op u64      -
//	  20       -                                              client, {stream u32, topic u32,
//	                                                          group u32}*
//	  21       id u32                                         as 20
//	  22       -                                              client*
//	  39   3   -                                              -
//	  40   1   version, user name, password text, context     user u32, session u64, server
//	           text32                                         version u32, its name text
//	  45   1   version, token name, context text32            as 40
//	  31       user ident                                     user, has u8, [size u32, permissions]
//	  32       -                                              user*
//	  33 141   name, password, status u8, has u8, [size       as 31
//	           u32, permissions]
//	  34 143   user ident                                     -
//	  35 142   user ident, has u8, [name], has u8, [status]   -
//	  36 145   user ident, has u8, [size u32, permissions]    -
//	  37 144   user ident, current text, new text             -
//	  41       -                                              {name, expiry u64}*
//	  42 146   name, expiry u64                               token text
//	  43 147   name                                           -
//	 100       consumer, stream, topic, has u8, partition     partition u32, current u64,
//	           u32, strategy u8, value u64, count u32,        count u32, batches
//	           auto commit u8
//	 101 160   size u32, {stream, topic, kind u8, value       n u32, {stream u32, topic u32,
//	           text, count u32}, batch                        partition u32, base offset u64}*
//	 103       as 100                                         as the request of 14, node
//	 104       as 100                                         as 100
//	 123       as 120                                         as 103
//	 120       consumer, stream, topic, has u8, partition     partition u32, current u64,
//	           u32                                            stored u64
//	 121 161   as 120, offset u64, quorum u8                  -
//	 122 162   as 120, quorum u8                              -
//	 200       stream                                         stream header, topic header*
//	 201       -                                              stream header*
//	 202 128   name, options                                  stream header
//	 203 130   stream                                         -
//	 204 129   stream, name, options                          -
//	 205 131   stream                                         -
//	 300       stream, topic                                  topic header, partition*
//	 301       stream                                         n u32, topic header*
//	 302 132   stream, partitions u32, name, options          as 300
//	 303 134   stream, topic                                  -
//	 304 133   stream, topic, name, options                   -
//	 305 135   stream, topic                                  -
//	 402 136   stream, topic, count u32                       -
//	 403 137   as 402                                         -
//	 503 138   stream, topic, partition u32, segments u32     -
//	 600       stream, topic, group                           group, member*
//	 601       stream, topic                                  group*
//	 602 139   stream, topic, name                            as 600
//	 603 140   stream, topic, group                           -
//	 604 148   as 603                                         -
//	 605 149   as 603                                         -
//	 606       as 603                                         generation u64, n u32, partition u32*
//
// The table uses these parts. "size" is the length in bytes of the field after it.
//
//	version        protocol u32, library name, version name
//	node           name text32, address text32, four ports u16 (tcp, quic, http, ws), role u8
//	               (0 primary, 1 backup), health u8
//	consumer       kind u8, ident
//	user           id u32, created u64, status u8, name
//	stream header  id u32, created u64, topics u32, bytes u64, messages u64, name, size u32, options
//	topic header   id u32, created u64, partitions u32, expiry u64, compression u8, max bytes u64,
//	               bytes u64, messages u64, name, size u32, options, size u32, derived options
//	partition      id u32, created u64, segments u32, current u64, bytes u64, messages u64
//	group          id u32, partitions u32, members u32, name
//	member         id u32, n u32, partition u32*
//	permissions    ten flags, has u8, {stream u32, six flags, has u8, {topic u32, four flags,
//	               more u8}, more u8}
//	client         id u32, user u32, transport u8, address text32, groups u32
//
// The reply to a metadata operation, an offset operation or a login begins with a result: n u32,
// then n rejections {place u32, status u32}. No rejection means success, and the payload follows.
//
// # Extensions to Apache Iggy's protocol
//
// A numbered login is one whose header has a request number, which Iggy's logins lack. A
// partition's incarnation changes if it is deleted and created again. A partition's history is a
// number that changes with every event that could lose messages.
//
//   - [Code.Linearizable]: a query with the highest bit of its code set is answered after a
//     quorum has confirmed the primary (R19). Without that bit the node answers from its own state.
//   - [CodeFindPrimary]: which node has the primary of a partition's group.
//   - [CodeAttach]: the incarnation of a partition, and a producer session. Request: stream,
//     topic, partition u32, producer u128. Reply: incarnation u64, session u64.
//   - [CodeSendNumbered], operation 208: producer u128, session u64, number u64, then as 101.
//   - [CodeWait]: a wait for new messages. Request: stream, topic, milliseconds u32, n u32, then n
//     positions {partition u32, offset u64}. Reply, for each position: incarnation u64, history
//     u64, and the offset after the newest message u64.
//   - The version name in a login may contain "+pings" and "+releases", and a ping may have a body.
//     internal/broker/heartbeat explains how members of consumer groups use both.
//   - [SwapPermissions]: after a numbered login, code 36 may end with the expected name and the
//     expected permissions, in the layouts that they have in code 33.
//   - [CodeCommitOffset], operation 229: as 120, then offset u64, history u64, below u64. After a
//     numbered login, the reply to a linearizable poll has the history in its header's timestamp.
//   - Code 0x4000_0006: how a topic maps keys to partitions. Request: stream, topic. Reply:
//     partitions u32, then 1 for XXH3 or 0 for xxHash32.
//   - [CodeMembers]: the nodes of the cluster. Request: JSON with action (list, add, remove,
//     replace or address), node, mesh and client. Reply: what "viewstamp member list --json"
//     prints. If the request was refused, the field refusal says why.
//   - A request to a partition may name an incarnation in the group field of its header.
//   - After a numbered login, users have the layout above. After Iggy's login they have Iggy's
//     layout, [IggyUser].
//   - The reply to a numbered login (R18) has two more fields: born u64 and watermark u64. Born
//     shows whether the cluster has forgotten the client's previous session. Watermark is the
//     client's highest executed request number. The replies to Iggy's logins lack these fields.
//
// # Commands that differ from Apache Iggy's
//
// Every command of protocol 0.11.0 is served, with these exceptions:
//
//   - statistics, cluster metadata: nodes are named replica-N; cache metrics are empty.
//   - snapshot: an uncompressed ZIP archive with one file, node.json, whatever the request selects.
//   - me, client, clients: they show the connections of the node that is asked.
//   - the old logins, flush: refused, as by Iggy.
//   - poll, get an offset: after Iggy's login, they are always linearizable, and so need a quorum.
//   - routing of polls and offsets: the route names the node that is asked; code 14 works only on
//     that node.
//
// # Errors in Apache Iggy's SDKs
//
// The protocol carries only an error's code, so names and ids in an SDK's error text are blank or
// 0.
//
// The SDK reports the login of a deactivated user as Unauthenticated, after one reconnect that
// takes 5 s by default. Iggy's server gives the same answer to such a user's token, but answers a
// password with InvalidCredentials.
package protocol
