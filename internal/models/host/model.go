package host

import (
	"slices"
	"strconv"

	"github.com/viewstamp/viewstamp/internal/models/scaffold"
	"github.com/viewstamp/viewstamp/internal/util/lists"
	"github.com/viewstamp/viewstamp/model/explore"
)

// Bug is a mutant, by its name in BugNames of Host.tla, where each is explained.
type Bug string

// The mutants.
const (
	FillWaits             Bug = "fill_waits"
	FillCrowdsOut         Bug = "fill_crowds_out"
	StateNotShortened     Bug = "state_not_shortened"
	StateDropsUncommitted Bug = "state_drops_uncommitted"
	StarvingPrimaryStays  Bug = "starving_primary_stays"
	NoStateAfterDamage    Bug = "no_state_after_damage"
	AckAboveMissing       Bug = "ack_above_missing"
	AppendBlocksRepair    Bug = "append_blocks_repair"
	AppendBlocksView      Bug = "append_blocks_view"
)

// Bugs returns all mutants, in the order of BugNames.
func Bugs() []Bug {
	return []Bug{
		FillWaits, FillCrowdsOut, StateNotShortened, StateDropsUncommitted, StarvingPrimaryStays,
		NoStateAfterDamage, AckAboveMissing, AppendBlocksRepair, AppendBlocksView,
	}
}

// Config holds the constants of Host.tla.
type Config struct {
	MaxOp, MaxView, Room, Fit, Pipeline int
	Appends                             bool
	Bugs                                []Bug
}

// Validate returns an error for the first constant that the model does not support.
func (c Config) Validate() error {
	const most = 9 // Canonical sets rely on single digits.
	return scaffold.First("Host",
		scaffold.In("MaxOp", c.MaxOp, 1, most), scaffold.In("MaxView", c.MaxView, 1, most),
		scaffold.In("Room", c.Room, 1, most), scaffold.In("Fit", c.Fit, 1, most),
		scaffold.In("Pipeline", c.Pipeline, 1, most), scaffold.Known(c.Bugs, Bugs()),
	)
}

func (c Config) has(b Bug) bool { return slices.Contains(c.Bugs, b) }

// ActionKind names an action of Host.tla.
type ActionKind uint8

// The actions, in the order of Host!Next.
const (
	Damage ActionKind = iota + 1
	Create
	Restart
	Adopt
	Lead
	Prepare
	Corrupt
	LeaveView
	Commit
	BeginFill
	BeginAppend
	StoreFill
	RefuseFill
	Acknowledge
	Checkpoint
	Release
	Transfer
)

var actionNames = scaffold.Names[ActionKind]{
	"", "Damage", "Create", "Restart", "Adopt", "Lead", "Prepare", "Corrupt", "LeaveView", "Commit",
	"BeginFill", "BeginAppend", "StoreFill", "RefuseFill", "Acknowledge", "Checkpoint", "Release",
	"Transfer",
}

// String returns the action's name in the module.
func (k ActionKind) String() string { return actionNames.Of(k) }

// Action is one labelled step. Op is the op of BeginFill and Acknowledge, or the head of Adopt.
// Commit is the commit number of Adopt.
type Action struct {
	Kind       ActionKind
	Op, Commit int
}

// Name returns the action's name without arguments.
func (a Action) Name() string { return a.Kind.String() }

// String returns the label, as in Adopt(3,1).
func (a Action) String() string {
	if a.Kind == Adopt {
		return scaffold.Label(a.Name(), strconv.Itoa(a.Op), strconv.Itoa(a.Commit))
	}
	if a.Op > 0 {
		return scaffold.Label(a.Name(), strconv.Itoa(a.Op))
	}
	return a.Name()
}

// actions returns every action with all its arguments, in the order of Host!Next.
func (c Config) actions() (all []Action) {
	for _, kind := range actionNames.All() {
		if kind != Adopt && kind != BeginFill && kind != Acknowledge {
			all = append(all, Action{Kind: kind})
			continue
		}
		for op := range c.MaxOp + 1 {
			for commit := 0; kind == Adopt && commit <= c.MaxOp; commit++ {
				all = append(all, Action{kind, op, commit})
			}
			if kind != Adopt && op > 0 {
				all = append(all, Action{Kind: kind, Op: op})
			}
		}
	}
	return all
}

// ActionCalls returns the TLA+ call of every action, for the comparison with TLC.
func ActionCalls(c Config) []scaffold.ActionCall {
	return lists.Map(lists.Map(c.actions(), Action.String), scaffold.Call)
}

// Model returns the model of Host.tla. It panics on a configuration that Validate refuses.
func Model(c Config) explore.Model[State, Action] {
	scaffold.MustValidate(c)
	steps := [...]func(*State, Action) bool{
		nil, c.damage, c.create, c.restart, c.adopt, c.lead, c.prepare, c.corrupt, c.leaveView,
		c.commit, c.beginFill, c.beginAppend, c.storeFill, c.refuseFill, c.Acknowledge, c.checkpoint,
		c.release, c.transfer,
	}
	actions := c.actions()
	return explore.Model[State, Action]{
		Name: "Host",
		Init: func() []State { return []State{{Role: Absent}} },
		Next: func(s State, yield func(Action, State)) {
			var t State // It is on the heap, so all actions share it.
			for _, a := range actions {
				t = s
				if steps[a.Kind](&t, a) {
					yield(a, t)
				}
			}
		},
		Key: appendKey, Canonical: appendCanonical, Format: format,
		Always: c.invariants(), Sometimes: c.goals(),
	}
}
