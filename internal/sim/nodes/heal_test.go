package nodes

import (
	"context"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/sim/nodes/walread"
	"github.com/viewstamp/viewstamp/internal/storage/datadir"
)

// A crash that is injected into a task of the broker ends the process, and does not fail the run.
func TestAProcessMayDieInATask(t *testing.T) {
	t.Parallel()
	s, p := warmedUp(t)
	p.incarnation.spawn(func(ctx context.Context) error {
		p.incarnation.Wait(ctx, nil, tickTime)
		p.armCrash()
		for {
			if err := p.Disk.SyncDir(datadir.Log); err != nil {
				return err
			}
		}
	})
	s.tick()
	require.Nil(t, s.result.Failure)
	require.Equal(t, 1, s.result.Crashes)
}

// A gap makes a log untrusted at each boot, also after it has adopted a log. Beside a wiped
// replica, a view then needs the abstention of that replica (R16).
func TestAViewStartsBesideAnUntrustedLogAndAWipedOne(t *testing.T) {
	t.Parallel()
	s, p := warmedUp(t)
	s.plan.faultLimits.victims = [processesMax]bool{true, true}
	restart := func(p *process) { p.Crash(false); p.start() }
	all, _ := walread.Log(p.Disk)
	p.noteCorruption()
	p.corruptIndexes(all[1].At)
	restart(p)
	require.True(t, p.state(0).Untrusted)
	for p.state(0).Untrusted && s.result.Failure == nil {
		s.tick()
	}
	restart(p)
	require.True(t, p.state(0).Untrusted)

	lost := s.processes[1]
	lost.Crash(false)
	lost.newDisk()
	lost.start()
	require.True(t, lost.state(0).Wiped)
	s.healAndWait()
	require.Nil(t, s.result.Failure)
	require.False(t, lost.state(0).Wiped)
}
