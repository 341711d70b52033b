package broker

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/broker/metadata"
)

func expiresAfter(text string) protocol.Option {
	return protocol.TextOption(protocol.OptionExpiry, text)
}

func (c *client) update(options ...protocol.Option) {
	c.t.Helper()
	require.Zero(c.t, c.do(protocol.OperationUpdateTopic,
		&protocol.UpdateTopic{Stream: stream, Topic: topic.Topic, Name: "t", Options: options}))
}

// sendAndWait sends a message that is 0.3 s old afterwards.
func (c *client) sendAndWait(w *world) {
	c.t.Helper()
	require.Zero(c.t, c.send("job"))
	w.pass(30)
}

func TestNoPollSkipsMessagesByReplacedOptions(t *testing.T) {
	t.Parallel()
	for name, option := range map[string]protocol.Option{
		"a longer expiry": expiresAfter("7 days"), "no expiry": expiresAfter("unlimited"),
		"keep_unread": keepsUnread,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w, c := withSmallSegments(t, 1, expiresAfter("100ms"))
			w.processes[0].reconcileBusy = true
			c.update(option)
			c.sendAndWait(w)

			assert.Equal(t, 1, c.count(protocol.CodePoll), "a local poll")
			_, status := c.poll(strictPoll)
			assert.Equal(t, protocol.StatusNotAccepted, status, "a linearizable poll waits")

			w.processes[0].reconcileBusy = false
			assert.Equal(t, 1, c.count(strictPoll))
		})
	}
}

func TestAPollWaitsOnlyForItsOwnExpiry(t *testing.T) {
	t.Parallel()
	w, c := withSmallSegments(t, 1)
	w.processes[0].reconcileBusy = true
	c.update(oneSegment)
	c.sendAndWait(w)
	assert.Equal(t, 1, c.count(strictPoll), "the topic has no expiry")

	w, c = withSmallSegments(t, 1, expiresAfter("100ms"))
	c.sendAndWait(w)
	w.processes[0].reconcileBusy = true
	require.Zero(t, c.do(protocol.OperationCreateTopic,
		&protocol.CreateTopic{Stream: stream, Name: "other", Partitions: 1}))
	for _, code := range []protocol.Code{strictPoll, protocol.CodePoll} {
		assert.Zero(t, c.count(code), "the change is of another topic")
	}
}

func TestAPollDoesNotWaitForARevisionThatKeepsItsOptions(t *testing.T) {
	t.Parallel()
	for name, revise := range map[string]func(*client){
		"permissions": func(c *client) {
			require.Zero(t, c.do(protocol.OperationUpdatePermissions,
				&protocol.UpdatePermissions{User: protocol.Named("ann")}))
		},
		"a join": func(c *client) {
			require.Zero(t, c.do(protocol.OperationJoinGroup,
				&protocol.GroupRef{Stream: stream, Topic: topic.Topic, Group: protocol.Named("workers")}))
		},
		"the same options": func(c *client) { c.update(expiresAfter("100ms")) },
	} {
		w, c := withSmallSegments(t, 1, expiresAfter("100ms"))
		c.createUser("ann")
		c.createGroup("workers")
		c.sendAndWait(w)
		w.processes[0].reconcileBusy = true
		revise(c)
		for _, code := range []protocol.Code{strictPoll, protocol.CodePoll} {
			assert.Zero(t, c.count(code), "after %s, the poll skips the expired message", name)
		}
	}
}

func TestABackupDoesNotServeARangeByReplacedOptions(t *testing.T) {
	t.Parallel()
	w, _ := withSmallSegments(t, 3)
	w.pass(100)
	backup := w.processes[(w.processes[0].Group(firstPartition).Host().Standing().Primary+1)%3]
	c := backup.connect()
	backup.reconcileBusy = true
	c.update(expiresAfter("100ms"))
	c.sendAndWait(w)
	assert.Zero(t, c.count(strictPoll))
}

func TestAPartitionStartsWithItsLastDescription(t *testing.T) {
	t.Parallel()
	created := metadata.Group{ID: 1}
	changed := created
	changed.Options.KeepUnread = true
	changes := withLastDescriptions([]metadata.Change{
		{Kind: metadata.GroupCreated, Group: created},
		{Kind: metadata.GroupChanged, Group: changed},
		{Kind: metadata.GroupRemoved, Group: metadata.Group{ID: 1}},
	})
	assert.Equal(t, changed, changes[0].Group)
}

func TestPartitionsAreFencedAtOnceWhileANodeIsDown(t *testing.T) {
	t.Parallel()
	const partitions = fenceWindow + 10
	w, c := withSmallSegments(t, 3, keepsUnread)
	require.Zero(t, c.do(protocol.OperationCreatePartitions,
		&protocol.ChangePartitions{Stream: stream, Topic: topic.Topic, Count: partitions - 1}))
	w.pass(100)
	w.processes[2].stopped, w.processes[2].down = true, true
	w.pass(400)

	began := w.now
	c.createGroup("workers")
	assert.Less(t, w.now-began, 100*tick, "in turn, each partition takes several ticks")
	for id := wire.GroupID(1); id <= partitions; id++ {
		assert.NotZero(t, w.processes[0].Group(id).gate.fencedThrough.get(), "group %d", id)
	}
}
