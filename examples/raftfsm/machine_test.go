package raftfsm_test

import (
	"errors"
	"fmt"
	"path/filepath"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"github.com/viewstamp/viewstamp/replicate"
	"github.com/viewstamp/viewstamp/replicate/replicatetest"

	"github.com/viewstamp/viewstamp/examples/raftfsm"
)

// trouble disturbs the snapshots of all nodes until it is over.
type trouble struct {
	// refusesSnapshot makes Snapshot fail, and persist replaces Persist.
	refusesSnapshot bool
	persist         func(raft.SnapshotSink) error
	isOver          atomic.Bool
	// unreleased counts the snapshots that were taken and not released.
	unreleased atomic.Int32
}

var errBusy = errors.New("busy with a backup")

type troubled struct {
	*Votes
	trouble *trouble
}

func (t *trouble) newFSM() troubled { return troubled{NewVotes(), t} }

func (f troubled) Snapshot() (raft.FSMSnapshot, error) {
	if f.trouble.refusesSnapshot && !f.trouble.isOver.Load() {
		return nil, errBusy
	}
	f.trouble.unreleased.Add(1)
	return troubledSnapshot{f.Counts(), f.trouble}, nil
}

type troubledSnapshot struct {
	votesSnapshot
	trouble *trouble
}

func (s troubledSnapshot) Persist(sink raft.SnapshotSink) error {
	if !s.trouble.isOver.Load() {
		return s.trouble.persist(sink)
	}
	return s.votesSnapshot.Persist(sink)
}

func (s troubledSnapshot) Release() { s.trouble.unreleased.Add(-1) }

// requireService submits a command at each node, and requires quick results from ready nodes.
func requireService(c *cluster[troubled]) {
	c.t.Helper()
	began := time.Now() //nolint:forbidigo // The clock is fake.
	for i, node := range c.nodes {
		c.submit(i, "tea")
		c.current(i)
		require.True(c.t, node.Status().Ready)
	}
	require.Less(c.t, time.Since(began), time.Second) //nolint:forbidigo // The clock is fake.
}

func TestASlowPersistStopsNeitherCommandsNorNodes(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		resume := make(chan struct{})
		slow := &trouble{persist: func(raft.SnapshotSink) error { <-resume; return errBusy }}
		c := newCluster(t, format, slow.newFSM)
		func() {
			defer close(resume)
			c.submit(0, "first")
			c.makeSnapshotDue()
			// Any other method would count as stuck after a minute.
			time.Sleep(65 * time.Second) //nolint:forbidigo // The clock is fake.
			require.EqualValues(t, founders, slow.unreleased.Load())
			requireService(c)
			slow.isOver.Store(true)
		}()
		c.await("snapshots_total")
		require.NoError(t, c.close())
		assert.Zero(t, slow.unreleased.Load())
	})
}

func TestARefusedSnapshotStopsNothingAndLosesNothing(t *testing.T) {
	t.Parallel()
	halfWritten := func(sink raft.SnapshotSink) error {
		_, _ = sink.Write([]byte("half"))
		return errBusy
	}
	for name, refusal := range map[string]*trouble{
		"Snapshot fails":  {refusesSnapshot: true},
		"Persist fails":   {persist: halfWritten},
		"Persist cancels": {persist: raft.SnapshotSink.Cancel},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				c := newCluster(t, format, refusal.newFSM)
				c.makeSnapshotDue()
				c.await("snapshots_failed_total")
				requireService(c)
				require.ErrorContains(t, c.close(), "Snapshot failed")

				for i := range founders {
					c.open(i, refusal.newFSM())
				}
				assert.Equal(t, "4", c.submit(1, "tea"))
				refusal.isOver.Store(true)
				c.await("snapshots_total")
				require.NoError(t, c.close())
				assert.Zero(t, refusal.unreleased.Load())
			})
		})
	}
}

func TestNodesRestartAndCatchUpFromSnapshotsWhoseBytesDiffer(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c, want := newCluster(t, format, NewVotes), map[string]int{}
		vote := func(name string) { want[name]++; c.submit(0, name) }
		for i := range 20 {
			vote(fmt.Sprint("name ", i))
		}
		require.NoError(t, c.nodes[2].Close())
		vote("missed")
		c.makeSnapshotDue()
		require.NoError(t, c.close())
		for i := range founders {
			c.open(i, NewVotes())
		}
		vote("missed")
		added := c.add(NewVotes())
		for i := range c.nodes {
			assert.Equal(t, want, c.current(i).Counts(), "node %d", i)
		}
		for _, i := range []int{2, added} {
			assert.NotZero(t, c.nodes[i].Metrics()["transfers_total"], "node %d", i)
		}
		require.NoError(t, c.close())
	})
}

// MockFSM is the state machine of hashicorp/raft's own tests.
func TestTheStateOfAnOldClusterIsImported(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		old, file := new(raft.MockFSM), filepath.Join(t.TempDir(), "state")
		old.Apply(&raft.Log{Data: []byte("old")})
		require.NoError(t, replicate.Import(raftfsm.Machine[*raft.MockFSM]{FSM: old}, file))
		restore := func(config replicate.Config) error { return replicate.Restore(config, file) }
		c := newCluster(t, restore, func() *raft.MockFSM { return new(raft.MockFSM) })
		assert.Equal(t, "2", c.submit(0, "new"))
		assert.Equal(t, [][]byte{[]byte("old"), []byte("new")}, c.current(2).Logs())
	})
}

// compared gives the simulator a digest, without which it could not compare the states.
type compared struct{ raftfsm.Machine[*Votes] }

func (m compared) StateDigest() []byte { return fmt.Append(nil, m.FSM.Counts()) }

func TestVotesUnderFaults(t *testing.T) { //nolint:paralleltest // One check sets the time zone.
	replicatetest.Run(t, replicatetest.Test[compared]{
		New: func() compared {
			return compared{raftfsm.Machine[*Votes]{FSM: NewVotes(), Encode: asText}}
		},
		Client: func(c *replicatetest.Client[compared]) {
			name := fmt.Append(nil, c.Rand.IntN(10))
			_, _ = c.Node().Submit(c.Context(), name) // The simulator checks the outcome.
		},
		Seeds: 10,
	})
}
