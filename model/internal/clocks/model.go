package clocks

import (
	"slices"
	"strconv"

	"github.com/viewstamp/viewstamp/internal/util/lists"
	"github.com/viewstamp/viewstamp/model/explore"
	"github.com/viewstamp/viewstamp/model/internal/scaffold"
)

// Bug is a mutant, by its name in BugNames of Clocks.tla, where each is explained.
type Bug string

// Bugs returns all mutants, in the order of BugNames.
func Bugs() []Bug {
	return []Bug{"stamp_by_own_clock", "expire_by_own_clock", "expire_by_any_clock"}
}

const nodesMax = 7

// Config holds the constants of Clocks.tla.
type Config struct {
	N, MaxTime, Age int
	Bugs            []Bug
}

// Validate returns an error for the first constant that the model does not support.
func (c Config) Validate() error {
	return scaffold.First("Clocks", scaffold.In("N", c.N, 3, nodesMax),
		scaffold.Refuse(c.N%2 == 0, "N = %d, expected an odd number", c.N),
		scaffold.In("MaxTime", c.MaxTime, 0, 100), scaffold.In("Age", c.Age, 0, 100),
		scaffold.Known(c.Bugs, Bugs()))
}

func (c Config) has(b Bug) bool { return slices.Contains(c.Bugs, b) }

// The values of State.Message.
const (
	none    = "none"
	stored  = "stored"
	deleted = "deleted"
)

// State is a state of Clocks.tla.
type State struct {
	Now, Wrong, SentAt, Stamp uint8
	Reported                  [nodesMax]uint8
	Message                   string
}

func (s *State) clock(node uint8) uint8 {
	if node == 0 {
		return s.Wrong
	}
	return s.Now
}

func (c Config) appendCanonical(dst []byte, s State) []byte {
	return scaffold.AppendRecord(dst, []scaffold.Field{
		{Name: "message", Value: strconv.Quote(s.Message)},
		{Name: "now", Value: scaffold.Number(s.Now)},
		{Name: "reported", Value: scaffold.Function(0, s.Reported[:c.N], scaffold.Number)},
		{Name: "sentAt", Value: scaffold.Number(s.SentAt)},
		{Name: "stamp", Value: scaffold.Number(s.Stamp)},
		{Name: "wrong", Value: scaffold.Number(s.Wrong)},
	})
}

// ActionKind names an action of Clocks.tla.
type ActionKind uint8

// The actions, in the order of Clocks!Next.
const (
	Tick ActionKind = iota + 1
	Jump
	Heartbeat
	Send
	Expire
)

var actionNames = scaffold.Names[ActionKind]{"", "Tick", "Jump", "Heartbeat", "Send", "Expire"}

// Action is an action with its argument, which is a time for Jump and otherwise a node. Tick has
// none.
type Action struct {
	Kind     ActionKind
	Argument uint8
}

// Name returns the action's name without arguments.
func (a Action) Name() string { return actionNames.Of(a.Kind) }

// String returns the label, as in Send(2).
func (a Action) String() string {
	if a.Kind == Tick {
		return a.Name()
	}
	return scaffold.Label(a.Name(), scaffold.Number(a.Argument))
}

func (c Config) actions() []Action {
	all := []Action{{Kind: Tick}}
	for _, time := range scaffold.Range(0, c.MaxTime) {
		all = append(all, Action{Jump, time})
	}
	for _, kind := range []ActionKind{Heartbeat, Send, Expire} {
		for node := range uint8(c.N) {
			all = append(all, Action{kind, node})
		}
	}
	return all
}

// ActionCalls returns the TLA+ call of every action, for the comparison with TLC.
func ActionCalls(c Config) []scaffold.ActionCall {
	return lists.Map(lists.Map(c.actions(), Action.String), scaffold.Call)
}

// reachedBy returns the latest time that so many of the given times have reached.
func (c Config) reachedBy(count int, times [nodesMax]uint8) uint8 {
	slices.Sort(times[:c.N])
	return times[c.N-count]
}

func (c Config) stamp(s *State, primary uint8) uint8 {
	if c.has("stamp_by_own_clock") {
		return s.clock(primary)
	}
	var times [nodesMax]uint8
	for node := range uint8(c.N) {
		times[node] = s.clock(node)
	}
	return c.reachedBy(c.N/2+1, times)
}

func (c Config) expiryTime(s *State, primary uint8) uint8 {
	known := s.Reported
	known[primary] = s.clock(primary)
	switch {
	case c.has("expire_by_own_clock"):
		return known[primary]
	case c.has("expire_by_any_clock"):
		return c.reachedBy(1, known)
	}
	return c.reachedBy(c.N/2+1, known)
}

// step returns the state after an action, and whether the action is enabled.
func (c Config) step(s State, a Action) (t State, enabled bool) {
	t = s
	switch a.Kind {
	case Tick:
		t.Now++
		enabled = int(s.Now) < c.MaxTime
	case Jump:
		t.Wrong = a.Argument
		enabled = t != s
	case Heartbeat:
		t.Reported[a.Argument] = s.clock(a.Argument)
		enabled = t != s
	case Send:
		t.Message, t.SentAt, t.Stamp = stored, s.Now, c.stamp(&s, a.Argument)
		enabled = s.Message == none
	case Expire:
		t.Message = deleted
		enabled = s.Message == stored && int(c.expiryTime(&s, a.Argument)) >= int(s.Stamp)+c.Age
	}
	return t, enabled
}

// Model returns the model of Clocks.tla.
func Model(c Config) explore.Model[State, Action] {
	actions := c.actions()
	return explore.Model[State, Action]{
		Name: "Clocks", Key: c.appendCanonical, Canonical: c.appendCanonical,
		Init: func() []State { return []State{{Message: none}} },
		Next: func(s State, yield func(Action, State)) {
			for _, a := range actions {
				if t, enabled := c.step(s, a); enabled {
					yield(a, t)
				}
			}
		},
		Always: []explore.Property[State]{
			scaffold.Holds("StampTrue", "a timestamp is not the true time",
				func(s *State) bool { return s.Stamp == s.SentAt }),
			scaffold.Holds("FreshKept", "a message is deleted before it has expired",
				func(s *State) bool { return s.Message != deleted || int(s.Now) >= int(s.SentAt)+c.Age }),
		},
		Sometimes: []explore.Goal[State]{
			{Name: "Expired", Reached: func(s State) bool { return s.Message == deleted }},
		},
	}
}
