package nodes

import (
	"slices"
	"strconv"

	"github.com/viewstamp/viewstamp/impl/credentials"
	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/statemachine/metadata"
	"github.com/viewstamp/viewstamp/impl/statemachine/partition"
	"github.com/viewstamp/viewstamp/impl/wire"
)

// chore is a request that no model of histories has. It is held to what all others are beside
// their history: it executes once, with the same answer and to the same state at each replica,
// across checkpoints, boots and transfers.
type chore struct {
	name      string
	operation wire.Operation
	body      func(c *client) []byte
}

// What the chores of the catalogue are about: names that no history has.
const (
	choreName = "chores"
	// choreHash has the form of the hash of a password, which is all that a machine looks at.
	choreHash = "$argon2id$v=19$m=19456,t=2,p=1$AAAAAAAAAAAAAAAAAAAAAA$" +
		"AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA"
)

var (
	it             = protocol.Named(choreName)
	choreStream    = &protocol.StreamRef{Stream: it}
	choreTopic     = &protocol.TopicRef{Stream: it, Topic: it}
	choreGroup     = &protocol.GroupRef{Stream: it, Topic: it, Group: it}
	chorePartition = &protocol.ChangePartitions{Stream: it, Topic: it, Count: 1}
)

// unknownChore is an operation of some later release. It has to be refused as it executes, and to
// end no process, now or when a boot executes it again (iggy#4063).
var unknownChore = chore{"unknown", 200, func(*client) []byte { return []byte("a new form") }}

// catalogueChores are all operations of the catalogue, in an order in which each succeeds. Every
// client goes through them, and they get in one another's way.
var catalogueChores = []chore{
	plain(protocol.OperationCreateStream, &protocol.CreateStream{Name: choreName}),
	{"create_topic", protocol.OperationCreateTopic, func(c *client) []byte {
		return protocol.MustAppend(nil, &protocol.CreateTopic{
			Stream: it, Partitions: c.s.churn(), Name: choreName, Options: []protocol.Option{persisted},
		})
	}},
	plain(protocol.OperationCreateGroup,
		&protocol.CreateGroup{Stream: it, Topic: it, Name: choreName}),
	plain(protocol.OperationJoinGroup, choreGroup),
	unknownChore,
	plain(protocol.OperationCreateUser,
		&protocol.CreateUser{Name: choreName, Password: choreHash, Status: protocol.UserActive}),
	{"create_token", protocol.OperationCreateToken, func(c *client) []byte {
		body := protocol.MustAppend(nil, &protocol.CreateToken{Name: choreName})
		if c.connected != nil { // The broker makes the rest.
			return body
		}
		digest := credentials.DigestOf(strconv.FormatInt(c.operation.Call, 10))
		return append(body, digest[:]...)
	}},
	{"create_partitions", protocol.OperationCreatePartitions, func(c *client) []byte {
		return protocol.MustAppend(nil, &protocol.ChangePartitions{
			Stream: it, Topic: it, Count: c.s.churn(),
		})
	}},
	plain(protocol.OperationUpdateStream, &protocol.UpdateStream{Stream: it, Name: choreName}),
	plain(protocol.OperationUpdateTopic,
		&protocol.UpdateTopic{Stream: it, Topic: it, Name: choreName}),
	plain(protocol.OperationChangePassword,
		&protocol.ChangePassword{User: it, Current: choreHash, New: choreHash}),
	plain(protocol.OperationUpdatePermissions,
		&protocol.UpdatePermissions{User: it, Permissions: &protocol.Permissions{}}),
	plain(protocol.OperationUpdateUser,
		&protocol.UpdateUser{User: it, Status: new(protocol.UserInactive)}),
	{"delete_segments", protocol.OperationDeleteSegments, func(c *client) []byte {
		body := protocol.MustAppend(nil, &protocol.DeleteSegments{Stream: it, Topic: it, Segments: 1})
		if c.connected != nil {
			return body
		}
		return metadata.WithOffset(body, uint64(c.operation.Call))
	}},
	plain(protocol.OperationPurgeTopic, choreTopic),
	plain(protocol.OperationPurgeStream, choreStream),
	plain(protocol.OperationDeletePartitions, chorePartition),
	plain(protocol.OperationLeaveGroup, choreGroup),
	plain(protocol.OperationDeleteToken, &protocol.TokenRef{Name: choreName}),
	plain(protocol.OperationDeleteUser, &protocol.UserRef{User: it}),
	plain(protocol.OperationDeleteGroup, choreGroup),
	plain(protocol.OperationDeleteTopic, choreTopic),
	plain(protocol.OperationDeleteStream, choreStream),
}

// partitionChores are the operations of a partition that the cluster itself asks for.
var partitionChores = []chore{
	{"advance_offset", partition.OperationAdvanceOffset, func(c *client) []byte {
		return protocol.MustAppend(nil, &protocol.StoreOffset{
			GetOffset: consumer(choreName), Offset: uint64(max(c.known, 0)),
		})
	}},
	{"truncate", partition.OperationTruncate, func(c *client) []byte {
		return partition.TruncateBody(uint64(c.s.chances.clients.IntN(int(c.known) + 2)))
	}},
	{"retain", partition.OperationRetain, func(c *client) []byte {
		chance := c.s.chances.clients
		const second = 1_000_000
		return partition.RetainBody(uint64(chance.IntN(4)*second), uint64(chance.IntN(4)*segmentBytes),
			chance.Chance(1, 2))
	}},
	{"purge", partition.OperationPurge, func(c *client) []byte {
		const generationTicks = 400
		return partition.PurgeBody(uint64(c.s.schedule.Now / generationTicks))
	}},
}

// plain is a chore whose body is always the same.
func plain(operation wire.Operation, body protocol.Body) chore {
	bytes := protocol.MustAppend(nil, body)
	return chore{protocol.OperationName(operation), operation, func(*client) []byte { return bytes }}
}

// beginChore makes the client's next chore its request in n of 8 cases, and reports whether it did.
func (c *client) beginChore(chores []chore, n int) bool {
	if c.s.options.Calm || !c.s.chances.clients.Chance(n, 8) {
		return false
	}
	next := &chores[c.chores%len(chores)]
	c.chores++
	if c.connected != nil && slices.Contains(unconnected, next.operation) {
		return false
	}
	c.take(next)
	return true
}

// unconnected are the chores that no connection has: a broker would hash passwords, or evict.
var unconnected = []wire.Operation{
	protocol.OperationCreateUser, protocol.OperationChangePassword, unknownChore.operation,
}

func (c *client) take(next *chore) {
	c.chore, c.model = next, unrecorded
	c.request.Operation, c.request.Body = next.operation, next.body(c)
}

// beginFate makes the creation or the removal of the last group the client's request, if that is
// due, and reports whether it did.
func (c *client) beginFate() bool {
	s := c.s
	space, last, next := &s.plan.space, s.lastGroup(), wire.Op(len(s.check.groups[keeper].log)+1)
	switch {
	case space.creation > 0 && next >= space.creation && s.gone(last):
		c.take(new(plain(protocol.OperationCreateTopic, s.plan.topicOf(last))))
	case space.removal > 0 && next >= space.removal && !s.gone(last):
		c.take(new(plain(protocol.OperationDeleteTopic,
			&protocol.TopicRef{Stream: groupsStream, Topic: protocol.Named(groupKey(last))})))
	default:
		return false
	}
	return true
}

// churnMax is at how many further groups chores stop to ask for more. The actors' shared topic
// accounts for two of them.
const churnMax = 5

// churn is how many partitions a chore creates now.
func (s *simulation) churn() uint32 {
	further := 0
	for _, w := range s.check.groups[s.lastGroup()+1:] {
		if w.exists {
			further++
		}
	}
	if s.plan.space.churn && !s.healed && further < churnMax {
		return 1
	}
	return 0
}

// endChore counts a chore that came to what it is for, and returns what is wrong with its result.
func (c *client) endChore(result []byte) string {
	var r protocol.Result
	if err := protocol.Decode(result, &r); err != nil {
		return err.Error()
	}
	if refused := len(r.Rejections) > 0; refused == (c.chore.name == unknownChore.name) {
		c.s.result.Chores[c.chore.name]++
	}
	return ""
}
