package checkcmd_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/cmd/internal/cli"
)

func TestASmallMemoryLimitLeavesTheCheckUndecided(t *testing.T) {
	t.Parallel()
	file := filepath.Join(t.TempDir(), "search")
	status, stdout, _ := program.Do(t, "check", "--cfg", "ci-111", "--memory", "1KiB")
	require.Equal(t, cli.StatusUndecided, status, stdout)
	assert.Contains(t, stdout, "ended by the memory limit after 1 states of depth 1, before all")
	assert.Contains(t, stdout, "more --memory or a smaller cfg would help")
	status, stdout, _ = program.Do(t, "check", "--cfg", "ci-111", "--memory", "1KiB", "--save", file)
	require.Equal(t, cli.StatusUndecided, status, stdout)
	assert.Contains(t, stdout, "continue with --resume")
	status, stdout, _ = program.Do(t, "check", "--cfg", "ci-111", "--resume", file)
	require.Equal(t, cli.StatusPassed, status, stdout)
	assert.Contains(t, stdout, "13,503 states, 52,989 transitions, depth 20, 25/25 goals")
	assert.Regexp(t, `, [1-9][\d,]* states without a successor`, stdout)

	status, stdout, stderr := program.Do(t, "check", "--cfg", "ci-110", "--resume", file)
	require.Equal(t, cli.StatusUsage, status)
	assert.Empty(t, stdout)
	assert.Contains(t, stderr, "expected")
	assert.Contains(t, stderr, "cannot be resumed")
	require.NoError(t, os.WriteFile(file, []byte("hello"), 0o600))
	status, stdout, stderr = program.Do(t, "check", "--cfg", "ci-111", "--resume", file, "--json")
	require.Equal(t, cli.StatusUsage, status)
	assert.Contains(t, stdout, `"checks":[],"error":`)
	assert.Contains(t, stderr, "no saved search")
}

func TestATimeLimitLeavesTheCheckUndecided(t *testing.T) {
	t.Parallel()
	file := filepath.Join(t.TempDir(), "search")
	command := "check --cfg ci-211-lazy --time 150ms --save " + file
	status, stdout, _ := program.Do(t, strings.Fields(command)...)
	require.Equal(t, cli.StatusUndecided, status, stdout)
	assert.Contains(t, stdout, "ended by an interruption after ")
	assert.FileExists(t, file)
}
