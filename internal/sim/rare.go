package sim

import (
	"fmt"
	"slices"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/traces"
)

// rarely is what happens to a run with Options.Rare, and is too much or too seldom for all: one
// replica's disk tears or rots under a crash, checkpoints and executions take long, somebody asks
// for more than a peer serves. It is drawn from a source of its own: without it a run is the same.
type rarely struct {
	random random
	// loss says what one disk loses, replica whose it is, tick when at the earliest.
	loss          diskLoss
	replica, tick int
	// execute and checkpoint are how many of 1,000 take long, greedy how many ticks of 10,000
	// somebody asks for too much in.
	execute, checkpoint, greedy int
	// late is in how many ticks of 1,000 an old question for the head of a log arrives.
	late int
	// heldUntil is when each replica's own checkpoint may be written.
	heldUntil []int
}

// diskLoss is what a disk loses under a crash.
type diskLoss uint8

const (
	lossNone diskLoss = iota
	lossTail          // the newest prepares, and it is not known which (R14: torn)
	lossBody          // the body of one, of which the log tells (R14: rot)
)

// rareNames are what it is counted by.
var rareNames = []string{
	"lost_tail", "lost_body", "slow_execute", "slow_checkpoint", "greedy", "echo", "late_question",
	"misreported_checkpoint",
}

// drawRare chooses what is rare in this run.
func (s *simulation) drawRare() {
	r := &s.rare
	r.heldUntil = make([]int, s.options.Replicas)
	if !s.options.Rare {
		return
	}
	r.random = newRandom(s.options.Seed ^ 0x72617265)
	r.replica, r.tick = r.random.IntN(s.options.Replicas), r.random.Between(200, s.options.Ticks)
	if s.options.Replicas >= 3 { // fewer cannot go on without one
		r.loss = diskLoss(r.random.IntN(3))
	}
	r.execute = r.random.Pick(0, 20, 100)
	r.checkpoint = r.random.Pick(0, 200, 500)
	r.greedy = r.random.Pick(0, 50)
	r.late = r.random.Pick(0, 0, 100)
	s.plan.limits.RepairOps = r.random.Pick(2, 4, vsr.RepairWindow)
	s.plan.words = append(s.plan.words, fmt.Sprintf("loss=%d slow_execute=%d slow_checkpoint=%d "+
		"greedy=%d late_question=%d window=%d", r.loss, r.execute, r.checkpoint, r.greedy, r.late,
		s.plan.limits.RepairOps))
}

// happensRarely injects what is rare and bound to no write.
func (s *simulation) happensRarely() {
	r := &s.rare
	if s.rarely("greedy", r.greedy, 10_000) {
		s.asksTooMuch()
	}
	if s.rarely("late_question", r.late, 1000) {
		s.asksForHead()
	}
	if r.loss != lossNone && s.schedule.Now >= r.tick {
		s.loseUnderACrash()
	}
}

// rarely is inject with the source of what is rare.
func (s *simulation) rarely(kind string, rate, outOf int) bool {
	if s.healed || !s.options.Rare || !s.rare.random.Chance(rate, outOf) {
		return false
	}
	s.result.Injected[kind]++
	return true
}

// asksTooMuch sends a question for more prepares than any peer serves at once (R9).
func (s *simulation) asksTooMuch() {
	const ops = 4 * vsr.RepairWindow
	to := s.rare.random.IntN(s.options.Replicas)
	m := &wire.RequestPrepares{
		Cluster: ClusterID, Replica: s.peerOf(to), FromOp: s.check.disk(to).placed().base.Op + 1,
	}
	m.ToOp = m.FromOp + ops - 1
	m.Wanted = slices.Repeat([]wire.Checksum{wire.AnyPrepare}, ops)
	s.sendAsPeer(to, 1, m)
}

// asksForHead lets a replica be asked for its log by a peer that has long caught up: the answer of
// a primary meets a log that grows (R7, R11).
func (s *simulation) asksForHead() {
	if to := s.rare.random.IntN(s.options.Replicas); s.cluster.Up(to) {
		s.sendAsPeer(to, 1, &wire.RequestStartView{
			Cluster: ClusterID, Replica: s.peerOf(to), View: s.cluster.Core(to).View(), Head: 1,
		})
	}
}

// echo lets a checkpoint that is held up end while its replica repairs a merged log, and sends that
// replica the first op that it covers: answers to old questions that come very late (R17).
func (s *simulation) echo(replica int) {
	r, now := &s.rare, s.schedule.Now
	if r.heldUntil[replica] <= now {
		return
	}
	r.heldUntil[replica] = now
	d := s.check.disk(replica)
	placed := d.placed()
	if len(placed.checksums) == 0 {
		return
	}
	p := d.read(wire.PrepareID{Op: placed.base.Op + 1, Checksum: placed.checksums[0]})
	for delay := 1; p != nil && delay <= echoTicks; delay++ {
		if s.rarely("echo", 1, 2) {
			s.sendAsPeer(replica, delay, &wire.RepairPrepare{
				Cluster: ClusterID, Replica: s.peerOf(replica), View: p.Header.View, Prepare: *p,
			})
		}
	}
}

// echoTicks is about how long a new primary may repair.
const echoTicks = 60

func (s *simulation) peerOf(replica int) wire.ReplicaID {
	return wire.ReplicaID((replica + 1) % s.options.Replicas)
}

// sendAsPeer lets a message arrive that no replica has sent.
func (s *simulation) sendAsPeer(to, delay int, m wire.Message) {
	s.schedule.After(delay, event{kind: eventPacket, replica: to, packet: Packet{
		From: int(m.From()), To: to, Frame: wire.Encode(m), Message: m,
	}})
}

// loseUnderACrash takes something from the disk of a replica that crashes. It happens to one in a
// run: no other disk loses what this one has lost.
func (s *simulation) loseUnderACrash() {
	const lostMax = 4
	r := &s.rare
	d, count := s.check.disk(r.replica), r.random.Between(1, lostMax)
	s.crash(r.replica)
	lost := 0
	if r.loss == lossTail {
		lost = d.tear(count)
	} else if placed := d.placed(); len(placed.checksums) > 0 {
		op := placed.head() - wire.Op(r.random.IntN(min(lostMax, len(placed.checksums))))
		if !d.rot(op).IsZero() {
			lost = 1
		}
	}
	if lost == 0 {
		return // there is nothing yet
	}
	s.result.Injected["lost_"+[...]string{"", "tail", "body"}[r.loss]]++
	r.loss = lossNone
	s.cluster.config.Server.Fault(r.replica, traces.FaultLog)
}

// slowExecution is how much longer an execution takes.
func (s *simulation) slowExecution() int {
	if s.rarely("slow_execute", s.rare.execute, 1000) {
		return s.rare.random.Between(1, 100)
	}
	return 0
}

// holdCheckpoint lets the writes of an own checkpoint that begins take long at times.
func (s *simulation) holdCheckpoint(replica int) {
	if s.rarely("slow_checkpoint", s.rare.checkpoint, 1000) {
		s.rare.heldUntil[replica] = s.schedule.Now + s.rare.random.Between(20, 400)
	}
}

// misreportCheckpoint plays a host that errs: it tells a copy of the core of a checkpoint at the
// head of its log, which is not even committed. The core must not take it (R17).
func (s *simulation) misreportCheckpoint(replica int) {
	if !s.options.Rare {
		return
	}
	core := s.cluster.Core(replica).Clone()
	now := core.State()
	if now.OpHead <= now.CommitMax+1 {
		return // A host may still be executing the next one, from an earlier view.
	}
	s.result.Injected["misreported_checkpoint"]++
	defer func() {
		if recover() == nil {
			s.fail(FailPromise, "replica %d takes a checkpoint of op %d, but has executed up "+
				"to op %d",
				replica, now.OpHead, now.CommitMin)
		}
	}()
	core.Step(vsr.Checkpointed{ID: wire.PrepareID{Op: now.OpHead, Checksum: now.HeadChecksum}})
}

// held says whether the i-th write of a replica is held up: one of a checkpoint.
func (s *simulation) held(replica, i int) bool {
	w := &s.cluster.members[replica].writes[i]
	if w.install || w.kind != writeSnapshot && w.kind != writeReference {
		return false
	}
	return s.schedule.Now < s.rare.heldUntil[replica]
}

// tear takes the newest prepares that the log has after its last state record, at most count, and
// reports how many. The log cannot tell that they were there: it is in doubt until a state record
// ends that (R15).
func (d *disk) tear(count int) int {
	kept := len(d.records)
	for kept > 0 && len(d.records)-kept < count && d.records[kept-1].state == nil {
		kept--
	}
	torn := len(d.records) - kept
	clear(d.records[kept:])
	d.records, d.settled, d.torn = d.records[:kept], placement{}, torn > 0
	d.keepBodies()
	return torn
}
