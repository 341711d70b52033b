package combine

import (
	"context"
	"math"
	"slices"
	"sync"
	"sync/atomic"
	"time"
)

// A call that waits for company saves work, but it may wait for a whole round trip. So a line holds
// calls back only while enough others are in flight. That number is the window, and it grows with
// the round trip. For example, 64 callers with a round trip of 1 ms soon travel in one request.
// With a round trip of 50 ms, each of them leaves at once, as far as the limits allow.

const (
	// callSpacing is the part of a round trip that adds one call to the window. Calls that leave
	// alone thus make at most 2,000 requests a second, which is a fraction of a processor.
	callSpacing = 500 * time.Microsecond
	// roundTripGrowth lets the estimate of the round trip rise by one part in so many with each
	// request. One slow request then changes little, and a move to a distant node is soon noticed.
	roundTripGrowth = 16

	// gatherYields is how often a line yields after all answered callers have woken. The last of them
	// need a few microseconds to call again.
	gatherYields = 16
	// gatherTime ends those yields early. In a busy process a single one can take longer than the
	// round trip that it was meant to save.
	gatherTime = 200 * time.Microsecond
)

// Alone is the size to give for a call that must not share its request.
const Alone = math.MaxInt

// Environment is what a line needs of its process.
type Environment struct {
	// Now returns the time in microseconds since any fixed moment.
	Now func() uint64
	// Wait reports true when it receives from signal, and false if the context ends first. A line
	// always passes the limit 0, which never expires.
	Wait func(ctx context.Context, signal <-chan struct{}, limit time.Duration) bool
	// Go starts a goroutine.
	Go func(func())
	// Yield lets other goroutines run. It may be nil.
	Yield func()
}

// Limits bounds the requests of a line. Each field must be positive.
type Limits struct {
	// Calls bounds the calls that share a request.
	Calls int
	// Bytes bounds the size of those calls.
	Bytes int
	// Requests bounds the requests in flight.
	Requests int
	// WindowMin is the window of a line with a short round trip.
	WindowMin int
	// WindowMax bounds the window.
	WindowMax int
}

// Pack prepares the request of some calls. It runs under the line's lock, and must copy what it
// needs of the callers' memory. The function that it returns makes the request and stores each
// call's result in its item. That function's context ends when all of the callers have given up.
//
// That function must call [Flight.Depart] before each copy leaves, and return if it reports false.
// The line then packs the calls of the remaining callers again, so the second request must
// overwrite any result that the first has stored.
type Pack[T any] func(items []*T) (send func(context.Context, *Flight))

// Fate says what became of a call. Unless it is Answered, the request may still write to the item.
// The caller may then read only what [Pack] itself has written, and must change nothing.
type Fate uint8

const (
	// Answered means that the call's item has its result.
	Answered Fate = iota + 1
	// NotSent means that the context ended before the call left, or after all its copies were
	// refused. The call will never have an effect.
	NotSent
	// Abandoned means that the context ended after the call had left. The outcome is unknown.
	Abandoned
)

// Line has the calls that may share requests. T is the item of one call, with its input and result.
// A caller tries [Line.Enter] first, and calls [Line.Join] if that fails.
type Line[T any] struct {
	// env is the process.
	env Environment
	// limits bounds the requests.
	limits Limits
	// pack prepares each shared request.
	pack Pack[T]

	// mu guards the next four fields, and the groups.
	mu sync.Mutex
	// queue has the calls that have not left.
	queue Queue[group[T]]
	// requests counts the requests in flight.
	requests int
	// calls counts the calls in those requests.
	calls int
	// roundTrip estimates the shortest time of a request. It is 0 until the first one has ended.
	roundTrip time.Duration

	// joined counts all calls of Join.
	joined atomic.Int64
}

// group is the calls of one request.
type group[T any] struct {
	// items has one item for each call.
	items []*T
	// waiting counts the callers that have not given up.
	waiting int
	// gone has the items whose callers have given up since the group was packed.
	gone []*T
	// send makes the request. It is nil until the group is packed.
	send func()
	// flight records whether that request has left.
	flight *Flight
	// cancel ends the context of that request.
	cancel context.CancelFunc
	// answered is set once the items have their results.
	answered bool
	// done is closed after that.
	done chan struct{}
	// waking counts the callers that have been answered and have not run since.
	waking atomic.Int64
	// woken is closed when the last of them has run.
	woken chan struct{}
}

// NewLine returns an idle line.
func NewLine[T any](env Environment, limits Limits, pack Pack[T]) *Line[T] {
	return &Line[T]{
		env: env, limits: limits, pack: pack,
		queue: Queue[group[T]]{CallsMax: limits.Calls, BytesMax: limits.Bytes},
	}
}

// Shrink lowers the bound on the size of a shared request, for the calls that join from now on.
func (l *Line[T]) Shrink(bytes int) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.queue.BytesMax = min(l.queue.BytesMax, max(bytes, 1))
}

// Enter reports whether a call of some size may leave at once. The caller then makes its own
// request, and afterwards passes began to [Line.Leave].
func (l *Line[T]) Enter(bytes int) (began uint64, entered bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	idle := l.queue.Oldest() == nil && l.calls < l.window()
	if l.requests == l.limits.Requests || (!idle && bytes < l.queue.BytesMax) {
		return 0, false
	}
	l.requests++
	l.calls++
	return l.env.Now(), true
}

// Leave ends the request of a call that has entered.
func (l *Line[T]) Leave(began uint64) {
	l.mu.Lock()
	l.measure(began)
	if l.queue.Oldest() == nil {
		l.requests--
		l.calls--
		l.mu.Unlock()
		return
	}
	l.mu.Unlock()
	expected := l.joined.Load() + 1
	l.env.Go(func() { l.run(l.release(1, expected)) })
}

// Join adds a call of some size to the queue, and waits for its result or the end of the context.
func (l *Line[T]) Join(ctx context.Context, item *T, bytes int) Fate {
	l.mu.Lock()
	g := l.queue.Add(bytes)
	if g.done == nil {
		g.done, g.woken = make(chan struct{}), make(chan struct{})
	}
	g.items = append(g.items, item)
	g.waiting++
	l.joined.Add(1)
	leaving := l.depart()
	l.mu.Unlock()
	l.start(leaving)
	if !l.env.Wait(ctx, g.done, 0) {
		return l.giveUp(g, item)
	}
	g.noteWoken()
	return Answered
}

func (g *group[T]) noteWoken() {
	if g.waking.Add(-1) == 0 {
		close(g.woken)
	}
}

// giveUp withdraws a call whose context has ended.
func (l *Line[T]) giveUp(g *group[T], item *T) Fate {
	l.mu.Lock()
	defer l.mu.Unlock()
	if g.answered {
		g.noteWoken()
		return Answered
	}
	g.waiting--
	if g.send != nil {
		g.gone = append(g.gone, item)
		if g.waiting == 0 {
			g.cancel()
		}
		if g.flight.Withdraw() {
			return NotSent
		}
		return Abandoned
	}
	g.items = slices.DeleteFunc(g.items, func(other *T) bool { return other == item })
	if g.waiting == 0 {
		l.queue.Remove(g)
	}
	return NotSent
}

// window returns how many calls in flight make further ones wait. The caller holds the lock.
func (l *Line[T]) window() int {
	return min(max(int(l.roundTrip/callSpacing), l.limits.WindowMin), l.limits.WindowMax)
}

// measure notes the time of a request that has just ended. The caller holds the lock.
func (l *Line[T]) measure(began uint64) {
	took := time.Duration(max(int64(l.env.Now()-began), 1)) * time.Microsecond
	if l.roundTrip > 0 {
		took = min(took, l.roundTrip+l.roundTrip/roundTripGrowth)
	}
	l.roundTrip = took
}

// depart packs and returns the groups that may leave now. A full group gains nothing by waiting, so
// the window does not hold it back. The caller holds the lock.
func (l *Line[T]) depart() (leaving []*group[T]) {
	for l.requests < l.limits.Requests {
		g := l.queue.Oldest()
		if g == nil || (l.queue.Full() == 0 && l.calls >= l.window()) {
			break
		}
		l.queue.Remove(g)
		l.requests++
		l.calls += len(g.items)
		l.prepare(g)
		leaving = append(leaving, g)
	}
	return leaving
}

// prepare packs the calls whose callers still wait. The caller holds the lock.
func (l *Line[T]) prepare(g *group[T]) {
	items := g.items
	if len(g.gone) > 0 {
		isGone := func(item *T) bool { return slices.Contains(g.gone, item) }
		items = slices.DeleteFunc(slices.Clone(items), isGone)
	}
	ctx, cancel := context.WithCancel(context.Background())
	send, flight := l.pack(items), new(Flight)
	g.send, g.flight, g.cancel = func() { send(ctx, flight) }, flight, cancel
}

// request makes the request of a group, and another each time that a caller has withdrawn it.
func (l *Line[T]) request(g *group[T]) {
	for again := true; again; {
		g.send()
		g.cancel()
		l.mu.Lock()
		if again = g.waiting > 0 && g.flight.wasStopped(); again {
			l.prepare(g)
		}
		l.mu.Unlock()
	}
}

// start gives each group a goroutine, because any of its callers may return before the request has
// ended.
func (l *Line[T]) start(leaving []*group[T]) {
	for _, g := range leaving {
		l.env.Go(func() { l.run([]*group[T]{g}) })
	}
}

// run makes the requests of some groups, and then those of the groups that leave in their place.
func (l *Line[T]) run(leaving []*group[T]) {
	for len(leaving) > 0 {
		g := leaving[0]
		l.start(leaving[1:])
		began := l.env.Now()
		l.request(g)

		l.mu.Lock()
		l.measure(began)
		g.answered = true
		answered := int64(g.waiting)
		g.waking.Store(answered)
		expected := l.joined.Load() + answered
		l.mu.Unlock()
		close(g.done)
		if answered > 0 { // They are runnable, so only the scheduler decides how long this takes.
			l.env.Wait(context.Background(), g.woken, 0)
		}
		leaving = l.release(len(g.items), expected)
	}
}

// release frees the place of a request that had some calls, and returns the groups that then leave.
// expected is the value of joined once each of those callers has called again.
func (l *Line[T]) release(calls int, expected int64) []*group[T] {
	l.gather(expected)
	l.mu.Lock()
	defer l.mu.Unlock()
	l.requests--
	l.calls -= calls
	return l.depart()
}

// gather yields to the callers that have just been answered. A caller in a loop would otherwise
// just miss the next request, and its call would take two round trips. If only one call in 100
// does, the 99th percentile of the latency doubles.
func (l *Line[T]) gather(expected int64) {
	if l.env.Yield == nil {
		return
	}
	began := l.env.Now()
	for range gatherYields {
		late := l.env.Now()-began > uint64(gatherTime.Microseconds())
		if l.joined.Load() >= expected || late {
			return
		}
		l.env.Yield()
	}
}
