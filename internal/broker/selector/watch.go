package selector

import (
	"sync/atomic"
	"time"
)

// Watch calls leave if a request should give up on its node, until stop is called. It checks after
// each probe delay ([Selector.Delay]). movable says that the request is safe to repeat at another
// node. Any other request would end with an unknown outcome, so it gives up only if its node does
// not answer a ping at all.
func (s *Selector) Watch(address string, movable bool, leave func()) (stop func()) {
	return s.watchAfter(s.Delay(), &watch{address: address, movable: movable, leave: leave})
}

// WatchOverdue is [Selector.Watch] for a request that has already waited for a probe delay.
func (s *Selector) WatchOverdue(address string, movable bool, leave func()) (stop func()) {
	return s.watchAfter(0, &watch{address: address, movable: movable, leave: leave})
}

func (s *Selector) watchAfter(delay time.Duration, w *watch) (stop func()) {
	w.selector = s
	cancel := s.environment.After(delay, w.check)
	return func() {
		w.stopped.Store(true)
		cancel()
	}
}

// watch is a request that waits for a node.
type watch struct {
	selector *Selector
	address  string
	// movable reports that the request is safe to repeat at another node.
	movable bool
	// leave makes the request give up on its node.
	leave func()
	// stopped is set once the request has ended.
	stopped atomic.Bool
}

// check pings the request's node. For a movable request it also looks for a better node, and gives
// up on the present one if it finds one.
func (w *watch) check() {
	if w.stopped.Load() {
		return
	}
	ping := w.selector.ping(w.address)
	if !w.movable {
		ping.then(w.leaveIfSilent)
		return
	}
	w.selector.FindSubstitute(w.address, func(substitute string) {
		if substitute == "" {
			ping.then(w.leaveIfSilent)
		} else {
			w.giveUp()
		}
	})
}

func (w *watch) leaveIfSilent(result PingResult) {
	if result != TimedOut {
		w.selector.environment.After(w.selector.Delay(), w.check)
		return
	}
	w.selector.NoteFailure(w.address)
	w.giveUp()
}

func (w *watch) giveUp() {
	if !w.stopped.Load() {
		w.selector.NoteTimeout()
		w.leave()
	}
}
