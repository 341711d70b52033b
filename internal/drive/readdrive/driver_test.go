package readdrive_test

import (
	"fmt"
	"math/bits"
	"slices"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
	model "github.com/viewstamp/viewstamp/internal/models/reads"
)

var cluster = wire.ClusterIDOf("reads")

// group is one core for each replica of the model. Storage completes at once. A message arrives
// only when the driver delivers it.
type group struct {
	cores []*vsr.Replica
	// executing is the op that each core has handed to its state machine.
	executing []wire.PrepareID
	sent      []wire.Message
	requests  uint64
	// answered has the op that each read was answered from, refused the reads that were given up.
	answered map[uint64]wire.Op
	refused  map[uint64]bool
}

func newGroup(n int) (*group, error) {
	const never = 1 << 20
	g := &group{
		executing: make([]wire.PrepareID, n), answered: map[uint64]wire.Op{},
		refused: map[uint64]bool{},
	}
	for r := range n {
		core, err := vsr.New(vsr.Config{
			Cluster: cluster, Replica: wire.ReplicaID(r), ReplicaCount: n,
			DeferSeals: true, Incarnation: wire.Incarnation{Lo: 1}, Timers: vsr.Timers{
				PrepareTicks: never, CommitTicks: never, HeartbeatTicks: never, ViewChangeTicks: never,
				ViewChangeStatusTicks: never, ProbeTicks: never, RepairTicks: never,
			},
		}, vsr.Recovered{Formatted: true})
		if err != nil {
			return nil, err
		}
		g.cores = append(g.cores, core)
	}
	return g, nil
}

// step gives a core an input, and then the completions of its writes.
func (g *group) step(r int, in vsr.Input) {
	for inputs := []vsr.Input{in}; len(inputs) > 0; inputs = inputs[1:] {
		out := g.cores[r].Step(inputs[0])
		for _, e := range out.Messages {
			if !slices.Contains(g.sent, e.Message) {
				g.sent = append(g.sent, e.Message)
			}
		}
		for _, p := range out.StorePrepares {
			inputs = append(inputs, vsr.PrepareStored{ID: p.Prepare.Header.ID()})
		}
		if out.StoreState != nil {
			inputs = append(inputs, vsr.StateStored{LogView: out.StoreState.LogView})
		}
		if out.StoreSuperblock != nil {
			inputs = append(inputs, vsr.SuperblockStored{Superblock: *out.StoreSuperblock})
		}
		for _, id := range out.Executes {
			g.executing[r] = id
		}
		for _, read := range out.ReadsReady {
			g.answered[read.ID] = read.Op
		}
		for _, read := range out.ReadsRefused {
			g.refused[read.ID] = true
		}
	}
}

func (g *group) receive(r int, m wire.Message) { g.step(r, vsr.Receive{Message: m}) }

// sentOf returns the messages of one type that were sent so far and match.
func sentOf[M wire.Message](g *group, matches func(M) bool) (all []M) {
	for _, sent := range g.sent {
		if m, ok := sent.(M); ok && matches(m) {
			all = append(all, m)
		}
	}
	return all
}

// deliver lets a replica receive the messages of one type that match.
func deliver[M wire.Message](g *group, r int, matches func(M) bool) {
	for _, m := range sentOf(g, matches) {
		g.receive(r, m)
	}
}

func (g *group) other(r, i int) wire.ReplicaID { return wire.ReplicaID((r + i) % len(g.cores)) }

// take lets the cores do what the model did in one step.
func (g *group) take(a model.Action, before, after *model.State) {
	r := int(a.Replica)
	view := wire.View(after.View[r])
	switch a.Kind {
	case model.ClientRequest:
		g.requests++
		g.receive(r, &wire.Request{
			Cluster: cluster, Client: wire.ClientID{Lo: g.requests}, Number: 1,
			Operation: wire.OperationRegister,
		})
	case model.ReceivePrepare:
		deliver(g, r, func(m *wire.Prepare) bool {
			return m.Header.View == view && m.Header.Op == wire.Op(after.Log[r].Len)
		})
	case model.PrimaryCommit:
		deliver(g, r, func(m *wire.PrepareOK) bool {
			return m.View == view && m.Op == wire.Op(after.CommitMax[r])
		})
	case model.SendDoViewChange:
		for i := 1; i < len(g.cores); i++ {
			g.receive(r, &wire.StartViewChange{Cluster: cluster, View: view, Replica: g.other(r, i)})
		}
		g.step(r, vsr.Tick{})
	case model.BecomePrimary:
		voters := votersOf(len(g.cores), r, before, after)
		deliver(g, r, func(m *wire.DoViewChange) bool {
			return m.View == view && voters&(1<<m.Replica) != 0
		})
		g.step(r, vsr.Tick{})
		g.repair(r, after)
		g.step(r, vsr.Tick{})
	case model.ReceiveStartView:
		deliver(g, r, func(m *wire.StartView) bool { return m.View == view })
		g.repair(r, after)
	case model.ReceiveRead:
		g.step(r, vsr.ReadRequest{ID: uint64(after.ReadCount), Level: vsr.ReadLinearizable})
	case model.ReadLocally:
		g.step(r, vsr.ReadRequest{ID: uint64(after.ReadCount), Level: vsr.ReadLocal})
	case model.ConfirmView:
		g.askToConfirm(r, &before.Reads[a.Number-1])
	case model.ReceiveCommit, model.WalkExecute, model.AnswerRead: // See catchUp and compare.
	case model.AskIndex, model.AnswerIndex, model.ReadRange, model.Tick:
	}
	g.catchUp(after)
	g.tempt(after)
}

// votersOf returns a quorum of votes, as a bit set, from which the model has started the view.
func votersOf(n, p int, before, after *model.State) uint {
	for set := range uint(1 << n) {
		var best model.Vote
		commit, all := uint8(0), set&(1<<p) != 0 && bits.OnesCount(set) == vsr.QuorumsOf(n).ViewChange
		for r, v := range before.Votes[after.View[p]][:n] {
			if set&(1<<r) == 0 {
				continue
			}
			all, commit = all && v.Sent, max(commit, v.Commit)
			if v.LogView > best.LogView || v.LogView == best.LogView && v.Log.Len > best.Log.Len {
				best = v
			}
		}
		if all && best.Log == after.Log[p] && commit == after.CommitMax[p] {
			return set
		}
	}
	return 0
}

// repair gives a replica the bodies of its log. In the model every op has its body.
func (g *group) repair(r int, s *model.State) {
	for _, p := range sentOf(g, func(m *wire.Prepare) bool {
		op := m.Header.Op
		return op <= wire.Op(s.Log[r].Len) && m.Header.View == wire.View(s.Log[r].Views[op-1])
	}) {
		g.receive(r, &wire.RepairPrepare{
			Cluster: cluster, View: wire.View(s.View[r]), Replica: g.other(r, 1), Prepare: *p,
		})
	}
}

// askToConfirm delivers the newest query of a read's primary to a replica.
func (g *group) askToConfirm(r int, read *model.Read) {
	queries := sentOf(g, func(m *wire.ConfirmView) bool { return m.View == wire.View(read.View) })
	if len(queries) > 0 {
		g.receive(r, queries[len(queries)-1])
	}
}

// catchUp lets each core learn the model's commit number and execute as far as the model has.
func (g *group) catchUp(s *model.State) {
	for r, core := range g.cores {
		if now := core.Standing(); now.CommitMax < wire.Op(s.CommitMax[r]) {
			from := now.Primary
			if now.Leads { // The model's votes carry the commit number, the core's what is executed.
				from = g.other(r, 1)
			}
			if !now.Leads || s.CommitMax[r] <= s.Inherited[s.View[r]] {
				g.receive(r, &wire.Commit{
					Cluster: cluster, View: now.View, Replica: from, Commit: wire.Op(s.CommitMax[r]),
				})
			}
		}
		for id := g.executing[r]; id.Op > 0 && id.Op <= wire.Op(s.CommitMin[r]); id = g.executing[r] {
			g.executing[r] = wire.PrepareID{}
			g.step(r, vsr.Executed{ID: id})
		}
	}
}

// tempt asks the replicas that the model forbids to confirm, and delivers every confirmation that
// was ever sent.
func (g *group) tempt(s *model.State) {
	for i := range s.Reads[:s.ReadCount] {
		read := &s.Reads[i]
		for r := range g.cores {
			if read.Label == model.Waiting && s.View[r] != read.View {
				g.askToConfirm(r, read)
			}
		}
	}
	for r, core := range g.cores {
		if core.Standing().Leads {
			deliver(g, r, func(*wire.ConfirmViewOK) bool { return true })
		}
	}
}

// compare returns the first difference from a state of the model in which no read can be answered.
func (g *group) compare(s *model.State) error {
	for r, core := range g.cores {
		now, normal := core.Standing(), s.Status[r] == model.Normal
		if now.View != wire.View(s.View[r]) || (now.Status == vsr.StatusNormal) != normal ||
			now.Head != wire.Op(s.Log[r].Len) || normal && now.CommitMin != wire.Op(s.CommitMin[r]) {
			return fmt.Errorf("replica %d is at %+v; the model has %s, view %d, head %d, executed %d",
				r, now, s.Status[r], s.View[r], s.Log[r].Len, s.CommitMin[r])
		}
	}
	for i, read := range s.Reads[:s.ReadCount] {
		op, answered := g.answered[uint64(i+1)]
		local := read.Label == model.Serializable // Ops executed in a view change count later.
		if answered != (local || read.Label == model.Linearizable) ||
			g.refused[uint64(i+1)] != (read.Label == model.GivenUp) ||
			op > wire.Op(read.Shown.Len) || !local && op < wire.Op(read.Shown.Len) {
			return fmt.Errorf("read %d: answered=%t from op %d, refused=%t; the model has %+v", i+1,
				answered, op, g.refused[uint64(i+1)], read)
		}
	}
	return nil
}
