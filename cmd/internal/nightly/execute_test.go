//go:build unix

package main

import (
	"context"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func newMachine(t *testing.T) machine {
	t.Helper()
	m := machine{root: t.TempDir()}
	require.NoError(t, os.MkdirAll(filepath.Join(m.root, logFolder), 0o700))
	return m
}

func TestTheFirstCommandThatDoesNotPassGivesTheVerdict(t *testing.T) {
	t.Parallel()
	for want, s := range map[verdict]suite{
		passed:    {commands: []string{"true", "true"}},
		failed:    {commands: []string{"true", "exit 2", "true"}},
		undecided: {commands: []string{"exit 3", "true"}},
		"":        {commands: []string{"true"}, needs: []string{"no-such-program"}},
	} {
		got, detail := newMachine(t).execute(t.Context(), s)
		assert.Equal(t, want, got, detail)
	}
}

func TestASuiteWithoutTheJarIsSkipped(t *testing.T) {
	t.Setenv("PATH", t.TempDir())
	t.Setenv("JAVA_HOME", "")
	s := suite{commands: []string{"exit 1"}, needs: []string{needsJar}}
	got, detail := newMachine(t).execute(t.Context(), s)
	assert.Empty(t, got)
	assert.Contains(t, detail, "TLC is not available")
}

func TestASecondRunInOneCheckoutIsRefused(t *testing.T) {
	t.Parallel()
	m := newMachine(t)
	unlock, err := m.lock()
	require.NoError(t, err)
	_, err = m.lock()
	require.ErrorContains(t, err, "another run is at work")
	unlock()
	unlock, err = m.lock()
	require.NoError(t, err)
	unlock()
}

func TestAnInterruptedSuiteCleansUpAndHasNoVerdict(t *testing.T) {
	t.Parallel()
	m := newMachine(t)
	ctx, interrupt := context.WithCancel(t.Context())
	defer interrupt()
	ended := make(chan verdict, 1)
	go func() {
		v, _ := m.execute(ctx, suite{commands: []string{
			`trap ': >cleaned; exit 1' TERM; : >begun; while :; do sleep 1; done`,
		}})
		ended <- v
	}()
	require.Eventually(t, func() bool {
		_, err := os.Stat(filepath.Join(m.root, "begun"))
		return err == nil
	}, time.Minute, 10*time.Millisecond)
	interrupt()
	assert.Empty(t, <-ended)
	assert.FileExists(t, filepath.Join(m.root, "cleaned"))
}
