package broker

import (
	"cmp"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/broker/metadata"
	"github.com/viewstamp/viewstamp/internal/models/planes"
	"github.com/viewstamp/viewstamp/internal/util/longtest"
	"github.com/viewstamp/viewstamp/model/explore"
)

// These tests let Planes.tla follow three brokers through purges, a deletion, view changes and
// restarts, while one node at a time hears nothing of the metadata. After each tick the model takes
// the steps that the brokers have taken. The brokers may then do only what the model allows:
// acknowledge a metadata op, route a request, and admit a request with a given stamp.

// boundOfPlanes is the most ops, view changes and restarts that the model holds.
const boundOfPlanes = 4

// planesRun is one run of the brokers beside the model. Node 1 leads the metadata, and never fails.
type planesRun struct {
	*world
	admin *client
	model explore.Model[planes.State, planes.Action]
	// state has no request. routed has the same state with a routed request, for each of its stamps.
	state  planes.State
	routed map[int]planes.State
	// revisions are the metadata's ops for the model's ops 0, 1 and so on.
	revisions []wire.Op
	// deletes is set once the next revision is the deletion.
	deletes bool
	// view is that of the partition's newest primary, and executed counts each node's revisions.
	view     wire.View
	executed [3]int
	// isConfirmed has the nodes whose floor the model has confirmed in their present view.
	isConfirmed [3]bool
	taken       map[planes.ActionKind]int
	// isOver is set at a bound of the model. difference is the first step that it does not allow.
	isOver     bool
	difference string
}

func newPlanesRun(t *testing.T, taken map[planes.ActionKind]int) *planesRun {
	t.Helper()
	r := &planesRun{routed: map[int]planes.State{}, taken: taken, isConfirmed: [3]bool{true}}
	r.world, r.admin = withTopic(t)
	r.lead(metadata.MetadataGroup, 1)
	r.revisions = []wire.Op{r.admin.broker.meta.revisions.latest.get()}
	r.model = planes.Model(planes.Config{
		N: 3, MaxOp: boundOfPlanes, MaxView: boundOfPlanes, MaxRestart: boundOfPlanes, Deletes: true,
	})
	r.state, r.afterTick = r.model.Init()[0], r.follow
	return r
}

func (r *planesRun) after(s planes.State, kind planes.ActionKind, node int) (planes.State, bool) {
	enabled := false
	r.model.Next(s, func(a planes.Action, t planes.State) {
		if a == (planes.Action{Kind: kind, Node: uint8(node)}) {
			s, enabled = t, true
		}
	})
	return s, enabled
}

// try takes a step if it is enabled.
func (r *planesRun) try(kind planes.ActionKind, node int) (enabled bool) {
	r.state, enabled = r.after(r.state, kind, node)
	if enabled {
		r.taken[kind]++
		for stamp, s := range r.routed {
			r.routed[stamp], _ = r.after(s, kind, node)
		}
	}
	return enabled
}

func (r *planesRun) require(allowed bool, kind planes.ActionKind, node int) {
	if !allowed && !r.isOver {
		r.difference = cmp.Or(r.difference,
			fmt.Sprintf("%s is not enabled for node %d in %v", kind, node, r.model.Format(r.state)))
	}
}

func (r *planesRun) take(kind planes.ActionKind, node int) {
	r.require(r.try(kind, node), kind, node)
}

// number returns a variable of the model.
func (r *planesRun) number(name string) (n int) {
	for _, line := range r.model.Format(r.state) {
		if value, is := strings.CutPrefix(line, name+" = "); is {
			n, _ = strconv.Atoi(value)
		}
	}
	return n
}

func (r *planesRun) head() wire.Op { return r.revisions[len(r.revisions)-1] }

// revisionsUpTo translates an op of the metadata into one of the model.
func (r *planesRun) revisionsUpTo(op wire.Op) int {
	n, _ := slices.BinarySearch(r.revisions[1:], op+1)
	return n
}

// follow lets the model take the steps that the brokers have taken.
func (r *planesRun) follow() {
	if latest := r.admin.broker.meta.revisions.latest.get(); latest > r.head() {
		r.revisions = append(r.revisions, latest)
		if r.deletes {
			r.take(planes.CommitDeletion, 0)
		} else {
			r.take(planes.CommitPurge, 0)
		}
	}
	for n, p := range r.processes {
		r.followPartition(n, p.Group(firstPartition))
	}
	for n, p := range r.processes {
		for ; r.executed[n] < r.revisionsUpTo(wire.Op(p.meta.op.Load())); r.executed[n]++ {
			r.take(planes.ExecuteMetadata, n)
		}
		if p.meta.group.Host().Checkpoint().Op >= r.head() {
			r.try(planes.CheckpointMetadata, n)
		}
		if p.meta.revisions.announced.get() >= r.head() {
			r.try(planes.FenceNode, n)
		}
		if s, enabled := r.after(r.state, planes.RouteRequest, n); enabled {
			r.routed[r.executed[n]] = s
		}
	}
}

func (r *planesRun) followPartition(n int, g *Group) {
	if g == nil || !g.Host().Standing().Leads || g.Host().Standing().View < r.view {
		return
	}
	if view := g.Host().Standing().View; view > r.view {
		r.view, r.isConfirmed[n] = view, false
		// The model has no view change that elects the same primary again, or beyond its bound.
		r.isOver = r.isOver || !r.try(planes.ChangeView, n)
	}
	if !r.isConfirmed[n] && g.gate.answeredChallenge == g.broker.nonce<<32|uint64(r.view) {
		r.isConfirmed[n] = true
		r.take(planes.ConfirmFloor, n)
	}
	purges := int(g.gate.purgesDone.get())
	for _, p := range r.processes {
		if other := p.Group(firstPartition); other != nil {
			purges = max(purges, int(other.gate.purgesDone.get()))
		}
	}
	for r.number("purged") < purges && r.try(planes.CommitOwnOp, 0) {
		continue
	}
}

// revise lets the administrator purge or delete the topic, and checks the acknowledgement.
func (r *planesRun) revise(operation wire.Operation) {
	if r.admin.do(operation, topic) != protocol.StatusOK {
		r.isOver = true // The model acknowledges its ops in order.
		return
	}
	r.follow()
	if r.try(planes.AcknowledgeOp, 0) {
		return
	}
	g := r.processes[r.number("primary")].Group(firstPartition)
	if g != nil && g.floor() >= r.head() && g.gate.executedView == r.view {
		r.try(planes.CommitOwnOp, 0)
		r.try(planes.FencePrimary, 0)
	}
	r.take(planes.AcknowledgeOp, 0)
}

// checkRoute checks a send that a node forwards to the partition's primary.
func (r *planesRun) checkRoute(from wire.ReplicaID, m wire.Message) {
	request, is := m.(*wire.Request)
	if is && request.Group == firstPartition && request.Operation == protocol.OperationSend {
		r.follow()
		_, enabled := r.after(r.state, planes.RouteRequest, int(from))
		stamp := r.revisionsUpTo(wire.Op(request.Timestamp &^ stampFlag))
		r.require(enabled && stamp == r.executed[from], planes.RouteRequest, int(from))
		r.taken[planes.RouteRequest]++
	}
}

// checkAdmissions offers each node a request with each stamp that a node has routed with.
func (r *planesRun) checkAdmissions() {
	for _, stamp := range slices.Sorted(maps.Keys(r.routed)) {
		for n, p := range r.processes {
			g := p.Group(firstPartition)
			if g != nil && g.admit(&wire.Request{
				Operation: protocol.OperationSend, Timestamp: uint64(r.revisions[stamp]) | stampFlag,
			}) {
				_, enabled := r.after(r.routed[stamp], planes.TakeRequest, n)
				r.require(enabled, planes.TakeRequest, n)
				r.taken[planes.TakeRequest]++
			}
		}
	}
}

// cutOff lets a node hear nothing of the metadata. Node 1 stands for none.
func (r *planesRun) cutOff(stale wire.ReplicaID) {
	r.loses = func(from, to wire.ReplicaID, m wire.Message) bool {
		r.checkRoute(from, m)
		return stale != 1 && m.GroupID() == metadata.MetadataGroup && (from == stale || to == stale)
	}
}

// act lets one thing happen.
func (r *planesRun) act(random *rand.Rand) {
	switch node := random.IntN(3); random.IntN(8) {
	case 0, 1:
		r.cutOff(wire.ReplicaID(node))
	case 2, 3:
		r.deletes = len(r.revisions) == boundOfPlanes
		if r.deletes {
			r.revise(protocol.OperationDeleteTopic)
		} else {
			r.revise(protocol.OperationPurgeTopic)
		}
	case 4:
		r.lead(firstPartition, node)
	case 5:
		if node != 1 {
			r.isOver = r.isOver || !r.try(planes.RestartNode, node)
			r.executed[node], r.isConfirmed[node] = 0, false
			r.cutOff(1)
			r.processes[node].boot()
			r.pass(800)
		}
	default:
		r.admin.send("message")
	}
	r.pass(random.IntN(20))
}

// run returns the first difference between the brokers and the model, or "".
func (r *planesRun) run(seed uint64, afterAct func()) string {
	random := rand.New(rand.NewPCG(seed, 0)) //nolint:forbidigo // The seed determines the run.
	for r.cutOff(1); r.difference == "" && !r.isOver && !r.deletes; r.checkAdmissions() {
		r.act(random)
		afterAct()
	}
	return r.difference
}

func TestTheBrokersTakeOnlyStepsOfPlanes(t *testing.T) {
	t.Parallel()
	seeds, taken := longtest.Size[uint64](100, 4), map[planes.ActionKind]int{}
	for seed := range seeds {
		assert.Empty(t, newPlanesRun(t, taken).run(seed, func() {}), "seed %d", seed)
	}
	t.Log(taken)
	for kind := planes.CommitPurge; kind <= planes.TakeRequest && !testing.Short(); kind++ {
		assert.Positive(t, taken[kind], "no run takes %s", kind)
	}
	assert.Positive(t, taken[planes.TakeRequest])
}

// The negative control: the nodes forget the floors that fences and requests have raised.
func TestABrokerThatForgetsItsFloorLeavesPlanes(t *testing.T) {
	t.Parallel()
	difference := ""
	for seed := uint64(0); seed < 30 && difference == ""; seed++ {
		r := newPlanesRun(t, map[planes.ActionKind]int{})
		difference = r.run(seed, func() {
			for _, p := range r.processes {
				if g := p.Group(firstPartition); g != nil {
					p.meta.revisions.announced = maxRegister[wire.Op]{}
					g.gate.highestSeen = maxRegister[wire.Op]{}
				}
			}
		})
	}
	assert.Contains(t, difference, "TakeRequest is not enabled")
}
