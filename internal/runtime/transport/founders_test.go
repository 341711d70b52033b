package transport_test

import (
	"fmt"
	"net"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/members"
	"github.com/viewstamp/viewstamp/internal/runtime/roster"
	"github.com/viewstamp/viewstamp/internal/runtime/transport"
	"github.com/viewstamp/viewstamp/internal/storage/memberlist"
	"github.com/viewstamp/viewstamp/internal/storage/memdisk"
)

// founder is the mesh of a node that the cluster was formatted with.
type founder struct {
	listener net.Listener
	store    *memberlist.Store
	roster   *roster.Roster
	mesh     *transport.Mesh
}

// newFounders returns three founders whose ports are closed.
func newFounders(t *testing.T) (all [3]*founder) {
	t.Helper()
	var addresses []members.Address
	for i := range all {
		all[i] = &founder{listener: listen(t)}
		addresses = append(addresses, members.Address{Mesh: all[i].listener.Addr().String()})
		require.NoError(t, all[i].listener.Close())
	}
	for i, f := range all {
		f.store, f.roster = newDirectory(t, wire.ReplicaID(i), addresses)
	}
	return all
}

// newDirectory returns the member list and the roster of a founder on a new disk.
func newDirectory(
	t *testing.T, self wire.ReplicaID, founders []members.Address,
) (*memberlist.Store, *roster.Roster) {
	t.Helper()
	disk := memdisk.New(1)
	store := memberlist.New(disk, self, members.Founders("name", founders))
	opened, err := roster.Open(disk, roster.Config{
		Self: self, Boot: uint64(self) + 1, Members: store.Current,
	})
	require.NoError(t, err)
	return store, opened
}

func (f *founder) start(t *testing.T, self wire.ReplicaID) {
	t.Helper()
	listener, err := net.Listen("tcp", f.listener.Addr().String())
	require.NoError(t, err)
	mesh, err := transport.OpenMesh(transport.MeshConfig{
		Replica: self, Listener: listener, Members: f.store, Roster: f.roster, Log: quiet(),
		LevelMax: members.FoundingLevel, Receive: func(wire.ReplicaID, wire.Message) {},
	})
	require.NoError(t, err)
	f.mesh = mesh
	t.Cleanup(func() { _ = mesh.Close() }) // The test may have closed it.
}

func TestTwoFoundersThatHaveOnlyMetTheThirdConnectWithoutIt(t *testing.T) {
	t.Parallel()
	nodes := newFounders(t)
	connect := func(started, running wire.ReplicaID) {
		nodes[started].start(t, started)
		require.Eventually(t, func() bool {
			return nodes[started].mesh.Connected(running) && nodes[running].mesh.Connected(started)
		}, patience, time.Millisecond, "nodes %d and %d connect", started, running)
	}
	nodes[1].start(t, 1)
	connect(2, 1)
	require.NoError(t, nodes[2].mesh.Close())
	connect(0, 1)
	founding := members.Founding{ID: fmt.Sprintf("%032x", 1)}
	require.NoError(t, nodes[0].store.Adopt(nodes[0].store.Current().WithFounding(founding)))
	require.NoError(t, nodes[1].mesh.Close())

	connect(2, 0)
	require.Equal(t, founding, nodes[2].store.Current().Founding)
}
