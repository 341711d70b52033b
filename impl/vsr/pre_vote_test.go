package vsr

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/wire"
)

// voter is a replica with the pre-vote.
type voter struct{ *Replica }

func newVoter(t *testing.T, replica wire.ReplicaID, replicas int, stored Recovered) voter {
	t.Helper()
	r := booted(t, Config{
		Replica: replica, ReplicaCount: replicas, EarlyPrepare: true,
		Incarnation: wire.Incarnation{Lo: 5},
	}, stored)
	r.Step(EnablePreVote{})
	return voter{r}
}

// sentDuring lets ticks pass, and counts the messages of each command.
func (v voter) sentDuring(ticks int) map[wire.Command]int {
	sent := map[wire.Command]int{}
	for range ticks {
		for _, e := range v.Step(Tick{}).Messages {
			sent[e.Message.Command()]++
		}
	}
	return sent
}

func (v voter) grant(from wire.ReplicaID) {
	v.Step(Receive{Message: &wire.PreVote{View: v.view, Replica: from, Granted: true}})
}

func (v voter) grants(m *wire.PreVote) bool {
	return len(v.Step(Receive{Message: m}).Messages) > 0
}

// timeoutTicks is more than any heartbeat timeout with its jitter.
var timeoutTicks = 2 * DefaultTimers().HeartbeatTicks

func TestAReplicaLeavesItsViewOnlyWithAQuorumOfGrants(t *testing.T) {
	t.Parallel()
	for name, stored := range map[string]Recovered{"a backup": {Formatted: true}, "recovering": {}} {
		v := newVoter(t, 1, 5, stored)
		assert.Positive(t, v.sentDuring(20 * timeoutTicks)[wire.CommandPreVote], name)
		for from := range wire.ReplicaID(5) {
			v.Step(Receive{Message: &wire.PreVote{Replica: from}}) // A request is no grant.
		}
		v.grant(2)
		v.grant(2)
		require.False(t, v.InTransition(), name)
		v.grant(3)
		assert.True(t, v.InTransition(), name)
	}
}

func TestGrantsOfDifferentRoundsDoNotAddUp(t *testing.T) {
	t.Parallel()
	v := newVoter(t, 1, 5, formatted)
	v.sentDuring(timeoutTicks)
	v.grant(2)
	require.Positive(t, v.sentDuring(2 * timeoutTicks)[wire.CommandPreVote])
	v.grant(3)
	assert.False(t, v.InTransition())
}

func TestABackupGrantsOnlyWhileItHasGivenUpOnItsPrimary(t *testing.T) {
	t.Parallel()
	v, request := newVoter(t, 1, 3, formatted), &wire.PreVote{Replica: 2}
	assert.False(t, v.grants(request))
	v.sentDuring(timeoutTicks)
	assert.True(t, v.grants(request))
	v.Step(Receive{Message: &wire.Commit{}})
	assert.False(t, v.grants(request), "the primary is back")
	v.grant(2)
	assert.False(t, v.InTransition(), "a late grant")

	v.Step(SuspectPrimary{})
	assert.True(t, v.grants(request))
	v.sentDuring(suspicionTicks)
	assert.False(t, v.grants(request), "the host has not repeated its suspicion")
}

func TestAReplicaInALaterViewGetsGrants(t *testing.T) {
	t.Parallel()
	v := newVoter(t, 0, 3, formatted)
	assert.False(t, v.grants(&wire.PreVote{Replica: 2}))
	assert.True(t, v.grants(&wire.PreVote{Replica: 2, View: 1}))
}

func TestDuringAViewChangeOnlyTheGrantsOfThoseWhoJoinedCount(t *testing.T) {
	t.Parallel()
	v := newVoter(t, 2, 3, formatted)
	v.Step(SuperblockStored{Superblock: *v.Step(LeaveView{}).StoreSuperblock})
	v.Step(SuspectPrimary{})
	v.grant(0)
	require.False(t, v.InTransition(), "replica 0 may still be in view 0")
	v.Step(Receive{Message: &wire.StartViewChange{View: 1, Replica: 0}})
	v.grant(0)
	assert.True(t, v.InTransition())
}

func TestAPrimaryWithoutProgressStopsItsHeartbeats(t *testing.T) {
	t.Parallel()
	stallTicks := stallHeartbeats*DefaultTimers().HeartbeatTicks + 2
	for name, diskWorks := range map[string]bool{"no acknowledgement": true, "a hung disk": false} {
		v := newVoter(t, 0, 3, formatted)
		v.sentDuring(2 * stallTicks)
		require.Positive(t, v.sentDuring(timeoutTicks)[wire.CommandCommit], "an idle primary")
		request := &wire.Request{Client: wire.ClientID{Lo: 1}, Number: 1, Operation: 200}
		id := v.Step(Receive{Message: request}).StorePrepares[0].Prepare.Header.ID()
		acknowledge := Receive{Message: &wire.PrepareOK{Replica: 1, Op: 1, PrepareChecksum: id.Checksum}}
		first, second := Input(PrepareStored{ID: id}), Input(acknowledge)
		if !diskWorks {
			first, second = second, first
		}
		v.Step(first)
		assert.Positive(t, v.sentDuring(stallTicks)[wire.CommandCommit], name)
		assert.Zero(t, v.sentDuring(timeoutTicks)[wire.CommandCommit], name)
		v.Step(second)
		v.Step(Executed{ID: id})
		assert.Positive(t, v.sentDuring(timeoutTicks)[wire.CommandCommit], name)
	}
}

func TestARetransmittedPrepareIsNoHeartbeat(t *testing.T) {
	t.Parallel()
	primary := newVoter(t, 0, 3, formatted)
	request := &wire.Request{Client: wire.ClientID{Lo: 1}, Number: 1, Operation: 200}
	prepare := primary.Step(Receive{Message: request}).StorePrepares[0].Prepare
	v := newVoter(t, 1, 3, formatted)
	v.sentDuring(timeoutTicks)
	v.Step(Receive{Message: prepare})
	require.False(t, v.wantsViewChange(), "a new op is one")
	v.sentDuring(timeoutTicks)
	v.Step(Receive{Message: prepare})
	assert.True(t, v.wantsViewChange())
}

// Replica 2 has acknowledged op 1, and is gone. Replica 1 has missed that op and all heartbeats.
func TestAStalledPrimaryLetsABackupCatchUp(t *testing.T) {
	t.Parallel()
	primary := newVoter(t, 0, 3, formatted)
	backup := newVoter(t, 1, 3, formatted)
	for client := range uint64(2) {
		request := &wire.Request{Client: wire.ClientID{Lo: client + 1}, Number: 1, Operation: 200}
		prepare := primary.Step(Receive{Message: request}).StorePrepares[0].Prepare
		primary.Step(PrepareStored{ID: prepare.Header.ID()})
	}
	first := primary.log.at(1).ID()
	primary.Step(Receive{Message: &wire.PrepareOK{Replica: 2, Op: 1, PrepareChecksum: first.Checksum}})
	primary.Step(Executed{ID: first})
	primary.sentDuring(stallHeartbeats * timeoutTicks)
	require.True(t, primary.abdicates())

	sent := map[wire.Command]int{}
	for range 5 * timeoutTicks {
		for _, question := range slices.Clone(backup.Step(Tick{}).Messages) {
			sent[question.Message.Command()]++
			for _, answer := range primary.Step(Receive{Message: question.Message}).Messages {
				backup.Step(Receive{Message: answer.Message})
			}
		}
	}
	assert.Positive(t, sent[wire.CommandRequestPrepares])
	assert.True(t, backup.wantsViewChange(), "the answers must not replace the heartbeats")
}
