package applications

import (
	"context"
	"flag"
	"fmt"
	"math/rand/v2"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/client"
	"github.com/viewstamp/viewstamp/impl/protocol"
)

var seeds = flag.Uint64("seeds", 4, "how many runs of applications under faults to make")

// run is a cluster with its applications.
type run struct {
	*cluster
	ledger ledger
	// near is a client next to the nodes.
	near *client.Client
	// distantPath is that of a service with a round trip of 70 ms.
	distantPath *path
	// workersPath is that of the lasting members of the group "pool".
	workersPath *path
	// busy takes a new message of the replicated topic from a worker that has just got it.
	busy chan string
}

func TestApplicationsUnderFaults(t *testing.T) {
	t.Parallel()
	if testing.Short() {
		t.Skip("each run takes seconds")
	}
	for seed := range *seeds {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			t.Parallel()
			simulate(t, seed, func(_ *testing.T, c *cluster) { newRun(c).play(seed) })
		})
	}
}

func newRun(c *cluster) *run {
	r := &run{cluster: c, busy: make(chan string), workersPath: c.newPath(0)}
	r.ledger.messages, r.ledger.sightings = map[string]*message{}, map[cursor][]sighting{}
	r.near, r.distantPath = r.recordedPath(0).open(), r.recordedPath(35*time.Millisecond)
	return r
}

func (r *run) recordedPath(delay time.Duration) *path {
	return &path{cluster: r.cluster, delay: delay, onWrite: r.ledger.noteWritten}
}

func (r *run) play(seed uint64) {
	t, faults := r.t, r.faults()
	admin := r.createTopics()
	quiet := r.createTopic(admin, "quiet", 1)
	waiter := r.newPath(0).open()
	require.NoError(t, waiter.JoinGroup(t.Context(), groupOf(quiet.Topic, "pool")))
	stopConsumers := r.startConsumers(admin)
	defer stopConsumers()
	stopLoad := r.startLoad()
	defer stopLoad()

	idle := r.recordedPath(0).open()
	for _, kind := range rand.New(rand.NewPCG(seed, 1)).Perm(len(faults)) {
		r.checkIdleClient(idle)
		faults[kind]()
		time.Sleep(settlingTime)
		r.checkCalm()
	}
	r.checkIdleClient(idle)
	stopLoad()
	time.Sleep(2 * memberAbsence) // Absent members lose their partitions, and the others catch up.
	stopConsumers()

	_, err := waiter.SyncGroup(t.Context(), groupOf(quiet.Topic, "pool"))
	require.NoError(t, err, "a member that only waits stays in its group")
	logs := map[client.Partition][]string{}
	for _, p := range partitions {
		logs[p] = readAll(t, admin, p)
	}
	r.ledger.verify(t, logs)
}

// startLoad starts the senders, and the members that come and go.
func (r *run) startLoad() (stop func()) {
	ctx, cancel := context.WithCancel(r.t.Context())
	var running sync.WaitGroup
	distant := r.distantPath.open()
	running.Go(func() { r.serve(ctx, r.near) })
	running.Go(func() { r.serve(ctx, distant) })
	for _, to := range partitions {
		running.Go(func() { r.produce(ctx, r.near, to) })
	}
	for _, topic := range []protocol.Identifier{persisted, replicated} {
		running.Go(func() { r.comeAndGo(ctx, distant, groupOf(topic, "pool")) })
		running.Go(func() { r.comeAndGo(ctx, r.near, groupOf(topic, "by hand")) })
	}
	return func() { cancel(); running.Wait() }
}

// startConsumers starts the lasting members of each group, and those who watch its offsets.
func (r *run) startConsumers(admin *client.Client) (stop func()) {
	ctx, cancel := context.WithCancel(r.t.Context())
	var running sync.WaitGroup
	pool, byHand := r.workersPath.open(), r.newPath(0).open()
	for _, topic := range []protocol.Identifier{persisted, replicated} {
		running.Go(func() { r.work(ctx, pool, groupOf(topic, "pool")) })
		running.Go(func() { r.work(ctx, r.near, groupOf(topic, "alone")) })
		running.Go(func() { r.workByHand(ctx, byHand, groupOf(topic, "by hand")) })
	}
	for _, p := range partitions {
		for _, group := range groupNames {
			running.Go(func() { r.observe(ctx, admin, cursor{p, group}) })
		}
	}
	return func() { cancel(); running.Wait() }
}

// checkIdleClient uses a client that has made no call since before the last fault. A commit comes
// first, because the client cannot repeat one that it has written to a dead connection.
func (r *run) checkIdleClient(idle *client.Client) {
	for _, p := range partitions {
		require.NoError(r.t, r.send(r.t.Context(), r.near, p))
		assert.NoError(r.t, idle.StoreOffset(r.t.Context(), p, single, 0), "an idle client's first call")
		assert.NoError(r.t, r.send(r.t.Context(), idle, p))
	}
}

// checkCalm lets the distant service's impatient callers work on a healthy cluster.
func (r *run) checkCalm() {
	r.locked(func() { r.distantPath.hangUps = 0 })
	time.Sleep(2 * time.Second)
	r.locked(func() {
		assert.Zero(r.t, r.distantPath.hangUps, "the client has closed a working connection")
	})
}
