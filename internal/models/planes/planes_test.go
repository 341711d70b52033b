package planes_test

import (
	"maps"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/models/modeltest"
	"github.com/viewstamp/viewstamp/internal/models/planes"
)

// Package internal/check runs every cfg and mutant of the module against the manifest's figures.
func TestEveryActionIsTakenAndHasItsCall(t *testing.T) {
	t.Parallel()
	c := planes.Config{N: 2, MaxOp: 1, MaxView: 1, MaxRestart: 1, Deletes: true}
	m := planes.Model(c)
	taken := modeltest.Labels(t, m, planes.ActionCalls(c))
	c.Polls, c.Replicated = true, true
	maps.Copy(taken, modeltest.Labels(t, planes.Model(c), planes.ActionCalls(c)))
	modeltest.AllTaken(t, taken, planes.ActionKinds())
	result := modeltest.Check(t, m)
	require.Nil(t, result.Violation)
	require.Empty(t, result.Unreached())
	require.Equal(t, result.Distinct, modeltest.Texts(t, m))
}

func TestAnAcknowledgedPurgeMayNotFollowASend(t *testing.T) {
	t.Parallel()
	c := planes.Config{N: 2, MaxOp: 1, Bugs: []planes.Bug{"request_before_purge"}}
	modeltest.Caught(t, planes.Model(c), "PurgeComesFirst", 8)
}

func TestConfigSaysWhatIsWrong(t *testing.T) {
	t.Parallel()
	require.EqualError(t, planes.Config{N: 4}.Validate(), "Planes: N is 4, expected 2 to 3")
	require.Panics(t, func() { planes.Model(planes.Config{N: 2, Bugs: []planes.Bug{"typo"}}) })
}
