package progress

import (
	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/internal/members"
	"github.com/viewstamp/viewstamp/internal/sim"
)

// Scope bounds a search. It has at most five replicas.
type Scope struct {
	// Name identifies the scope.
	Name string
	// Voters is the number of the first voters, which are the replicas from r0 on. Learners follow
	// them.
	Voters, Learners int
	// Next has the voters after a change, or is 0 if there is no change.
	Next members.Nodes
	// Writes, ViewChanges, Restarts and Checkpoints bound those steps on each path. A view change is
	// one replica's decision to leave its view.
	Writes, ViewChanges, Restarts, Checkpoints int
	// CorruptBodies, LostTails, PowerLosses and LostDisks bound the damage on each path. A scope with
	// power losses has the policy replicated, because they take nothing under persisted.
	CorruptBodies, LostTails, PowerLosses, LostDisks int
	// Victims is the most replicas that this damage strikes. Zero means one.
	Victims int
}

func (s *Scope) victims() int { return max(s.Victims, 1) }

// bounds returns how often a path may take each bounded kind of step.
func (s *Scope) bounds() [kinds]int {
	return [kinds]int{
		write: s.Writes, leave: s.ViewChanges, restart: s.Restarts, checkpoint: s.Checkpoints,
		corrupt: s.CorruptBodies, loseTail: s.LostTails, losePower: s.PowerLosses, wipe: s.LostDisks,
	}
}

// boot returns the cluster in the scope's first state. Its votes carry one committed header, so
// that two ops suffice for a hole in a log.
func (s *Scope) boot(defects vsr.Defects) *sim.Cluster {
	policy := vsr.PolicyPersisted
	if s.PowerLosses > 0 {
		policy = vsr.PolicyReplicated
	}
	c := Boot(sim.Config{
		Replicas: s.Voters + s.Learners, Suffix: 1, Defects: defects,
		Checkpoints: sim.Checkpoints{ChunkBytes: 1 << 10},
	}, s.Voters, policy)
	if s.Next != 0 {
		list := *c.Server().Members
		list.Version++
		list.Epochs = []members.Epoch{list.Target(), {Number: 1, Voters: s.Next}}
		c.SetMembers(&list, list.Nodes())
	}
	return c
}
