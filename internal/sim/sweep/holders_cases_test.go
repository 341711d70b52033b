package sweep

import (
	"context"
	"io"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/client"
	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/replicate"
)

// These tests cover single cases of the rule whose table is in holders_test.go.

func TestASlowBackupFinishesOnANodeWithRoom(t *testing.T) {
	long(t)
	t.Parallel()
	withLogs(t, func(ctx context.Context, w *world) {
		b := w.newRetainingBrokers()
		h := b.withLimitedTopic(ctx, 3)
		h.load(20)
		finish := b.beginBackup(ctx, stuck)
		h.load(20)
		var backupBytes int64
		for i := range b.nodes {
			backupBytes += b.status(ctx, i).Disk.BackupBytes
		}
		assert.Positive(w.t, backupBytes)
		assert.NoError(w.t, finish())
	})
	withLogs(t, func(ctx context.Context, w *world) {
		l := w.newLibrary()
		h := l.holding(ctx)
		h.load(4)
		finish := l.backup.beginBackup(ctx, stuck)
		h.load(36)
		assert.Positive(w.t, h.kept())
		assert.NoError(w.t, finish())
	})
}

func TestAFullNodeNamesTheReaderThatHoldsItAndServesPollsAndBackups(t *testing.T) {
	t.Parallel()
	const grouped = "consumer_group=forgotten"
	for _, test := range []struct{ reader, limit string }{
		{grouped, "16 MiB"}, {"consumer=sleeper", "unlimited"},
	} {
		withLogs(t, func(ctx context.Context, w *world) {
			b := w.newRetainingBrokers()
			time.Sleep(5 * time.Second) // The cluster raises its feature level.
			h := b.withLimitedTopic(ctx, 3, protocol.TextOption(protocol.OptionKeepUnread, "true"))
			c := b.open(ctx)
			require.NoError(w.t, c.UpdateTopic(ctx, jobs.Stream, limitedTopic.Topic, "limited",
				protocol.TextOption(protocol.OptionMaxTopicSize, test.limit)))
			h.load(1)
			sleeper := protocol.Consumer{Kind: protocol.Single, ID: protocol.Named("sleeper")}
			require.NoError(w.t, c.StoreOffset(ctx, limitedTopic, sleeper, 0))
			if test.reader == grouped {
				_, err := c.CreateGroup(ctx, jobs.Stream, limitedTopic.Topic, "forgotten")
				require.NoError(w.t, err)
			}
			h.load(40)
			b.leaveFree(3, 4<<20)
			time.Sleep(time.Second)

			require.True(w.t, b.status(ctx, 0).StorageFull)
			warning := w.logs.linesWith("sends are refused")
			assert.Contains(w.t, warning, "stream=s topic=limited "+test.reader)
			assert.NotContains(w.t, warning, "purge")
			polled, err := c.Poll(ctx, limitedTopic, sleeper,
				client.PollFrom{Strategy: protocol.FromFirst}, 1, false, client.Linearizable)
			require.NoError(w.t, err)
			assert.Len(w.t, polled.Messages, 1)
			assert.NoError(w.t, b.beginBackup(ctx, slow)())
		})
	}
}

// resizable is a machine in memory, whose size the last short command has set, in MiB.
type resizable struct{ mib byte }

func (c *resizable) Apply(command replicate.Command) []byte {
	if len(command.Data) == 1 {
		c.mib = command.Data[0]
	}
	return nil
}

func (c *resizable) Snapshot(w io.Writer) error {
	_, err := w.Write(append([]byte{c.mib}, make([]byte, int(c.mib)<<20)...))
	return err
}

func (c *resizable) Restore(r io.Reader) error {
	all, err := io.ReadAll(r)
	if err == nil {
		c.mib = all[0]
	}
	return err
}

func TestShrinkingTheStateFreesANodeWithoutRoom(t *testing.T) {
	t.Parallel()
	withLogs(t, func(ctx context.Context, w *world) {
		peers := []string{w.newAddress(), w.newAddress(), w.newAddress()}
		var configs [3]replicate.Config
		var nodes [3]*replicate.Node[*resizable]
		open := func(i int) {
			n, err := replicate.Open(configs[i], func() *resizable { return new(resizable) })
			require.NoError(w.t, err)
			w.t.Cleanup(func() { _ = n.Close() })
			nodes[i] = n
		}
		submit := func(times int, command []byte) {
			for range times {
				_, err := nodes[0].Submit(ctx, command)
				require.NoError(w.t, err)
			}
			time.Sleep(5 * time.Second)
		}
		for i := range configs {
			configs[i] = w.format(peers, i)
			open(i)
		}
		submit(1, []byte{30})
		require.NoError(w.t, nodes[2].Close())
		submit(34, make([]byte, 1<<20))
		w.leaveFree(configs[2].Dir, 16<<20)
		open(2)
		submit(34, make([]byte, 1<<20))
		require.Positive(w.t, nodes[2].Metrics()["disk_full"])

		submit(1, []byte{1})
		submit(34, make([]byte, 1<<20))
		time.Sleep(10 * time.Second)
		assert.True(w.t, nodes[2].Status().Ready)
	})
}

// freezing is a [resizable] that applies commands during a backup.
type freezing struct{ resizable }

func (c *freezing) Freeze() func(io.Writer) error {
	frozen := c.resizable
	return frozen.Snapshot
}

// The load is so fast that the disk would be full before the host repeats a postponed snapshot.
func TestAPostponedSnapshotFollowsItsBackupAtOnce(t *testing.T) {
	long(t)
	t.Parallel()
	for name, c := range map[string]struct {
		callers int
		pause   time.Duration
	}{
		"several that hang":  {6, time.Hour},
		"quick ones in turn": {2, 20 * time.Millisecond},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			withLogs(t, func(ctx context.Context, w *world) {
				config := w.format([]string{w.newAddress()}, 0)
				n, err := replicate.Open(config, func() *freezing { return new(freezing) })
				require.NoError(w.t, err)
				w.t.Cleanup(func() { _ = n.Close() })
				_, err = n.Submit(ctx, []byte{1})
				require.NoError(w.t, err)
				w.leaveFree(config.Dir, 200<<20)

				ctx, cancel := context.WithTimeout(ctx, 5*time.Second)
				var callers sync.WaitGroup
				defer callers.Wait()
				defer cancel()
				for range c.callers {
					callers.Go(func() {
						to := &pausingWriter{pause: func() error { sleep(ctx, c.pause); return nil }}
						for sleep(ctx, time.Millisecond) {
							_ = n.BackupTo(ctx, to) // The node may end it.
						}
					})
				}
				for mib := range 220 {
					time.Sleep(3 * time.Millisecond)
					_, err := n.Submit(ctx, make([]byte, 1<<20))
					require.NoError(w.t, err, "after %d MiB", mib)
				}
			})
		})
	}
}
