package broker

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/wire"
)

func isReply(_, _ wire.ReplicaID, m wire.Message) bool { return m.Command() == wire.CommandReply }

func isPartitionAck(_, _ wire.ReplicaID, m wire.Message) bool {
	return m.GroupID() == firstPartition && m.Command() == wire.CommandPrepareOK
}

// "Not accepted" lets a client send again without a number that anybody counts: it must be true.
func TestWhatAClientIsToldOfItsRequest(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		spoil    func(*world)
		want     protocol.Status
		messages int
	}{
		"the answer of the primary": {func(*world) {}, protocol.StatusOK, 2},
		"not accepted if it went nowhere": {
			func(w *world) { w.processes[0].down = true }, protocol.StatusNotAccepted, 1,
		},
		"the answer to a second copy, which executes nothing": {func(w *world) {
			lost := 0
			w.loses = func(from, to wire.ReplicaID, m wire.Message) bool {
				if isReply(from, to, m) {
					lost++
					return lost == 1
				}
				return false
			}
		}, protocol.StatusOK, 2},
		"unknown if a copy had no answer": {func(w *world) {
			w.loses = func(from, to wire.ReplicaID, m wire.Message) bool {
				if isReply(from, to, m) { // The later copies are refused.
					w.processes[0].down = true
				}
				return isReply(from, to, m)
			}
		}, protocol.StatusNotCommitted, 2},
		"unknown if the node loses its quorum meanwhile": {func(w *world) {
			w.loses = func(from, to wire.ReplicaID, m wire.Message) bool {
				if isReply(from, to, m) {
					w.processes[0].down, w.processes[2].down = true, true
				}
				return isReply(from, to, m)
			}
		}, protocol.StatusNotCommitted, 2},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w, c := withTopic(t)
			tc.spoil(w)
			assert.Equal(t, tc.want, c.send("second"))
			w.pass(50)
			assert.Equal(t, tc.messages, w.processes[0].messages())
		})
	}
}

func TestAWriterNeverGivesAnOpenNumberAgain(t *testing.T) {
	t.Parallel()
	w, c := withTopic(t)
	w.loses = func(_, _ wire.ReplicaID, m wire.Message) bool {
		return m.Command() == wire.CommandPrepareOK
	}
	require.Equal(t, protocol.StatusNotCommitted, c.send("second"))
	w.loses = nil
	w.pass(100)
	assert.Equal(t, protocol.StatusOK, c.send("third"))
	assert.Equal(t, 3, w.processes[0].messages())
}

// A primary refuses at once exactly if it cannot commit: two of four can.
func TestAPrimaryServesWhileItReachesAReplicationQuorum(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 4)
	c := w.processes[0].connect()
	w.loses = func(from, to wire.ReplicaID, _ wire.Message) bool {
		return w.processes[from].down || w.processes[to].down
	}
	w.processes[2].down, w.processes[3].down = true, true
	c.createTopic()
	w.processes[1].down = true
	assert.Equal(t, protocol.StatusNotAccepted, c.send("alone"))
}

// R19: that a topic is not there is an answer about the present.
func TestNothingIsRefusedByOldMetadata(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 3)
	creator, late := w.processes[0].connect(), w.processes[2].connect()
	w.pass(100)
	w.loses = func(_, to wire.ReplicaID, _ wire.Message) bool { return to == 2 }
	creator.createTopic()
	assert.Equal(t, protocol.StatusNotAccepted, late.send("early"))
	w.loses = nil
	w.pass(200)
	assert.Equal(t, protocol.StatusOK, late.send("in time"))
}

// A Register has an op to itself. Were each try another client's, those that come too late would
// keep the next ones waiting for too long, and so on for ever.
func TestAWriterWaitsForItsOwnRegister(t *testing.T) {
	t.Parallel()
	w, _ := withTopic(t)
	c, primary := w.processes[1].connect(), w.processes[0].Group(firstPartition).Host()
	before := primary.Standing().Head
	w.loses = isReply
	for range 3 {
		require.Equal(t, protocol.StatusNotAccepted, c.send("second"))
	}
	w.loses = nil
	require.Equal(t, protocol.StatusOK, c.send("second"))
	assert.Equal(t, before+2, primary.Standing().Head, "a Register and a send")
}
