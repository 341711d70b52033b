package combine

import "sync"

// A request can wait long after it was packed, for example while no node is up. A caller that gives
// up in that time should learn that its call has failed. That is true only if the request, which
// holds a copy of the call, never leaves afterwards. A Flight decides between the two events.

// Flight records whether a copy of a request may have an effect. Any goroutine may call its
// methods. The zero value is a request that has not left. A nil Flight lets every copy leave.
type Flight struct {
	// mu guards the fields below.
	mu sync.Mutex
	// copies counts the copies that have left and were not refused.
	copies int
	// withdrawn is set once a caller has been told that the request has no effect.
	withdrawn bool
	// stopped is set once Depart has reported false.
	stopped bool
}

// Depart must be called just before each copy of the request leaves. If it reports false, the copy
// must not leave, and the request must end without an effect.
func (f *Flight) Depart() bool {
	if f == nil {
		return true
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.withdrawn {
		f.stopped = true
		return false
	}
	f.copies++
	return true
}

// Refused takes back one Depart, because that copy has had no effect and never will.
func (f *Flight) Refused() {
	if f == nil {
		return
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	f.copies--
}

// Settle takes back every Depart so far, because none of those copies can have an effect.
func (f *Flight) Settle() {
	if f == nil {
		return
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	f.copies = 0
}

// Departed reports whether a copy has left, and may have an effect.
func (f *Flight) Departed() bool {
	if f == nil {
		return false
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.copies > 0
}

// Withdraw reports whether the request has had no effect. If so, no copy of it leaves any more.
func (f *Flight) Withdraw() bool {
	if f == nil {
		return true
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	f.withdrawn = f.copies == 0
	return f.withdrawn
}

func (f *Flight) wasStopped() bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.stopped
}
