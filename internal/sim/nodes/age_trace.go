package nodes

import (
	"fmt"
	"slices"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/runtime/coreconfig"
	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// In Core.tla every group begins empty, and a log has all of its ops. The trace of an old group
// therefore lets op 1 stand for its whole past. It begins with real cores that commit one op and
// take a checkpoint of it. If the run then starts from op 4,294,967,290, the trace calls that op 1,
// and the next one op 2. Views and checksums stay as they are.

// recordPast records that beginning for each group of an old cluster, and starts the agreed log
// with it.
func (s *simulation) recordPast() error {
	if !s.plan.isOld() {
		return nil
	}
	for group := range s.plan.initialGroups() {
		past := pastGroup{s: s, group: group}
		if err := past.boot(); err != nil {
			return err
		}
		past.run(0, vsr.Receive{Message: &wire.Request{
			Cluster: ClusterID, Group: group, Operation: unknownChore.operation,
		}})
		past.run(0, vsr.Announce{})
		id := wire.PrepareID{Op: 1, Checksum: past.cores[0].State().HeadChecksum}
		for replica := range past.cores {
			past.run(replica, vsr.Checkpointed{ID: id})
		}
		w := s.check.groups[group]
		w.skipped, w.log = s.plan.age.op-1, []executedOp{{checksum: id.Checksum}}
		s.result.Hosts[hostOld]++
	}
	return nil
}

// pastGroup is the cores of one group before the run. Their disks and network never fail.
type pastGroup struct {
	// s is the run.
	s *simulation
	// group is their group.
	group wire.GroupID
	// cores is indexed by replica.
	cores []*vsr.Replica
}

// boot creates an empty core for each founder.
func (g *pastGroup) boot() error {
	shape := &g.s.plan.shape
	for replica := range shape.replicas {
		core, err := vsr.New(coreconfig.Server(vsr.Config{
			Cluster: ClusterID, Group: g.group, Replica: wire.ReplicaID(replica),
			ReplicaCount: shape.replicas, Policy: shape.policies[g.group], Timers: g.s.plan.timers,
			Incarnation: wire.Incarnation{Hi: uint64(replica) + 1}, RecordEvents: true,
			RecordChoices: true,
		}), vsr.Recovered{Formatted: true})
		if err != nil {
			return fmt.Errorf("boot the past of group %d: %w", g.group, err)
		}
		for _, e := range core.BootEvents() {
			g.s.record(g.group, replica, e)
		}
		g.cores = append(g.cores, core)
	}
	return nil
}

// run gives a core an input, and carries out everything that follows from it.
func (g *pastGroup) run(replica int, in vsr.Input) {
	out := g.cores[replica].Step(in)
	for _, e := range out.Events {
		g.s.record(g.group, replica, e)
	}
	var results []vsr.Input
	for _, store := range out.StorePrepares {
		results = append(results, vsr.PrepareStored{ID: store.Prepare.Header.ID()})
	}
	for _, id := range out.Executes {
		results = append(results, vsr.Executed{ID: id})
	}
	if out.StoreState != nil {
		results = append(results, vsr.StateStored{LogView: out.StoreState.LogView})
	}
	for _, sent := range slices.Clone(out.Messages) { // The next step reuses the output.
		g.run(int(sent.To), vsr.Receive{Message: sent.Message})
	}
	for _, result := range results {
		g.run(replica, result)
	}
}

// withoutPast returns an event as the trace has it, in which so many ops are left out.
func withoutPast(e vsr.Event, skipped wire.Op) vsr.Event {
	if skipped == 0 {
		return e
	}
	traced := func(op wire.Op) wire.Op {
		if op <= skipped {
			return min(op, 1)
		}
		return op - skipped
	}
	after, choices := &e.After, *e.Choices
	for _, op := range [...]*wire.Op{
		&e.Op, &e.Commit, &after.OpHead, &after.Contiguous, &after.CommitMin, &after.CommitMax,
		&after.PipelineFirst, &after.PipelineLast,
		&choices.Base, &choices.Checkpoint, &choices.LogBase, &choices.Commit,
	} {
		*op = traced(*op)
	}
	after.Hollow, choices.Open = lists.Map(after.Hollow, traced), lists.Map(choices.Open, traced)
	if after.CommitMin == 0 && len(after.Hollow) > 0 { // The core lists one op of so long a hole.
		for op := wire.Op(2); op <= choices.Base; op++ {
			after.Hollow = slices.Insert(after.Hollow, int(op)-1, op)
		}
	}
	e.Choices = &choices
	return e
}
