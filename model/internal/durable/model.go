package durable

import (
	"errors"
	"slices"
	"strconv"

	"github.com/viewstamp/viewstamp/internal/util/lists"
	"github.com/viewstamp/viewstamp/model/explore"
	"github.com/viewstamp/viewstamp/model/internal/scaffold"
)

// Bug is a mutant, by its name in BugNames of Durable.tla, where each is explained.
type Bug string

// Bugs returns all mutants, in the order of BugNames.
func Bugs() []Bug {
	return []Bug{
		"replays_applied", "replay_skips_table", "index_stored_apart", "checkpoint_unsynced",
		"boot_never_restores", "replays_without_first_state", "zero_index_is_empty",
		"request_has_one_index", "founder_ignores_identity", "founder_is_overwritten",
		"state_is_at_checkpoint",
	}
}

const opsMax = 7

// Config holds the constants of Durable.tla.
type Config struct {
	MaxOp, Retry int
	Existing     bool
	Shared       bool
	Foreign      bool
	Bugs         []Bug
}

// Validate returns an error for the first constant that the model does not support.
func (c Config) Validate() error {
	if c.Shared && (c.Existing || c.Retry <= 2) {
		return errors.New("the constant Shared of Durable needs Retry above 2, and Existing = FALSE")
	}
	if c.Foreign && !c.Existing {
		return errors.New("the constant Foreign of Durable needs Existing = TRUE")
	}
	return scaffold.First("Durable", scaffold.In("MaxOp", c.MaxOp, 2, opsMax),
		scaffold.In("Retry", c.Retry, 2, c.MaxOp), scaffold.Known(c.Bugs, Bugs()))
}

func (c Config) has(b Bug) bool { return slices.Contains(c.Bugs, b) }

const running, loading, refused = "running", "loading", "refused"

// Machine is the state of the machine, in memory or on disk.
type Machine struct {
	// Applied counts how often each op has been applied. Ops count from 1.
	Applied [opsMax + 1]uint8
	Index   uint8
}

// State is a state of Durable.tla, which explains the fields. Bit n of a table stands for request
// n.
type State struct {
	Phase                           string
	Op, Table, Skip                 uint8
	Machine, Disk                   Machine
	SavedOp, SavedTable, SavedIndex uint8
	SavedState                      bool
}

func (c Config) appendCanonical(dst []byte, s State) []byte {
	counts := func(m Machine) string {
		return scaffold.Function(1, m.Applied[1:c.MaxOp+1], scaffold.Number)
	}
	return scaffold.AppendRecord(dst, []scaffold.Field{
		{Name: "applied", Value: counts(s.Machine)},
		{Name: "diskApplied", Value: counts(s.Disk)},
		{Name: "diskIndex", Value: scaffold.Number(s.Disk.Index)},
		{Name: "index", Value: scaffold.Number(s.Machine.Index)},
		{Name: "op", Value: scaffold.Number(s.Op)},
		{Name: "phase", Value: strconv.Quote(s.Phase)},
		{Name: "savedIndex", Value: scaffold.Number(s.SavedIndex)},
		{Name: "savedOp", Value: scaffold.Number(s.SavedOp)},
		{Name: "savedState", Value: scaffold.Bool(s.SavedState)},
		{Name: "savedTable", Value: scaffold.Bits(s.SavedTable)},
		{Name: "skip", Value: scaffold.Number(s.Skip)},
		{Name: "table", Value: scaffold.Bits(s.Table)},
	})
}

// ActionKind names an action of Durable.tla.
type ActionKind uint8

// The actions, in the order of Durable!Next.
const (
	Execute ActionKind = iota + 1
	WriteBack
	Checkpoint
	Install
	Crash
	Load
)

var actionNames = scaffold.Names[ActionKind]{
	"", "Execute", "WriteBack", "Checkpoint", "Install", "Crash", "Load",
}

// Action is an action with its arguments. Only Install has some.
type Action struct {
	Kind                  ActionKind
	CheckpointOp, StateOp uint8
}

// Name returns the action's name without arguments.
func (a Action) Name() string { return actionNames.Of(a.Kind) }

// String returns the label, as in Install(1, 2).
func (a Action) String() string {
	if a.Kind != Install {
		return a.Name()
	}
	return scaffold.Label(a.Name(), scaffold.Number(a.CheckpointOp), scaffold.Number(a.StateOp))
}

func (c Config) actions() []Action {
	all := []Action{{Kind: Execute}, {Kind: WriteBack}, {Kind: Checkpoint}}
	for _, checkpoint := range scaffold.Range(1, c.MaxOp) {
		for _, state := range scaffold.Range(1, c.MaxOp) {
			all = append(all, Action{Install, checkpoint, state})
		}
	}
	return append(all, Action{Kind: Crash}, Action{Kind: Load})
}

// ActionCalls returns the TLA+ call of every action, for the comparison with TLC.
func ActionCalls(c Config) []scaffold.ActionCall {
	return lists.Map(lists.Map(c.actions(), Action.String), scaffold.Call)
}

// request returns the bit of an op's request.
func (c Config) request(op uint8) uint8 {
	if int(op) == c.Retry || c.Shared && op == 2 {
		return 1 << 1
	}
	return 1 << op
}

// inside reports whether another command of the same request follows.
func (c Config) inside(op uint8) bool { return c.Shared && op == 1 }

// machineAt returns the right state after an op.
func (c Config) machineAt(op uint8) (m Machine) {
	for _, o := range scaffold.Range(1, int(op)) {
		if int(o) != c.Retry {
			m.Applied[o], m.Index = 1, o
		}
	}
	if c.Existing && m.Index == 1 {
		m.Index = 0
	}
	return m
}

// copyAt returns the state in a checkpoint with an index.
func (c Config) copyAt(index uint8) Machine {
	if c.Existing && index == 0 {
		return c.machineAt(1)
	}
	return c.machineAt(index)
}

// firstRows returns what the machine begins with.
func (c Config) firstRows() (m Machine) {
	if c.Foreign {
		m.Applied[1] = 2
	}
	return m
}

// step returns the state after an action, and whether the action is enabled.
func (c Config) step(s State, a Action) (t State, enabled bool) {
	t = s
	switch a.Kind {
	case Execute:
		return c.execute(s)
	case WriteBack:
		t.Disk = s.Machine
		if c.has("index_stored_apart") {
			t.Disk.Index = s.Disk.Index
		}
		return t, s.Disk.Applied != s.Machine.Applied
	case Checkpoint:
		if !c.has("checkpoint_unsynced") {
			t.Disk = s.Machine
		}
		t.SavedOp, t.SavedTable, t.SavedIndex = s.Op, s.Table, s.Skip
		t.SavedState = c.Existing && s.Skip == 0
		return t, s.Phase == running && s.Op > s.SavedOp && !c.inside(s.Op)
	case Install:
		t.Phase, t.SavedOp, t.SavedTable = loading, a.CheckpointOp, 0
		for _, op := range scaffold.Range(1, int(a.CheckpointOp)) {
			t.SavedTable |= c.request(op)
		}
		t.SavedIndex, t.SavedState = c.machineAt(a.StateOp).Index, true
		ordered := s.Op < a.CheckpointOp && a.CheckpointOp <= a.StateOp
		return t, s.Phase == running && ordered && !c.inside(a.CheckpointOp)
	case Crash:
		t.Phase, t.Op, t.Table, t.Machine, t.Skip = loading, 0, 0, s.Disk, s.Disk.Index
		return t, s.Phase != refused
	case Load:
		return c.load(s), s.Phase == loading
	}
	return s, false
}

func (c Config) execute(s State) (t State, enabled bool) {
	inNoLog := c.Existing && s.Op == 0
	withheld := inNoLog && !c.Foreign && !c.has("replays_without_first_state")
	if s.Phase != running || int(s.Op) == c.MaxOp || withheld {
		return s, false
	}
	t = s
	t.Op++
	if inNoLog && c.Foreign && !c.has("founder_ignores_identity") {
		t.Phase = refused
	}
	has := t.Op <= s.Skip
	bypassed := has && c.has("replay_skips_table")
	if !bypassed && !c.inside(t.Op) {
		t.Table |= c.request(t.Op)
	}
	if s.Table&c.request(t.Op) == 0 && !inNoLog && (!has || c.has("replays_applied")) {
		t.Machine.Applied[t.Op]++
		t.Machine.Index, t.Skip = t.Op, t.Op
		if c.inside(t.Op) && c.has("request_has_one_index") {
			t.Machine.Index++
		}
	}
	return t, true
}

func (c Config) load(s State) State {
	t := s
	t.Phase, t.Op, t.Table = running, s.SavedOp, s.SavedTable
	unknown := c.Existing && s.SavedState && s.Skip == 0 && !c.has("zero_index_is_empty")
	switch {
	case s.Skip >= s.SavedIndex && !unknown || s.Op == 0 && c.has("boot_never_restores"):
	case !s.SavedState, c.Foreign && !c.has("founder_is_overwritten"):
		t.Phase = refused
	case c.has("state_is_at_checkpoint"):
		t.Machine, t.Skip = c.copyAt(s.SavedIndex), s.SavedOp
	default:
		t.Machine, t.Skip = c.copyAt(s.SavedIndex), s.SavedIndex
	}
	return t
}

func (c Config) exactlyOnce(s *State) bool {
	serves := s.Phase == running && (!c.Foreign || s.Op > 0)
	return !serves || scaffold.ExistsIn(s.Op, uint8(c.MaxOp), func(op uint8) bool {
		return s.Machine.Applied == c.machineAt(op).Applied
	})
}

func (c Config) ownIndex(s *State) bool {
	return !c.Shared || s.Disk.Applied == c.machineAt(s.Disk.Index).Applied
}

// Model returns the model of Durable.tla.
func Model(c Config) explore.Model[State, Action] {
	actions := c.actions()
	return explore.Model[State, Action]{
		Name: "Durable", Key: c.appendCanonical, Canonical: c.appendCanonical,
		Init: func() []State {
			return []State{{Phase: running, Machine: c.firstRows(), Disk: c.firstRows()}}
		},
		Next: func(s State, yield func(Action, State)) {
			for _, a := range actions {
				if t, enabled := c.step(s, a); enabled {
					yield(a, t)
				}
			}
		},
		Always: []explore.Property[State]{
			scaffold.Holds("ExactlyOnce", "the state lacks a request, or has one twice", c.exactlyOnce),
			scaffold.Holds("OwnIndex", "the index on disk does not name the state on disk", c.ownIndex),
			scaffold.Holds("AlwaysStarts", "the machine is behind a checkpoint that lacks the state",
				func(s *State) bool { return s.Phase != refused || c.Foreign }),
			scaffold.Holds("KeepsForeignRows", "the node has changed a founder's other database",
				func(s *State) bool { return !c.Foreign || s.Machine.Applied == c.firstRows().Applied }),
		},
		Sometimes: c.goals(),
	}
}

// goals returns the boots that a search must reach. A foreign database never executes a command.
func (c Config) goals() []explore.Goal[State] {
	if c.Foreign {
		return []explore.Goal[State]{
			{Name: "Refuses", Reached: func(s State) bool { return s.Phase == refused }},
		}
	}
	return []explore.Goal[State]{
		{Name: "BootsAhead", Reached: func(s State) bool {
			return s.Phase == loading && s.Op == 0 && s.SavedOp > 0 && s.Skip > s.SavedIndex
		}},
		{Name: "BootsBehind", Reached: func(s State) bool {
			return s.Phase == loading && s.Op == 0 && s.Skip > 0 && s.Skip < s.SavedIndex
		}},
	}
}
