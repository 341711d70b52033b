package broker

import (
	"container/list"
	"sync"

	"github.com/viewstamp/viewstamp/internal/util/wake"
)

// waiters is a set of channels to signal when something changes. One channel can be in many sets,
// so a goroutine can wait for any of many groups. It is safe for concurrent use.
type waiters struct {
	// mu guards all.
	mu sync.Mutex
	// all has the channels, in the order in which they were added.
	all list.List
}

// add includes a channel with a buffer of one, until the caller calls remove.
func (w *waiters) add(signal chan struct{}) (remove func()) {
	w.mu.Lock()
	defer w.mu.Unlock()
	element := w.all.PushBack(signal)
	return func() {
		w.mu.Lock()
		defer w.mu.Unlock()
		w.all.Remove(element)
	}
}

func (w *waiters) any() bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.all.Len() > 0
}

func (w *waiters) wake() {
	w.mu.Lock()
	defer w.mu.Unlock()
	for element := w.all.Front(); element != nil; element = element.Next() {
		signal, _ := element.Value.(chan struct{})
		wake.Up(signal)
	}
}
