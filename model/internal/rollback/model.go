package rollback

import (
	"slices"

	"github.com/viewstamp/viewstamp/internal/util/lists"
	"github.com/viewstamp/viewstamp/model/explore"
	"github.com/viewstamp/viewstamp/model/internal/scaffold"
)

// Bug is a mutant, by its name in BugNames of Rollback.tla, where each is explained.
type Bug string

// Bugs returns all mutants, in the order of BugNames.
func Bugs() []Bug {
	return []Bug{
		"gap_is_temporary", "lost_session_is_silent", "over_before_commit", "resends_when_uncertain",
	}
}

// boundMax is the largest value of each constant.
const boundMax = 6

// Config holds the constants of Rollback.tla.
type Config struct {
	MaxBatch, MaxSession, MaxLost int
	Bugs                          []Bug
}

// Validate returns an error for the first constant that the model does not support.
func (c Config) Validate() error {
	return scaffold.First("Rollback", scaffold.In("MaxBatch", c.MaxBatch, 1, boundMax),
		scaffold.In("MaxSession", c.MaxSession, 1, boundMax),
		scaffold.In("MaxLost", c.MaxLost, 0, boundMax), scaffold.Known(c.Bugs, Bugs()))
}

func (c Config) has(b Bug) bool { return slices.Contains(c.Bugs, b) }

// Request is an op of the log, or a delayed copy. The zero value is None.
type Request struct{ Session, Number, Batch uint8 }

func (m Request) text() string {
	return string(scaffold.AppendRecord(nil, []scaffold.Field{
		{Name: "batch", Value: scaffold.Number(m.Batch)},
		{Name: "number", Value: scaffold.Number(m.Number)},
		{Name: "session", Value: scaffold.Number(m.Session)},
	}))
}

// State is a state of Rollback.tla. Batches count from 1.
type State struct {
	Log                         []Request
	Lost, Opened, Number, Batch uint8
	Delayed                     [boundMax + 1]Request
}

func (c Config) appendCanonical(dst []byte, s State) []byte {
	return scaffold.AppendRecord(dst, []scaffold.Field{
		{Name: "batch", Value: scaffold.Number(s.Batch)},
		{Name: "delayed", Value: scaffold.Function(1, s.Delayed[1:c.MaxBatch+1], Request.text)},
		{Name: "log", Value: scaffold.Function(1, s.Log, Request.text)},
		{Name: "lost", Value: scaffold.Number(s.Lost)},
		{Name: "number", Value: scaffold.Number(s.Number)},
		{Name: "opened", Value: scaffold.Number(s.Opened)},
	})
}

func (s *State) current() Request { return Request{s.Opened, s.Number, s.Batch} }

func (s *State) append(m Request) { s.Log = append(slices.Clip(s.Log), m) }

func (c Config) sending(s *State) bool { return s.Number > 0 && int(s.Batch) <= c.MaxBatch }

func contains(log []Request, session, number uint8) bool {
	return slices.ContainsFunc(log, func(m Request) bool {
		return m.Session == session && m.Number == number
	})
}

// verdict is what the client table makes of a request.
type verdict uint8

const (
	replied verdict = iota + 1
	executes
	gap
)

func verdictOf(log []Request, m Request) verdict {
	switch {
	case contains(log, m.Session, m.Number):
		return replied
	case contains(log, m.Session, m.Number-1):
		return executes
	}
	return gap
}

func (c Config) ignored(s *State) bool {
	if verdictOf(s.Log, s.current()) != gap {
		return false
	}
	if contains(s.Log, s.Opened, 0) {
		return c.has("gap_is_temporary")
	}
	return c.has("lost_session_is_silent")
}

func (c Config) hearOver(s State) State {
	if s.Delayed[s.Batch] != (Request{}) && !c.has("resends_when_uncertain") {
		s.Batch++
	}
	s.Number = 0
	return s
}

// ActionKind names an action of Rollback.tla.
type ActionKind uint8

// The actions, in the order of Rollback!Next.
const (
	Open ActionKind = iota + 1
	Send
	SendToDeposed
	Delay
	Arrive
	Lose
)

var actionNames = scaffold.Names[ActionKind]{
	"", "Open", "Send", "SendToDeposed", "Delay", "Arrive", "Lose",
}

// Action is an action with its argument. Only Arrive has one.
type Action struct {
	Kind  ActionKind
	Batch uint8
}

// Name returns the action's name without arguments.
func (a Action) Name() string { return actionNames.Of(a.Kind) }

// String returns the label, as in Arrive(2).
func (a Action) String() string {
	if a.Kind != Arrive {
		return a.Name()
	}
	return scaffold.Label(a.Name(), scaffold.Number(a.Batch))
}

func (c Config) actions() []Action {
	all := []Action{{Kind: Open}, {Kind: Send}, {Kind: SendToDeposed}, {Kind: Delay}}
	for _, b := range scaffold.Range(1, c.MaxBatch) {
		all = append(all, Action{Arrive, b})
	}
	return append(all, Action{Kind: Lose})
}

// ActionCalls returns the TLA+ call of every action, for the comparison with TLC.
func ActionCalls(c Config) []scaffold.ActionCall {
	return lists.Map(lists.Map(c.actions(), Action.String), scaffold.Call)
}

// step returns the state after an action, and whether the action is enabled.
func (c Config) step(s State, a Action) (t State, enabled bool) {
	t = s
	switch a.Kind {
	case Open:
		t.Opened, t.Number = s.Opened+1, 1
		t.append(Request{Session: t.Opened})
		return t, s.Number == 0 && int(s.Opened) < c.MaxSession
	case Send:
		if c.sending(&s) && !c.ignored(&s) {
			return c.send(s), true
		}
	case SendToDeposed:
		// The empty prefix of the log lacks every session, so some deposed primary sees a gap.
		if c.sending(&s) && c.has("over_before_commit") {
			return c.hearOver(s), true
		}
	case Delay:
		if c.sending(&s) && s.Delayed[s.Batch] == (Request{}) {
			t.Delayed[s.Batch] = s.current()
			return t, true
		}
	case Arrive:
		m := s.Delayed[a.Batch]
		t.append(m)
		return t, m != Request{} && verdictOf(s.Log, m) == executes
	case Lose:
		if len(s.Log) > 0 && int(s.Lost) < c.MaxLost {
			t.Log, t.Lost = s.Log[:len(s.Log)-1], s.Lost+1
			return t, true
		}
	}
	return s, false
}

func (c Config) send(s State) State {
	switch verdictOf(s.Log, s.current()) {
	case gap:
		return c.hearOver(s)
	case executes:
		s.append(s.current())
	case replied:
	}
	s.Number++
	s.Batch++
	return s
}

func appendedOnce(s *State) bool {
	var appended [boundMax + 1]bool
	for _, m := range s.Log {
		if m.Batch > 0 && appended[m.Batch] {
			return false
		}
		appended[m.Batch] = true
	}
	return true
}

// Model returns the model of Rollback.tla.
func Model(c Config) explore.Model[State, Action] {
	actions := c.actions()
	return explore.Model[State, Action]{
		Name: "Rollback", Key: c.appendCanonical, Canonical: c.appendCanonical,
		Init: func() []State { return []State{{Batch: 1}} },
		Next: func(s State, yield func(Action, State)) {
			for _, a := range actions {
				if t, enabled := c.step(s, a); enabled {
					yield(a, t)
				}
			}
		},
		Always: []explore.Property[State]{
			scaffold.Holds("Answered", "the producer's next request gets no answer",
				func(s *State) bool { return !c.sending(s) || !c.ignored(s) }),
			scaffold.Holds("OverOnlyAfterLoss", "a session has ended although the log has lost nothing",
				func(s *State) bool { return s.Lost > 0 || s.Opened == 0 || s.Number > 0 }),
			scaffold.Holds("AppendedOnce", "the log has a batch twice", appendedOnce),
		},
		Sometimes: []explore.Goal[State]{
			{Name: "SentInNewSession", Reached: func(s State) bool { return contains(s.Log, 2, 1) }},
		},
	}
}
