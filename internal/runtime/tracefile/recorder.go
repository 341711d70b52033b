package tracefile

import (
	"errors"
	"log/slog"
	"strconv"
	"sync"
	"time"

	"go.uber.org/multierr"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/runtime/record"
	"github.com/viewstamp/viewstamp/internal/runtime/replica"
	"github.com/viewstamp/viewstamp/traces"
)

// DefaultMaxBytes is the default of [Config].MaxBytes.
const DefaultMaxBytes = 1 << 30

// An event loop that records an event waits until the event is written. It waits for at most 20
// periods of 50 ms, which is less than the heartbeat timeout. If the write has not returned by
// then, the recording ends. The loop counts periods instead of measuring the total time, so that a
// pause of the whole process counts as only one period, and does not end the recording.
const (
	waitPeriod  = 50 * time.Millisecond
	waitPeriods = 20
)

var errHangs = errors.New("a write has not returned within a second; use a faster disk")

// Config describes a recording.
type Config struct {
	// Path is the file. If it is empty, nothing is recorded.
	Path string
	// MaxBytes limits the file and its predecessor together.
	MaxBytes int64
	// Replica is the node's number.
	Replica int
	// Founders is the number of voters with which the cluster began (epoch 0). It is 0 if the node
	// does not know that number.
	Founders int
	// Served is set if the node has run before, so that a new file lacks the node's earlier events.
	Served bool
	// Spec is the hash of the specification's modules, if the program knows it.
	Spec string
	// Log receives the reason if the recording ends early.
	Log *slog.Logger
}

// sink is where a recorder's events go. Its calls may hang.
type sink interface {
	write(traces.Event) error
	close() error
	abort() error
}

// Recorder records the events of all replicas of a node. A nil Recorder records nothing.
type Recorder struct {
	config Config
	// results has the outcome of each write, and then that of closing the file.
	results chan error

	// mu lets one event loop at a time record an event.
	mu sync.Mutex
	// events passes an event to the goroutine that writes. It is nil once the recording has ended.
	events chan traces.Event
	// timer measures the periods of a wait.
	timer *time.Timer
}

// Open continues or creates the configured file. It returns nil if none is configured.
func Open(c Config) (*Recorder, error) {
	if c.Path == "" {
		return nil, nil
	}
	f, err := openFile(&c)
	if err != nil {
		return nil, err
	}
	return start(c, f), nil
}

func start(c Config, to sink) *Recorder {
	// results has room for two values, so that the writer never blocks after the event loops have
	// stopped waiting: one late result of a write, and the result of closing.
	r := &Recorder{
		config: c, events: make(chan traces.Event, 1), results: make(chan error, 2),
		timer: time.NewTimer(waitPeriod),
	}
	go writeAll(to, r.events, r.results)
	return r
}

// writeAll is the goroutine that writes the events. It sends one result for each, and stops at the
// first error.
func writeAll(to sink, events <-chan traces.Event, results chan<- error) {
	for e := range events {
		if err := to.write(e); err != nil {
			results <- multierr.Combine(err, to.abort())
			return
		}
		results <- nil
	}
	results <- to.close()
}

// Observe returns the configuration of a group's host with the recorder as its observer.
func (r *Recorder) Observe(group wire.GroupID, config replica.Config) replica.Config {
	if r == nil {
		return config
	}
	id := strconv.FormatUint(uint64(group), 10)
	config.RecordChoices = true
	config.OnEvent = func(e vsr.Event) {
		if e.Action == vsr.EventRefuse {
			return // Refusals are frequent, and validation does not need them.
		}
		event := record.Event(r.config.Replica, e)
		event.Group = id
		r.record(event)
	}
	return config
}

func (r *Recorder) record(e traces.Event) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.events == nil {
		return
	}
	r.events <- e
	if err := r.await(); err != nil {
		r.config.Log.Error("recording ends", "file", r.config.Path, "reason", err)
		r.end()
	}
}

func (r *Recorder) await() error {
	defer r.timer.Stop()
	for range waitPeriods {
		r.timer.Reset(waitPeriod)
		select {
		case err := <-r.results:
			return err
		case <-r.timer.C:
		}
	}
	return errHangs
}

func (r *Recorder) end() {
	close(r.events)
	r.events = nil
}

// Close ends the recording.
func (r *Recorder) Close() error {
	if r == nil {
		return nil
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.events == nil {
		return nil
	}
	r.end()
	return r.await()
}
