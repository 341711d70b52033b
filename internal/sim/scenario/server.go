package scenario

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/members"
	"github.com/viewstamp/viewstamp/internal/sim"
	"github.com/viewstamp/viewstamp/internal/sim/judged"
)

// This file has what only a cluster with the argument server can do. Its cores run with the
// server's options, and Core judges each of their steps.

// serve reads the arguments server, learners and policy of the command cluster. It returns the
// number of replicas, learners included.
func (s *stage) serve(c command, voters int) (int, error) {
	if _, asServer := c.lookup("server"); asServer {
		s.server = judged.New(min(voters, vsr.ReplicaCountMax), s.onReject)
		s.server.Seals, s.server.PreVote = s.seals, s.preVote
	}
	learners, err := c.number("learners", 0)
	policy, hasPolicy := c.lookup("policy")
	if err == nil && (learners > 0 || hasPolicy) {
		err = s.needsServer("cluster with learners or a policy")
	}
	if err != nil || s.server == nil {
		return voters, err
	}
	if voters < 1 || learners > vsr.ReplicaCountMax-voters {
		return 0, fmt.Errorf("replicas=%d learners=%d: expected 1 to %d in all, and a voter", voters,
			learners, vsr.ReplicaCountMax)
	}
	if policy == "replicated" {
		s.server.Policy = vsr.PolicyReplicated
	} else if hasPolicy && policy != "persisted" {
		return 0, fmt.Errorf("policy=%s: expected persisted or replicated", policy)
	}
	s.server.Members = members.Founders("", make([]members.Address, voters+learners))
	s.server.Members.Epochs[0].Voters = members.Below(voters)
	return voters + learners, nil
}

// needsServer refuses a feature that the invariants of invariants.go do not know. Core alone can
// judge it.
func (s *stage) needsServer(feature string) error {
	switch {
	case s.stepwise || s.onStep != nil:
		return fmt.Errorf("%s: the playground cannot show this; use 'viewstamp sim scenario' "+
			"without stepwise", feature)
	case s.server == nil:
		return fmt.Errorf("%s: begin the scenario with 'cluster server'", feature)
	}
	return nil
}

func (s *stage) onReject(why string) {
	s.rejection = why
	s.print("FAILED: Core refuses %s", why)
}

// changeVoters gives all replicas a member list with a further epoch, and asks the primary to move
// the group there (R30).
func (s *stage) changeVoters(c command) error {
	if err := s.needsServer(c.name); err != nil {
		return err
	}
	list := *s.server.Members
	epoch := members.Epoch{Number: list.Target().Number + 1}
	for _, a := range c.args {
		r, err := s.parseReplica(a.key)
		if err != nil {
			return err
		}
		if epoch.Voters.Has(wire.ReplicaID(r)) {
			return fmt.Errorf("voters: r%d stands twice; name each voter once", r)
		}
		epoch.Voters |= members.Only(wire.ReplicaID(r))
	}
	primary := s.primary()
	switch {
	case epoch.Voters == 0:
		return errors.New("voters: expected the new voters, as in voters r0 r1 r3")
	case primary < 0 || s.cluster.Core(primary).Ended():
		return errors.New("voters: no primary can take a change now; let a view start first")
	}
	list.Epochs = append(slices.Clone(list.Epochs), epoch)
	s.server.Members = &list
	for _, r := range s.running() {
		s.cluster.Core(r).SetMembers(&list)
	}
	s.cluster.Request(primary, &wire.Request{
		Cluster: sim.ClusterID, Operation: members.OperationChange,
		Number: wire.RequestNumber(epoch.ViewLedBy(epoch.Voters.At(0))),
	})
	return nil
}

// role returns the role of a running replica in its view.
func (s *stage) role(r int) string {
	now := s.cluster.Core(r).Standing()
	switch {
	case int(now.Primary) == r:
		return "primary"
	case s.server != nil && !s.server.Members.Voters(now.View).Has(wire.ReplicaID(r)):
		return "learner"
	}
	return "backup"
}

func (s *stage) losePower(_ command, r int) error {
	if s.server == nil || s.server.Policy != vsr.PolicyReplicated {
		return s.crash(command{}, r) // Each finished write is synced.
	}
	s.print("r%d has lost power; unsynced prepares lost: %d", r, s.cluster.LosePower(r))
	return nil
}

func (s *stage) loseTail(c command, r int) error {
	op, err := c.number("op", 0)
	if err := cmp.Or(err, s.needsServer(c.name)); err != nil {
		return err
	}
	if !s.cluster.LoseTail(r, wire.Op(op)) {
		return fmt.Errorf("lose_tail r%d op=%d: expected an op that it has stored", r, op)
	}
	s.print("r%d has lost the end of its WAL, from op %d on", r, op)
	return nil
}

func (s *stage) noSpace(_ command, r int) error {
	ended := s.cluster.RefuseWrites(r)
	if ended == 0 {
		return fmt.Errorf("no_space r%d: it has no write that it may give up; use 'hold r%[1]d disk' "+
			"before a repair, or before an append and a view change", r)
	}
	s.print("r%d has no space; writes given up: %d", r, ended)
	return nil
}
