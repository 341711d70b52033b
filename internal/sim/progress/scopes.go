package progress

import (
	"slices"

	"github.com/viewstamp/viewstamp/impl/vsr"
)

// The voters after a change, as sets of replicas.
const (
	r0r1   = 0b0011
	r1r2   = 0b0110
	r0r1r2 = 0b0111
	r1r2r3 = 0b1110
)

// gateScopes have each kind of step, and each kind of change. Together they take about 14 s.
var gateScopes = []Scope{
	{Name: "view-change", Voters: 3, Writes: 1, ViewChanges: 1},
	{Name: "restarts", Voters: 3, Writes: 1, Restarts: 2},
	{Name: "power-loss", Voters: 3, Writes: 1, PowerLosses: 3, Victims: 3},
	{Name: "corruption", Voters: 3, Writes: 1, CorruptBodies: 2, Victims: 2},
	{Name: "lost-tail", Voters: 3, Writes: 2, LostTails: 1},
	{Name: "lost-tail-and-disk", Voters: 3, Writes: 1, LostTails: 1, LostDisks: 1, Victims: 2},
	{Name: "lost-disks", Voters: 3, Writes: 1, LostDisks: 2, Victims: 2},
	{Name: "checkpoint", Voters: 3, Writes: 2, Checkpoints: 1},
	{Name: "learner", Voters: 3, Learners: 1, Writes: 1, Checkpoints: 1, CorruptBodies: 1},
	{Name: "add-restart", Voters: 2, Learners: 1, Next: r0r1r2, Restarts: 1},
	{Name: "add-lost-disk", Voters: 2, Learners: 1, Next: r0r1r2, LostDisks: 1},
	{Name: "remove", Voters: 3, Next: r1r2, Writes: 1},
	{Name: "replace", Voters: 3, Learners: 1, Next: r1r2r3},
	{Name: "replace-all", Voters: 1, Learners: 2, Next: r1r2, Restarts: 1},
}

// nightlyScopes combine each fault with a view change, and with a change of voters.
var nightlyScopes = []Scope{
	{Name: "view-change-restart", Voters: 3, Writes: 1, ViewChanges: 1, Restarts: 1},
	{Name: "view-change-power-loss", Voters: 3, Writes: 1, ViewChanges: 1, PowerLosses: 1},
	{Name: "view-change-corruption", Voters: 3, Writes: 1, ViewChanges: 1, CorruptBodies: 1},
	{Name: "view-change-lost-tail", Voters: 3, Writes: 1, ViewChanges: 1, LostTails: 1},
	{Name: "view-change-lost-disk", Voters: 3, Writes: 1, ViewChanges: 1, LostDisks: 1},
	{Name: "view-change-checkpoint", Voters: 3, Writes: 2, ViewChanges: 1, Checkpoints: 1},
	{Name: "checkpoint-corruption", Voters: 3, Writes: 2, Checkpoints: 1, CorruptBodies: 1},
	{Name: "add-view-change", Voters: 2, Learners: 1, Next: r0r1r2, ViewChanges: 1},
	{
		Name: "add-two-faults", Voters: 2, Learners: 1, Next: r0r1r2, LostTails: 1, LostDisks: 1,
		Victims: 2,
	},
	{Name: "remove-two-faults", Voters: 3, Next: r1r2, LostTails: 1, LostDisks: 1, Victims: 2},
	{Name: "remove-view-change", Voters: 3, Next: r0r1, ViewChanges: 1},
	{Name: "remove-restart", Voters: 3, Next: r1r2, Writes: 1, Restarts: 1},
	{Name: "remove-corruption", Voters: 3, Next: r1r2, Writes: 1, Checkpoints: 1, CorruptBodies: 1},
	{Name: "replace-view-change", Voters: 2, Learners: 1, Next: r1r2, Writes: 1, ViewChanges: 1},
	{Name: "replace-restart", Voters: 3, Learners: 1, Next: r1r2r3, Restarts: 1},
	{Name: "replace-lost-disk", Voters: 3, Learners: 1, Next: r1r2r3, LostDisks: 1},
}

// GateScopes returns the scopes that "viewstamp verify" searches.
func GateScopes() []Scope { return slices.Clone(gateScopes) }

// NightlyScopes returns the larger scopes, which "make nightly" searches.
func NightlyScopes() []Scope { return slices.Clone(nightlyScopes) }

// Control is a negative control: cores with a defect must fail the search of a scope.
type Control struct {
	// Incident names the public bug that the defect imitates.
	Incident string
	Defect   vsr.Defects
	Scope    Scope
}

// Controls returns the two incidents of Apache Iggy in which a group stops.
func Controls() []Control {
	viewChange := gateScopes[0]
	return []Control{
		{"iggy#4075", vsr.DefectNarrowRepair, viewChange},
		{"iggy#4294", vsr.DefectStallIsPipeline, viewChange},
	}
}
