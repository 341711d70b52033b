package progress

import (
	"context"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/internal/members"
)

func TestADeadStateIsReportedWithItsShortestStepsAndItsReplicas(t *testing.T) {
	t.Parallel()
	result, err := Search(t.Context(), Scope{Voters: 3, Writes: 1}, vsr.DefectNarrowRepair)
	require.NoError(t, err)
	require.NotNil(t, result.Failure)
	assert.Equal(t, []string{"request r0", "r0 and r1 talk"}, result.Failure.Steps)
	assert.Equal(t, "r0, r1, r2 cannot go on alone", result.Failure.Reason)
	assert.Regexp(t, `\n  r2 normal view=0.0 .* op_head=0 commit=0/1 `, result.Failure.Stuck)
}

func TestEachControlFailsOnlyWithItsDefect(t *testing.T) {
	t.Parallel()
	for _, control := range Controls() {
		result, err := Search(t.Context(), control.Scope, control.Defect)
		require.NoError(t, err)
		assert.NotNil(t, result.Failure, control.Incident)
		assert.Contains(t, GateScopes(), control.Scope, "verify shows that it passes without the defect")
	}
}

// A patch mutant needs this test: without the learner's checkpoint, a state of this scope is dead.
func TestVotersGoOnFromTheCheckpointOfALearner(t *testing.T) {
	t.Parallel()
	scopes := GateScopes()
	learner := scopes[slices.IndexFunc(scopes, func(s Scope) bool { return s.Name == "learner" })]
	result, err := Search(t.Context(), learner, 0)
	require.NoError(t, err)
	assert.Nil(t, result.Failure)
	assert.Empty(t, result.Untaken)
	assert.Positive(t, result.Excused)
}

func TestASearchNamesTheStepsThatItCouldNotTake(t *testing.T) {
	t.Parallel()
	result, err := Search(t.Context(), Scope{Voters: 3, Restarts: 1, Checkpoints: 1}, 0)
	require.NoError(t, err)
	assert.Equal(t, []string{"checkpoint"}, result.Untaken, "no op exists")
}

func TestASearchEndsWithItsContext(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	_, err := Search(ctx, Scope{Voters: 3}, 0)
	assert.ErrorIs(t, err, context.Canceled)
}

// r1 has lost its disk.
func TestOnlyASecondFaultyVoterGivesAnExcuse(t *testing.T) {
	t.Parallel()
	c := (&Scope{Voters: 3}).boot(0)
	step{kind: wipe, replica: 1}.takeAlone(c)
	excuses := map[members.Nodes]Excuse{0b111: "", 0b101: "", 0b110: ReplacedDiskWaits}
	for quorum, want := range excuses {
		s := NewRescue(c, Plan{Quorum: quorum, Epochs: c.Server().Members.Epochs, Victims: 0b010})
		for r := range quorum.All {
			s.cluster.Core(int(r)).ResumeTime()
		}
		assert.Equal(t, want == "", s.isPromised(), quorum)
		passes, excuse := s.Run()
		assert.True(t, passes, quorum)
		assert.Equal(t, want, excuse, quorum)
		assert.Equal(t, want == "", s.Served(), quorum)
	}
}

func TestEachExcuseIsInTheManual(t *testing.T) {
	t.Parallel()
	page, err := os.ReadFile("../../../docs/broker/limits.md")
	require.NoError(t, err)
	_, section, _ := strings.Cut(string(page), "\n## When a group stops\n")
	section, _, _ = strings.Cut(section, "\n## ")
	for _, excuse := range Excuses() {
		assert.Contains(t, section, "### "+string(excuse)+"\n")
	}
}
