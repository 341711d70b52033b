package broker

import (
	"encoding/binary"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/broker/metadata"
	"github.com/viewstamp/viewstamp/internal/util/u128"
)

// twoMembers returns metadata at a feature level, whose one consumer group has two members.
func twoMembers(t *testing.T, level uint8) (_ *metadata.Machine, one, two wire.ClientID) {
	t.Helper()
	m := metadata.New(metadata.DefaultLimits())
	m.Execute(&wire.Prepare{
		Header: wire.PrepareHeader{Operation: metadata.OperationLevel}, Body: []byte{level, 0, 1},
	})
	one, two = wire.ClientID{Lo: 1}, wire.ClientID{Lo: 2}
	execute := func(client wire.ClientID, operation wire.Operation, body protocol.Body) {
		m.Execute(&wire.Prepare{
			Header: wire.PrepareHeader{Operation: operation, Client: client, UserID: metadata.RootID},
			Body:   protocol.MustAppend(nil, body),
		})
	}
	execute(one, protocol.OperationCreateStream, &protocol.CreateStream{Name: "s"})
	execute(one, protocol.OperationCreateTopic, &protocol.CreateTopic{
		Stream: protocol.Named("s"), Name: "t", Partitions: 1,
	})
	execute(one, protocol.OperationCreateGroup, &protocol.CreateGroup{
		Stream: protocol.Named("s"), Topic: protocol.Named("t"), Name: "g",
	})
	group := &protocol.GroupRef{
		Stream: protocol.Named("s"), Topic: protocol.Named("t"), Group: protocol.Named("g"),
	}
	execute(one, protocol.OperationJoinGroup, group)
	execute(two, protocol.OperationJoinGroup, group)
	require.Len(t, m.MayBeMembers(), 2)
	return m, one, two
}

// reign is one primary, which checks twice a second.
type reign struct {
	*memberTracker
	now uint64
}

func newReign(m *metadata.Machine) *reign {
	return &reign{memberTracker: newMemberTracker(m, 30*time.Second, 10*time.Millisecond)}
}

func (r *reign) report(code protocol.Code, client wire.ClientID) {
	r.hear(code, u128.Append(nil, client), r.now)
}

// run lets a time pass, or less if a check finds members gone. It calls each before every check.
func (r *reign) run(limit time.Duration, each func()) (took time.Duration, gone []wire.ClientID) {
	for ; took < limit && gone == nil; took += 500 * time.Millisecond {
		r.now += r.checkTicks
		each()
		var news []metadata.Absence
		gone, news = r.check(func(wire.ClientID) bool { return false })
		body, _ := binary.Append(nil, binary.LittleEndian, news)
		r.machine.Execute(&wire.Prepare{
			Header: wire.PrepareHeader{Operation: metadata.OperationAbsences}, Body: body,
		})
	}
	return took, gone
}

func TestASilentMemberIsGoneAfterItsAbsenceUntilTheLogHasItsLogout(t *testing.T) {
	t.Parallel()
	m, one, two := twoMembers(t, 7)
	r := newReign(m)
	hearOne := func() { r.report(codeMembers, one) }
	took, gone := r.run(time.Minute, hearOne)
	assert.Equal(t, []wire.ClientID{two}, gone)
	assert.InDelta(t, 30.5, took.Seconds(), 0.5)

	_, gone = r.run(time.Second/2, hearOne)
	assert.Equal(t, []wire.ClientID{two}, gone, "a busy replica has refused the logout")
	m.SessionEnded(two)
	_, gone = r.run(time.Minute, hearOne)
	assert.Empty(t, gone)
}

func TestFromLevel7ANewPrimaryContinuesTheCount(t *testing.T) {
	t.Parallel()
	for level, want := range map[uint8]float64{6: 31, 7: 11.5} {
		m, one, _ := twoMembers(t, level)
		r := newReign(m)
		hearOne := func() { r.report(codeMembers, one) }
		r.run(20*time.Second, hearOne)
		r = newReign(m)
		took, _ := r.run(time.Minute, hearOne)
		assert.InDelta(t, want, took.Seconds(), 0.5, "level %d", level)
	}
}

func TestOnlyTheTimeBetweenReportsCountsAgainstAClosedConnection(t *testing.T) {
	t.Parallel()
	m, one, two := twoMembers(t, 7)
	r := newReign(m)
	_, gone := r.run(time.Second, func() { r.report(codeClosed, two) })
	require.Empty(t, gone)
	assert.Positive(t, m.Absences()[two])
	assert.Zero(t, m.Absences()[one])

	r.run(10*time.Second, func() {}) // The reports are held up, and then come all at once.
	for range 20 {
		r.report(codeClosed, two)
	}
	took, gone := r.run(time.Minute, func() { r.report(codeClosed, two) })
	assert.Equal(t, []wire.ClientID{two}, gone)
	assert.Equal(t, closedAbsence-time.Second, took)
}
