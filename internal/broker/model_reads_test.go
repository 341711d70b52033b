package broker

import (
	"fmt"
	"maps"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/broker/metadata"
	"github.com/viewstamp/viewstamp/internal/models/reads"
)

// In Reads.tla a backup that was told a read index either waits until it has executed that op
// (AnswerRead), or returns exactly the ops up to it (ReadRange). These tests put a broker's backup
// into each situation in which the model takes one of the two steps, and compare the outcomes. The
// primary's part is that of any read, which internal/drive/readdrive compares.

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

func modelOutcomes(bugs ...reads.Bug) map[situation]outcome {
	m := reads.Model(reads.Config{N: 2, MaxOp: 3, MaxRead: 1, Asking: true, Polls: true, Bugs: bugs})
	outcomes, seen := map[situation]outcome{}, map[reads.State]bool{}
	for queue := m.Init(); len(queue) > 0; queue = queue[1:] {
		s, o := queue[0], outcome{}
		m.Next(s, func(a reads.Action, t reads.State) {
			if !seen[t] {
				seen[t], queue = true, append(queue, t)
			}
			o.answers = o.answers || a.Kind == reads.AnswerRead
			if a.Kind == reads.ReadRange {
				o.polled = int(t.Reads[0].Shown.Len)
			}
		})
		read := s.Reads[0]
		executed, stored := int(s.CommitMin[read.At]), int(s.Log[read.At].Len)
		// A primary names no empty range. A prepare tells a backup that the op before it is committed.
		if read.Label == reads.Indexed && read.Index > 0 && stored <= executed+1 {
			outcomes[situation{int(read.Index), executed, stored > executed}] = o
		}
	}
	return outcomes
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

func TestABackupAnswersReadsAsTheModelAndAsNoMutant(t *testing.T) {
	t.Parallel()
	want, got := modelOutcomes(), map[situation]outcome{}
	for at := range want {
		got[at] = brokerOutcome(t, at)
	}
	assert.Equal(t, want, got)
	assert.Greater(t, len(got), 10, "%v", slices.Collect(maps.Keys(got)))
	for _, bug := range []reads.Bug{
		"answer_before_reached", "range_not_reached", "range_from_log", "range_exceeded",
	} {
		assert.NotEqual(t, modelOutcomes(bug), got, string(bug))
	}
}
