//go:build linux

package main

import (
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"
)

// outcome is what a client was told of a write.
type outcome int

const (
	acknowledged outcome = iota + 1
	refused
	unknown
)

// write is one message, with a text that no other has.
type write struct {
	text    string
	outcome outcome
	offset  uint64
}

// ledger is what the clients of one append-only log were told. Several goroutines may use it.
type ledger struct {
	mu        sync.Mutex
	writes    []write
	successes []time.Time
	// end is the offset after the last one that was acknowledged or read.
	end uint64
	// seen has the texts that reads have returned, by offset.
	seen map[uint64]string
	// findings has the occurrences of each kind of violation.
	findings map[string][]string
}

func newLedger() *ledger {
	return &ledger{seen: map[uint64]string{}, findings: map[string][]string{}}
}

func (l *ledger) wrote(w write) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.writes = append(l.writes, w)
	if w.outcome == acknowledged {
		l.successes, l.end = append(l.successes, time.Now()), max(l.end, w.offset+1)
	}
}

// state returns the times of the acknowledgements, and the end that a read must reach from now on.
func (l *ledger) state() (successes []time.Time, end uint64) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return slices.Clip(l.successes), l.end
}

// readTail records a linearizable read of the last messages. It began when the end was owed.
func (l *ledger) readTail(owed, first uint64, texts []string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	end := first + uint64(len(texts))
	if end < owed {
		l.find("stale reads", "one ends at offset %d, expected %d", end, owed)
	}
	for i, text := range texts {
		offset := first + uint64(i)
		if before, seen := l.seen[offset]; seen && before != text {
			l.find("offsets with two values", "%d had %q and then %q", offset, before, text)
		}
		l.seen[offset] = text
	}
	l.end = max(l.end, end)
}

func (l *ledger) find(kind, format string, args ...any) {
	l.findings[kind] = append(l.findings[kind], fmt.Sprintf(format, args...))
}

// compare checks the whole log, and returns one line for each kind of violation in the whole run.
func (l *ledger) compare(log []string) (problems []string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	offsets := map[string]uint64{}
	for offset, text := range log {
		if _, twice := offsets[text]; twice {
			l.find("duplicates", "%q", text)
		}
		offsets[text] = uint64(offset)
	}
	var next uint64
	for _, w := range l.writes {
		offset, present := offsets[w.text]
		delete(offsets, w.text)
		switch {
		case w.outcome == refused && present:
			l.find("refused writes that took effect", "%q", w.text)
		case w.outcome != acknowledged:
		case !present:
			l.find("lost writes", "%q at offset %d", w.text, w.offset)
		case offset != w.offset || offset < next:
			l.find("moved writes", "%q from offset %d to %d", w.text, w.offset, offset)
		default:
			next = offset + 1
		}
	}
	for text := range offsets {
		l.find("messages that no client wrote", "%q", text)
	}
	for offset, text := range l.seen {
		if offset >= uint64(len(log)) || log[offset] != text {
			l.find("reads that the log contradicts", "%q at offset %d", text, offset)
		}
	}
	for _, kind := range slices.Sorted(maps.Keys(l.findings)) {
		found := l.findings[kind]
		problems = append(problems, fmt.Sprintf("%d %s (%s)", len(found), kind, found[0]))
	}
	return problems
}
