package hostdrive

import (
	"fmt"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/models/host"
	"github.com/viewstamp/viewstamp/internal/runtime/coreconfig"
)

// These tests put a production core into each reachable state of the model, and compare the steps
// that it then takes: which state record it writes, which ops it acknowledges and fills, which
// writes it gives up, and whether a primary leaves its view. The test stands for the WAL. Two rules
// belong to internal/runtime/replica and count bytes instead of bodies, so they are not compared:
// who may take the last free space, and the first state record after damage.

var (
	testCluster = wire.ClusterIDOf("host")
	incarnation = wire.Incarnation{Lo: 1}
)

// core is a replica whose state records are stored at once, and whose other writes wait.
type core struct {
	*vsr.Replica
	// record is the last state record.
	record *vsr.StateRecord
}

func newCore(replica wire.ReplicaID, found vsr.Recovered) *core {
	r, err := vsr.New(coreconfig.Server(vsr.Config{
		Cluster: testCluster, Replica: replica, ReplicaCount: 3, Incarnation: incarnation,
		Timers: vsr.DefaultTimers(),
	}), found)
	if err != nil {
		panic(err)
	}
	return &core{Replica: r}
}

// give returns the prepares that an input makes the core write, and the ops that it acknowledges.
func (c *core) give(first vsr.Input) (writes []wire.PrepareID, acknowledged []wire.Op) {
	for inputs := []vsr.Input{first}; len(inputs) > 0; inputs = inputs[1:] {
		out := c.Step(inputs[0])
		for _, p := range out.StorePrepares {
			writes = append(writes, p.Prepare.Header.ID())
		}
		for _, e := range out.Messages {
			if ok, is := e.Message.(*wire.PrepareOK); is {
				acknowledged = append(acknowledged, ok.Op)
			}
		}
		if out.StoreState != nil {
			c.record = new(*out.StoreState)
			inputs = append(inputs, vsr.StateStored{LogView: out.StoreState.LogView})
		}
		if out.StoreSuperblock != nil {
			inputs = append(inputs, vsr.SuperblockStored{Superblock: *out.StoreSuperblock})
		}
	}
	return writes, acknowledged
}

// logOf returns the prepares of view 1 by their ops, up to the one after the head.
func logOf(s *host.State) []*wire.Prepare {
	log := []*wire.Prepare{{}}
	for op := 1; op <= s.Head+1; op++ {
		p := &wire.Prepare{Header: wire.PrepareHeader{
			Cluster: testCluster, View: 1, Replica: 1, Op: wire.Op(op), Parent: log[op-1].Header.Checksum,
			Commit: wire.Op(min(op-1, s.Commit)), Timestamp: uint64(op),
			Client: wire.ClientID{Lo: uint64(op)}, Operation: wire.OperationRegister,
		}}
		p.Seal()
		log = append(log, p)
	}
	return log
}

// backupIn returns a backup that has adopted the log of a state, and has its stored bodies.
func backupIn(s *host.State, log []*wire.Prepare) *core {
	base := log[s.Base].Header
	found := vsr.Recovered{View: 1, LogView: 1, Base: base.ID(), Timestamp: base.Timestamp}
	answer := &wire.StartView{
		Cluster: testCluster, View: 4, Replica: 1, Commit: wire.Op(s.Commit), Base: base.ID(),
		Incarnation: incarnation,
	}
	for op := s.Base + 1; op <= s.Head; op++ {
		answer.Headers = append(answer.Headers, log[op].Header)
		if s.Has(op) {
			found.Stored = append(found.Stored, log[op].Header.ID())
		}
	}
	found.Headers = slices.Clone(answer.Headers)
	c := newCore(2, found)
	c.give(vsr.Receive{Message: answer})
	return c
}

// decision is whether the code and the model allow one step.
type decision struct {
	step        string
	code, model bool
}

func backupDecisions(c host.Config, s host.State) (all []decision) {
	log := logOf(&s)
	backup, adopted := backupIn(&s, log), s
	adopted.Fill = 0
	c.EnterView(&adopted, s.Role, s.Head, s.Commit)
	sameBase := backup.record.Within(c.Fit).Base.Op == wire.Op(adopted.RecordBase)
	all = append(all, decision{"the state record of Adopt", sameBase, true})

	for op := s.Base + 1; op <= s.Head; op++ {
		repair := vsr.Receive{Message: &wire.RepairPrepare{
			Cluster: testCluster, View: 4, Replica: 1, Prepare: *log[op],
		}}
		idle := host.State{Role: s.Role, Head: s.Head, Base: s.Base, Stored: s.Stored}
		writes, acknowledged := backup.give(repair)
		all = append(all, decision{"BeginFill", len(writes) == 1, idle.CanFill(op)})
		acknowledges := slices.Contains(acknowledged, wire.Op(op))
		all = append(
			all,
			decision{"Acknowledge", acknowledges, c.Acknowledge(&idle, host.Action{Op: op})},
		)
		if len(writes) == 1 {
			backup.give(vsr.FillRefused{ID: writes[0]})
			again, _ := backup.give(repair)
			backup.give(vsr.FillRefused{ID: writes[0]})
			idle.Fill = op
			all = append(all, decision{"RefuseFill", len(again) == 1, c.CanRefuse(&idle)})
		}
	}

	if s.Fill > s.Head && !c.HasSpace(&s, s.Fill) {
		next := *log[s.Fill]
		next.Header.View = 4
		next.Seal()
		backup.give(vsr.Receive{Message: &next})
		all = append(all, decision{"RefuseFill of an append", backup.Droppable() == 1, c.CanRefuse(&s)})
		backup.give(vsr.LeaveView{})
		all = append(all, decision{"Drained", backup.Droppable() == 1, c.Drained(&s)})
	}
	return all
}

func primaryDecisions(c host.Config, s host.State) []decision {
	leader := newCore(0, vsr.Recovered{Formatted: true})
	for op := 1; op <= s.Head; op++ {
		writes, _ := leader.give(vsr.Receive{Message: &wire.Request{
			Cluster: testCluster, Client: wire.ClientID{Lo: uint64(op)}, Operation: wire.OperationRegister,
		}})
		leader.give(vsr.PrepareStored{ID: writes[0]})
		if op <= s.Commit {
			leader.give(vsr.Receive{Message: &wire.PrepareOK{
				Cluster: testCluster, Replica: 1, Op: writes[0].Op, PrepareChecksum: writes[0].Checksum,
			}})
		} else if !s.Has(op) {
			leader.give(vsr.PrepareLost{ID: writes[0]})
		}
	}
	for range 50 * vsr.DefaultTimers().RepairTicks {
		leader.give(vsr.Tick{})
	}
	s.Fill = 0
	return []decision{{"LeaveView", leader.Standing().View > 0, c.CanLeave(&s)}}
}

// reachable returns the states of the model, without the variables that no decision reads.
func reachable(c host.Config) (distinct []host.State) {
	m, seen, kept := host.Model(c), map[host.State]bool{}, map[host.State]bool{}
	for queue := m.Init(); len(queue) > 0; queue = queue[1:] {
		s := queue[0]
		reduced := host.State{
			Role: s.Role, Head: s.Head, Commit: s.Commit, Base: s.Base, Fill: s.Fill, Stored: s.Stored,
		}
		if !kept[reduced] && s.Role != host.Absent {
			kept[reduced], distinct = true, append(distinct, reduced)
		}
		m.Next(s, func(_ host.Action, t host.State) {
			if !seen[t] {
				seen[t], queue = true, append(queue, t)
			}
		})
	}
	return distinct
}

// firstDifference also counts the decisions, by step and outcome.
func firstDifference(c host.Config, states []host.State, counts map[decision]int) string {
	for _, s := range states {
		decide := backupDecisions
		if s.Role == host.Primary {
			decide = primaryDecisions
		}
		for _, d := range decide(c, s) {
			counts[d]++
			if d.code != d.model {
				return fmt.Sprintf("%+v in %+v", d, s)
			}
		}
	}
	return ""
}

func TestTheCoreDecidesAsTheModelAndAsNoMutant(t *testing.T) {
	t.Parallel()
	c := host.Config{MaxOp: 4, MaxView: 2, Room: 2, Fit: 1, Pipeline: 2, Appends: true}
	states, counts := reachable(c), map[decision]int{}
	assert.Empty(t, firstDifference(c, states, counts))
	t.Log(len(states), "states:", counts)
	for _, bug := range host.Bugs() {
		c.Bugs = []host.Bug{bug}
		if bug != host.FillCrowdsOut && bug != host.NoStateAfterDamage {
			assert.NotEmpty(t, firstDifference(c, states, map[decision]int{}), bug)
		}
	}
}
