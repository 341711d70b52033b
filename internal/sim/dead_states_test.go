package sim_test

import (
	"flag"
	"fmt"
	"hash/maphash"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/members"
	"github.com/viewstamp/viewstamp/internal/sim"
	"github.com/viewstamp/viewstamp/internal/sim/progress"
	"github.com/viewstamp/viewstamp/internal/sim/virtual"
	"github.com/viewstamp/viewstamp/internal/util/units"
)

// The simulators end their faults before they demand progress, and a replica that returns can hide
// a stall. This test asks of states in the middle of a run whether each quorum could go on alone.
// dead_walk_test.go supplies the states, and package progress judges them. Unlike the search of
// that package, it has late packets, crashes within writes, and up to seven replicas.
//
// It runs cores without their hosts. Writes finish in order, all replicas get a member list at
// once, and the failure detector is an imitation.

const (
	// walksPerSearch take about five CPU-seconds.
	walksPerSearch = 300
	// longSearches is how many searches the long test makes, with new seeds.
	longSearches = 30
)

var deadSeeds = flag.String("dead-seeds", "", "the seeds of TestNoStateIsDead, such as 7 or 1..50")

func TestNoStateIsDead(t *testing.T) {
	t.Parallel()
	first, last := uint64(0), uint64(0)
	if *deadSeeds != "" {
		var err error
		first, last, err = units.ParseSeeds(*deadSeeds)
		require.NoError(t, err)
	} else if !testing.Short() {
		first = rand.Uint64N(1 << 32) //nolint:forbidigo // A failure names its seed.
		last = first + longSearches - 1
	}
	for seed := first; seed <= last; seed++ {
		t.Run(fmt.Sprint("-dead-seeds=", seed), func(t *testing.T) {
			t.Parallel()
			y := newSearch()
			if dead := y.run(seed, 0); dead != nil {
				t.Fatal(dead.shrunk())
			}
			t.Logf("%d quorums went on, and %d were excused", y.rescued, y.excused)
			assert.Greater(t, y.rescued, y.excused)
		})
	}
}

// The defect is that of iggy#4075.
func TestARepairThatEndsAtTheCommitPointHasADeadState(t *testing.T) {
	t.Parallel()
	dead := newSearch().run(0, vsr.DefectNarrowRepair)
	require.NotNil(t, dead)
	assert.False(t, dead.rescue.Served(), dead)
}

// search chooses the states that get a rescue. It prefers those of a rare shape.
type search struct {
	// shapes counts the states of each shape.
	shapes map[uint64]int
	// rescued counts the quorums that went on, and excused those that need not.
	rescued, excused int
}

func newSearch() *search { return &search{shapes: map[uint64]int{}} }

// deadState is a rescue that has failed within the last move of a course.
type deadState struct {
	course course
	rescue *progress.Rescue
}

// run returns the first dead state in the walks of a seed, or nil.
func (y *search) run(seed uint64, defects vsr.Defects) *deadState {
	for i := range uint64(walksPerSearch) {
		k := drawCourse(seed*walksPerSearch + i)
		k.defects = defects
		if dead := y.follow(k); dead != nil {
			return dead
		}
	}
	return nil
}

// standings has the summary of each replica, which is zero while that replica is down.
type standings [vsr.ReplicaCountMax]vsr.Standing

// follow looks at the quorums of a replica after each step that has changed its summary, and after
// one in 16 of the others.
func (y *search) follow(k course) *deadState {
	w, g := newWalk(k), sim.NewRandom(^k.seed)
	var now standings
	var failed *progress.Rescue
	w.visit = func(actor int) {
		before := now[actor]
		now[actor] = vsr.Standing{}
		if w.Up(actor) {
			now[actor] = w.Core(actor).Standing()
		}
		if now[actor] == before && before.Stop != vsr.StopTransferring && !g.Chance(1, 16) {
			return
		}
		all := w.list().Nodes()
		for quorum := all; quorum > 0 && failed == nil; quorum = (quorum - 1) & all {
			if !quorum.Has(wire.ReplicaID(actor)) || !y.selects(g, w, quorum, &now) {
				continue
			}
			if s := w.newRescue(quorum, drawManner(g, quorum, all)); !y.passes(s) {
				failed = s
			}
		}
	}
	for i, m := range k.moves {
		if w.play(m); failed != nil {
			k.moves = k.moves[:i+1]
			return &deadState{k, failed}
		}
	}
	return nil
}

// selects decides whether a set of replicas gets a rescue. For two of three replicas, the nth state
// of one shape has a chance of 3/n. A larger group has many more quorums, so each has less.
func (y *search) selects(g virtual.Random, w *walk, quorum members.Nodes, now *standings) bool {
	nodes := w.list().Nodes().Count()
	rarity := max(1, 1<<(quorum.Count()+nodes)/32*(nodes-2))
	if !g.Chance(1, rarity) || !progress.Suffices(quorum, w.list().Epochs) {
		return false
	}
	shape := w.shapeOf(quorum, now)
	y.shapes[shape]++
	return g.IntN(y.shapes[shape]) < max(5-quorum.Count(), 1)
}

func drawManner(g virtual.Random, quorum, all members.Nodes) progress.Manner {
	how := progress.Manner{Detector: g.Chance(1, 2), Eager: g.Chance(1, 2), Outage: g.Pick(0, 0, 500)}
	if g.Chance(1, 4) {
		how.Restarted = quorum & members.Nodes(g.IntN(1<<vsr.ReplicaCountMax))
	}
	if how.Detector && g.Chance(1, 3) {
		how.Deaf = all &^ quorum
	}
	return how
}

func (w *walk) newRescue(quorum members.Nodes, how progress.Manner) *progress.Rescue {
	return progress.NewRescue(w.Cluster, progress.Plan{
		Manner: how, Quorum: quorum, Epochs: w.list().Epochs, Victims: w.damaged,
	})
}

// passes reports whether a quorum goes on, or has an excuse.
func (y *search) passes(s *progress.Rescue) bool {
	passes, excuse := s.Run()
	if excuse != "" {
		y.excused++
	} else if passes {
		y.rescued++
	}
	return passes
}

// outline is a replica's state without its numbers, as seen within one quorum.
type outline struct {
	status vsr.Status
	stop   vsr.StopReason
	flags  [14]bool
}

var shapeSeed = maphash.MakeSeed()

// shapeOf is equal for two states of a quorum whose members have the same set of outlines.
func (w *walk) shapeOf(quorum members.Nodes, now *standings) (shape uint64) {
	var top vsr.Standing
	for r := range quorum.All {
		n := &now[r]
		top.View, top.LogView = max(top.View, n.View), max(top.LogView, n.LogView)
		top.Head, top.CommitMax = max(top.Head, n.Head), max(top.CommitMax, n.CommitMax)
		top.Checkpoint = max(top.Checkpoint, n.Checkpoint)
	}
	var outlines []uint64
	for r := range quorum.All {
		n, target := &now[r], w.list().Target()
		hash := maphash.Comparable(shapeSeed, outline{n.Status, n.Stop, [...]bool{
			n.View < top.View, n.LogView < top.LogView, n.Head < top.Head, n.CommitMax < top.CommitMax,
			n.CommitMin < top.Checkpoint, n.CommitMax < n.Head, n.Primary == r, quorum.Has(n.Primary),
			n.Untrusted, n.Wiped, n.Doubtful > 0, members.EpochOf(n.View) < target.Number,
			target.Voters.Has(r), n.Stop == vsr.StopTransferring && w.Writes(int(r)) > 0,
		}})
		if !slices.Contains(outlines, hash) {
			outlines, shape = append(outlines, hash), shape+hash
		}
	}
	return shape
}

// shrunk returns the failure without the moves that it does not need.
func (d *deadState) shrunk() *deadState {
	for _, size := range []int{16, 4, 1} {
		for i := len(d.course.moves) - 1 - size; i >= 0; i -= size {
			k := d.course
			k.moves = slices.Delete(slices.Clone(k.moves), i, i+size)
			if failed := d.failsAfter(k); failed != nil {
				d = &deadState{k, failed}
			}
		}
	}
	return d
}

// failsAfter tries the same rescue within the last move of another course.
func (d *deadState) failsAfter(k course) (failed *progress.Rescue) {
	w, last, quorum := newWalk(k), len(k.moves)-1, d.rescue.Quorum
	for _, m := range k.moves[:last] {
		w.play(m)
	}
	w.visit = func(int) {
		list := w.list()
		if failed != nil || quorum&^list.Nodes() != 0 || !progress.Suffices(quorum, list.Epochs) {
			return
		}
		if s := w.newRescue(quorum, d.rescue.Manner); !newSearch().passes(s) {
			failed = s
		}
	}
	w.play(k.moves[last])
	return failed
}

func (d *deadState) String() string {
	return fmt.Sprintf("after the walk %+v\na quorum does not go on with %+v\n%s", d.course,
		d.rescue.Plan, d.rescue)
}
