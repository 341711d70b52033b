package nodes

import (
	"errors"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/storage/superblock"
)

// unstarted returns a simulation whose plan the test may still change.
func unstarted(t *testing.T, options Options) *simulation {
	t.Helper()
	options, err := options.withDefaults()
	require.NoError(t, err)
	s := newSimulation(options)
	t.Cleanup(s.release)
	return s
}

func (s *simulation) pass(ticks int) {
	for range ticks {
		s.tick()
	}
}

func (s *simulation) requireFailure(t *testing.T, text string) {
	t.Helper()
	require.NotNil(t, s.result.Failure)
	require.Contains(t, s.result.Failure.Text, text)
}

func mustPass(t *testing.T, options Options) *Result {
	t.Helper()
	result, err := Run(options)
	require.NoError(t, err)
	require.True(t, result.Passed, result.String())
	return result
}

// warmedUp is a sound run in which some ops are committed, and its first process.
func warmedUp(t *testing.T) (*simulation, *process) {
	t.Helper()
	s := unstarted(t, Options{Seed: 1, Replicas: 3, Groups: 1, Only: []string{"delay"}})
	s.plan.upgrade = upgradeDone
	require.NoError(t, s.start())
	for len(s.check.groups[0].log) < 3 {
		s.tick()
	}
	return s, s.processes[0]
}

// Every check of what a process has come back with, and hands on, must be able to fail: each case
// spoils one thing of a sound run.
func TestEachCheckOfAWitnessFails(t *testing.T) {
	t.Parallel()
	other := wire.PrepareID{Op: 1 << 20, Checksum: wire.Checksum{Lo: 1}}
	for name, tc := range map[string]struct {
		want   string
		victim bool
		spoil  func(*simulation, *process)
	}{
		"an op is promised that nobody can read": {FailPromise, false, func(s *simulation, p *process) {
			s.check.checkPromise(p, 0, 0, other)
		}},
		"an unharmed victim promises such an op": {FailPromise, true, func(s *simulation, p *process) {
			s.check.checkPromise(p, 0, 0, other)
		}},
		"a boot fails, and not for its corrupt file": {FailBoot, true, func(_ *simulation, p *process) {
			p.corruptFiles(false, superblock.FileA)
			p.handleBootError(errors.New("another cause"))
		}},
		"another body is handed on": {FailCorruption, true, func(s *simulation, p *process) {
			p.noteCorruption()
			s.check.checkSentBody(p, 0, &wire.Prepare{Body: []byte("another")})
		}},
		"a process boots without its superblock": {FailBoot, true, func(s *simulation, p *process) {
			s.check.checkBootRefused(p, nil)
		}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s, p := warmedUp(t)
			s.plan.faultLimits.victims[p.ID] = tc.victim
			require.Nil(t, s.result.Failure)
			tc.spoil(s, p)
			require.NotNil(t, s.result.Failure)
			require.Equal(t, tc.want, s.result.Failure.Kind, s.result.Failure.Text)
		})
	}
}

// A promise of an older view is forgotten with the first of a newer one.
func TestPromisesAreThoseOfTheNewestView(t *testing.T) {
	t.Parallel()
	var p promises
	p.add(2, wire.PrepareID{Op: 5})
	p.add(1, wire.PrepareID{Op: 9})
	require.Len(t, p.ids, 1)
	p.add(3, wire.PrepareID{Op: 4})
	require.Equal(t, map[wire.Op]wire.Checksum{4: {}}, p.ids)
}
