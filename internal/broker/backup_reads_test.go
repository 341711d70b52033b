package broker

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/broker/metadata"
)

// In Reads.tla a backup that was told a read index either waits until it has executed that op
// (AnswerRead), or returns exactly the ops up to it (ReadRange). This test puts a broker's backup
// into each kind of situation on which those steps depend.

// situation is what the two steps depend on.
type situation struct {
	// index is the op that the primary has named, and executed the last that the backup has executed.
	index, executed int
	// holdsNext is set if the backup has stored a further op.
	holdsNext bool
}

// outcome is what a backup does in a situation.
type outcome struct {
	// answers is set if a read that waits for the index is answered.
	answers bool
	// polled counts the ops that a poll returns. It is 0 if the backup gives the poll up.
	polled int
}

// brokerOutcome counts messages and streams in place of ops.
func brokerOutcome(t *testing.T, at situation) (o outcome) {
	t.Helper()
	w := newWorld(t, 3)
	writer, asker := w.processes[0].connect(), w.processes[1].connect()
	writer.createTopic()
	w.pass(50)
	var created []wire.Op
	write := func() {
		name := fmt.Sprint("stream", len(created))
		require.Zero(t, writer.send(name))
		require.Zero(t, writer.do(protocol.OperationCreateStream, &protocol.CreateStream{Name: name}))
		created = append(created, w.processes[0].Group(metadata.MetadataGroup).Host().Standing().Head)
	}
	for range at.executed {
		write()
	}
	w.pass(200)
	w.loses = func(_, to wire.ReplicaID, m wire.Message) bool {
		isNext := m.Command() == wire.CommandPrepare && len(created) <= at.executed
		return to == 1 && !(isNext && at.holdsNext)
	}
	for len(created) <= at.executed || len(created) < at.index {
		write()
	}
	require.Equal(t, at.executed, w.processes[1].messages())

	ctx, _ := w.WithTimeout(t.Context(), 20*tick)
	o.answers = asker.broker.meta.waitFor(ctx, created[at.index-1]) == nil
	group, named := asker.broker.Group(firstPartition), pollRange{Count: uint32(at.index)}
	if body := asker.readRange(t.Context(), group, group.Host().Standing().View, named); body != nil {
		reply := decoded[protocol.PollReply](t, body)
		o.polled = int(reply.Count)
	}
	return o
}

func TestABackupAnswersAReadOnlyOnceItHasExecutedTheIndex(t *testing.T) {
	t.Parallel()
	waits := outcome{}
	for at, want := range map[situation]outcome{
		{index: 1, executed: 0}:                  waits,
		{index: 1, executed: 0, holdsNext: true}: waits,
		{index: 1, executed: 1}:                  {answers: true, polled: 1},
		{index: 1, executed: 1, holdsNext: true}: {answers: true, polled: 1},
		{index: 1, executed: 2}:                  {answers: true, polled: 1},
		{index: 2, executed: 0, holdsNext: true}: waits,
		{index: 2, executed: 1}:                  waits,
		{index: 2, executed: 1, holdsNext: true}: waits,
		{index: 2, executed: 2, holdsNext: true}: {answers: true, polled: 2},
		{index: 2, executed: 3}:                  {answers: true, polled: 2},
		{index: 3, executed: 2, holdsNext: true}: waits,
		{index: 3, executed: 3}:                  {answers: true, polled: 3},
	} {
		assert.Equal(t, want, brokerOutcome(t, at), "%+v", at)
	}
}
