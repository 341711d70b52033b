package sweep

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/client"
	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/internal/broker/node"
	"github.com/viewstamp/viewstamp/internal/runtime/replica"
)

// Nothing that keeps old files for a peer or a backup may stop a cluster.

// peerState is the state of the peer or the backup for which files are kept.
type peerState string

const (
	stuck peerState = "stuck" // It has no room, or is suspended.
	slow  peerState = "slow"
	down  peerState = "down"
)

// holding is a cluster in which a holder is about to keep files.
type holding struct {
	// send writes 1 MiB.
	send func()
	// kept returns the bytes that the nodes report for their holders.
	kept func() int64
	// backup, if the holder is one, lets it go on, and returns its outcome.
	backup func() error
	// mayEndByItself is set if the holder notices that its peer is down before it must yield.
	mayEndByItself bool
}

// holderRows has a row for each holder and each product that has it.
var holderRows = map[replica.Holder]map[string]func(context.Context, *world, peerState) holding{
	replica.HolderTransfer: {"broker": brokerTransfer, "library": libraryTransfer},
	replica.HolderBackup:   {"broker": brokerBackup, "library": libraryBackup},
	replica.HolderCatchUp:  {"library": libraryCatchUp},
	replica.HolderAbsence:  {"library": libraryAbsence},
}

func TestNoHolderStopsACluster(t *testing.T) {
	t.Parallel()
	for holder := replica.Holder(1); holder < replica.HolderEnd; holder++ {
		require.NotEmpty(t, holderRows[holder], "the holder %s has no row", holder)
		for product, begin := range holderRows[holder] {
			for _, peer := range []peerState{stuck, slow, down} {
				t.Run(fmt.Sprint(holder, "/", product, "/", peer), func(t *testing.T) {
					long(t)
					t.Parallel()
					withLogs(t, func(ctx context.Context, w *world) {
						begin(ctx, w, peer).check(w, holder, peer)
					})
				})
			}
		}
	}
	t.Run("small disks with room", func(t *testing.T) {
		t.Parallel()
		withLogs(t, func(ctx context.Context, w *world) { w.checkSmallDisksWithRoom(ctx) })
	})
}

// checkSmallDisksWithRoom requires that no holder yields while the log grows only slowly.
func (w *world) checkSmallDisksWithRoom(ctx context.Context) {
	l := fetchingLibrary(ctx, w, slow)
	l.leaveFree(120 << 20)
	missed := l.primary.Status().Committed
	var mostKept int64
	for l.third.Status().Applied < missed {
		l.primary.commit(ctx, nil)
		mostKept = max(mostKept, l.holding(ctx).kept())
		require.True(w.t, sleep(ctx, time.Second), "the third node does not catch up")
	}
	assert.Positive(w.t, mostKept, "a snapshot was due during the transfer")
	assert.Empty(w.t, w.logs.linesWith("short of space"))
}

// withLogs runs a test on fast links, in a world that keeps its logs.
func withLogs(t *testing.T, test func(context.Context, *world)) {
	t.Helper()
	simulateFor(t, 10*time.Minute, func(ctx context.Context, w *world) {
		w.logs = new(logs)
		w.set(fastLinks())
		test(ctx, w)
	})
}

// load sends some MiB, at most 8 a second. It returns the longest send, and the most bytes that
// holders have kept.
func (h holding) load(mib int) (longest time.Duration, mostKept int64) {
	for range mib {
		began := time.Now()
		h.send()
		longest, mostKept = max(longest, time.Since(began)), max(mostKept, h.kept())
		time.Sleep(time.Second / 8)
	}
	return longest, mostKept
}

func (h holding) check(w *world, holder replica.Holder, peer peerState) {
	longest, mostKept := h.load(60)
	assert.LessOrEqual(w.t, longest, 5*time.Second)
	time.Sleep(3 * time.Second)
	assert.Less(w.t, h.kept(), max(mostKept, 1), "the holder has yielded")
	if peer == down && h.mayEndByItself {
		return
	}
	cause := "short of space"
	if peer == stuck && h.backup == nil {
		cause = "a peer makes no progress"
	}
	assert.Contains(w.t, w.logs.linesWith("holder="+holder.String()), cause)
	if h.backup != nil {
		assert.Positive(w.t, mostKept)
		assert.ErrorContains(w.t, h.backup(), "short of space")
	}
}

// slowDown adds 2 s to each round trip to an address.
func (w *world) slowDown(address string) {
	c := fastLinks()
	c.queue = func(to string) time.Duration {
		if to == address {
			return 2 * time.Second
		}
		return 0
	}
	w.set(c)
}

// limitedTopic is the partition of a topic that has a size limit. It is group 2.
var limitedTopic = client.Partition{Stream: jobs.Stream, Topic: protocol.Named("limited")}

// withLimitedTopic creates that topic with a limit of 16 MiB. The holding counts the first nodes.
func (b *brokers) withLimitedTopic(
	ctx context.Context, nodes int, more ...protocol.Option,
) holding {
	t, c := b.world.t, b.open(ctx)
	_, err := c.CreateTopic(ctx, jobs.Stream, "limited", 1, append(more,
		protocol.TextOption(protocol.OptionMaxTopicSize, "16 MiB"),
		protocol.TextOption(protocol.OptionSegmentSize, "4 MiB"))...)
	require.NoError(t, err)
	message := batchOf(t, 2, 500<<10)
	return holding{
		mayEndByItself: true,
		send: func() {
			_, err := c.Send(ctx, limitedTopic, message, false)
			require.NoError(t, err)
		},
		kept: func() (sum int64) {
			for i := range nodes {
				sum += b.status(ctx, i).Disk.PinnedBytes
			}
			return sum
		},
	}
}

// newRetainingBrokers apply retention each second, so that a limited topic stays near its limit.
func (w *world) newRetainingBrokers() *brokers {
	return w.newBrokers(func(c *node.Config) { c.Run.Retention = node.Duration(time.Second) })
}

// leaveFree limits the disks of the first nodes. They are short of space below 16 MiB.
func (b *brokers) leaveFree(nodes int, bytes int64) {
	for _, c := range b.configs[:nodes] {
		b.world.leaveFree(c.DataDir, bytes)
	}
}

func brokerTransfer(ctx context.Context, w *world, peer peerState) holding {
	b := w.newRetainingBrokers()
	h := b.withLimitedTopic(ctx, 2)
	h.load(1)
	b.stops[2]()
	h.load(30)
	time.Sleep(10 * time.Second)
	if peer == stuck {
		w.leaveFree(b.configs[2].DataDir, 4<<20)
	} else {
		b.leaveFree(2, 48<<20)
		w.slowDown(b.configs[2].Replicas[2].Mesh)
	}
	b.start(2)
	for w.logs.linesWith("state transfer started") == "" {
		require.True(w.t, sleep(ctx, 100*time.Millisecond), "no transfer begins")
	}
	if peer == down {
		b.stops[2]()
	}
	return h
}

// readBackup reads one chunk of the limited topic. It returns the next position, or 0 at the end.
func readBackup(ctx context.Context, c *client.Client, at uint64) (next uint64, err error) {
	le := binary.LittleEndian
	answer, err := c.Query(ctx, protocol.CodeBackup, le.AppendUint64(le.AppendUint64(nil, 2), at))
	if err != nil {
		return 0, err
	}
	return (at + uint64(len(answer)) - 16) % le.Uint64(answer[8:]), nil
}

// beginBackup starts a backup that pauses after each part, until the result is called.
func beginBackup(w *world, peer peerState, run func(pause func() error) error) func() error {
	hurry, began := make(chan struct{}), make(chan struct{})
	var running sync.WaitGroup
	var outcome error
	begin := sync.OnceFunc(func() { close(began) })
	running.Go(func() {
		defer begin()
		outcome = run(func() error {
			begin()
			if peer == down {
				return errors.New("the destination is down")
			}
			select {
			case <-hurry:
			case <-time.After(map[peerState]time.Duration{slow: 2 * time.Second, stuck: time.Hour}[peer]):
			}
			return nil
		})
	})
	<-began
	finish := sync.OnceValue(func() error { close(hurry); running.Wait(); return outcome })
	w.t.Cleanup(func() { _ = finish() })
	return finish
}

func (b *brokers) beginBackup(ctx context.Context, peer peerState) func() error {
	c := b.open(ctx)
	return beginBackup(b.world, peer, func(pause func() error) error {
		defer c.Close()
		at, err := readBackup(ctx, c, 0)
		for err == nil && at > 0 {
			if err = pause(); err == nil {
				at, err = readBackup(ctx, c, at)
			}
		}
		return err
	})
}

func brokerBackup(ctx context.Context, w *world, peer peerState) holding {
	b := w.newRetainingBrokers()
	h := b.withLimitedTopic(ctx, 3)
	h.load(20)
	b.leaveFree(3, 48<<20)
	h.backup = b.beginBackup(ctx, peer)
	return h
}

// holding counts the first two nodes.
func (l library) holding(ctx context.Context) holding {
	return holding{
		send: func() { l.primary.commit(ctx, make([]byte, 1<<20)) },
		kept: func() (sum int64) {
			for _, m := range []*member{l.primary, l.backup} {
				sum += int64(m.Metrics()["pinned_bytes"] + m.Metrics()["kept_log_bytes"])
			}
			return sum
		},
	}
}

// leaveFree limits the disks of the first two nodes. Each is short of space once it has less than
// 128 MiB beyond the size of its log, under the load of these tests.
func (l library) leaveFree(bytes int64) {
	l.primary.world.leaveFree(l.primary.config.Dir, bytes)
	l.primary.world.leaveFree(l.backup.config.Dir, bytes)
}

// comeBack starts the third node in a state.
func (l library) comeBack(peer peerState) {
	if w := l.third.world; peer == stuck {
		w.leaveFree(l.third.config.Dir, 4<<20)
	} else {
		w.slowDown(l.third.config.Peers[l.third.config.Self])
	}
	l.third.open()
}

// fetchingLibrary returns a cluster whose third node has begun to fetch a state of 24 MiB.
func fetchingLibrary(ctx context.Context, w *world, peer peerState) library {
	l := w.newLibrary()
	l.third.stop()
	l.holding(ctx).load(24)
	l.releaseLogs()
	l.comeBack(peer)
	for l.third.Metrics()["transfer_bytes_total"] < 1<<20 {
		require.True(w.t, sleep(ctx, 100*time.Millisecond), "no transfer begins")
	}
	if peer == down {
		l.third.stop()
	}
	return l
}

func libraryTransfer(ctx context.Context, w *world, peer peerState) holding {
	l := fetchingLibrary(ctx, w, peer)
	if peer != stuck {
		l.leaveFree(100 << 20)
	}
	h := l.holding(ctx)
	h.mayEndByItself = true
	return h
}

func libraryCatchUp(ctx context.Context, w *world, peer peerState) holding {
	l := fetchingLibrary(ctx, w, peer)
	if peer != stuck {
		l.leaveFree(210 << 20)
	}
	return l.holding(ctx)
}

func libraryAbsence(ctx context.Context, w *world, peer peerState) holding {
	l := w.newLibrary()
	l.third.stop()
	h := l.holding(ctx)
	h.load(36)
	require.Positive(w.t, h.kept())
	if peer != stuck {
		l.leaveFree(200 << 20)
	}
	if peer != down {
		l.comeBack(peer)
	}
	if peer == stuck { // With 4 MiB it would replay the log piece by piece.
		w.leaveFree(l.third.config.Dir, -1<<30)
	}
	return h
}

// pausingWriter pauses in each write of the state, and not in those of the file's head.
type pausingWriter struct{ pause func() error }

func (w *pausingWriter) Write(p []byte) (int, error) {
	if len(p) < 1<<10 {
		return len(p), nil
	}
	return len(p), w.pause()
}

func (m *member) beginBackup(ctx context.Context, peer peerState) func() error {
	return beginBackup(m.world, peer, func(pause func() error) error {
		return m.BackupTo(ctx, &pausingWriter{pause: pause})
	})
}

func libraryBackup(ctx context.Context, w *world, peer peerState) holding {
	l := w.newLibrary()
	h := l.holding(ctx)
	h.load(10)
	w.leaveFree(l.backup.config.Dir, 180<<20)
	h.backup, h.mayEndByItself = l.backup.beginBackup(ctx, peer), true
	return h
}
