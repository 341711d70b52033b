package validate

import (
	"fmt"
	"slices"
	"time"

	"github.com/viewstamp/viewstamp/internal/steplog"
	"github.com/viewstamp/viewstamp/internal/tla/ownspec/stepper"
)

// Suppose that 13 of 16 servers log that they have prepared. The coordinator logs that it has heard
// from some server, 15 times, and then that it commits. To reject the commit, a search must try
// every set of servers that the coordinator may have heard from. The log names each server, so the
// symmetry of the whole log does not help.
//
// But no line names a server between its prepare and the commit. To decide whether a behaviour gets
// past the commit, it is enough to try one set of each size. So a search that has stalled begins
// again, with its furthest position as the horizon. At each point it renames the values that no
// line from there to the horizon mentions. Every behaviour that it finds is real. Its failure to
// find one is a rejection only if it has never passed the horizon.

const (
	// firstStallMax is the number of points without progress that make the first search give up. That
	// takes about a second. Each later search gets stallGrowth times as many as the one before, so
	// the repetitions cost little.
	firstStallMax = 1000
	stallGrowth   = 4
	// horizonsMax is the number of horizons that are tried. The last search has none, and no limit.
	horizonsMax = 4
	// windowMax is the number of lines before the horizon at which the further renaming begins.
	windowMax = 200
)

// horizon is a position in the streams. The next line of each stream still counts as before it.
type horizon struct {
	at []int
	// windows has the symmetry of the lines from a position to the horizon, by the position's text.
	windows map[string]stepper.Window
}

// searchWithHorizons returns a search whose result counts.
func (v *validator) searchWithHorizons(starts []*point, skew *time.Duration) (*search, error) {
	var limit *horizon
	furthest := make([]int, len(v.streams))
	for attempt, stallMax := 0, firstStallMax; ; attempt, stallMax = attempt+1, stallMax*stallGrowth {
		s := &search{validator: v, skew: skew, budget: pointsMax, patience: v.options.Patience}
		if attempt <= horizonsMax {
			s.horizon, s.stallMax = limit, stallMax
		}
		err := s.run(starts)
		hasSkipped := s.isExhausted && s.horizon != nil && s.horizon.isPassedBy(s.reach)
		if err != nil || s.isAccepted() || !s.isStalled() && !hasSkipped {
			return s, err
		}
		for k, count := range s.reach {
			furthest[k] = max(furthest[k], count)
		}
		limit = &horizon{at: slices.Clone(furthest), windows: map[string]stepper.Window{}}
	}
}

// isStalled reports whether the search should begin again with a new horizon.
func (s *search) isStalled() bool {
	return s.stallMax > 0 && s.stall > s.stallMax &&
		(s.horizon == nil || s.horizon.isPassedBy(s.reach))
}

func (h *horizon) isPassedBy(at []int) bool {
	for k, count := range at {
		if count > h.at[k] {
			return true
		}
	}
	return false
}

// classify sets the class of a point that is near the horizon. The horizon may be nil. The initial
// points keep their classes, because other searches share them.
func (h *horizon) classify(v *validator, p *point) (err error) {
	if h == nil || p.done == 0 || h.isPassedBy(p.at) {
		return nil
	}
	distance := 0
	for k, count := range p.at {
		distance += h.at[k] - count
	}
	if distance > windowMax {
		return nil
	}
	position := fmt.Sprint(p.at)
	window, known := h.windows[position]
	if !known {
		var events []*steplog.Event
		for k, stream := range v.streams {
			events = append(events, stream.Events[p.at[k]:min(h.at[k]+1, len(stream.Events))]...)
		}
		if window, err = v.spec.NewWindow(events); err != nil {
			return err
		}
		h.windows[position] = window
	}
	if window.Renames {
		p.class, err = v.spec.ClassIn(window, p.state)
	}
	return err
}
