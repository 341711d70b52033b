package client

import (
	"context"
	"slices"
	"sync"
	"time"
)

// Faults often hit several nodes, and a faulty node's advice about the others is outdated. A client
// that tries one node after the other would wait at each faulty one. After a failure it therefore
// pings all nodes at once, and continues only at one that promptly reports good health.

// substitutes are the nodes to use instead of a failed one, in the order of their answers.
type substitutes []string

// choose returns the wanted node, unless it is worse than the substitutes.
func (s substitutes) choose(wanted string) string {
	if len(s) == 0 || slices.Contains(s, wanted) {
		return wanted
	}
	return s[0]
}

// survey is one search for the substitutes of a node. found is set once done is closed.
type survey struct {
	done  chan struct{}
	found substitutes
}

// surveyKey says which callers may share a survey. One that has found the failed node fit is
// outdated once that node is silent.
type surveyKey struct {
	failed string
	silent bool
}

// substitutesFor returns the substitutes for a node at which a request has failed. There are none
// if that node is as good as the others. Callers share a result for one probe delay, so that their
// retries do not flood the cluster with pings.
func (o *Options) substitutesFor(ctx context.Context, failed string) substitutes {
	if failed == "" {
		return nil
	}
	key := surveyKey{failed, o.silent(failed)}
	stored, shared := o.surveys.LoadOrStore(key, &survey{done: make(chan struct{})})
	s, _ := stored.(*survey)
	if !shared {
		go func() {
			s.found = o.findSubstitutes(failed)
			close(s.done)
			time.AfterFunc(o.probeDelay(), func() { o.surveys.Delete(key) })
		}()
	}
	select {
	case <-s.done:
		return s.found
	case <-ctx.Done():
		return nil
	}
}

// leave makes a slow node suspect if it has substitutes, and reports whether it did.
func (o *Options) leave(address string) bool {
	if len(o.substitutesFor(context.Background(), address)) == 0 {
		return false
	}
	o.left.Store(address, time.Now())
	return true
}

// findSubstitutes waits for a probe delay until one node reports good health, and then for one
// check period for the others.
func (o *Options) findSubstitutes(failed string) (found substitutes) {
	var nodes []string
	for key := range o.nodes.Range {
		if other, _ := key.(string); other != failed && !o.suspect(other) {
			nodes = append(nodes, other)
		}
	}
	if len(nodes) > 0 && !o.silent(failed) {
		nodes = append(nodes, failed)
	}
	healthy, limit := o.healthyAmong(nodes), time.After(o.probeDelay())
	for {
		select {
		case <-limit:
			return found
		case address, more := <-healthy:
			switch {
			case !more:
				return found
			case address == failed:
				return nil
			case len(found) == 0:
				limit = time.After(o.checkPeriod())
			}
			found = append(found, address)
		}
	}
}

// healthyAmong pings some nodes. The channel yields those that report good health, and is closed
// after the last ping.
func (o *Options) healthyAmong(nodes []string) <-chan string {
	healthy := make(chan string, len(nodes))
	var pings sync.WaitGroup
	for _, address := range nodes {
		pings.Go(func() {
			if o.sharedPing(address) == pingHealthy {
				healthy <- address
			}
		})
	}
	go func() {
		pings.Wait()
		close(healthy)
	}()
	return healthy
}
