package applications

import (
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestWorkersUnderOperations(t *testing.T) {
	t.Parallel()
	runs := *seeds
	if testing.Short() {
		runs = 1
	}
	for seed := range runs {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			t.Parallel()
			simulate(t, seed, func(_ *testing.T, c *cluster) { newPool(c, 0).play(seed) })
		})
		t.Run(fmt.Sprint("jobs in flight, seed ", seed), func(t *testing.T) {
			t.Parallel()
			simulate(t, seed, func(_ *testing.T, c *cluster) { newPool(c, 2+c.draw(15)).play(seed) })
		})
	}
}

func (p *pool) play(seed uint64) {
	defer func() {
		for _, w := range p.workers {
			w.stop()
		}
	}()
	events := []func(){
		p.deployCalmly, p.deployAcrossACrash, p.silenceAWorker, p.crashInALoop, p.restoreABackup,
	}
	for _, kind := range rand.New(rand.NewPCG(seed, 2)).Perm(len(events)) {
		p.failing.Store(true)
		events[kind]()
		p.drain()
		time.Sleep(settlingTime)
	}
}

// deploy replaces each worker in turn. The new one starts before or after the old one stops.
func (p *pool) deploy() {
	for i, old := range p.workers {
		time.Sleep(p.upTo(time.Second))
		if p.draw(2) == 0 {
			old.stop()
		}
		time.Sleep(p.upTo(500 * time.Millisecond))
		p.workers[i] = p.startWorker()
		time.Sleep(p.upTo(500 * time.Millisecond))
		old.stop()
	}
}

func (p *pool) deployCalmly() {
	p.failing.Store(false)
	jobs := p.backlog(time.Duration(len(p.workers)) * 6 * time.Second)
	p.deploy()
	begun, _ := p.tally(jobs)
	require.Less(p.t, begun, len(jobs), "the workers were idle during the deployment")
	p.drain()
	_, repeats := p.tally(jobs)
	assert.Zero(p.t, repeats, "a deployment without faults has repeated jobs")
}

func (p *pool) deployAcrossACrash() {
	p.backlog(5 * time.Second)
	down := p.nodes[p.draw(len(p.nodes))]
	crashed := make(chan struct{})
	time.AfterFunc(p.upTo(2*time.Second), func() {
		p.crash(false, down)
		close(crashed)
	})
	p.deploy()
	<-crashed
	p.start()
}

// silenceAWorker freezes a worker's machine, and lets it go on after it has lost its partitions.
func (p *pool) silenceAWorker() {
	way := p.workers[p.draw(len(p.workers))].path
	p.submit(1)
	time.Sleep(p.upTo(200 * time.Millisecond)) // It may be in the middle of a job.
	p.locked(func() { way.silent = true })
	defer p.locked(func() { way.silent = false })
	limit := time.After(memberAbsence + 5*time.Second)
	jobs := p.submit(1)
	<-limit
	begun, _ := p.tally(jobs)
	assert.Len(p.t, jobs, begun, "a silent worker still has its partitions")
}

// crashInALoop lets a supervisor restart a further worker again and again. That worker joins, and
// dies before it has read anything. The jobs must get done while the loop goes on.
//
// Some periods of the loop break that bound; see "A worker can hold up its partitions" in
// docs/broker/limits.md. With jobs in flight, Go's scheduler changes which period a seed draws.
// Such a run therefore ends the loop at the bound, and requires only that no job is skipped.
func (p *pool) crashInALoop() {
	life, pause := p.upTo(300*time.Millisecond), 700*time.Millisecond+p.upTo(3*time.Second)
	crash := func() {
		way := p.newPath(0)
		c := way.open()
		mustJoin(p.t, c, groupOf(p.in[0].Topic, "pool"))
		time.Sleep(life)
		way.kill()
		c.Close()
		time.Sleep(pause)
	}
	for range 1 + p.draw(3) {
		crash()
	}
	jobs, began := p.submit(1), time.Now()
	for begun := 0; begun < len(jobs); begun, _ = p.tally(jobs) {
		if p.inFlight > 0 && time.Since(began) >= 3*closedLimit {
			break
		}
		require.Less(p.t, time.Since(began), 3*closedLimit, "%d of %d jobs with a life of %v and a "+
			"pause of %v", begun, len(jobs), life, pause)
		crash()
	}
	time.Sleep(closedLimit) // The last of those members is removed.
}

// restoreABackup takes the results of the jobs that the workers have done since the backup.
func (p *pool) restoreABackup() {
	jobs := p.backlog(8 * time.Second)
	time.Sleep(p.upTo(time.Second))
	restore := p.backUp(p.admin)
	time.Sleep(2*time.Second + p.upTo(2*time.Second))
	p.submit(3) // The restore takes these jobs too, and the producer's numbers with them.
	restore()
	time.Sleep(settlingTime)
	p.submit(3)
	p.drain()
	_, repeats := p.tally(jobs)
	assert.Positive(p.t, repeats, "the restore has taken no result")
}
