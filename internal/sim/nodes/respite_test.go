package nodes

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestARespiteRecoversWithoutClientsAndThenResumesTheFaults(t *testing.T) {
	t.Parallel()
	s, p := warmedUp(t)
	s.stormyShape = s.plan.shape
	p.Crash(false)
	s.planRespite(true)
	require.NotZero(t, s.respiteAt)
	for s.respiteAt != 0 {
		s.tick()
		s.takeRespiteIfDue()
	}
	require.Nil(t, s.result.Failure)
	assert.Equal(t, 1, s.result.Injected[silenceName])
	assert.True(t, p.Up)
	assert.False(t, s.healed)
}

func TestAReplicaThatStaysBusyInASilenceFailsTheRun(t *testing.T) {
	t.Parallel()
	s, p := warmedUp(t)
	s.respiteAt = s.schedule.Now
	s.heal()
	for s.missingProgress() != "" {
		s.tick()
	}
	p.Disk.Limit(1)
	require.False(t, p.hostOf(0).Cover()) // Its checkpoint can never finish.
	for s.result.Failure == nil && !s.hasConverged() {
		s.tick()
	}
	s.requireFailure(t, "busy without clients")
}
