package adoption

import (
	"slices"

	"github.com/viewstamp/viewstamp/internal/util/lists"
	"github.com/viewstamp/viewstamp/model/explore"
	"github.com/viewstamp/viewstamp/model/internal/scaffold"
)

// Bug is a mutant, by its name in BugNames of Adoption.tla, where each is explained.
type Bug string

// Bugs returns all mutants, in the order of BugNames.
func Bugs() []Bug { return []Bug{"sends_unsynced", "chooses_after_sync"} }

// Config holds the constants of Adoption.tla.
type Config struct {
	MaxOp int
	Bugs  []Bug
}

const (
	replicas = 3
	primary  = 0
	quorum   = 2
	// opsMax bounds MaxOp.
	opsMax = 8
)

// Validate returns an error for the first constant that the model does not support.
func (c Config) Validate() error {
	return scaffold.First("Adoption",
		scaffold.In("MaxOp", c.MaxOp, 1, opsMax),
		scaffold.Known(c.Bugs, Bugs()))
}

func (c Config) has(b Bug) bool { return slices.Contains(c.Bugs, b) }

// State is a state of Adoption.tla, which explains each variable.
type State struct {
	Stored, Synced              [replicas]uint8
	Leads                       bool
	Commit, Chosen, Sent, Floor uint8
}

func appendCanonical(dst []byte, s State) []byte {
	return scaffold.AppendRecord(dst, []scaffold.Field{
		{Name: "chosen", Value: scaffold.Number(s.Chosen)},
		{Name: "commit", Value: scaffold.Number(s.Commit)},
		{Name: "floor", Value: scaffold.Number(s.Floor)},
		{Name: "leads", Value: scaffold.Bool(s.Leads)},
		{Name: "sent", Value: scaffold.Number(s.Sent)},
		{Name: "stored", Value: scaffold.Function(0, s.Stored[:], scaffold.Number)},
		{Name: "synced", Value: scaffold.Function(0, s.Synced[:], scaffold.Number)},
	})
}

// ActionKind names an action of Adoption.tla.
type ActionKind uint8

// The actions, in the order of Adoption!Next. The first three have a replica as their argument.
const (
	Store ActionKind = iota + 1
	Sync
	LosePower
	Commit
	Choose
	Send
	Adopt
)

var actionNames = scaffold.Names[ActionKind]{
	"", "Store", "Sync", "LosePower", "Commit", "Choose", "Send", "Adopt",
}

// Action is an action with its argument.
type Action struct {
	Kind    ActionKind
	Replica uint8
}

// Name returns the action's name without arguments.
func (a Action) Name() string { return actionNames.Of(a.Kind) }

// String returns the label, as in Sync(2).
func (a Action) String() string {
	if a.Kind > LosePower {
		return a.Name()
	}
	return scaffold.Label(a.Name(), scaffold.Number(a.Replica))
}

func actions() (all []Action) {
	for r := range uint8(replicas) {
		all = append(all, Action{Store, r}, Action{Sync, r}, Action{LosePower, r})
	}
	return append(all, Action{Kind: Commit}, Action{Kind: Choose}, Action{Kind: Send},
		Action{Kind: Adopt})
}

// ActionCalls returns the TLA+ call of every action, for the comparison with TLC.
func ActionCalls(Config) []scaffold.ActionCall {
	return lists.Map(lists.Map(actions(), Action.String), scaffold.Call)
}

// step returns the state after an action, and whether the action is enabled.
func (c Config) step(s State, a Action) (t State, enabled bool) {
	t, r := s, a.Replica
	switch a.Kind {
	case Store:
		enabled = s.Stored[r] < s.Stored[primary]
		if r == primary {
			enabled = s.Leads && int(s.Stored[r]) < c.MaxOp
		}
		t.Stored[r]++
	case Sync:
		enabled, t.Synced[r] = s.Synced[r] < s.Stored[r], s.Stored[r]
	case LosePower:
		enabled, t.Stored[r], t.Leads = true, s.Synced[r], s.Leads && r != primary
	case Commit:
		holders := lists.Count(s.Stored[:], func(stored uint8) bool { return stored > s.Commit })
		enabled = s.Leads && holders >= quorum
		t.Commit++
	case Choose:
		enabled, t.Chosen = s.Leads && s.Chosen == 0 && s.Commit > 0, s.Commit
	case Send:
		synced := s.Synced[primary] >= s.Chosen || c.has("sends_unsynced")
		enabled, t.Sent = s.Leads && s.Chosen > 0 && s.Sent == 0 && synced, s.Chosen
		if c.has("chooses_after_sync") {
			t.Sent = s.Commit
		}
	case Adopt:
		enabled, t.Floor = s.Floor < s.Sent, s.Sent
	}
	return t, enabled
}

// Model returns the model of Adoption.tla.
func Model(c Config) explore.Model[State, Action] {
	all := actions()
	return explore.Model[State, Action]{
		Name: "Adoption", Key: appendCanonical, Canonical: appendCanonical,
		Init: func() []State { return []State{{Leads: true}} },
		Next: func(s State, yield func(Action, State)) {
			for _, a := range all {
				if t, enabled := c.step(s, a); enabled {
					yield(a, t)
				}
			}
		},
		Always: []explore.Property[State]{
			scaffold.Holds("AdoptedOpsSurvive", "no replica has an op that a state record calls committed",
				func(s *State) bool { return slices.Max(s.Stored[:]) >= s.Floor }),
		},
		Sometimes: []explore.Goal[State]{{Name: "LostAnOpAfterAnAdoption", Reached: func(s State) bool {
			return s.Floor > 0 && slices.Max(s.Stored[:]) < s.Commit
		}}},
	}
}
