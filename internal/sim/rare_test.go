package sim

import (
	"context"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/internal/runtime/record"
	"github.com/viewstamp/viewstamp/internal/util/longtest"
)

// What is rare happens, and nothing comes of it.
func TestSwarmWithWhatIsRare(t *testing.T) {
	t.Parallel()
	seeds := longtest.Size[uint64](60, 15)
	for _, replicas := range []int{3, 5} {
		result, err := Swarm(context.Background(), 1, seeds,
			Options{Faults: FaultsSwarm, Rare: true, Replicas: replicas}, nil)
		require.NoError(t, err)
		for _, failed := range result.Failures {
			t.Errorf("%v\n%s", failed.Failure, failed.Reproduce)
		}
		for _, kind := range []string{
			"lost_tail", "lost_body", "slow_execute", "slow_checkpoint", "greedy",
		} {
			assert.Positive(t, result.Coverage.Count("fault", kind), kind)
		}
	}
}

func TestARunWithWhatIsRareIsReproduced(t *testing.T) {
	t.Parallel()
	options := Options{Seed: 3, Faults: FaultsSwarm, Rare: true, Ticks: 600}
	first, err := Run(options)
	require.NoError(t, err)
	again, err := Run(options)
	require.NoError(t, err)
	require.Equal(t, first, again)
	require.Contains(t, first.Reproduce(), "--rare")
	_, err = Run(Options{Rare: true, Trace: &record.Recorder{}})
	require.EqualError(t, err, "run simulation: rare with a trace: a trace cannot record a "+
		"disk that loses data; choose one of the two")
}

func TestALogThatHasLostItsEndIsInDoubtUntilAStateRecord(t *testing.T) {
	t.Parallel()
	s := warmUp(t)
	d := s.check.disk(1)
	head := d.placed()
	s.crash(1)
	require.Equal(t, 2, d.tear(2))
	torn := d.placed()
	require.Equal(t, head.head()-2, torn.head())
	recovered, _, err := d.recover()
	require.NoError(t, err)
	require.True(t, recovered.Untrusted)
	for _, untrusted := range []bool{true, false} {
		w := d.beginState(&vsr.StateRecord{Untrusted: untrusted})
		d.finish(w)
		require.Equal(t, untrusted, d.torn)
	}
	require.Zero(t, d.tear(2), "a state record stays")
}
