package benchnode

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"sync"
	"time"

	"go.uber.org/multierr"
	"golang.org/x/sync/errgroup"

	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/internal/broker/node"
)

// fill writes megabytes in batches of 250 KB, with one producer for each partition.
func (b *Bench) fill(ctx context.Context, megabytes int) error {
	clients, err := b.ours.clients(ctx, max(b.options.partitions, 1))
	var group errgroup.Group
	payload := make([]byte, 250_000)
	for i, c := range clients {
		group.Go(func() (err error) {
			defer c.Close()
			for ; i < 4*megabytes && err == nil; i += len(clients) {
				err = c.Submit(ctx, payload)
			}
			return err
		})
	}
	return multierr.Combine(err, group.Wait())
}

func (b *Bench) memory(ctx context.Context, megabytes int) ([]Line, error) {
	err := b.fill(ctx, megabytes)
	_, peak := usage(b.ours.pids()...)
	return []Line{{Name: "memory", Value: peak, Unit: "MiB peak", Goal: "<= 180"}}, err
}

// await polls a node's status until done accepts it, for at most the limit.
func (o *ours) await(
	ctx context.Context, replica int, limit time.Duration, done func(node.Status) bool,
) error {
	for started := time.Now(); ctx.Err() == nil; time.Sleep(100 * time.Millisecond) {
		var status node.Status
		text, err := o.get(ctx, replica, "/status")
		if err == nil && json.Unmarshal(text, &status) == nil && done(status) {
			return nil
		}
		if time.Since(started) > limit {
			return fmt.Errorf("node %d has not caught up after %s", replica, limit)
		}
	}
	return ctx.Err()
}

// catchUp kills a backup of a large partition, writes without it, and starts it again under 600
// small sends a second. The time includes the backup's boot. The bytes are all that the other two
// nodes have sent meanwhile, so they are an upper bound of what the backup has received.
func (b *Bench) catchUp(ctx context.Context, megabytes, missed int) ([]Line, error) {
	o, partition := b.ours, node.GroupStatus{}
	if o.filled {
		megabytes = 0
	}
	o.filled = true
	note := func(s node.Status) bool { partition = s.Groups[len(s.Groups)-1]; return true }
	err := multierr.Combine(b.fill(ctx, megabytes), o.await(ctx, 0, time.Minute, note))
	if err != nil {
		return nil, err
	}
	backup := 2 - int(partition.Primary)/2
	others := []int{0, 3 - backup}
	reached := func(s node.Status) bool {
		return s.Ready && s.Groups[len(s.Groups)-1].CommitMin >= partition.CommitMin
	}
	err = multierr.Combine(o.await(ctx, backup, time.Minute, reached), o.kill(backup),
		b.fill(ctx, missed), o.await(ctx, int(partition.Primary), time.Minute, note))
	before, unread := o.sum(ctx, "mesh_sent_bytes_total", others...)
	clients, refused := o.clients(ctx, 1)
	if err := multierr.Combine(err, unread, refused); err != nil {
		return nil, err
	}
	defer clients[0].Close()
	var writer sync.WaitGroup
	writing, stop := context.WithCancel(ctx)
	writer.Go(func() {
		for tick := time.Tick(time.Second / 600); writing.Err() == nil; <-tick {
			_ = clients[0].Submit(writing, make([]byte, 256)) // It is background load only.
		}
	})
	started, line := time.Now(), b.options.Program(o.cluster.Configs[backup], o.settings...)
	o.restarted[backup] = exec.Command(line[0], line[1:]...)
	o.restarted[backup].Stderr = b.options.Log
	if err = o.restarted[backup].Start(); err == nil {
		// The target moves: the backup must reach what the primary had committed one poll earlier.
		err = o.await(ctx, backup, 30*time.Second, func(s node.Status) bool {
			defer func() { _ = o.await(ctx, int(partition.Primary), 0, note) }()
			return reached(s)
		})
	}
	took := time.Since(started)
	stop()
	writer.Wait()
	after, unread := o.sum(ctx, "mesh_sent_bytes_total", others...)
	return []Line{
		{Name: "catchup/time", Value: took.Seconds(), Unit: "s", Goal: "<= 10"},
		{
			Name: "catchup/bytes", Value: (after - before) / float64(missed) / 1e6, Unit: "x missed",
			Goal: "<= 1.5",
		},
	}, multierr.Combine(err, unread)
}

// kill ends a node with SIGKILL.
func (o *ours) kill(replica int) error {
	if command := o.restarted[replica]; command != nil {
		err := command.Process.Kill()
		_ = command.Wait() // It reports the signal.
		return err
	}
	process, err := os.FindProcess(o.cluster.PIDs[replica])
	if err != nil {
		return err
	}
	return process.Kill()
}

// addTopic creates a topic, and waits until its last partition has committed a message.
func (o *ours) addTopic(ctx context.Context, partitions int) error {
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	c, err := o.open(ctx)
	if err != nil {
		return err
	}
	defer c.Close()
	name := fmt.Sprint("topic", o.added)
	c.to.Topic, c.to.ID, o.added = protocol.Named(name), uint32(partitions-1), o.added+partitions
	_, err = c.CreateTopic(ctx, c.to.Stream, name, uint32(partitions), persisted)
	if err == nil {
		err = c.Submit(ctx, make([]byte, 16))
	}
	return err
}

// settle waits until every node runs all partitions that were added.
func (o *ours) settle(ctx context.Context) (err error) {
	for i := 0; i < 3 && err == nil; i++ {
		err = o.await(ctx, i, time.Minute, func(s node.Status) bool {
			return s.Ready && len(s.Groups) > o.added+1
		})
	}
	return err
}

// idle reports the CPU time of the busiest node.
func (b *Bench) idle(ctx context.Context, partitions int) ([]Line, error) {
	if b.ours.added == 0 {
		if err := multierr.Combine(b.ours.addTopic(ctx, partitions), b.ours.settle(ctx)); err != nil {
			return nil, err
		}
		time.Sleep(b.options.Counted)
	}
	share, err := b.ours.busiest(b.options.Counted)
	line := Line{Name: "idle", Value: share, Unit: "% of a core", Goal: "<= 3"}
	return []Line{line}, multierr.Combine(err, ctx.Err())
}

// busiest waits, and returns the CPU time of the busiest node meanwhile, in percent of a core.
func (o *ours) busiest(period time.Duration) (float64, error) {
	var used [3]time.Duration
	for _, pause := range []time.Duration{period, 0} {
		for i, pid := range o.pids() {
			total, _ := usage(pid)
			used[i] = total - used[i]
		}
		time.Sleep(pause)
	}
	if slices.Min(used[:]) < 0 {
		return 0, errors.New("cannot read the CPU time of a node: it has ended, or this process has " +
			"too many open files")
	}
	return 100 * slices.Max(used[:]).Seconds() / period.Seconds(), nil
}

// create adds ten topics. If the cost is linear, the last five take as long as the first five.
func (b *Bench) create(ctx context.Context, partitions int) ([]Line, error) {
	started, halves := time.Now(), [2]float64{}
	for i := range 10 {
		if time.Since(started) > 90*time.Second {
			return nil, fmt.Errorf("only %d partitions were created in 90 s", b.ours.added)
		}
		if err := b.ours.addTopic(ctx, partitions); err != nil {
			return nil, err
		}
		halves[i/5] = time.Since(started).Seconds()
	}
	err := b.ours.settle(ctx)
	return []Line{
		{Name: "create/time", Value: time.Since(started).Seconds(), Unit: "s", Goal: "<= 60"},
		{Name: "create/last", Value: halves[1]/halves[0] - 1, Unit: "x first half", Goal: "about 1"},
	}, err
}
