package sim

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/runtime/statemachine"
	"github.com/viewstamp/viewstamp/internal/sim/virtual"
	lin "github.com/viewstamp/viewstamp/linearizability"
)

func unstarted(t *testing.T, options Options) *simulation {
	t.Helper()
	options, err := options.withDefaults()
	require.NoError(t, err)
	s, err := newSimulation(options)
	require.NoError(t, err)
	return s
}

func (s *simulation) requireFailure(t *testing.T, kind string) {
	t.Helper()
	require.NotNil(t, s.result.Failure, "nothing was found")
	require.Equal(t, kind, s.result.Failure.Kind, s.result.Failure.String())
	require.NotEmpty(t, s.result.Failure.Text)
}

// warmUp returns a sound simulation that has committed and executed some ops.
func warmUp(t *testing.T) *simulation {
	t.Helper()
	s := unstarted(t, Options{Seed: 5, Clients: 4})
	for len(s.check.committed) < 20 || s.check.replicas[2].executed < 10 {
		s.tick()
	}
	require.Nil(t, s.result.Failure)
	return s
}

// committedID returns the identity of a committed op.
func committedID(s *simulation, op wire.Op) wire.PrepareID {
	return wire.PrepareID{Op: op, Checksum: s.check.committed[op-1]}
}

// envelope is a message as a replica sends it.
func envelope(from int, m wire.Message) Packet {
	return Packet{From: from, To: (from + 1) % 3, Frame: wire.Encode(m), Message: m}
}

// Every check must be able to fail. Each case spoils one thing of a sound run: the state of
// the cluster, or what a replica does next.
func TestEachCheckFails(t *testing.T) {
	t.Parallel()
	other := wire.ChecksumOf([]byte("another"))
	prepare := func(s *simulation, op wire.Op) *wire.Prepare {
		return s.check.disk(0).read(committedID(s, op)).Clone()
	}
	fails(t, map[string]spoiled{
		"a machine is put to where nobody has been": {FailState, func(s *simulation) {
			s.cluster.members[1].applied = wire.PrepareID{Op: 1000}
			s.check.jumped(1)
		}},
		"a machine is put to another state": {FailState, func(s *simulation) {
			s.cluster.members[1].applied = committedID(s, wire.Op(len(s.check.states)))
			s.cluster.members[1].machine = statemachine.NewRegister()
			s.check.replicas[1].executed = 0
			s.check.jumped(1)
		}},
		"an op is executed a second time": {FailExecution, func(s *simulation) {
			s.cluster.members[1].executes = []wire.PrepareID{committedID(s, 2)}
			s.check.executing(1)
		}},
		"an op is executed that is not committed": {FailExecution, func(s *simulation) {
			s.check.replicas[1].executed = wire.Op(len(s.check.committed))
			s.cluster.members[1].executes = []wire.PrepareID{
				{Op: s.check.replicas[1].executed + 1, Checksum: other},
			}
			s.check.executing(1)
		}},
		"another prepare is executed": {FailExecution, func(s *simulation) {
			s.cluster.members[1].executes = []wire.PrepareID{
				{Op: s.check.replicas[1].executed + 1, Checksum: other},
			}
			s.check.committed = append(s.check.committed, wire.Checksum{})
			s.check.executing(1)
		}},
		"two machines part": {FailState, func(s *simulation) {
			s.check.replicas[1].executed = 3
			s.check.executed(1)
		}},
		"a prepare contradicts the log of its view": {FailPrimary, func(s *simulation) {
			s.check.onEvent(1, &vsr.Event{Action: vsr.EventAdmit, Class: vsr.RefuseConflict})
		}},
		"a prepare is sent before it is stored": {FailDurableFirst, func(s *simulation) {
			s.plan.early = false
			p := prepare(s, 5)
			p.Header.Op = 1000
			p.Seal()
			s.check.sent(envelope(0, p))
		}},
		"a repair hands on what is not stored": {FailDurableFirst, func(s *simulation) {
			p := prepare(s, 5)
			p.Header.Op = 1000
			p.Seal()
			s.check.sent(envelope(1, &wire.RepairPrepare{
				Cluster: ClusterID, Replica: 1, Prepare: *p,
			}))
		}},
		"a view is spoken for before it is stored": {FailDurableFirst, func(s *simulation) {
			s.check.sent(envelope(1, &wire.StartViewChange{
				Cluster: ClusterID, View: 1, Replica: 1,
			}))
		}},
		"a promise is made before its prepare is stored": {FailDurableFirst, func(s *simulation) {
			s.check.sent(envelope(1, &wire.PrepareOK{
				Cluster: ClusterID, Replica: 1, Op: 1000, PrepareChecksum: other,
			}))
		}},
		"a superblock goes back": {FailMonotone, func(s *simulation) {
			s.check.replicas[1].superblock.View = 3
			s.check.written(1)
		}},
		"a client is told of an op that is not committed": {FailReply, func(s *simulation) {
			s.check.replied(0, &wire.Reply{Op: 1000})
		}},
		"a client is told of another's op": {FailReply, func(s *simulation) {
			s.check.replied(0, &wire.Reply{Op: 3, Client: wire.ClientID{Lo: 999}, Number: 1})
		}},
		"a damaged frame is taken": {FailCorruption, func(s *simulation) {
			p := envelope(0, &wire.Commit{Cluster: ClusterID})
			p.damaged = true
			s.decode(&p)
		}},
		"a sound frame is refused": {FailInternal, func(s *simulation) {
			s.decode(&Packet{Frame: []byte("short")})
		}},
		"a superblock is ahead of the log": {FailBoot, func(s *simulation) {
			s.check.disk(1).superblock.LogView = 9
			s.crash(1)
			s.restart(1)
		}},
		"a core contradicts itself": {FailContradiction, func(s *simulation) {
			s.input(1, vsr.StateStored{LogView: 77})
		}},
	})
}

// lyingMachine answers reads with what the register held before, as a primary would that
// serves reads without knowing whether it still is one. Its state is sound.
type lyingMachine struct {
	statemachine.Machine
	calls int
}

func (m *lyingMachine) Execute(p *wire.Prepare) []byte {
	body := m.Machine.Execute(p)
	if p.Header.Operation != statemachine.RegisterRead {
		return body
	}
	m.calls++
	if m.calls%5 == 0 {
		return append([]byte{statemachine.ResultOK}, make([]byte, 8)...)
	}
	return body
}

func TestStaleReadsViolateTheHistory(t *testing.T) {
	t.Parallel()
	s := warmUp(t)
	for _, m := range s.cluster.members {
		m.machine = &lyingMachine{Machine: m.machine}
	}
	s.tolerated = []string{FailRead}
	require.NoError(t, s.run())
	s.requireFailure(t, FailHistory)
}

// A single wrong answer, planted in the history of a sound run.
func TestAPlantedViolationIsFound(t *testing.T) {
	t.Parallel()
	s := warmUp(t)
	require.NoError(t, s.run())
	require.True(t, s.result.Passed, s.result.String())
	judged, err := virtual.Judge(s.history.history())
	require.NoError(t, err)
	require.Empty(t, judged.Violation+judged.Undecided)
	for i := range s.history.operations {
		o := &s.history.operations[len(s.history.operations)-1-i]
		if o.Kind == lin.Read && o.Output.Value.Present {
			o.Output.Value = lin.Text("1000000")
			break
		}
	}
	judged, err = virtual.Judge(s.history.history())
	require.NoError(t, err)
	assert.Empty(t, judged.Undecided)
	assert.Contains(t, judged.Violation, "1000000")
}

// A machine that differs on one replica is seen when the op is executed there.
func TestAStateThatDiffersIsFound(t *testing.T) {
	t.Parallel()
	s := warmUp(t)
	p := s.check.disk(0).read(committedID(s, 1)).Clone()
	p.Header.Operation = statemachine.RegisterWrite
	p.Body = statemachine.RegisterBody(99, 99)
	s.cluster.Machine(1).Execute(p)
	require.NoError(t, s.run())
	s.requireFailure(t, FailState)
}

func TestARunThatShowsNothingFails(t *testing.T) {
	t.Parallel()
	for want, spoil := range map[string]func(*simulation){
		"nothing was committed": func(s *simulation) { s.result.Committed = 0 },
		"faults are heavy and none was injected": func(s *simulation) {
			s.options.Faults = FaultsHeavy
		},
		"no op was executed by two replicas": func(s *simulation) { s.result.Comparisons = 0 },
	} {
		s := warmUp(t)
		s.result.Committed = len(s.check.committed)
		s.checkVacuity()
		require.Nil(t, s.result.Failure)
		spoil(s)
		s.checkVacuity()
		s.requireFailure(t, FailVacuous)
		assert.Equal(t, want, s.result.Failure.Text)
	}
}

// A cluster whose healed links still lose everything must be found stalled, with its states.
func TestAClusterThatDoesNotRecoverIsStalled(t *testing.T) {
	t.Parallel()
	s := warmUp(t)
	s.heal()
	s.patienceTicks = 500
	for i := range s.network.blocked {
		s.network.blocked[i] = true
	}
	for s.result.Failure == nil && !s.settled() {
		s.tick()
	}
	s.requireFailure(t, FailStalled)
	assert.Contains(t, s.result.Failure.Text, "r0 ")
	assert.Contains(t, s.result.Failure.Text, "stop=")
}
