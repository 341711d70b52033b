package steplog

import (
	"cmp"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// Stream is a sequence of steps whose order is known, usually those of one node.
type Stream struct {
	// Name is the name of the node, or else of the file.
	Name string
	// Log is the file that the events come from.
	Log *Log
	// Events is empty only if the file has no step.
	Events []*Event
	// Bounds has, for each event, the first logical clock and the first time from that event on. A
	// line without a clock happened no later than the next line with one.
	Bounds []Clock
}

func newStream(name string, log *Log, events []*Event) Stream {
	s := Stream{Name: name, Log: log, Events: events, Bounds: make([]Clock, len(events))}
	var next Clock
	for i, e := range slices.Backward(events) {
		if e.Clock.Logical != nil {
			next.Logical = e.Clock.Logical
		}
		if !e.Clock.Wall.IsZero() {
			next.Wall = e.Clock.Wall
		}
		s.Bounds[i] = next
	}
	return s
}

// Reset returns the first event whose logical clock is below that of an earlier one, as after a
// restart of the node. It returns nil if there is none.
func (s Stream) Reset() *Event {
	var highest int64
	for _, e := range s.Events {
		if e.Clock.Logical != nil && e.Clock.Rank() < highest {
			return e
		}
		highest = max(highest, e.Clock.Rank())
	}
	return nil
}

// IsOrderedByTime reports whether times are the best evidence of the order between some streams.
func IsOrderedByTime(streams []Stream) bool {
	hasTime := func(s Stream) bool { return len(s.Events) > 0 && !s.Bounds[0].Wall.IsZero() }
	hasOnlyTime := func(e *Event) bool { return e.Clock.Logical == nil && !e.Clock.Wall.IsZero() }
	return lists.Count(streams, hasTime) > 1 && slices.ContainsFunc(streams, func(s Stream) bool {
		return slices.ContainsFunc(s.Events, hasOnlyTime)
	})
}

// CheckClocks returns the first event with a clock that could not be read, and an error without its
// place. Dropping that clock would allow orders that the logs rule out. So there is no error if
// only one stream has steps, or if the line has a logical clock and times are not asked for.
func CheckClocks(streams []Stream, needsTimes bool) (*Event, error) {
	if lists.Count(streams, func(s Stream) bool { return len(s.Events) > 0 }) < 2 {
		return nil, nil
	}
	for _, s := range streams {
		for _, e := range s.Events {
			if e.Clock.Unread != "" && (e.Clock.Logical == nil || needsTimes) {
				return e, fmt.Errorf("%s; the order between the logs depends on it", e.Clock.Unread)
			}
		}
	}
	return nil, nil
}

// Streams divides the steps of some logs into streams.
//
// A file is one stream, unless the clocks of its lines go backwards and the lines name their
// nodes. The file was then put together from several, so each node gets its own stream. The lines
// of a stream always keep their order in the file.
func Streams(logs []*Log) (streams []Stream) {
	for _, log := range logs {
		steps := log.steps()
		nodes := nodesOf(steps)
		if slices.Contains(nodes, "") || !goesBackwards(steps) {
			streams = append(streams, log.stream())
			continue
		}
		for _, node := range nodes {
			own := lists.Filter(steps, func(e *Event) bool { return e.Node == node })
			streams = append(streams, newStream(node, log, own))
		}
	}
	return streams
}

func (l *Log) steps() []*Event {
	return lists.Filter(l.Events, func(e *Event) bool { return !e.IsInitial })
}

func nodesOf(events []*Event) []string {
	return lists.Unique(lists.Map(events, func(e *Event) string { return e.Node }))
}

// stream returns all steps of a file, in its order.
func (l *Log) stream() Stream {
	steps := l.steps()
	name, _, _ := strings.Cut(filepath.Base(l.Path), ".")
	if nodes := nodesOf(steps); len(nodes) == 1 {
		name = cmp.Or(nodes[0], name)
	}
	return newStream(name, l, steps)
}

// SortedByClocks returns the streams with the lines of each node in the order of their logical
// clocks. It returns nil if that is the order which they have.
//
// Suppose that a node's lines have the clocks 2, 1, 3. Its logger may have swapped two lines, or
// the node may have restarted. A caller should try the order of the file first, and then this one.
// With the clocks 1, 2, 1, 2 only a restart explains the lines, so they keep their order.
func SortedByClocks(streams []Stream) []Stream {
	sorted, isChanged := slices.Clone(streams), false
	for i, s := range streams {
		if s.Reset() == nil || slices.ContainsFunc(s.Events, func(e *Event) bool {
			return e.Node != s.Name || e.Clock.Logical == nil
		}) {
			continue
		}
		ranks := slices.Compact(lists.Map(s.Events, func(e *Event) int64 { return e.Clock.Rank() }))
		if len(lists.Unique(ranks)) < len(ranks) {
			continue
		}
		events := slices.SortedStableFunc(slices.Values(s.Events), func(a, b *Event) int {
			return cmp.Compare(a.Clock.Rank(), b.Clock.Rank())
		})
		sorted[i], isChanged = newStream(s.Name, s.Log, events), true
	}
	if !isChanged {
		return nil
	}
	return sorted
}

// goesBackwards reports whether the order of the lines contradicts their clocks. It prefers
// logical clocks, and needs more than one line with a clock.
func goesBackwards(events []*Event) bool {
	logical := lists.Filter(events, func(e *Event) bool { return e.Clock.Logical != nil })
	if len(logical) > 0 {
		return !slices.IsSortedFunc(logical, func(a, b *Event) int {
			return cmp.Compare(a.Clock.Rank(), b.Clock.Rank())
		})
	}
	timed := lists.Filter(events, func(e *Event) bool { return !e.Clock.Wall.IsZero() })
	return !slices.IsSortedFunc(timed, func(a, b *Event) int {
		return a.Clock.Wall.Compare(b.Clock.Wall)
	})
}
