package steplog

import (
	"cmp"
	"path/filepath"
	"slices"
	"strings"

	"github.com/viewstamp/viewstamp/internal/lists"
)

// Stream is a sequence of steps whose order is known, usually those of one node.
type Stream struct {
	// Name is the name of the node, or else of the file.
	Name string
	// Log is the file that the events come from.
	Log *Log
	// Events is empty only if the file has no step.
	Events []*Event
}

// Streams divides the steps of some logs into streams.
//
// A file is one stream, unless the clocks of its lines go backwards and the lines name their
// nodes. The file was then put together from several, so each node gets its own stream.
func Streams(logs []*Log) (streams []Stream) {
	for _, log := range logs {
		steps := lists.Filter(log.Events, func(e *Event) bool { return !e.IsInitial })
		nodes := lists.Unique(lists.Map(steps, func(e *Event) string { return e.Node }))
		if slices.Contains(nodes, "") || !goesBackwards(steps) {
			name, _, _ := strings.Cut(filepath.Base(log.Path), ".")
			if len(nodes) == 1 {
				name = cmp.Or(nodes[0], name)
			}
			streams = append(streams, Stream{name, log, steps})
			continue
		}
		for _, node := range nodes {
			own := lists.Filter(steps, func(e *Event) bool { return e.Node == node })
			if !slices.ContainsFunc(own, func(e *Event) bool { return e.Clock.Logical == nil }) {
				slices.SortStableFunc(own, func(a, b *Event) int {
					return cmp.Compare(a.Clock.Rank(), b.Clock.Rank())
				})
			}
			streams = append(streams, Stream{node, log, own})
		}
	}
	return streams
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
