package client

import (
	"context"
	"errors"
	"sync/atomic"
	"time"
)

// A client cannot tell a slow request from a faulty node or path. It has one rule for all such
// doubts: it lets the nodes race to answer a ping, and continues at the first that reports good
// health. The node in use has a head start, so a request that is merely slow stays where it is. A
// node that loses is avoided for a while. That time is all that the client remembers of a node.
//
// For example, node A freezes while a send is in flight:
//
//	0.5 s   The send has waited for the probe delay. The client pings A.
//	0.75 s  The head start is over. The client pings B and C, and B answers.
//	        The client repeats the send at B, and avoids A for a minute.

// avoidance is how long the client avoids a node that has failed it. Any node forwards requests, so
// avoiding a healthy one costs only a hop. A return to a faulty one can cost Options.Silence.
const avoidance = time.Minute

// probeDelay is how long a request waits before a race. It is far above a normal reply's time, and
// well below that of a failover.
func (o *Options) probeDelay() time.Duration { return max(o.Silence/10, 500*time.Millisecond) }

// headStart is the time between two groups of pings in a race.
func (o *Options) headStart() time.Duration { return o.probeDelay() / 2 }

// pingLimit is how long a ping may take.
func (o *Options) pingLimit() time.Duration { return 3 * o.probeDelay() }

var errSilent = errors.New("the node did not answer a ping")

// noteFailure makes the client avoid a node.
func (o *Options) noteFailure(address string) { o.failures.Store(address, time.Now()) }

// failedSince reports whether a node has failed after some time.
func (o *Options) failedSince(address string, since time.Time) bool {
	stored, found := o.failures.Load(address)
	at, _ := stored.(time.Time)
	return found && at.After(since)
}

func (o *Options) avoids(address string) bool {
	return o.failedSince(address, time.Now().Add(-avoidance))
}

// race is one search for a better node. substitute is set once done is closed.
type race struct {
	done       chan struct{}
	substitute string
}

// raceKey says which callers may share a race. One that a node has won is outdated once that node
// is avoided.
type raceKey struct {
	current string
	avoided bool
}

// substituteFor returns the node to use instead of the current one, or "" if none is better.
// Callers share a result for a head start, so that their retries do not flood the cluster.
func (o *Options) substituteFor(ctx context.Context, current string) string {
	if current == "" {
		return ""
	}
	key := raceKey{current, o.avoids(current)}
	stored, shared := o.races.LoadOrStore(key, &race{done: make(chan struct{})})
	r, _ := stored.(*race)
	if !shared {
		go func() {
			if winner := o.firstHealthy(o.startingOrder(current)); winner != "" && winner != current {
				o.noteFailure(current)
				r.substitute = winner
			}
			close(r.done)
			time.AfterFunc(o.headStart(), func() { o.races.Delete(key) })
		}()
	}
	select {
	case <-r.done:
		return r.substitute
	case <-ctx.Done():
		return ""
	}
}

// startingOrder returns the groups of nodes in a race. Nodes that are avoided come last.
func (o *Options) startingOrder(current string) [][]string {
	var others, avoided []string
	for _, address := range o.rosterAddresses() {
		switch {
		case address == current:
		case o.avoids(address):
			avoided = append(avoided, address)
		default:
			others = append(others, address)
		}
	}
	switch {
	case len(others)+len(avoided) == 0:
		return nil
	case o.avoids(current):
		return [][]string{others, {current}, avoided}
	}
	return [][]string{{current}, others, avoided}
}

// firstHealthy returns the first node to report good health, or "". It pings each group a head
// start after the one before, or as soon as all earlier pings have failed.
func (o *Options) firstHealthy(groups [][]string) string {
	// Each ping sends its address if the node is healthy, and "" otherwise.
	results, returned := make(chan string), make(chan struct{})
	defer close(returned)
	inFlight := 0
	for _, group := range groups {
		for _, address := range group {
			inFlight++
			go func() {
				healthy := ""
				if o.sharedPing(address) == pingHealthy {
					healthy = address
				}
				select {
				case results <- healthy:
				case <-returned:
				}
			}()
		}
		for next := time.After(o.headStart()); inFlight > 0 && next != nil; {
			select {
			case <-next:
				next = nil
			case healthy := <-results:
				if healthy != "" {
					return healthy
				}
				inFlight--
			}
		}
	}
	return ""
}

// shouldLeave reports whether a slow request should give up on its node. A request that is not
// movable would end with an unknown outcome, so it stays unless the node does not answer at all.
func (o *Options) shouldLeave(address string, movable bool) bool {
	timedOut := make(chan bool, 1)
	go func() { timedOut <- o.sharedPing(address) == pingTimedOut }()
	if movable && o.substituteFor(context.Background(), address) != "" {
		return true
	}
	if !<-timedOut {
		return false
	}
	o.noteFailure(address)
	return true
}

// watch calls leave if a request should give up on its node, until stop is called. It checks after
// each probe delay.
func (o *Options) watch(address string, movable bool, leave func()) (stop func()) {
	var stopped atomic.Bool
	timer := time.AfterFunc(o.probeDelay(), func() {
		for !stopped.Load() {
			if o.shouldLeave(address, movable) && !stopped.Load() {
				leave()
				return
			}
			<-time.After(o.probeDelay())
		}
	})
	return func() { stopped.Store(true); timer.Stop() }
}
