package replica_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/internal/runtime/replica"
	"github.com/viewstamp/viewstamp/internal/runtime/statemachine"
)

// withoutSnapshots hides every method that is not part of statemachine.Machine.
type withoutSnapshots struct{ statemachine.Machine }

func TestNewHostRefusesAMachineWithoutSnapshots(t *testing.T) {
	c := newCluster(t, vsr.PolicyPersisted, 0)
	p := c.processes[0]
	p.boot()
	config := replica.Config{GroupConfig: replica.GroupConfig{ReplicaCount: 3, Fresh: true}}

	_, err := replica.NewHost(config, p.storage, withoutSnapshots{statemachine.NewRegister()}, c, p)
	require.EqualError(t, err, "host group 0: state machine replica_test.withoutSnapshots cannot "+
		"take checkpoints: implement statemachine.Snapshotter (AppendSnapshot and Restore)")

	_, err = replica.NewHost(config, p.storage, statemachine.NewRegister(), c, p)
	require.NoError(t, err, "the refusal must leave the group free for another host")
}
