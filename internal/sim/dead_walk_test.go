package sim_test

import (
	"slices"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/members"
	"github.com/viewstamp/viewstamp/internal/sim"
	"github.com/viewstamp/viewstamp/internal/sim/progress"
	"github.com/viewstamp/viewstamp/traces"
)

// A walk is a short run with a fault every few ticks. It only supplies states for rescues.

// move is one event of a walk. It does nothing where it does not apply, so any sublist is a walk.
type move struct {
	kind string
	// replica is where the move applies. Requests go to the next primary, and damage to a victim.
	replica int
	// n decides the details, such as how many ticks pass.
	n int
}

// course is all that determines a walk.
type course struct {
	seed             uint64
	voters, learners int
	// suffix and window are Config.Suffix and Limits.RepairOps.
	suffix, window int
	policy         vsr.Policy
	defects        vsr.Defects
	// every is the number of ops between two checkpoints, or 0.
	every int
	// load is the number of ticks between two requests, or 0.
	load int
	// victims may lose data. They are fewer than a replication quorum.
	victims members.Nodes
	moves   []move
}

var moveKinds = []string{
	"request", "heal", "burst", "read", "checkpoint", "leave", "suspect", "restart", "crash",
	"isolate", "deafen", "mute", "drop", "hold_disk", "hold_machine", "no_space", "wait", "voters",
	"retire", "wipe", "rot", "damage", "lose_power", "blackout", "delay", "echo",
}

// drawCourse gives each walk only some kinds of move, so that rare sequences of them occur.
func drawCourse(seed uint64) course {
	g := sim.NewRandom(seed)
	k := course{
		seed: seed, voters: g.Pick(1, 2, 3, 3, 3, 3, 3, 3, 3, 3, 4, 5, 5, 5, 6, 7),
		suffix: g.Pick(1, 2, 0), window: g.Pick(2, 0, 256), policy: vsr.Policy(g.Between(1, 2)),
		every: g.Pick(0, 0, 1, 3, 8), load: g.Pick(0, 0, 5, 20),
	}
	if k.voters <= 5 {
		k.learners = g.Pick(0, 0, 0, 1, 1, 2)
	}
	nodes := k.voters + k.learners
	for i := range vsr.QuorumsOf(k.voters).Replication - 1 {
		k.victims.AddIf(i == 0 || k.learners == 0, wire.ReplicaID(g.IntN(nodes)))
	}
	kinds := []string{"request", "request", "heal"}
	for _, kind := range moveKinds {
		kinds = append(kinds, slices.Repeat([]string{kind}, g.Pick(0, 0, 0, 1, 3))...)
	}
	if k.learners > 0 {
		kinds = append(kinds, "voters", "voters", "retire")
	}
	kinds = append(kinds, slices.Repeat([]string{"heal"}, len(kinds)/g.Pick(3, 6, 12))...)
	pace := g.Pick(8, 32, 64, 128)
	for range 40 {
		k.moves = append(k.moves, move{kinds[g.IntN(len(kinds))], g.IntN(nodes), g.IntN(1000)},
			move{"tick", 0, g.Skewed(pace)})
	}
	return k
}

type walk struct {
	*sim.Cluster
	course
	// damaged replicas have lost data at some time.
	damaged members.Nodes
	// deaf replicas receive nothing, and mute ones send nothing.
	deaf, mute members.Nodes
	// heldDisk and heldMachine are the replicas whose writes and executions do not finish.
	heldDisk, heldMachine members.Nodes
	// dropped has the kind of message that does not reach each replica.
	dropped [vsr.ReplicaCountMax]wire.Command
	// calls counts the requests and reads.
	calls uint64
	// late are packets that arrive at each echo.
	late []sim.Packet
	// visit sees the state after each step of a replica.
	visit func(replica int)
}

func newWalk(k course) *walk {
	c := progress.Boot(sim.Config{
		Seed: k.seed, Replicas: k.voters + k.learners, Suffix: k.suffix, Defects: k.defects,
		Limits:      vsr.Limits{RepairOps: k.window},
		Checkpoints: sim.Checkpoints{ChunkBytes: 12, Every: k.every},
	}, k.voters, k.policy)
	return &walk{Cluster: c, course: k, visit: func(int) {}}
}

func must(err error) {
	if err != nil {
		panic(err)
	}
}

func (w *walk) list() *members.List { return w.Server().Members }

// leader returns the first primary from a replica on, or that replica.
func (w *walk) leader(from int) int {
	for i := range w.Replicas() {
		if r := (from + i) % w.Replicas(); w.Up(r) && w.Core(r).Standing().Leads {
			return r
		}
	}
	return from
}

func (w *walk) tick(ticks int) {
	for now := range ticks {
		if w.load > 0 && now%w.load == 2 && now < 64 {
			w.play(move{kind: "request", replica: now % w.Replicas()})
		}
		for _, p := range slices.Clone(w.Take()) {
			lost := w.mute.Has(wire.ReplicaID(p.From)) || w.deaf.Has(wire.ReplicaID(p.To))
			if !lost && w.Up(p.To) && w.dropped[p.To] != p.Message.Command() {
				w.Input(p.To, vsr.Receive{Message: p.Message})
				w.visit(p.To)
			}
		}
		for id := range w.list().Nodes().All {
			r, sent := int(id), w.Sent()
			if w.Input(r, vsr.Tick{}); w.Sent() > sent {
				w.visit(r)
			}
			if w.CheckpointDue(r) {
				w.play(move{kind: "checkpoint", replica: r})
			}
			for i := 0; i < 3 && w.Work(r, !w.heldDisk.Has(id), !w.heldMachine.Has(id)); i++ {
				w.visit(r)
			}
		}
	}
}

// play makes a move.
func (w *walk) play(m move) {
	r := m.replica
	switch m.kind {
	case "request", "burst", "read", "voters":
		r = w.leader(r)
	case "wipe", "rot", "damage", "lose_power":
		r = int(w.victims.At(uint64(r)))
		w.damaged |= members.Only(wire.ReplicaID(r))
	}
	only := members.Only(wire.ReplicaID(r))
	if m.kind != "tick" && w.list().Nodes()&only == 0 {
		return
	}
	landed := m.n % 3
	lands := func(vsr.Input) bool { landed--; return landed >= 0 }
	switch m.kind {
	case "tick":
		w.tick(m.n)
	case "wait":
		w.tick(m.n * 2 / 3)
	case "request":
		w.write(r)
	case "burst":
		for range 2 + m.n%10 {
			w.write(r)
		}
	case "read":
		w.calls++
		w.Input(r, vsr.ReadRequest{ID: w.calls, Level: vsr.ReadLinearizable})
	case "checkpoint":
		w.CheckpointIfPossible(r)
	case "leave":
		w.Input(r, vsr.LeaveView{})
	case "suspect":
		for range 3 {
			for other := range (w.list().Nodes() &^ only).All {
				w.Input(int(other), vsr.SuspectPrimary{})
			}
			w.tick(1)
		}
	case "delay":
		w.late = append(w.late, w.Take()...)
	case "echo":
		w.Resend(w.late)
	case "isolate":
		w.deaf, w.mute = only, only
	case "deafen":
		w.deaf |= only
	case "mute":
		w.mute |= only
	case "drop":
		w.dropped[r] = droppable[m.n%len(droppable)]
	case "hold_disk":
		w.heldDisk ^= only
	case "hold_machine":
		w.heldMachine ^= only
	case "heal":
		w.deaf, w.mute, w.heldDisk, w.heldMachine = 0, 0, 0, 0
		clear(w.dropped[:])
		for down := range w.list().Nodes().All {
			if !w.Up(int(down)) {
				must(w.Restart(int(down)))
			}
		}
	case "no_space":
		if w.Up(r) {
			w.RefuseWrites(r)
		}
	case "crash":
		w.Crash(r, lands)
	case "restart":
		w.Crash(r, lands)
		must(w.Restart(r))
	case "wipe":
		w.Wipe(r)
		must(w.Restart(r))
	case "rot":
		if w.Up(r) {
			head := w.Core(r).Standing().Head
			w.Rot(r, head-min(head, wire.Op(m.n%4)))
		}
	case "damage":
		w.Crash(r, lands)
		w.Server().Fault(r, traces.FaultLog)
		w.Damage(r, max(w.DamageWays(r)-1-m.n%12, 0))
		must(w.Restart(r))
	case "lose_power":
		w.losePower(only)
	case "blackout":
		if w.learners == 0 || w.policy == vsr.PolicyPersisted { // A learner may halt (limits.md).
			w.Take()
			w.losePower(w.list().Nodes())
		}
	case "voters":
		w.changeVoters(r, m.n)
	case "retire":
		w.retire(r)
	}
	w.visit(r)
}

// write sends a request. In one walk of four, some requests are large.
func (w *walk) write(r int) {
	w.calls++
	write := progress.NewWrite(w.calls)
	if w.seed%4 == 0 && w.calls%4 == 1 {
		write.Body = largeBody
	}
	w.Request(r, write)
}

var largeBody = make([]byte, 65<<10)

var droppable = []wire.Command{
	wire.CommandPrepare, wire.CommandPrepareOK, wire.CommandCommit, wire.CommandStartViewChange,
	wire.CommandDoViewChange, wire.CommandStartView, wire.CommandRepairPrepare,
	wire.CommandCheckpointChunk,
}

func (w *walk) losePower(nodes members.Nodes) {
	for r := range nodes.All {
		if w.Crash(int(r), nil); w.policy == vsr.PolicyReplicated {
			w.damaged |= nodes
			w.LosePower(int(r))
		}
	}
	for r := range nodes.All {
		must(w.Restart(int(r)))
	}
}

// changeVoters adds, removes or replaces voters. As in a server, the primary proposes the change
// only if a new voter and a quorum follow its view.
func (w *walk) changeVoters(r, n int) {
	if w.learners == 0 || !w.Up(r) || !w.Core(r).Standing().Leads || w.Core(r).Ended() {
		return
	}
	list, now := *w.list(), w.Core(r).Standing()
	if old := list.Target(); len(list.Epochs) == 1 {
		voters := old.Voters
		if spare := list.Nodes() &^ voters; spare != 0 && n%3 > 0 {
			if voters |= members.Only(spare.At(0)); n%2 == 0 {
				voters |= spare
			}
		}
		if (voters.Count() > 3 || voters.Count() > 1 && w.victims == 0) && n%3 < 2 {
			voters &^= members.Only(old.Voters.At(uint64(n / 3)))
		}
		list.Epochs = []members.Epoch{old, {Number: old.Number + 1, Voters: voters}}
		list.Version++
		w.SetMembers(&list, list.Nodes())
	}
	if successors := progress.Successors(&list, now, w.Core); successors != 0 {
		w.Request(r, progress.NewChange(&list, successors.At(uint64(n/30))))
	}
}

// retire ends a change that a replica has seen settle, and stops the voters that have left.
func (w *walk) retire(r int) {
	list := w.list()
	target := list.Target()
	if !w.Up(r) || !w.Core(r).Settled() || members.EpochOf(w.Core(r).View()) != target.Number {
		return
	}
	for v := range (list.Needed() &^ target.Voters).All {
		w.Crash(int(v), nil)
	}
	w.SetMembers(progress.Retired(list), list.Nodes())
}
