package sweep

import (
	"context"
	"encoding/binary"
	"io"
	"os"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/replicate"
)

// database stands for the files of a machine. It outlasts its node.
type database struct {
	// index is that of the last command.
	index atomic.Uint64
	// padding is how many bytes the commands have added to the state.
	padding atomic.Uint64
}

// store is a machine on disk. Its state is as large as all its commands together.
type store struct {
	*database
	member *member
}

func (s *store) ApplyBatch(commands []replicate.Command) ([][]byte, error) {
	time.Sleep(s.member.world.now.Load().transaction)
	for _, c := range commands {
		s.padding.Add(uint64(len(c.Data)))
		s.index.Store(c.Index)
	}
	return make([][]byte, len(commands)), nil
}

func (*store) Apply(replicate.Command) []byte  { panic("the node calls ApplyBatch") }
func (s *store) AppliedIndex() (uint64, error) { return s.index.Load(), nil }
func (*store) Sync() error                     { return nil }
func (*store) Close() error                    { return nil }

func (s *store) Snapshot(w io.Writer) error {
	s.member.snapshots.Add(1)
	if hook := s.member.onSnapshot.Load(); hook != nil {
		if err := (*hook)(w); err != nil {
			return err
		}
	}
	padding := s.padding.Load()
	end := binary.LittleEndian.AppendUint64(make([]byte, padding), padding)
	_, err := w.Write(binary.LittleEndian.AppendUint64(end, s.index.Load()))
	return err
}

func (s *store) Restore(r io.Reader) error {
	all, err := io.ReadAll(r)
	if err == nil {
		s.padding.Store(binary.LittleEndian.Uint64(all[len(all)-16:]))
		s.index.Store(binary.LittleEndian.Uint64(all[len(all)-8:]))
	}
	return err
}

// member is a node of the library across its boots.
type member struct {
	*replicate.Node[*store]
	world    *world
	config   replicate.Config
	database *database
	// snapshots counts the calls of Snapshot.
	snapshots atomic.Int64
	// onSnapshot, unless it is nil, is called before each snapshot, and may write to it.
	onSnapshot atomic.Pointer[func(io.Writer) error]
}

func (m *member) open() {
	node, err := replicate.Open(m.config, func() *store { return &store{m.database, m} })
	require.NoError(m.world.t, err)
	m.Node = node
	m.world.t.Cleanup(func() { _ = node.Close() })
}

func (m *member) stop() { require.NoError(m.world.t, m.Close()) }

// beginStop shuts the node down in the background.
func (m *member) beginStop() {
	var stopping sync.WaitGroup
	stopping.Go(func() { _ = m.Close() })
	m.world.t.Cleanup(stopping.Wait)
}

func (m *member) awaitReady(ctx context.Context) {
	for status := range m.Watch(ctx) {
		if status.Ready {
			return
		}
	}
	// A node that has failed closes itself. A second Close would wait for a mutex meanwhile, and
	// virtual time would stand still.
	time.Sleep(time.Minute)
	require.FailNow(m.world.t, "not ready", "%+v", m.Status())
}

// replaceDisk gives a stopped member empty disks.
func (m *member) replaceDisk() {
	require.NoError(m.world.t, os.RemoveAll(m.config.Dir))
	require.NoError(m.world.t, replicate.Format(m.config, replicate.LostDisk))
	m.database = new(database)
}

// commit submits a command until it has succeeded.
func (m *member) commit(ctx context.Context, command []byte) {
	for {
		_, err := m.Submit(ctx, command)
		if err == nil {
			return
		}
		require.True(m.world.t, sleep(ctx, 100*time.Millisecond), err)
	}
}

// submits returns a call that submits a command, and counts it as one.
func (m *member) submits(command []byte) call {
	return func(ctx context.Context, _ int) (int, error) {
		if _, err := m.Submit(ctx, command); err != nil {
			return 0, err
		}
		return 1, nil
	}
}

// library is three nodes, named by their roles at the start.
type library struct{ primary, backup, third *member }

func (w *world) newLibrary() library {
	all := w.newMembers(3)
	first := all[0].Status().Primary
	return library{all[first], all[(first+1)%3], all[(first+2)%3]}
}

// format creates the data directory of a node of a new cluster.
func (w *world) format(peers []string, self int) replicate.Config {
	config := replicate.Config{
		Dir: w.newDirectory(), Cluster: "sweep", Peers: peers, Self: self, Log: w.log(self),
	}
	require.NoError(w.t, replicate.Format(config, replicate.NewCluster))
	return config
}

// newMembers starts a cluster, and commits its first command.
func (w *world) newMembers(count int) []*member {
	peers, all := make([]string, count), make([]*member, count)
	for i := range peers {
		peers[i] = w.newAddress()
	}
	for i := range all {
		all[i] = &member{world: w, database: new(database), config: w.format(peers, i)}
		all[i].open()
	}
	ctx, cancel := context.WithTimeout(w.t.Context(), patience)
	defer cancel()
	for _, m := range all {
		m.awaitReady(ctx)
	}
	all[0].commit(ctx, nil)
	time.Sleep(3 * time.Second) // The nodes agree on sharing requests.
	return all
}

// byPresentRoles names the nodes again, because a cause may have moved the primary.
func (l library) byPresentRoles() library {
	for range 3 {
		if l.backup.Status().Primary == l.primary.config.Self {
			return l
		}
		l = library{l.backup, l.third, l.primary}
	}
	require.FailNow(l.primary.world.t, "the cluster has no primary")
	return l
}

// releaseLogs restarts the first two nodes. Each takes a checkpoint, so the third needs a transfer.
func (l library) releaseLogs() { restartTogether(l.backup, l.primary) }

func restartTogether(members ...*member) {
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	time.Sleep(time.Second) // The backups learn of the last commit.
	for _, m := range members {
		m.stop()
	}
	for _, m := range slices.Backward(members) {
		m.open()
	}
	for _, m := range slices.Backward(members) {
		m.awaitReady(ctx)
	}
}
