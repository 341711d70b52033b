package coresearch

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/judge/coreeval"
	"github.com/viewstamp/viewstamp/internal/spec"
	"github.com/viewstamp/viewstamp/model/core"
)

// Each run breaks one assumption of the proof, without a mutant, and loses a committed op. Each of
// its paths that keeps the assumptions must be safe.
func TestEachAssumptionOfTheProofIsNeeded(t *testing.T) {
	t.Parallel()
	judge := loadText(t)
	runs, err := ParseRuns(string(spec.Files()["CoreRuns.tla"]) + `
  body_outside_log |->
    Three \o Replicate(0, 2) \o Elect(1, 2) \o Merge(1) \o Fill(1) \o Damage(0) \o Damage(2)
    \o Leave(1) \o Leave(2) \o Leave(0) \o Vote(0) \o Vote(1) \o Vote(2) \o Start(2)`)
	require.NoError(t, err)
	for _, tc := range []struct {
		name, run, fault, want string
	}{
		{"corruption takes both copies", "power_fails", "log", "FewDamagedVotes"},
		{"only a deposed primary-elect has a copy", "body_outside_log", "cache", "FewDamagedVotes"},
		{"two disks are replaced without seals", "vote_without_seal", "disk", "NoHastyVote"},
	} {
		c := Config{
			N: 3, Founders: 3, Replicated: tc.fault == "cache", Faults: []string{tc.fault},
			MaxView: 2, MaxRequest: 1, MaxRestart: 2, MaxFault: 2, MaxVictim: 2,
		}
		losses := 0
		c.eachLoss(Model(c).Init()[0], coreeval.Run{}, runs[tc.run], func(path *coreeval.Run) {
			verdict, err := judge.Check(path, coreeval.Options{})
			require.NoError(t, err, tc.name)
			assert.Equal(t, []string{tc.want}, verdict.Exceeded, tc.name)
			losses++
		})
		assert.Positive(t, losses, tc.name)
	}
}

// eachLoss follows a run with all its choices, and yields each path that violates KeepsCommitted.
func (c *Config) eachLoss(s State, path coreeval.Run, run []Action, yield func(*coreeval.Run)) {
	isLoss := func(v core.Violation) bool { return v.Invariant == "KeepsCommitted" }
	c.eachPath(s, path, run, func(end State, path *coreeval.Run) {
		if slices.ContainsFunc(end.Violations(), isLoss) {
			yield(path)
		}
	})
}
