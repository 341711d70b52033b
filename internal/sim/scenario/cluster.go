package scenario

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/runtime/statemachine"
	"github.com/viewstamp/viewstamp/internal/sim"
	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// clusterCommands are the commands for cores; doc.go describes them.
var clusterCommands = map[string]func(s *stage, c command) error{
	"cluster":    (*stage).start,
	"request":    (*stage).request,
	"read":       atRunning((*stage).read),
	"drop":       (*stage).drop,
	"delay":      (*stage).delay,
	"duplicate":  (*stage).delay,
	"deliver":    (*stage).deliver,
	"heal":       func(s *stage, _ command) error { s.drops = nil; return nil },
	"hold":       atReplica((*stage).hold),
	"release":    atReplica((*stage).release),
	"settle":     func(s *stage, _ command) error { return s.settle() },
	"step":       (*stage).step,
	"receive":    (*stage).receive,
	"lose":       (*stage).lose,
	"cut":        (*stage).link,
	"mend":       (*stage).link,
	"timeout":    atRunning((*stage).timeout),
	"tick":       (*stage).tick,
	"leave":      atRunning((*stage).leave),
	"elect":      atRunning((*stage).elect),
	"crash":      atRunning((*stage).crash),
	"restart":    atReplica((*stage).restart),
	"wipe":       atReplica((*stage).wipe),
	"lose_power": atReplica((*stage).losePower),
	"lose_tail":  atReplica((*stage).loseTail),
	"no_space":   atRunning((*stage).noSpace),
	"voters":     (*stage).changeVoters,
	"rot":        atReplica((*stage).rot),
	"checkpoint": atRunning((*stage).checkpoint),
	"state":      func(s *stage, _ command) error { s.state(); return nil },
	"check":      (*stage).check,
}

func commandNames() string {
	return strings.Join(slices.Sorted(maps.Keys(clusterCommands)), ", ")
}

// String returns the command as a line of a scenario.
func (c command) String() string {
	text := c.name
	for _, a := range c.args {
		text += " " + strings.TrimSuffix(a.key+"="+a.value, "=")
	}
	return text
}

// lookup returns the value of an argument.
func (c command) lookup(key string) (string, bool) {
	for _, a := range c.args {
		if a.key == key {
			return a.value, true
		}
	}
	return "", false
}

// number returns a numeric argument, or its default.
func (c command) number(key string, otherwise int) (int, error) {
	text, ok := c.lookup(key)
	if !ok {
		return otherwise, nil
	}
	n, err := strconv.Atoi(text)
	if err != nil || n < 0 {
		return 0, fmt.Errorf("%s=%s: expected a number", key, text)
	}
	return n, nil
}

// atReplica makes the handler of a command whose first argument names a replica.
func atReplica(handle func(s *stage, c command, r int) error) func(*stage, command) error {
	return func(s *stage, c command) error {
		if len(c.args) == 0 {
			return fmt.Errorf("%s: expected a replica, r0 to r%d", c.name, s.cluster.Replicas()-1)
		}
		r, err := s.parseReplica(c.args[0].key)
		if err != nil {
			return err
		}
		return handle(s, c, r)
	}
}

// atRunning is atReplica for a command that needs the replica to be up.
func atRunning(handle func(s *stage, c command, r int) error) func(*stage, command) error {
	return atReplica(func(s *stage, c command, r int) error {
		if !s.cluster.Up(r) {
			return fmt.Errorf("%s r%d: it is down", c.name, r)
		}
		return handle(s, c, r)
	})
}

func (s *stage) parseReplica(text string) (int, error) {
	for r := range s.cluster.Replicas() {
		if text == fmt.Sprintf("r%d", r) {
			return r, nil
		}
	}
	return 0, fmt.Errorf("replica %q: expected r0 to r%d", text, s.cluster.Replicas()-1)
}

// optionalReplica returns the replica of an argument, or -1.
func (s *stage) optionalReplica(c command, key string) (int, error) {
	text, ok := c.lookup(key)
	if !ok {
		return -1, nil
	}
	return s.parseReplica(text)
}

func (s *stage) request(c command) error {
	n, numberErr := c.number("n", 1)
	to, replicaErr := s.optionalReplica(c, "to")
	if err := cmp.Or(numberErr, replicaErr); err != nil {
		return err
	}
	if to < 0 {
		if to = s.primary(); to < 0 {
			return fmt.Errorf("request: no replica is a primary; name the receiver with to=rI")
		}
	}
	s.move.Replica = to
	for range n {
		s.requests++
		s.outcomes = append(s.outcomes, "waiting")
		if !s.cluster.Up(to) {
			s.outcomes[s.requests-1] = "lost"
		}
		s.cluster.Request(to, &wire.Request{
			Cluster: sim.ClusterID, Client: wire.ClientID{Lo: 1}, Session: 1,
			Number: wire.RequestNumber(s.requests), Operation: statemachine.RegisterWrite,
			Body: statemachine.RegisterBody(1, uint64(s.requests)),
		})
	}
	return nil
}

// running returns the replicas that are up.
func (s *stage) running() []int {
	return lists.Filter(lists.Span(0, s.cluster.Replicas()-1), s.cluster.Up)
}

// primary returns the normal primary of the newest view, or -1.
func (s *stage) primary() int {
	best, view := -1, wire.View(0)
	for _, r := range s.running() {
		state := s.cluster.Core(r).Standing()
		if state.Leads && (best < 0 || state.View > view) {
			best, view = r, state.View
		}
	}
	return best
}

func (s *stage) tick(c command) error {
	n, err := c.number("n", 1)
	if err != nil {
		return err
	}
	return s.tickAll(n)
}

func (s *stage) tickAll(n int) error {
	s.ticks += n
	for range n {
		for r := range s.cluster.Replicas() {
			s.cluster.Input(r, vsr.Tick{})
		}
		if err := s.settle(); err != nil {
			return err
		}
	}
	return nil
}

func (s *stage) leave(_ command, r int) error {
	s.cluster.Input(r, vsr.LeaveView{})
	return s.settle()
}

// electTicks bounds a view change that runs without losses: vote, merge, repair, start.
const electTicks = 100

func (s *stage) elect(_ command, r int) error {
	if s.role(r) == "learner" {
		return fmt.Errorf("elect r%d: it is a learner; make it one of the voters first", r)
	}
	n := s.cluster.Replicas()
	for range n {
		s.cluster.Input(r, vsr.LeaveView{})
		for s.cluster.Writes(r) > 0 {
			s.cluster.FinishWrite(r, 0)
		}
		if int(s.cluster.Core(r).Standing().Primary) == r {
			break
		}
	}
	if err := s.settle(); err != nil {
		return err
	}
	for range electTicks {
		if s.down != "" || s.primary() == r {
			return nil
		}
		if err := s.tickAll(1); err != nil {
			return err
		}
	}
	s.print("r%d is not the primary after %d ticks", r, electTicks)
	return nil
}

func (s *stage) crash(_ command, r int) error {
	s.cluster.Crash(r, nil)
	s.print("r%d crashed", r)
	return nil
}

func (s *stage) restart(_ command, r int) error {
	if err := s.cluster.Restart(r); err != nil {
		return err
	}
	s.enableFeatures(r)
	return nil
}

func (s *stage) state() {
	for r := range s.cluster.Replicas() {
		if !s.cluster.Up(r) {
			s.print("r%d down", r)
			continue
		}
		state := s.cluster.State(r)
		text := fmt.Sprintf("r%d %s %s view=%d log_view=%d op_head=%d commit=%d/%d", r,
			state.Status, s.role(r), state.View, state.LogView, state.OpHead, state.CommitMin,
			state.CommitMax)
		corrupt := s.cluster.Core(r).Corrupt()
		hollow := slices.DeleteFunc(state.Hollow, func(op wire.Op) bool {
			return slices.Contains(corrupt, op)
		})
		if len(hollow) > 0 {
			text += fmt.Sprintf(" hollow=%v", hollow)
		}
		if len(corrupt) > 0 {
			text += fmt.Sprintf(" corrupt=%v", corrupt)
		}
		if state.Stop != vsr.StopCaughtUp {
			text += " stop=" + state.Stop.String()
		}
		s.print("%s", text)
	}
}
