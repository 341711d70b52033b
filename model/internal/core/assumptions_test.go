package core

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/check/coremodel"
	"github.com/viewstamp/viewstamp/spec"
)

// Each run breaks one assumption of the proof, without a mutant, and loses a committed op. Each of
// its paths that keeps the assumptions must be safe.
func TestEachAssumptionOfTheProofIsNeeded(t *testing.T) {
	t.Parallel()
	runs, err := ParseRuns(string(spec.Files()["CoreRuns.tla"]) + `
  body_outside_log |->
    Three \o Replicate(0, 2) \o Elect(1, 2) \o Merge(1) \o Fill(1) \o Damage(0) \o Damage(2)
    \o Leave(1) \o Leave(2) \o Leave(0) \o Vote(0) \o Vote(1) \o Vote(2) \o Start(2)`)
	require.NoError(t, err)
	for _, tc := range []struct {
		name, run, fault string
		want             coremodel.Excess
	}{
		{"corruption takes both copies", "power_fails", "log", coremodel.DamagedQuorum},
		{"only a deposed primary-elect has a copy", "body_outside_log", "cache", coremodel.DamagedQuorum},
		{"two disks are replaced without seals", "vote_without_seal", "disk", coremodel.HastyVote},
	} {
		c := Config{
			N: 3, Founders: 3, Replicated: tc.fault == "cache", Faults: []string{tc.fault},
			MaxView: 2, MaxRequest: 1, MaxRestart: 2, MaxFault: 2, MaxVictim: 2,
		}
		found := c.lossesOn(Model(c).Init()[0], coremodel.Limits{}, runs[tc.run])
		assert.Equal(t, []coremodel.Excess{tc.want}, distinct(found), tc.name)
	}
}

// lossesOn follows a run with all its choices. For each path that violates KeepsCommitted, it
// returns the assumption that the path has broken.
func (c *Config) lossesOn(s State, l coremodel.Limits, run []Action) (found []coremodel.Excess) {
	isLoss := func(v coremodel.Violation) bool { return v.Invariant == "KeepsCommitted" }
	if slices.ContainsFunc(s.Violations(), isLoss) {
		return []coremodel.Excess{l.Excess}
	}
	if len(run) == 0 {
		return nil
	}
	c.candidates(&s, step{Kind: run[0].Kind, Replica: run[0].Replica}, func(taken step) {
		next, limits := State{s.Clone(), s.after(&taken)}, l
		if next.Apply(&taken) == "" {
			limits.Note(next.State, &taken)
			found = append(found, c.lossesOn(next, limits, run[1:])...)
		}
	})
	return found
}
