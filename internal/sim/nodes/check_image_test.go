package nodes

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestCrashImagesLeaveTheRunUnchanged(t *testing.T) {
	t.Parallel()
	options := Options{
		Seed: 3, Ticks: 400, Replicas: 3, Groups: 2, Clients: 4, Workload: "partition",
		Only: []string{"kill", "power_loss", "crash_in_restore"},
	}
	plain, err := Run(options)
	require.NoError(t, err)
	options.Judge = validator
	imaged, err := Run(options)
	require.NoError(t, err)
	assert.True(t, imaged.Passed, imaged.String())
	assert.Positive(t, imaged.Hosts[hostImage])
	assert.Equal(t, plain.Digest, imaged.Digest)
	assert.Equal(t, plain.Injected, imaged.Injected)
}

func TestACrashImageShowsAMissingSyncWithoutACrash(t *testing.T) {
	t.Parallel()
	options := Options{
		Seed: 1, Ticks: 300, Replicas: 3, Groups: 1, Only: []string{"delay"}, Judge: validator,
		alone: []string{"checkImage"},
	}
	require.NoError(t, options.Break("report_before_flush"))
	result, err := Run(options)
	require.NoError(t, err)
	require.NotNil(t, result.Failure)
	assert.Contains(t, result.Failure.Text, "would boot wrongly after a power loss")
	assert.Zero(t, result.Crashes)
}
