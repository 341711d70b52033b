package nodes

import (
	"context"
	"slices"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/members"
	"github.com/viewstamp/viewstamp/internal/runtime/replica"
	"github.com/viewstamp/viewstamp/internal/sim/nodes/faultplan"
	"github.com/viewstamp/viewstamp/internal/sim/testbed"
)

// In some runs an operator adds, removes and replaces nodes among the other faults (R30). The
// faults must then stay within what the smallest set of voters tolerates, and the checks must use
// the quorum of each epoch.

// editTicks is how long the operator waits for a node to answer.
const editTicks = 150

// drawMembers enables changes of members for the first era, in half of the runs that support them.
func (p *plan) drawMembers(o *Options, random random) {
	chosen := random.Chance(1, 2) && len(o.Only) == 0 || slices.Contains(o.Only, faultplan.Member)
	if !chosen || !p.mayChangeMembers(o) {
		return
	}
	p.rates.Member, p.rates.Forge = random.Pick(30, 60, 120), 0
	p.votersMin = min(p.shape.replicas, random.Pick(1, 3, 3))
	p.faultLimits.victims = [processesMax]bool{}
	if p.votersMin == 3 {
		p.faultLimits.victims[random.IntN(p.shape.replicas)] = true
	} else {
		p.votersMin = 1
	}
}

// mayChangeMembers reports whether the run supports changes of members.
func (p *plan) mayChangeMembers(o *Options) bool {
	asked := len(o.Only) == 0 || slices.Contains(o.Only, faultplan.Member)
	return asked && !o.Calm && !p.modelled && p.upgrade == upgradeDone && p.hasMetadata() &&
		(p.profile == SeasonStorm || p.profile == profileCrowded)
}

// directOperator gives the operator the goal of a new era. tolerated is how many victims the
// present voters tolerate, and the result is how many the era may have.
func (s *simulation) directOperator(tolerated int) (victims int) {
	plan, voters := &s.plan, len(s.processes)
	smallest := plan.smallest
	// A node without peers refuses a WAL with a corrupt batch, even if that was repaired.
	if slices.ContainsFunc(s.processes, func(p *process) bool { return p.damage.beyondIndexes }) {
		smallest = max(smallest, 2)
	}
	plan.votersMin = min(voters, smallest)
	fewest, most := plan.votersMin, replicasMax
	switch plan.goal {
	case goalKeep:
		plan.votersMin = voters
		s.operator.Redirect(0, voters, voters)
		return tolerated
	case goalShrink:
		most = fewest
	case goalGrow:
		plan.votersMin, fewest = min(voters, 3), replicasMax
	case goalChurn:
	}
	s.operator.Redirect(plan.rates.Member, fewest, most)
	if plan.votersMin < 3 {
		return 0
	}
	return 1
}

// restartFinalMembers kills all processes once the members have changed for the last time. Their
// disks were written under earlier members, and the run might otherwise end before any boot reads
// them under the final ones.
func (s *simulation) restartFinalMembers() {
	if s.result.Failure != nil || s.memberVersion() == 0 {
		return
	}
	for _, p := range s.processes {
		p.Crash(false)
	}
	s.beginRound()
	s.healAndWait()
}

// checkVoters requires that the voters are no fewer than the operator has asked for. A request that
// is repeated, or overtaken by another, could otherwise remove a second node (R34).
func (s *simulation) checkVoters() {
	if list := s.operator.Members(); list.Target().Voters.Count() < s.plan.votersMin {
		s.fail(FailAgreement, "no request has asked for fewer than %d voters: %s", s.plan.votersMin,
			list.Encode())
	}
}

// founders returns the member list of version 0.
func (s *simulation) founders() *members.List {
	addresses := make([]members.Address, s.plan.shape.replicas)
	for i := range addresses {
		addresses[i] = testbed.Address(i)
	}
	return members.Founders(clusterName, addresses)
}

// newOperator returns nil for a run with fixed members.
func (s *simulation) newOperator() *testbed.Operator {
	if s.plan.votersMin == 0 {
		return nil
	}
	return testbed.NewOperator(s.cluster, testbed.OperatorConfig{
		Software: software{s}, Random: s.random.members, Rate: s.plan.rates.Member,
		Founders: s.founders(), VotersMin: s.plan.votersMin,
		VotersMax: replicasMax, Hasty: s.random.members.Chance(1, 2),
	})
}

// software implements testbed.Software, through which the operator acts on the simulation.
type software struct{ s *simulation }

// AddComputer implements testbed.Software. The computer counts as having had a disk, because a new
// member is formatted like one that has lost it.
func (w software) AddComputer() { newProcess(w.s).disks = 1 }

// Install implements testbed.Software. If the run's victim has left the cluster, the new member
// becomes the victim. The others no longer depend on what the old one has lost.
func (w software) Install(node int, list *members.List) {
	s, p := w.s, w.s.computers[node]
	if !slices.Contains(s.processes, p) {
		s.processes = append(slices.Clone(s.processes), p)
	}
	victims := &s.plan.faultLimits.victims
	victimStays := slices.ContainsFunc(s.processes, func(q *process) bool {
		return victims[q.ID] && q != p
	})
	if s.plan.votersMin == 3 && !victimStays {
		*victims = [processesMax]bool{}
		victims[node] = true
	}
	p.committedAtJoin = s.check.committedOps()
	for _, w := range s.check.groups {
		w.everExecuted[node] = 0
	}
	p.joinWith(list)
	p.start()
}

// SwitchOff implements testbed.Software.
func (w software) SwitchOff(node int) { w.s.computers[node].leave() }

// Edit implements testbed.Software.
func (w software) Edit(node int, r members.Request, done func(*members.Report)) {
	p := w.s.computers[node]
	l, b := p.incarnation, p.broker
	l.spawn(func(ctx context.Context) error {
		l.Wait(ctx, nil, tickTime) // The rest runs like any other task.
		ctx, cancel := l.WithTimeout(ctx, editTicks*tickTime)
		defer cancel()
		report, _ := b.EditMembers(ctx, r) // The operator asks again.
		done(report)
		return nil
	})
}

// leave takes a process out of the run. It has learned of its removal, or lost its disk after it.
func (p *process) leave() {
	s := p.s
	p.Crash(false)
	p.forget()
	s.operator.Vacate(&p.Node)
	s.processes = slices.DeleteFunc(slices.Clone(s.processes), func(q *process) bool { return q == p })
}

// nextTarget returns the process that a client tries after the given one.
func (s *simulation) nextTarget(after int) int {
	for {
		after = (after + 1) % len(s.computers)
		if !s.computers[after].Vacant {
			return after
		}
	}
}

// voters returns the voters of a view's epoch.
func (s *simulation) voters(view wire.View) members.Nodes {
	if s.operator == nil {
		return members.Below(len(s.processes))
	}
	return s.operator.Voters(members.EpochOf(view))
}

// nodes returns the numbers of the processes.
func (s *simulation) nodes() (all members.Nodes) {
	for _, p := range s.processes {
		all |= members.Only(wire.ReplicaID(p.ID))
	}
	return all
}

// primaryOf returns the primary of a view.
func (s *simulation) primaryOf(view wire.View) int {
	if s.operator == nil {
		return int(uint64(view) % uint64(len(s.processes)))
	}
	return int(s.voters(view).At(uint64(view - members.EpochOf(view).First())))
}

// fewestHolders returns how many disks must have an op that was first executed in a view. An epoch
// that is not retired may have committed it.
func (s *simulation) fewestHolders(view wire.View) int {
	voters := s.voters(view).Count()
	if s.operator != nil {
		for _, e := range s.operator.Members().Epochs {
			voters = min(voters, e.Voters.Count())
		}
	}
	return vsr.QuorumsOf(voters).Replication
}

// fewestVoters returns the size of the smallest set of voters that the run can have.
func (s *simulation) fewestVoters() int {
	if s.operator == nil {
		return len(s.processes)
	}
	return s.plan.votersMin
}

// isChangingMembers reports whether a change of members is unfinished.
func (s *simulation) isChangingMembers() bool { return s.operator != nil && !s.operator.Settled() }

// awaitsChange reports whether the next op of a replica may be a change of voters.
func (c *checker) awaitsChange(h *replica.Host) bool {
	return c.groups[h.Group()].mayChangeAt(h.Standing().CommitMin + 1)
}
