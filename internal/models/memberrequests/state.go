package memberrequests

import (
	"fmt"
	"slices"

	"github.com/viewstamp/viewstamp/internal/models/scaffold"
)

// Bug is a mutant, by its name in BugNames of MemberRequests.tla, where each is explained.
type Bug string

// Bugs returns all mutants, in the order of BugNames.
func Bugs() []Bug {
	return []Bug{"request_names_no_version", "forgotten_is_outdated", "rebase_keeps_number"}
}

const operatorsMax, machinesMax, versionsMax = 3, 3, 7

// Config holds the constants of MemberRequests.tla.
type Config struct {
	OperatorCount, MachineCount, MaxVersion int
	Bugs                                    []Bug
}

// Validate returns an error for the first constant that the model does not support.
func (c Config) Validate() error {
	return scaffold.First("MemberRequests",
		scaffold.In("OperatorCount", c.OperatorCount, 1, operatorsMax),
		scaffold.In("MachineCount", c.MachineCount, 1, machinesMax),
		scaffold.In("MaxVersion", c.MaxVersion, 0, versionsMax), scaffold.Known(c.Bugs, Bugs()))
}

func (c Config) has(b Bug) bool { return slices.Contains(c.Bugs, b) }

// Member is the machine that has a number, and the version that added it. It is zero for a free
// number.
type Member struct{ Machine, Since uint8 }

// List has the member of each number. Numbers count from 1, because the founder has 0.
type List [machinesMax + 1]Member

// numberOf returns the number of a machine, or 0. For machine 0 it is the lowest free number.
func (l List) numberOf(machine uint8) uint8 {
	return uint8(1 + slices.IndexFunc(l[1:], func(m Member) bool { return m.Machine == machine }))
}

// Command is what an operator runs. It is zero while the operator is idle.
type Command struct {
	// Machine is the one to add or remove. Number and Since are its place if it is to be removed.
	Machine, Number, Since uint8
	// Seen is the version that the request names.
	Seen uint8
	// Outdated is set once a node has answered so.
	Outdated bool
	// Effects counts the versions that the command has made, and Hit is the machine of the last.
	Effects, Hit uint8
}

// State is a state of MemberRequests.tla. Operators count from 1.
type State struct {
	Lists    [versionsMax + 1]List
	Version  uint8
	Commands [operatorsMax + 1]Command
}

func (m Member) canonical() string {
	return fmt.Sprintf(`["machine":%d,"since":%d]`, m.Machine, m.Since)
}

func (c Command) canonical() string {
	return string(scaffold.AppendRecord(nil, []scaffold.Field{
		{Name: "effects", Value: scaffold.Number(c.Effects)},
		{Name: "hit", Value: scaffold.Number(c.Hit)},
		{Name: "machine", Value: scaffold.Number(c.Machine)},
		{Name: "number", Value: scaffold.Number(c.Number)},
		{Name: "outdated", Value: scaffold.Bool(c.Outdated)},
		{Name: "seen", Value: scaffold.Number(c.Seen)},
		{Name: "since", Value: scaffold.Number(c.Since)},
	}))
}

// AppendCanonical appends a state as TLC prints it.
func (c Config) AppendCanonical(dst []byte, s State) []byte {
	list := func(l List) string {
		return scaffold.Function(1, l[1:c.MachineCount+1], Member.canonical)
	}
	commands := s.Commands[1 : c.OperatorCount+1]
	return scaffold.AppendRecord(dst, []scaffold.Field{
		{Name: "command", Value: scaffold.Function(1, commands, Command.canonical)},
		{Name: "lists", Value: scaffold.Function(0, s.Lists[:c.MaxVersion+1], list)},
		{Name: "version", Value: scaffold.Number(s.Version)},
	})
}
