package scenario

import (
	"fmt"
	"slices"

	"go.uber.org/multierr"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/internal/sim"
	"github.com/viewstamp/viewstamp/traces"
)

const (
	// untilSteps is how many steps "step until" takes at most, unless n is given.
	untilSteps = 100
	// waitTicks exceeds the longest interval of any timer, with backoff and jitter.
	waitTicks = 2500
	// stepwiseHeartbeatTicks lets a backup give up on its primary after about four heartbeats.
	stepwiseHeartbeatTicks = 200
)

// move is what happened in one step.
type move struct {
	// Kind is a command's name, or what step chose: execute, timer, idle or a packet's fate.
	Kind    string    `json:"kind"`
	Replica int       `json:"replica"` // who acted, or -1
	Message *message  `json:"message,omitempty"`
	Events  []event   `json:"events,omitempty"`
	Replies []message `json:"replies,omitempty"`
}

// step takes single steps, each of which has one actor.
func (s *stage) step(c command) error {
	until, bounded := c.lookup("until")
	if bounded && until != "quiet" && !traces.ValidAction(until) {
		return fmt.Errorf("step until=%s: expected quiet or one of %v", until, traces.Actions())
	}
	n := 1
	if bounded {
		n = untilSteps
	}
	n, numberErr := c.number("n", n)
	at, replicaErr := s.optionalReplica(c, "at")
	if err := multierr.Combine(numberErr, replicaErr); err != nil {
		return err
	}
	for range n {
		s.finishDisks()
		if until == "quiet" && s.executor() < 0 && len(s.cluster.Packets()) == 0 {
			break
		}
		s.stepOne()
		s.finishDisks()
		reached := slices.ContainsFunc(s.move.Events, func(e event) bool {
			return e.Action == until && (at < 0 || at == e.Replica)
		})
		if err := s.endStep("step"); err != nil || reached {
			return err
		}
	}
	return nil
}

// stepOne executes a committed op, or else delivers the oldest packet, or else lets time pass.
func (s *stage) stepOne() {
	if r := s.executor(); r >= 0 {
		s.move = move{Kind: "execute", Replica: r}
		s.cluster.FinishExecute(r)
		return
	}
	if packets := s.cluster.Packets(); len(packets) > 0 {
		s.arrive(packets[0])
		return
	}
	n := s.cluster.Replicas()
	for range waitTicks * n {
		s.turn++
		if s.tickOne((s.turn - 1) % n) {
			return
		}
	}
	s.move = move{Kind: "idle", Replica: -1}
}

// executor returns a replica whose state machine has work and is not paused, or -1.
func (s *stage) executor() int {
	for r := range s.cluster.Replicas() {
		if s.cluster.Executes(r) > 0 && !s.held[held{r, "machine"}] {
			return r
		}
	}
	return -1
}

// tickOne gives a replica one tick, and reports whether it acted.
func (s *stage) tickOne(r int) bool {
	s.move = move{Kind: "timer", Replica: r}
	before := len(s.cluster.Packets())
	s.cluster.Input(r, vsr.Tick{})
	s.finishDisks()
	return len(s.move.Events) > 0 || len(s.cluster.Packets()) > before
}

// finishDisks completes the reads and writes of every disk that is not paused.
func (s *stage) finishDisks() {
	for r := range s.cluster.Replicas() {
		for s.finishIO(r) {
		}
	}
}

func (s *stage) finishIO(r int) bool {
	switch {
	case s.cluster.Writes(r) > 0 && !s.held[held{r, "disk"}]:
		s.cluster.FinishWrite(r, 0)
	case s.cluster.Reads(r) > 0 && !s.held[held{r, "reads"}]:
		s.cluster.FinishRead(r, 0)
	default:
		return false
	}
	return true
}

// endStep checks the invariants after a step, which text would repeat, and records its frame.
func (s *stage) endStep(text string) (err error) {
	if s.stepwise && s.down == "" {
		s.finishDisks()
	}
	if s.stepwise || s.onStep != nil {
		s.checkInvariants()
	}
	if s.onStep != nil {
		err = s.onStep(text)
	}
	s.move = move{Replica: -1}
	return err
}

// inFlight returns the packet that a command names.
func (s *stage) inFlight(c command) (sim.Packet, error) {
	f, filterErr := s.filter(c)
	nth, numberErr := c.number("nth", 1)
	if err := multierr.Combine(filterErr, numberErr); err != nil {
		return sim.Packet{}, err
	}
	for _, p := range s.cluster.Packets() {
		if f.matches(p) {
			if nth--; nth == 0 {
				return p, nil
			}
		}
	}
	return sim.Packet{}, fmt.Errorf("%s: no such packet is in flight", c)
}

func (s *stage) receive(c command) error {
	p, err := s.inFlight(c)
	if _, again := c.lookup("copy"); again {
		p.Number = 0 // The original stays in flight.
	}
	if err == nil {
		s.arrive(p)
	}
	return err
}

func (s *stage) lose(c command) error {
	p, err := s.inFlight(c)
	if err == nil {
		s.cluster.Drop(p.Number)
		s.move.Message = messageOf(p)
	}
	return err
}

// link cuts or mends the link between two replicas, in both directions.
func (s *stage) link(c command) error {
	if len(c.args) != 2 || c.args[0].key == c.args[1].key {
		return fmt.Errorf("%s: expected two different replicas, as in %[1]s r0 r1", c.name)
	}
	a, err := s.parseReplica(c.args[0].key)
	if err != nil {
		return err
	}
	b, err := s.parseReplica(c.args[1].key)
	both := []filter{{command: "any", from: a, to: b}, {command: "any", from: b, to: a}}
	s.drops = slices.DeleteFunc(s.drops, func(f filter) bool { return slices.Contains(both, f) })
	if c.name == "cut" {
		s.drops = append(s.drops, both...)
	}
	return err
}

// timeout makes a replica give up on its view. A primary and a recovering replica have no such
// timer, so their clock alone runs until another timer fires.
func (s *stage) timeout(_ command, r int) error {
	s.move = move{Kind: "timer", Replica: r}
	if now := s.cluster.Core(r).Standing(); !now.Leads && now.Status != vsr.StatusRecovering {
		s.cluster.Input(r, vsr.SuspectPrimary{})
		return nil
	}
	for range waitTicks {
		if s.tickOne(r) {
			break
		}
	}
	return nil
}
