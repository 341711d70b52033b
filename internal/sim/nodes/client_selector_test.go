package nodes

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/broker/selector"
)

// In some seeds, a client with a connection meets a faulty node in the lasting phase.
func TestClientsLeaveFaultyNodesByTheirRule(t *testing.T) {
	t.Parallel()
	first := uint64(0)
	if testing.Short() {
		first = 160 // Few seeds make a client leave. After a change, the search goes on from here.
	}
	left, refused := 0, 0
	for seed := first; left == 0 || refused == 0; seed++ {
		require.Less(t, seed, uint64(500))
		options, err := Options{Seed: seed, Ticks: 100}.withDefaults()
		require.NoError(t, err)
		p := planFor(options, new(newRandomSources(seed)))
		if p.clients.connections == 0 || p.profile != SeasonStorm || p.shape.clients > 24 {
			continue
		}
		result, err := Run(options)
		require.NoError(t, err)
		require.Nil(t, result.Failure, "seed %d", seed)
		left, refused = left+result.Brokers[brokerLeft], refused+result.Brokers[brokerPingRefused]
	}
}

func TestANodeWithoutPeersRefusesAHealthPing(t *testing.T) {
	t.Parallel()
	s := unstarted(t, Options{Seed: 1, Replicas: 3, Groups: 2, Clients: 1, Calm: true})
	require.NoError(t, s.start())
	p := s.processes[1]
	ping := func() (results []selector.PingResult) {
		s.pass(isolatedTicks)
		p.servePing(s.clients[0], func(r selector.PingResult) { results = append(results, r) })
		s.pass(20)
		return results
	}
	assert.Equal(t, []selector.PingResult{selector.Healthy}, ping())
	s.processes[0].PausedUntil, s.processes[2].PausedUntil = never, never
	assert.Equal(t, []selector.PingResult{selector.Refused}, ping())
}
