package steplog

import (
	"cmp"
	"math"
	"slices"

	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// The lines of a file and their clocks can disagree. The clocks 5, 6, 1 may show a restart, and the
// file is then right. They may also show a line that was written late, and the clocks are then
// right. Only the user knows which, so this file offers both orders.

// InFileOrder returns one stream for each file, whatever its clocks say.
func InFileOrder(logs []*Log) []Stream { return lists.Map(logs, (*Log).stream) }

// InClockOrder is [Streams] with the lines of each stream in the order of their clocks.
func InClockOrder(logs []*Log) []Stream {
	return lists.Map(Streams(WithLikelyClocks(logs)), Stream.sorted)
}

// WithLikelyClocks returns the logs with each [LikelyClock] as the clock of its line.
func WithLikelyClocks(logs []*Log) []*Log {
	return lists.Map(logs, func(original *Log) *Log {
		log := *original
		log.Events = lists.Map(log.Events, func(e *Event) *Event {
			if e.Likely == nil {
				return e
			}
			changed := *e
			changed.Clock, changed.Likely = e.Likely.Clock, nil
			return &changed
		})
		return &log
	})
}

// sorted orders a stream by its logical clocks, or else by its times. A line without such a clock
// stays before the next line that has one. Ties keep their order.
func (s Stream) sorted() Stream {
	if len(s.Events) == 0 {
		return s
	}
	isLogical := s.Bounds[0].Logical != nil
	places, isContradicted := map[*Event]int64{}, false
	for i, e := range s.Events {
		bound, before := s.Bounds[i], s.Bounds[max(i-1, 0)]
		switch {
		case isLogical && bound.Logical != nil:
			places[e] = bound.Rank()
			isContradicted = isContradicted || bound.Precedes(before)
		case !isLogical && !bound.Wall.IsZero():
			places[e] = bound.Wall.UnixNano()
			isContradicted = isContradicted || bound.Wall.Before(before.Wall)
		default:
			places[e] = math.MaxInt64
		}
	}
	if !isContradicted { // Concurrent vector clocks may stand in any order.
		return s
	}
	byPlace := func(a, b *Event) int { return cmp.Compare(places[a], places[b]) }
	return newStream(s.Name, s.Log, slices.SortedStableFunc(slices.Values(s.Events), byPlace))
}

// IsSameOrder reports whether two divisions of the same logs allow the same orders of their lines.
func IsSameOrder(a, b []Stream) bool {
	isSameLine := func(x, y *Event) bool {
		// Two copies of a line differ in their clocks, which only order it against other streams.
		return x == y || len(a) == 1 && x.Line == y.Line && Text(x) == Text(y)
	}
	return slices.EqualFunc(a, b, func(x, y Stream) bool {
		return slices.EqualFunc(x.Events, y.Events, isSameLine)
	})
}
