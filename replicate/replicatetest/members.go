package replicatetest

import (
	"context"
	"errors"
	"slices"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/engine"
	"github.com/viewstamp/viewstamp/internal/members"
	"github.com/viewstamp/viewstamp/internal/sim/testbed"
	"github.com/viewstamp/viewstamp/traces"
)

// editTicks is how long the simulated operator, which adds and removes members, waits for a node to
// answer.
const editTicks = 100

// buildNodes lets the seed choose the first nodes, and whether and how the members change.
func (s *simulation) buildNodes() {
	r := s.random
	addresses := make([]members.Address, r.Pick(3, 3, 3, 5))
	for i := range addresses {
		addresses[i].Mesh = testbed.Address(i).Mesh
		s.AddComputer()
	}
	rate := r.Pick(0, 0, 30, 100)
	s.votersMin = 3
	if rate != 0 {
		s.votersMin = r.Pick(1, 3, 3)
	}
	source := s.newSource()
	s.operator = testbed.NewOperator(s.cluster, testbed.OperatorConfig{
		Software: s, Founders: members.Founders(clusterName, addresses), Rate: rate,
		VotersMin: s.votersMin, VotersMax: 5, Random: testbed.NewRandom(source),
		Reader: s.app.reader,
	})
}

// AddComputer implements testbed.Software.
func (s *simulation) AddComputer() {
	n := &node{sim: s}
	s.cluster.Add(&n.Node, n)
	n.OnFailedRead = func() { n.recordFault(traces.FaultRead) }
	s.computers = append(s.computers, n)
}

// Install implements testbed.Software.
func (s *simulation) Install(id int, list *members.List) {
	n := s.computers[id]
	n.replaced = false
	n.join(list)
	n.Restart()
	if !slices.Contains(s.nodes, n) && n.Up {
		s.nodes = append(s.nodes, n)
	}
}

// join gives the node an empty disk, formatted as a member of the given list.
func (n *node) join(list *members.List) {
	n.machineFiles = machineFiles{}
	n.recordFault(traces.FaultDisk)
	if err := n.Join(n.sim.random.Uint64(), list); err != nil {
		n.sim.failDefect("node %d cannot join: %v", n.ID, err)
	}
}

// leave takes a node out of the run after it has learnt of its removal.
func (n *node) leave() {
	s := n.sim
	s.operator.Vacate(&n.Node)
	n.replaced = false
	s.nodes = slices.DeleteFunc(slices.Clone(s.nodes), func(other *node) bool { return other == n })
}

// SwitchOff implements testbed.Software.
func (s *simulation) SwitchOff(id int) {
	s.computers[id].Crash(false)
	s.computers[id].leave()
}

// Edit implements testbed.Software.
func (s *simulation) Edit(id int, r members.Request, done func(*members.Report)) {
	b := s.computers[id].boot
	r.Client = ""
	s.tasks.Spawn(func() {
		defer s.recoverDefect()
		ctx, cancel := context.WithTimeout(b.lifetime, editTicks*tick)
		defer cancel()
		report, err := b.engine.Edit(ctx, &r) // Without a report, the operator asks again.
		if errors.Is(err, engine.ErrRefused) {
			report = &members.Report{Refusal: err.Error()}
		}
		done(report)
	})
}

// isReader reports whether the node is a reader, as far as it knows itself.
func (b *boot) isReader() bool {
	return b.engine.Runtime().Members().Readers().Has(wire.ReplicaID(b.ID))
}

// PeerLevel implements groups.Network. All nodes run this build.
func (b *boot) PeerLevel(of wire.ReplicaID) uint8 {
	if !b.Connected(of) {
		return 0
	}
	return engine.LevelMax
}

// voters returns the nodes that are voters once the current change of members is complete.
func (s *simulation) voters() (all []*node) {
	for id := range s.operator.Members().Target().Voters.All {
		all = append(all, s.computers[id])
	}
	return all
}
