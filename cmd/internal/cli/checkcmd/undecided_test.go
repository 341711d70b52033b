package checkcmd_test

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/cmd/internal/cli"
)

func TestASmallMemoryLimitLeavesTheCheckUndecided(t *testing.T) {
	t.Parallel()
	file := filepath.Join(t.TempDir(), "search")
	stdout, _ := program.Exits(t, cli.StatusUndecided, "check --cfg ci-111 --memory 1KiB")
	assert.Contains(t, stdout, "ended by the memory limit after 1 states of depth 1, before all")
	assert.Contains(t, stdout, "more --memory or a smaller cfg would help")
	stdout, _ = program.Exits(t, cli.StatusUndecided, "check --cfg ci-111 --memory 1KiB --save", file)
	assert.Contains(t, stdout, "continue with --resume")
	stdout, _ = program.Exits(t, cli.StatusPassed, "check --cfg ci-111 --resume", file)
	assert.Contains(t, stdout, "13,503 states, 52,989 transitions, depth 20, 25/25 goals")
	assert.Regexp(t, `, [1-9][\d,]* states without a successor`, stdout)

	stdout, stderr := program.Exits(t, cli.StatusUsage, "check --cfg ci-110 --resume", file)
	assert.Empty(t, stdout)
	assert.Contains(t, stderr, "expected")
	assert.Contains(t, stderr, "cannot be resumed")
	require.NoError(t, os.WriteFile(file, []byte("hello"), 0o600))
	stdout, stderr = program.Exits(t, cli.StatusUsage, "check --cfg ci-111 --resume", file, "--json")
	assert.Contains(t, stdout, `"checks":[],"error":`)
	assert.Contains(t, stderr, "no saved search")
}

func TestATimeLimitLeavesTheCheckUndecided(t *testing.T) {
	t.Parallel()
	file := filepath.Join(t.TempDir(), "search")
	command := "check --cfg ci-211-lazy --time 150ms --save " + file
	stdout, _ := program.Exits(t, cli.StatusUndecided, command)
	assert.Contains(t, stdout, "ended by an interruption after ")
	assert.FileExists(t, file)
}
