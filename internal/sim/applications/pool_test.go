package applications

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/client"
	"github.com/viewstamp/viewstamp/impl/protocol"
)

// pool is workers that read jobs from one topic, send each result to another, and then commit.
type pool struct {
	*cluster
	// admin submits the jobs, and reads the logs.
	admin *client.Client
	// in has the partitions of the jobs, and out that of the results.
	in  []client.Partition
	out client.Partition
	// count is the size of a worker's batch, and jobTime the time that one job takes. A batch
	// often outlasts a heartbeat, so that a handover which ends too early repeats jobs.
	count   int
	jobTime time.Duration
	// inFlight is the limit of GroupConsumer.Work. If it is 0, the workers call Next and Commit.
	inFlight int
	// failing makes one attempt of Work's jobs in ten fail.
	failing atomic.Bool
	// workers are those that run.
	workers []*worker
	// submitted counts the jobs.
	submitted int

	// doneMu guards done.
	doneMu sync.Mutex
	// done counts how often the work on each job has begun.
	done map[string]int
}

// worker is one process of a pool.
type worker struct {
	// path is its way to the nodes.
	path *path
	// stop ends it in order, as a signal does in the tutorial.
	stop func()
}

func newPool(c *cluster, inFlight int) *pool {
	p := &pool{
		cluster: c, admin: c.newPath(0).open(), done: map[string]int{}, inFlight: inFlight,
		count: 30 + c.draw(30), jobTime: 20*time.Millisecond + c.upTo(30*time.Millisecond),
	}
	_, err := p.admin.CreateStream(c.t.Context(), stream.Name)
	require.NoError(c.t, err)
	durable, partitions := protocol.TextOption("durability", "persisted"), uint32(4+c.draw(5))
	p.out = c.createTopic(p.admin, "out", 1, durable)
	topic := c.createTopic(p.admin, "in", partitions, durable).Topic
	for id := range partitions {
		p.in = append(p.in, partitionOf(topic, id))
	}
	time.Sleep(2 * time.Second) // The primaries spread over the nodes.
	for range 2 + c.draw(3) {
		p.workers = append(p.workers, p.startWorker())
	}
	return p
}

func (p *pool) startWorker() *worker {
	way := p.newPath(p.upTo(20 * time.Millisecond))
	c := way.open()
	consumer, err := c.NewGroupConsumer(p.t.Context(), groupOf(p.in[0].Topic, "pool"),
		client.GroupOptions{Count: uint32(p.count)})
	require.NoError(p.t, err)
	ctx, cancel := context.WithCancel(p.t.Context())
	var running sync.WaitGroup
	running.Go(func() {
		assert.ErrorIs(p.t, p.work(ctx, c, consumer), context.Canceled, "a worker has stopped")
		assert.NoError(p.t, consumer.Close(context.WithoutCancel(ctx)))
		c.Close()
	})
	return &worker{path: way, stop: func() { cancel(); running.Wait() }}
}

func (p *pool) work(ctx context.Context, c *client.Client, consumer *client.GroupConsumer) error {
	if p.inFlight > 0 {
		return cmp.Or(p.workInFlight(ctx, c, consumer), ctx.Err())
	}
	lasting := context.WithoutCancel(ctx)
	for {
		_, messages, err := consumer.Next(ctx)
		if err != nil {
			return err
		}
		jobs := texts(messages)
		p.noteDone(jobs)
		time.Sleep(time.Duration(len(jobs)) * p.jobTime)
		if _, err := c.Send(lasting, p.out, pack(jobs...), true); err != nil {
			consumer.Rewind()
		} else if err := consumer.Commit(lasting); err != nil {
			return err
		}
	}
}

// workInFlight has the throughput of the other loop. Its jobs end in any order.
func (p *pool) workInFlight(
	ctx context.Context, c *client.Client, consumer *client.GroupConsumer,
) error {
	return consumer.Work(ctx, p.inFlight, func(ctx context.Context, _ uint32, m client.Message) error {
		p.noteDone([]string{string(m.Payload)})
		time.Sleep(p.upTo(2 * p.jobTime * time.Duration(p.inFlight)))
		if p.failing.Load() && p.draw(10) == 0 {
			return errJob
		}
		_, err := c.Send(ctx, p.out, pack(string(m.Payload)), true)
		return err
	})
}

func (p *pool) noteDone(jobs []string) {
	p.doneMu.Lock()
	defer p.doneMu.Unlock()
	for _, job := range jobs {
		p.done[job]++
	}
}

// tally returns how many of some jobs were begun, and how often one was repeated.
func (p *pool) tally(jobs []string) (begun, repeats int) {
	p.doneMu.Lock()
	defer p.doneMu.Unlock()
	for _, job := range jobs {
		begun, repeats = begun+min(p.done[job], 1), repeats+max(p.done[job]-1, 0)
	}
	return begun, repeats
}

// submit gives each partition so many new jobs, and returns them all.
func (p *pool) submit(each int) (jobs []string) {
	for _, to := range p.in {
		p.submitted++
		some := series(fmt.Sprint("job ", p.submitted, "/"), each)
		mustSend(p.t, p.admin, to, some...)
		jobs = append(jobs, some...)
	}
	return jobs
}

// backlog submits jobs that keep the present workers busy for some time.
func (p *pool) backlog(lasting time.Duration) []string {
	return p.submit(1 + int(lasting/p.jobTime)*len(p.workers)/len(p.in))
}

// drain waits until the group has committed all jobs, and requires that each has a result.
func (p *pool) drain() {
	t := p.t
	isBehind := func(l client.Lag) bool { return l.Messages > 0 }
	for ctx := within(t, 5*time.Minute); ; time.Sleep(500 * time.Millisecond) {
		lags, err := p.admin.Lag(ctx, stream, p.in[0].Topic, memberOf("pool"))
		require.NoError(t, err, "the workers do not catch up")
		if !slices.ContainsFunc(lags, isBehind) {
			break
		}
	}
	hasResult := map[string]bool{}
	for _, job := range readAll(t, p.admin, p.out) {
		hasResult[job] = true
	}
	for _, from := range p.in {
		missing := slices.DeleteFunc(readAll(t, p.admin, from), func(job string) bool {
			return hasResult[job]
		})
		require.Empty(t, missing, "jobs are committed, and have no result")
	}
}
