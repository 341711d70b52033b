package nodes

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
)

func TestDisasterRecoveryMustFindEachPromisedOp(t *testing.T) {
	t.Parallel()
	for _, invented := range []bool{false, true} {
		s := withUnsyncedOps(t, vsr.PolicyPersisted)
		p := s.processes[1]
		made := &s.check.groups[1].promises[p.ID]
		require.NotEmpty(t, made.ids)
		if invented {
			made.ids[1] = wire.Checksum{Lo: 1}
		}
		p.Crash(false)
		p.start()
		if !invented {
			require.Nil(t, s.result.Failure)
			continue
		}
		s.requireFailure(t, "disaster recovery would not find op 1")
	}
}

func TestAStalledReplicaMayReadOnlyTheAgreedLog(t *testing.T) {
	t.Parallel()
	s := withUnsyncedOps(t, vsr.PolicyPersisted)
	s.blockLinks(func(int) bool { return true })
	p := s.processes[1]
	p.Crash(false) // It then has the ops in its log, and cannot execute them without a primary.
	s.healed = true
	s.pass(2 * (s.plan.shape.RestartTicks + s.plan.timers.ViewChangeStatusTicks))
	require.Nil(t, s.result.Failure)
	require.NotEmpty(t, p.hostOf(1).Unexecuted())
	s.check.groups[1].log[0].checksum.Lo++
	s.pass(stalledCheckTicks)
	s.requireFailure(t, "would serve local reads from")
}
