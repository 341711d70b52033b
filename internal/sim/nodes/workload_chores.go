package nodes

import (
	"slices"
	"strconv"

	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/broker/credentials"
	"github.com/viewstamp/viewstamp/internal/broker/metadata"
	"github.com/viewstamp/viewstamp/internal/broker/partition"
	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// chore is a request that no model of linearizability covers, such as creating a user. All other
// checks apply to it. It must execute once, with the same result and the same state on each
// replica, across checkpoints, boots and state transfers.
type chore struct {
	// name is its row in the coverage.
	name string
	// operation is the request's operation.
	operation wire.Operation
	// body returns the request's body for a client.
	body func(c *client) []byte
}

const (
	// choreName names every stream, topic, user and token of the chores. No history uses it.
	choreName = "chores"
	// choreHash looks like the hash of a password. The state machine checks only its form.
	choreHash = "$argon2id$v=19$m=19456,t=2,p=1$AAAAAAAAAAAAAAAAAAAAAA$" +
		"AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA"
)

// References to the objects of the chores.
var (
	choreID        = protocol.Named(choreName)
	choreStream    = &protocol.StreamRef{Stream: choreID}
	choreTopic     = &protocol.TopicRef{Stream: choreID, Topic: choreID}
	choreGroup     = &protocol.GroupRef{Stream: choreID, Topic: choreID, Group: choreID}
	chorePartition = &protocol.ChangePartitions{Stream: choreID, Topic: choreID, Count: 1}
)

// unknownChore is an operation that a later release might add. Its execution must refuse it, and
// must not crash the process, neither at first nor in a replay after a boot (iggy#4063).
var unknownChore = chore{"unknown", 200, func(*client) []byte { return []byte("a new form") }}

// metadataChores has the operations of the metadata, in an order in which each succeeds. Every
// client cycles through them, so the clients also make each other's requests fail.
var metadataChores = []chore{
	fixedChore(protocol.OperationCreateStream, &protocol.CreateStream{Name: choreName}),
	{"create_topic", protocol.OperationCreateTopic, func(c *client) []byte {
		return protocol.MustAppend(nil, &protocol.CreateTopic{
			Stream: choreID, Partitions: c.s.partitionsToCreate(), Name: choreName,
			Options: []protocol.Option{persistedOption},
		})
	}},
	fixedChore(protocol.OperationCreateGroup,
		&protocol.CreateGroup{Stream: choreID, Topic: choreID, Name: choreName}),
	fixedChore(protocol.OperationJoinGroup, choreGroup),
	unknownChore,
	fixedChore(protocol.OperationCreateUser,
		&protocol.CreateUser{Name: choreName, Password: choreHash, Status: protocol.UserActive}),
	{"create_token", protocol.OperationCreateToken, func(c *client) []byte {
		body := protocol.MustAppend(nil, &protocol.CreateToken{Name: choreName})
		if c.connected != nil { // The broker adds the digest.
			return body
		}
		digest := credentials.DigestOf(strconv.FormatInt(c.operation.Call, 10))
		return append(body, digest[:]...)
	}},
	{"create_partitions", protocol.OperationCreatePartitions, func(c *client) []byte {
		return protocol.MustAppend(nil, &protocol.ChangePartitions{
			Stream: choreID, Topic: choreID, Count: c.s.partitionsToCreate(),
		})
	}},
	fixedChore(protocol.OperationUpdateStream,
		&protocol.UpdateStream{Stream: choreID, Name: choreName}),
	fixedChore(protocol.OperationUpdateTopic,
		&protocol.UpdateTopic{Stream: choreID, Topic: choreID, Name: choreName}),
	fixedChore(protocol.OperationChangePassword,
		&protocol.ChangePassword{User: choreID, Current: choreHash, New: choreHash}),
	fixedChore(protocol.OperationUpdatePermissions,
		&protocol.UpdatePermissions{User: choreID, Permissions: &protocol.Permissions{}}),
	fixedChore(protocol.OperationUpdateUser,
		&protocol.UpdateUser{User: choreID, Status: new(protocol.UserInactive)}),
	{"delete_segments", protocol.OperationDeleteSegments, func(c *client) []byte {
		body := protocol.MustAppend(nil,
			&protocol.DeleteSegments{Stream: choreID, Topic: choreID, Segments: 1})
		if c.connected != nil {
			return body
		}
		return metadata.WithOffset(body, uint64(c.operation.Call))
	}},
	fixedChore(protocol.OperationPurgeTopic, choreTopic),
	fixedChore(protocol.OperationPurgeStream, choreStream),
	fixedChore(protocol.OperationDeletePartitions, chorePartition),
	fixedChore(protocol.OperationLeaveGroup, choreGroup),
	fixedChore(protocol.OperationDeleteToken, &protocol.TokenRef{Name: choreName}),
	fixedChore(protocol.OperationDeleteUser, &protocol.UserRef{User: choreID}),
	fixedChore(protocol.OperationDeleteGroup, choreGroup),
	fixedChore(protocol.OperationDeleteTopic, choreTopic),
	fixedChore(protocol.OperationDeleteStream, choreStream),
}

// partitionChores has the partition operations that a broker normally proposes itself.
var partitionChores = []chore{
	{"advance_offset", partition.OperationAdvanceOffset, func(c *client) []byte {
		return protocol.MustAppend(nil, &protocol.StoreOffset{
			GetOffset: consumer(choreName), Offset: c.firstOffset() + uint64(max(c.knownNumber, 0)),
		})
	}},
	{"truncate", partition.OperationTruncate, func(c *client) []byte {
		below := c.s.random.clients.IntN(int(c.knownNumber) + 2)
		return partition.TruncateBody(c.firstOffset() + uint64(below))
	}},
	{"retain", partition.OperationRetain, func(c *client) []byte {
		chance := c.s.random.clients
		const second = 1_000_000
		return partition.RetainBody(uint64(chance.IntN(4)*second), uint64(chance.IntN(4)*segmentBytes),
			chance.Chance(1, 2))
	}},
	{"purge", partition.OperationPurge, func(c *client) []byte {
		const generationTicks = 400
		return partition.PurgeBody(uint64(c.s.schedule.Now / generationTicks))
	}},
}

// fixedChore returns a chore whose body is always the same.
func fixedChore(operation wire.Operation, body protocol.Body) chore {
	bytes := protocol.MustAppend(nil, body)
	return chore{protocol.OperationName(operation), operation, func(*client) []byte { return bytes }}
}

// beginChore makes the client's next chore its request, with a probability of n in 8. It reports
// whether it did.
func (c *client) beginChore(chores []chore, n int) bool {
	if c.s.options.Calm || !c.s.random.clients.Chance(n, 8) {
		return false
	}
	next := &chores[c.chores%len(chores)]
	c.chores++
	if c.connected != nil && slices.Contains(directOnlyChores, next.operation) {
		return false
	}
	c.startChore(next)
	return true
}

// directOnlyChores lists the chores that are never sent on a connection. The broker would hash a
// password for them, which is too slow, or evict the client.
var directOnlyChores = []wire.Operation{
	protocol.OperationCreateUser, protocol.OperationChangePassword, unknownChore.operation,
}

// startChore makes a chore the client's request.
func (c *client) startChore(next *chore) {
	c.chore, c.model = next, unrecorded
	c.request.Operation, c.request.Body = next.operation, next.body(c)
}

// beginGroupChange makes the creation or deletion of the last group the client's request, if that
// is due. It reports whether it did.
func (c *client) beginGroupChange() bool {
	s := c.s
	space, last := &s.plan.space, s.lastGroup()
	next := wire.Op(len(s.check.groups[metadataGroup].log) + 1)
	switch {
	case space.creation > 0 && next >= space.creation && s.gone(last):
		topic := s.plan.topicOf(last)
		if c.connected != nil && s.replicated(last) { // The broker would make it persisted.
			topic.Options = append(topic.Options, replicatedOption)
		}
		creation := fixedChore(protocol.OperationCreateTopic, topic)
		if c.connected == nil { // A broker logs this operation in place of the client's.
			creation.operation = metadata.OperationCreateTopic2
		}
		c.startChore(&creation)
	case space.removal > 0 && next >= space.removal && !s.gone(last):
		c.startChore(new(fixedChore(protocol.OperationDeleteTopic,
			&protocol.TopicRef{Stream: groupsStream, Topic: protocol.Named(groupKey(last))})))
	default:
		return false
	}
	return true
}

// churnMax is the number of further groups at which chores stop creating more, so that the WAL has
// space for all. The actors' shared topic accounts for two of them.
const churnMax = 5

// partitionsToCreate returns how many partitions a chore should create now: 1 or 0.
func (s *simulation) partitionsToCreate() uint32 {
	exists := func(w *groupRecord) bool { return w.exists }
	further := lists.Count(s.check.groups[s.lastGroup()+1:], exists)
	if s.plan.space.churn && !s.healed && further < churnMax {
		return 1
	}
	return 0
}

// endChore counts a chore that had its intended outcome. It returns a description of a malformed
// result, or "".
func (c *client) endChore(result []byte) string {
	var r protocol.Result
	if err := protocol.Decode(result, &r); err != nil {
		return err.Error()
	}
	if refused := len(r.Rejections) > 0; refused == (c.chore.name == unknownChore.name) {
		c.s.result.Chores[c.chore.name]++
		if c.chore.name == changeOwnExpiry.name {
			c.noteExpiryAcknowledged()
		}
	}
	return ""
}
