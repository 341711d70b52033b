package vsrtest

import (
	"testing"

	"github.com/stretchr/testify/require"
)

// prober is a node that stays in status recovering after a restart, until it times out.
type prober struct{ state State }

func (p *prober) Handle(in Input) (Output, error) {
	switch in.Type {
	case Init:
		p.state = State{Status: Normal}
	case Restart:
		p.state.Status = Recovering
	case Timeout:
		p.state = State{Status: ViewChange, View: p.state.View + 1}
	}
	return Output{State: p.state}, nil
}

// All replicas restart, so none is left to answer a probe. The adversary must time them out.
func TestTheAdversaryHealsAGroupInWhichAllReplicasRecover(t *testing.T) {
	t.Parallel()
	c := newTester(t.Context(), func() Node { return &prober{} }, Options{}).initCluster(Durable, 1)
	for _, r := range c.all() {
		c.play(Step{Type: Restart, Replica: r})
		require.True(t, c.recovers(r))
	}
	newAdversary(newChooser(c, 0)).heal()
	require.NoError(t, c.err)
	require.Positive(t, c.topView(c.all()))
}
