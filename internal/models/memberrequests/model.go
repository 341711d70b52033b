package memberrequests

import (
	"slices"

	"github.com/viewstamp/viewstamp/internal/models/scaffold"
	"github.com/viewstamp/viewstamp/internal/util/lists"
	"github.com/viewstamp/viewstamp/model/explore"
)

// ActionKind names an action of MemberRequests.tla.
type ActionKind uint8

// The actions, in the order of MemberRequests!Next.
const (
	Read ActionKind = iota + 1
	Receive
	Rebase
	End
)

var actionNames = scaffold.Names[ActionKind]{"", "Read", "Receive", "Rebase", "End"}

// Action is an action with its arguments.
type Action struct {
	Kind     ActionKind
	Operator uint8
	// Other is the machine of Read. For Receive it is 1 if the node remembers the successor.
	Other uint8
}

// Name returns the action's name without arguments.
func (a Action) Name() string { return actionNames.Of(a.Kind) }

// String returns the label, as in Read(2,1).
func (a Action) String() string {
	if a.Kind == Rebase || a.Kind == End {
		return scaffold.Label(a.Name(), scaffold.Number(a.Operator))
	}
	return scaffold.Label(a.Name(), scaffold.Number(a.Operator), scaffold.Number(a.Other))
}

// Actions lists each action within the bounds.
func (c Config) Actions() (all []Action) {
	others := map[ActionKind][]uint8{
		Read: scaffold.Range(1, c.MachineCount), Receive: {0, 1}, Rebase: {0}, End: {0},
	}
	for _, kind := range actionNames.All() {
		for _, operator := range scaffold.Range(1, c.OperatorCount) {
			for _, other := range others[kind] {
				all = append(all, Action{kind, operator, other})
			}
		}
	}
	return all
}

// ActionCalls returns the TLA+ call of every action, for the comparison with TLC.
func ActionCalls(c Config) []scaffold.ActionCall {
	return lists.Map(lists.Map(c.Actions(), Action.String), scaffold.Call)
}

// Step returns the state after an action, and whether the action is enabled.
func (c Config) Step(s State, a Action) (_ State, enabled bool) {
	command, present := &s.Commands[a.Operator], s.Lists[s.Version]
	runs := *command != Command{}
	switch a.Kind {
	case Read:
		enabled, *command = !runs, read(&s, a.Other)
	case Receive:
		enabled = runs && c.receive(&s, command, a.Other == 1)
	case Rebase:
		enabled = command.Outdated &&
			(command.Number == 0 || !command.hasBegun(present) || c.has("rebase_keeps_number"))
		command.Seen, command.Outdated = s.Version, false
	case End:
		enabled, *command = runs, Command{}
	}
	return s, enabled
}

func read(s *State, machine uint8) Command {
	present := s.Lists[s.Version]
	number := present.numberOf(machine)
	return Command{Machine: machine, Number: number, Since: present[number].Since, Seen: s.Version}
}

func (c Command) hasBegun(l List) bool {
	if c.Number == 0 {
		return l.numberOf(c.Machine) != 0
	}
	return l[c.Number].Since != c.Since
}

func (c Config) receive(s *State, command *Command, remembers bool) bool {
	if command.Seen == s.Version || c.has("request_names_no_version") {
		return int(s.Version) < c.MaxVersion && s.apply(command)
	}
	isOutdated := c.has("forgotten_is_outdated")
	if remembers {
		isOutdated = !command.hasBegun(s.Lists[command.Seen+1])
	}
	enabled := isOutdated && !command.hasBegun(s.Lists[s.Version]) && !command.Outdated
	command.Outdated = true
	return enabled
}

// apply makes the next version, and reports whether that is a change.
func (s *State) apply(command *Command) (changes bool) {
	next := s.Lists[s.Version]
	s.Version++
	if command.Number == 0 {
		changes, command.Hit = !command.hasBegun(next), command.Machine
		next[next.numberOf(0)] = Member{command.Machine, s.Version}
	} else {
		changes, command.Hit = next[command.Number] != Member{}, next[command.Number].Machine
		next[command.Number] = Member{}
	}
	s.Lists[s.Version] = next
	command.Effects++
	return changes
}

// Model returns the model of MemberRequests.tla.
func Model(c Config) explore.Model[State, Action] {
	actions := c.Actions()
	noCommand := func(is func(Command) bool) func(*State) bool {
		return func(s *State) bool { return !slices.ContainsFunc(s.Commands[:], is) }
	}
	return explore.Model[State, Action]{
		Name: "MemberRequests", Key: c.AppendCanonical, Canonical: c.AppendCanonical,
		Init: func() []State { return []State{{}} },
		Next: func(s State, yield func(Action, State)) {
			for _, a := range actions {
				if t, enabled := c.Step(s, a); enabled {
					yield(a, t)
				}
			}
		},
		Always: []explore.Property[State]{
			scaffold.Holds("OnlyTheNamedMachine", "a command has removed another machine",
				noCommand(func(c Command) bool { return c.Hit != 0 && c.Hit != c.Machine })),
			scaffold.Holds("AtMostOnce", "a command has taken effect twice",
				noCommand(func(c Command) bool { return c.Effects > 1 })),
		},
	}
}
