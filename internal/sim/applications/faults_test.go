package applications

import (
	"slices"
	"sync"
	"time"

	"github.com/viewstamp/viewstamp/internal/sim/testbed"
)

const (
	// faultTime is how long a fault lasts. It is enough for a failover.
	faultTime = 3 * time.Second
	// settlingTime is the time within which the manual promises that writes resume.
	settlingTime = 5 * time.Second
)

// faults returns the kinds of fault. Each function returns when its fault is over.
func (r *run) faults() []func() {
	return []func(){
		r.killOne, r.killAll, r.blackOut, r.freezeOne, r.isolateOne, r.losePackets, r.cutOffWorkers,
		r.freezeWorkers,
	}
}

func (r *run) anyNode() *node { return r.nodes[r.draw(len(r.nodes))] }

func (r *run) killOne() {
	r.crash(r.draw(2) == 0, r.anyNode())
	time.Sleep(faultTime)
	r.start()
}

// killAll strikes while a client has sends in flight. That client is closed during the outage.
// Another gets a crowd of callers, whose deadlines all end before the outage does.
func (r *run) killAll() {
	c := r.recordedPath(0).open()
	var callers sync.WaitGroup
	for i := range 16 {
		callers.Go(func() {
			for open := true; open; {
				open = r.send(r.t.Context(), c, partitions[i%len(partitions)]) == nil
			}
		})
		time.Sleep(step) // The sends are thus at all stages.
	}
	time.Sleep(150 * time.Millisecond)
	r.crash(false, r.nodes...)
	time.Sleep(100 * time.Millisecond)
	c.Close()
	for range 40 {
		callers.Go(func() { _ = r.send(within(r.t, time.Second), r.near, partitions[0]) })
		time.Sleep(faultTime / 80)
	}
	callers.Wait()
	r.start()
}

// blackOut cuts the power of all nodes just when a worker has got a new message. Any persisted
// write syncs that message too, so it may take several attempts to lose one.
func (r *run) blackOut() {
	for range 20 {
		select {
		case payload := <-r.busy:
			r.ledger.blackouts = append(r.ledger.blackouts, time.Now())
			r.crash(true, r.nodes...)
			time.Sleep(faultTime)
			r.start()
			survivors := slices.Concat(readAll(r.t, r.near, partitionOf(replicated, 0)),
				readAll(r.t, r.near, partitionOf(replicated, 1)))
			if !slices.Contains(survivors, payload) {
				return
			}
			time.Sleep(settlingTime)
		case <-time.After(faultTime):
		}
	}
	r.t.Error("no blackout has taken a message that a worker had got")
}

func (r *run) freezeOne() {
	n := r.anyNode()
	r.locked(func() { n.PausedUntil = r.schedule.Now + int(faultTime/step) })
	time.Sleep(faultTime)
}

func (r *run) isolateOne() {
	n := r.anyNode()
	r.locked(func() { r.hardware.Network.Isolate(n.ID, 0) })
	time.Sleep(faultTime)
	r.locked(r.hardware.Network.Heal)
}

func (r *run) losePackets() {
	r.locked(func() { r.rates = testbed.NetworkRates{Lose: 100, Duplicate: 50, Delay: 50} })
	time.Sleep(faultTime)
	r.locked(func() { r.rates = testbed.NetworkRates{} })
}

// cutOffWorkers lasts until the cluster has removed those members, so that they must join again.
func (r *run) cutOffWorkers() {
	r.locked(func() { r.workersPath.cut = true })
	time.Sleep(memberAbsence + 2*time.Second)
	r.locked(func() { r.workersPath.cut = false })
}

// freezeWorkers is like cutOffWorkers, but the nodes keep the connections. The workers' requests
// arrive after their partitions have gone to others.
func (r *run) freezeWorkers() {
	r.locked(func() { r.workersPath.silent = true })
	time.Sleep(memberAbsence + 5*time.Second)
	r.locked(func() { r.workersPath.silent = false })
}
