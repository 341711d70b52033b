package broker

import (
	"archive/zip"
	"bytes"
	"encoding/binary"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/broker/metadata"
	"github.com/viewstamp/viewstamp/internal/broker/topicconfig"
)

// sdk behaves as Apache Iggy's SDKs do: its login has no number, and one counter numbers all of its
// requests.
type sdk struct {
	*Session
	t    *testing.T
	id   wire.ClientID
	last wire.RequestNumber
}

// founded returns a cluster whose root has the password "secret".
func founded(t *testing.T, replicas int, iggy bool) *world {
	t.Helper()
	w := newWorld(t, replicas)
	first := w.processes[0]
	first.iggy, first.config.RootPassword = iggy, "secret"
	require.NoError(t, first.bootstrap(t.Context()))
	w.pass(50)
	return w
}

func (p *process) sdk() *sdk {
	c := &sdk{Session: p.Open("sdk"), t: p.world.t}
	c.logIn()
	return c
}

func (c *sdk) logIn() {
	c.t.Helper()
	name := metadata.RootName
	if c.broker.meta.iggy.Load() {
		name = metadata.IggyRootName
	}
	c.id, c.last = c.broker.runtime.DrawClient(), 0
	c.ok(protocol.CodeLogin, &protocol.Login{
		Version: protocol.Version{Protocol: protocol.ProtocolVersion, Library: "sdk", Release: "1"},
		User:    name, Password: "secret",
	})
}

func (c *sdk) exchange(code protocol.Code, body []byte) wire.FromNode {
	c.t.Helper()
	m := &wire.Request{Client: c.id, Operation: code.Operation(), Body: body}
	switch m.Operation {
	case wire.OperationRegister:
	case 0, wire.OperationNonReplicated:
		m.Operation, m.Code = wire.OperationNonReplicated, uint32(code)
	default:
		c.last++
		m.Session, m.Number = max(c.session, 1), c.last
	}
	frame, _ := c.Serve(c.t.Context(), wire.AppendClientRequest(nil, m))
	from, err := wire.DecodeFromNode(frame)
	require.NoError(c.t, err)
	return from
}

// raw returns the payload of the reply, or the status in its header or its result.
func (c *sdk) raw(code protocol.Code, body []byte) ([]byte, protocol.Status) {
	c.t.Helper()
	reply := c.exchange(code, body).Reply
	require.NotNil(c.t, reply, "%s ends in an eviction", code)
	if reply.Status != 0 || !protocol.Framed(code.Operation()) {
		return reply.Body, protocol.Status(reply.Status)
	}
	var result protocol.Result
	require.NoError(c.t, protocol.Decode(reply.Body, &result))
	if len(result.Rejections) > 0 {
		return nil, result.Rejections[0].Status
	}
	return result.Payload, protocol.StatusOK
}

func (c *sdk) call(code protocol.Code, body protocol.Body) ([]byte, protocol.Status) {
	c.t.Helper()
	if body == nil {
		return c.raw(code, nil)
	}
	return c.raw(code, protocol.MustAppend(nil, body))
}

func (c *sdk) ok(code protocol.Code, body protocol.Body) []byte {
	c.t.Helper()
	payload, status := c.call(code, body)
	require.Equal(c.t, protocol.StatusOK, status, "%s", code)
	return payload
}

func decoded[T any, P interface {
	*T
	protocol.Body
}](t *testing.T, payload []byte) (body T) {
	t.Helper()
	require.NoError(t, protocol.Decode(payload, P(&body)))
	return body
}

var consumers = &protocol.GroupRef{Stream: stream, Topic: topic.Topic, Group: protocol.Named("g")}

func (c *sdk) create(partitions uint32, options ...protocol.Option) protocol.TopicDetails {
	c.t.Helper()
	c.ok(protocol.CodeCreateStream, &protocol.CreateStream{Name: "s"})
	created := c.ok(protocol.CodeCreateTopic,
		&protocol.CreateTopic{Stream: stream, Name: "t", Partitions: partitions, Options: options})
	c.ok(protocol.CodeCreateGroup,
		&protocol.CreateGroup{Stream: stream, Topic: topic.Topic, Name: "g"})
	return decoded[protocol.TopicDetails](c.t, created)
}

func (c *sdk) send(to protocol.Partitioning) protocol.Confirmation {
	c.t.Helper()
	reply := c.ok(protocol.CodeSend, sendOf(c.t, "m", to))
	return decoded[protocol.SendReply](c.t, reply).Confirmations[0]
}

func partitionNumber(p uint32) protocol.Partitioning {
	return protocol.Partitioning{Kind: protocol.ToPartition, Partition: p}
}

func groupOffset(p uint32) protocol.GetOffset {
	return protocol.GetOffset{
		Consumer: protocol.Consumer{Kind: protocol.Group, ID: consumers.Group}, Stream: stream,
		Topic: topic.Topic, Partition: protocol.InPartition(p),
	}
}

func (c *sdk) poll(p uint32) protocol.PollReply {
	c.t.Helper()
	o := groupOffset(p)
	return decoded[protocol.PollReply](c.t, c.ok(protocol.CodeRoutedPoll, &protocol.Poll{
		Consumer: o.Consumer, Stream: stream, Topic: o.Topic, Partition: o.Partition,
		Strategy: protocol.FromNext, Count: 10,
	}))
}

func (c *sdk) store(p uint32, offset uint64) protocol.Status {
	c.t.Helper()
	_, status := c.call(protocol.CodeStoreOffset,
		&protocol.StoreOffset{GetOffset: groupOffset(p), Offset: offset, Quorum: true})
	return status
}

func (c *sdk) members() uint32 {
	c.t.Helper()
	answer := c.ok(protocol.CodeGetGroup.Linearizable(), consumers)
	return decoded[protocol.GroupDetails](c.t, answer).Members
}

// serve lets time pass while the nodes that are up report their members and handovers.
func (w *world) serve(d time.Duration) {
	for until := w.now + d; w.now < until; w.pass(20) {
		for _, p := range w.processes {
			if p.down {
				continue
			}
			as := &reader{client: p.runtime.DrawClient()}
			p.reportHandovers(w.t.Context(), as)
			present, _ := p.surveyMembers(w.t.Context())
			p.tellMembers(w.t.Context(), as, codeMembers, present)
		}
	}
}

// Each of these failed on release 42e5bda. They need no profile.
func TestIggyClientsOnTheDefaultProfile(t *testing.T) {
	t.Parallel()
	w := founded(t, 3, false)
	c := w.processes[1].sdk()
	created := c.create(3, protocol.TextOption(protocol.OptionExpiry, "7 days"))
	assert.Equal(t, [2]uint64{1, 7 * 86400e6}, [2]uint64{uint64(created.ID), created.Expiry})

	for key, want := range map[string]uint32{
		"a": 0x550d7456, "abc": 0x32d153ff, "Nobody inspects the spammish repetition": 0xe2293b2f,
	} {
		assert.Equal(t, want%3,
			c.send(protocol.Partitioning{Kind: protocol.ByKey, Key: []byte(key)}).Partition)
	}
	assert.EqualValues(t, 3,
		decoded[protocol.TopicDetails](t, c.ok(protocol.CodeGetTopic, topic)).Messages)

	// The sends have left a gap in the request numbers.
	user := c.ok(protocol.CodeCreateUser,
		&protocol.CreateUser{Name: "a", Password: "b", Status: protocol.UserActive})
	assert.Equal(t, []byte{1, 'a', 0, 0, 0, 0, 0, 0, 0, 0}, user[13:])
	assert.Equal(t, user, c.ok(protocol.CodeGetUser, &protocol.UserRef{User: protocol.Named("a")}))
	assert.Len(t, decoded[protocol.IggyUsers](t, c.ok(protocol.CodeListUsers, nil)).Users, 2)

	refused := c.exchange(protocol.CodeDeleteSegments, protocol.MustAppend(nil,
		&protocol.DeleteSegments{Stream: protocol.ID(9), Topic: protocol.ID(9)}))
	assert.Equal(t, operationTruncate, refused.Reply.Operation)

	me := decoded[protocol.ConnectionDetails](t, c.ok(protocol.CodeGetMe, nil))
	same, _ := c.raw(protocol.CodeGetClient, binary.LittleEndian.AppendUint32(nil, me.ID))
	assert.Equal(t, me, decoded[protocol.ConnectionDetails](t, same))
	assert.Equal(t, me.Connection,
		decoded[protocol.Connection](t, c.ok(protocol.CodeListClients, nil)))
	archive, _ := c.raw(protocol.CodeSnapshot, []byte{1, 1, 1})
	_, err := zip.NewReader(bytes.NewReader(archive), int64(len(archive)))
	require.NoError(t, err)

	_, status := c.raw(protocol.CodeDeleteTopic, append(protocol.MustAppend(nil, topic), 0, 0, 0, 0))
	assert.Zero(t, status, "trailing bytes are ignored")
	c.ok(protocol.CodeLogout, nil)
	c.ok(protocol.CodeLogout, nil)
	c.logIn()
	assert.Equal(t, wire.EvictedIncompatibleProtocol,
		c.exchange(protocol.CodeLogin, []byte{0, 12 << 2, 0, 0, 0xff}).Eviction.Reason)
}

// A client of release 42e5bda decodes users strictly, in that release's layout.
func TestNumberedClientsKeepTheirReplies(t *testing.T) {
	t.Parallel()
	c := founded(t, 1, true).processes[0].connect()
	answer, status := c.lookUp(t.Context(), protocol.CodeListUsers, nil, false)
	require.Zero(t, status)
	assert.Equal(t, "iggy", decoded[protocol.UserList](t, answer).Users[0].Name)
	assert.Equal(t, protocol.StatusStreamNameNotFound, c.send("m"))
}

func TestTheIggyProfile(t *testing.T) {
	t.Parallel()
	p := founded(t, 1, true).processes[0]
	c, other := p.sdk(), p.sdk()
	created := c.create(2, protocol.TextOption(protocol.OptionSegmentSize, "128 MiB"),
		protocol.NumberOption(protocol.OptionExpiry, 0))
	assert.Zero(t, created.ID)
	assert.Equal(t, []protocol.Option{
		protocol.NumberOption(protocol.OptionSegmentSize, 128<<20),
		protocol.TextOption(protocol.OptionDurability, "persisted"),
	}, created.Options)
	assert.Equal(t, protocol.TextOption(protocol.OptionCompression, "none"), created.Derived[0])
	balanced := protocol.Partitioning{Kind: protocol.Balanced}
	assert.Equal(t, []uint32{0, 1, 0},
		[]uint32{c.send(balanced).Partition, other.send(balanced).Partition, c.send(balanced).Partition})

	assert.Empty(t, c.ok(protocol.CodeSyncGroup, consumers))
	assert.EqualValues(t, resync, c.poll(0).Partition)
	assert.Equal(t, protocol.StatusNotAssigned, c.store(0, 0))
	c.ok(protocol.CodeJoinGroup, consumers)
	require.Zero(t, c.store(0, 1))
	c.ok(protocol.CodePurgeTopic, topic)
	assert.Empty(t, c.ok(protocol.CodeGetOffset, new(groupOffset(0))))
	assert.Zero(t, c.send(partitionNumber(0)).BaseOffset)

	none := protocol.Named("none")
	withOption := func(key, value string) protocol.Body {
		o := []protocol.Option{protocol.TextOption(key, value)}
		return &protocol.CreateTopic{Stream: stream, Name: "u", Partitions: 65, Options: o}
	}
	ofNoGroup := groupOffset(0)
	ofNoGroup.Consumer.ID = protocol.Named("none")
	noGroup := &protocol.GroupRef{Stream: stream, Topic: topic.Topic, Group: none}
	unnamed := groupOffset(0)
	unnamed.Partition = protocol.Selector{}
	for i, tc := range []struct {
		code protocol.Code
		body protocol.Body
		want protocol.Status
	}{
		{protocol.CodeDeleteStream, &protocol.StreamRef{Stream: none}, 1009},
		{protocol.CodeDeleteTopic, &protocol.TopicRef{Stream: stream, Topic: none}, 2010},
		{protocol.CodeJoinGroup, noGroup, 5000},
		{protocol.CodeGetGroup, &protocol.GroupRef{Stream: stream, Topic: none, Group: none}, 2010},
		{protocol.CodeListTopics, &protocol.StreamRef{Stream: none}, 0},
		{protocol.CodeGetOffset, new(groupOffset(7)), 3007},
		{protocol.CodeStoreOffset, &protocol.StoreOffset{GetOffset: ofNoGroup}, 5000},
		{protocol.CodeSend, sendOf(t, "m", partitionNumber(7)), 20},
		{protocol.CodeStoreOffset, &protocol.StoreOffset{GetOffset: unnamed}, 6},
		{protocol.CodeCreatePartitions, &protocol.ChangePartitions{Stream: stream, Topic: none}, 2015},
		{protocol.CodeCreateTopic, withOption("colour", "red"), 4041},
		{protocol.CodeCreateTopic, withOption(protocol.OptionExpiry, "soon"), 4042},
		{protocol.CodeCreateTopic, withOption(protocol.OptionPreallocate, "true"), 4042},
		{protocol.CodeCreateTopic, withOption(protocol.OptionMessagesToSave, "16777217"), 4042},
		{protocol.CodeCreateUser, &protocol.CreateUser{Name: "ab", Password: "abc", Status: 1}, 43},
		{protocol.CodeCreateUser, &protocol.CreateUser{Name: "abc", Password: "ab", Status: 1}, 44},
		{protocol.CodeCreateStream, nil, 3},
		{codeFlush, nil, 5},
	} {
		_, status := c.call(tc.code, tc.body)
		assert.Equal(t, tc.want, status, "case %d: %s", i, tc.code)
	}
	stranger := &sdk{Session: p.Open("stranger"), t: t, id: p.runtime.DrawClient()}
	assert.Equal(t, wire.EvictedNoSession,
		stranger.exchange(protocol.CodeCreateStream, nil).Eviction.Reason)
	assert.Equal(t, wire.EvictedMalformedLogin, stranger.exchange(codeOldLogin, nil).Eviction.Reason)

	p.world.pass(int(iggySilence/tick) + 300)
	assert.Zero(t, other.members(), "a silent member loses its place")
}

// handingOver returns an old owner that has polled a message of partition 1, and the new owner.
func handingOver(t *testing.T) (w *world, from, data, to *sdk) {
	t.Helper()
	w = founded(t, 3, false)
	from, data, to = w.processes[1].sdk(), w.processes[1].sdk(), w.processes[0].sdk()
	from.create(2)
	from.send(partitionNumber(1))
	from.ok(protocol.CodeJoinGroup, consumers)
	route := decoded[protocol.Routing](t, from.ok(protocol.CodeOffsetRouting, new(groupOffset(1))))
	_, status := to.call(protocol.CodeAttachConsumer, &route.ConsumerSession)
	require.Equal(t, protocol.StatusStaleClient, status, "only the member's own node attaches")
	data.ok(protocol.CodeAttachConsumer, &route.ConsumerSession)
	require.EqualValues(t, 1, data.poll(1).Count)
	to.ok(protocol.CodeJoinGroup, consumers)
	w.serve(3 * time.Second)
	require.Equal(t, protocol.PollReply{Partition: 1}, to.poll(1))
	require.Equal(t, protocol.StatusNotAssigned, to.store(1, 0))
	require.EqualValues(t, resync, data.poll(1).Partition)
	return w, from, data, to
}

func TestAHandoverEndsWithTheOldOwnersCommit(t *testing.T) {
	t.Parallel()
	w, from, data, to := handingOver(t)
	require.Zero(t, data.store(1, 0))
	from.send(partitionNumber(1))
	w.serve(time.Second)
	assert.EqualValues(t, 1, to.poll(1).Count, "it gets only the second message")
	assert.Equal(t, protocol.StatusNotAssigned, data.store(1, 0))
}

func TestAHandoverEndsAfterATimeout(t *testing.T) {
	t.Parallel()
	w, _, _, to := handingOver(t)
	w.serve(w.processes[0].config.MemberAbsence)
	assert.EqualValues(t, 1, to.poll(1).Count)
	assert.EqualValues(t, 2, to.members())
}

func TestADisconnectFreesPartitionsAtOnce(t *testing.T) {
	t.Parallel()
	w, from, _, to := handingOver(t)
	from.Close()
	w.pass(10)
	assert.EqualValues(t, 1, to.members())
	assert.EqualValues(t, 1, to.poll(1).Count)
}

func TestTheMembersOfADeadNodeLeaveSoon(t *testing.T) {
	t.Parallel()
	w, _, _, to := handingOver(t)
	w.processes[1].down = true
	w.serve(unnumberedAbsence + time.Second)
	assert.EqualValues(t, 1, to.members())
}

func TestOffsetDurabilityMakesANewTopicPersisted(t *testing.T) {
	t.Parallel()
	options := topicconfig.DefaultTopicOptions()
	replicated := policyOf(options)
	options.OffsetDurability = topicconfig.Persisted
	assert.Equal(t, replicated, policyOf(options), "a topic of release 42e5bda keeps its policy")
	options.Version = 1
	assert.NotEqual(t, replicated, policyOf(options))
}
