package sim

import (
	"fmt"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/internal/util/longtest"
)

// firstFailure runs seeds from 1 on until one fails other than by a tolerated kind.
func firstFailure(
	t *testing.T, defects vsr.Defects, seeds uint64, tolerated ...string,
) *Result {
	t.Helper()
	for seed := uint64(1); seed <= seeds; seed++ {
		s := unstarted(t, Options{
			Seed: seed, Faults: FaultsSwarm, Defects: defects, NoCheckpoints: true,
			Wipe: defects.Has(vsr.DefectWipedVotes) || defects.Has(vsr.DefectWipedAnyView),
		})
		s.tolerated = tolerated
		require.NoError(t, s.run())
		if !s.result.Passed {
			return s.result
		}
	}
	require.Fail(t, "no seed fails", "%v, %d seeds", defectsIn(defects), seeds)
	return nil
}

// The swarm finds each rule that a core breaks on purpose, by the check that is there for it.
func TestEachDefectIsCaught(t *testing.T) {
	longtest.Skip(t)
	t.Parallel()
	const seeds = 300
	for _, tc := range []struct {
		name      string
		tolerated []string
		want      []string
	}{
		{name: "stall_is_pipeline", want: []string{FailCore, FailContradiction}},
		{name: "narrow_repair", want: []string{FailCore, FailStalled}},
		{name: "narrow_repair", tolerated: []string{FailCore}, want: []string{FailStalled}},
		{name: "volatile_view", want: []string{FailCore}},
		{name: "send_first", want: []string{FailCore}},
		{name: "send_first", tolerated: []string{FailCore}, want: []string{FailDurableFirst}},
		{name: "no_nonce", want: []string{FailCore}},
		{name: "start_hollow", want: []string{FailCore}},
		{name: "longest_log", want: []string{FailCore}},
		{name: "wiped_votes", want: []string{FailCore}},
		{name: "wiped_any_view", want: []string{FailCore}},
	} {
		t.Run(fmt.Sprint(tc.name, " tolerating ", tc.tolerated), func(t *testing.T) {
			t.Parallel()
			defect, err := vsr.ParseDefect(tc.name)
			require.NoError(t, err)
			result := firstFailure(t, defect, seeds, tc.tolerated...)
			t.Log(result)
			assert.Contains(t, tc.want, result.Failure.Kind, result.String())
			assert.Contains(t, result.Reproduce(), "--defect "+tc.name)
		})
	}
}

// A defect that joins the core must join the list here, or be refused.
func TestEveryDefectOfTheCoreIsRun(t *testing.T) {
	t.Parallel()
	for _, name := range vsr.DefectNames() {
		defect, err := vsr.ParseDefect(name)
		require.NoError(t, err)
		_, err = Options{Seed: 1, Defects: defect}.withDefaults()
		assert.Equal(t, slices.Contains(defectNames, name), err == nil, "%s: %v", name, err)
	}
}

// A local read that says it is linearizable is found out by what it shows, and by the history.
func TestMislabelledReadsAreCaught(t *testing.T) {
	t.Parallel()
	for kind, tolerated := range map[string][]string{FailRead: nil, FailHistory: {FailRead}} {
		t.Run(kind, func(t *testing.T) {
			t.Parallel()
			s := unstarted(t, Options{Seed: 2, Faults: FaultsLight, Clients: 6})
			s.mislabelled, s.tolerated = true, tolerated
			require.NoError(t, s.run())
			s.requireFailure(t, kind)
		})
	}
}
