package vsr

import (
	"cmp"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/wire"
)

// header returns a header of op; equal arguments give equal identities.
func header(op wire.Op, view wire.View) wire.PrepareHeader {
	return wire.PrepareHeader{
		Op: op, View: view, Checksum: wire.Checksum{Lo: uint64(op), Hi: uint64(view)},
	}
}

// formatted is the storage of a replica of a new group.
var formatted = Recovered{Formatted: true}

// tryBoot is New with defaults: three replicas, the default timers and incarnation 1. It defers
// seals, because these tests write the peers' announcements by hand.
func tryBoot(c Config, stored Recovered) (*Replica, error) {
	c.ReplicaCount, c.Timers = cmp.Or(c.ReplicaCount, 3), cmp.Or(c.Timers, DefaultTimers())
	c.Incarnation = cmp.Or(c.Incarnation, wire.Incarnation{Lo: 1})
	c.DeferSeals = true
	return New(c, stored)
}

func booted(t testing.TB, c Config, stored Recovered) *Replica {
	t.Helper()
	r, err := tryBoot(c, stored)
	require.NoError(t, err)
	return r
}

// finishAdoption completes the two writes with which a replica adopts the log of a view.
func finishAdoption(r *Replica, view wire.View) Output {
	r.Step(StateStored{LogView: view})
	return r.Step(SuperblockStored{Superblock: Superblock{View: view, LogView: view}})
}

// receiveAndStore delivers a prepare, and completes its write.
func receiveAndStore(r *Replica, p *wire.Prepare) {
	r.Step(Receive{Message: p})
	r.Step(PrepareStored{ID: p.Header.ID()})
}

// sentIn returns the messages of one type in an output.
func sentIn[M wire.Message](out Output) (all []M) {
	for _, e := range out.Messages {
		if m, is := e.Message.(M); is {
			all = append(all, m)
		}
	}
	return all
}

func running(t *testing.T, replica wire.ReplicaID) *Replica {
	t.Helper()
	return booted(t, Config{Replica: replica}, formatted)
}

// What was promised in another view counts for nothing in this one (VRR 4.1, step 5).
func TestPrepareOKOfAnotherViewDoesNotCount(t *testing.T) {
	t.Parallel()
	r := running(t, 0)
	out := r.Step(Receive{Message: &wire.Request{
		Client: wire.ClientID{Lo: 1}, Session: 1, Number: 1, Operation: 240,
	}})
	id := out.StorePrepares[0].Prepare.Header.ID()
	r.Step(PrepareStored{ID: id})
	ok := &wire.PrepareOK{Replica: 1, View: 3, Op: id.Op, PrepareChecksum: id.Checksum}
	r.Step(Receive{Message: ok})
	require.Equal(t, wire.Op(0), r.State().CommitMax)
	require.Equal(t, uint64(1), r.Refused(RefuseNotPrimary))
	ok = &wire.PrepareOK{Replica: 1, Op: id.Op, PrepareChecksum: id.Checksum}
	r.Step(Receive{Message: ok})
	require.Equal(t, wire.Op(1), r.State().CommitMax)
}

// A deposed primary's heartbeat is no sign of life and tells no commit number.
func TestCommitOfAnOlderViewIsStale(t *testing.T) {
	t.Parallel()
	r := running(t, 1)
	r.view, r.logView = 3, 3 // primary r0, as in view 0
	r.timers.heartbeat.left = 5
	r.Step(Receive{Message: &wire.Commit{Replica: 0, View: 0, Commit: 7}})
	require.Equal(t, wire.Op(0), r.State().CommitMax)
	require.Equal(t, 5, r.timers.heartbeat.left)
	require.Equal(t, uint64(1), r.Refused(RefuseStale))
}

// An answer to a probe is for the boot that asked. Once it is back by another way, its log may
// be older than what this replica has acknowledged since (R4).
func TestAnswerToAProbeIsRefusedOnceRecovered(t *testing.T) {
	t.Parallel()
	for _, status := range []Status{StatusNormal, StatusViewChange} {
		r := running(t, 2)
		r.status = status
		r.timers.rearm(r)
		out := r.Step(Receive{Message: &wire.StartView{
			Replica: 1, View: 1, Incarnation: r.config.Incarnation,
		}})
		require.Nil(t, out.StoreState, "%v", status)
		require.Equal(t, uint64(1), r.Refused(RefuseUnsolicited), "%v", status)
	}
}

// A negative control breaks one rule. The core's other defences must stay on.
func TestADefectLeavesOtherDefencesOn(t *testing.T) {
	t.Parallel()
	for _, d := range defectNames {
		r, _ := behind(t)
		r.config.Defects = d.defect
		out := r.Step(Receive{Message: &wire.StartView{Replica: 2, View: 5}}) // lacks executed op 1
		require.Equal(t, d.defect == DefectLongestLog, out.StoreState != nil, d.name)

		r = running(t, 1)
		r.config.Defects, r.pipeline = d.defect, []inFlight{{}}
		require.Panics(t, r.checkInvariants, "%s: a backup with a pipeline", d.name)
	}
}
