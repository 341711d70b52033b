package tlc

import (
	"errors"
	"regexp"
	"time"
)

// Before it searches with coverage, TLC builds a tree of counters, with a copy of a definition for
// each call of it. We have observed two faults of that in TLC 2.18. An invariant that calls a
// RECURSIVE operator ends in a ClassCastException. And twelve helpers that each call the next one
// three times give half a million copies, so that TLC never starts. Coverage only supplies a note,
// so such a run is repeated without it.

// startTimeMax is how long TLC may take from the end of parsing to its first state. It usually
// takes less than a second.
const startTimeMax = 10 * time.Second

// errSlowStart ends a run with coverage that has not begun its search in time.
var errSlowStart = errors.New("TLC reached no first state soon")

// startGuard passes TLC's messages on, and stops a run that is slow to start.
type startGuard struct {
	listener
	stop func(cause error)
	// stopAt is [Job.StopAt].
	stopAt time.Time
	// timer is nil until the modules are parsed.
	timer *time.Timer
}

func (g *startGuard) onMessage(m message) {
	switch m.code {
	case codeParsed:
		limit := startTimeMax
		if !g.stopAt.IsZero() { // The second run needs most of the time.
			limit = min(limit, time.Until(g.stopAt)/3) //nolint:forbidigo // It is a time limit.
		}
		g.release()
		g.timer = time.AfterFunc(limit, func() { g.stop(errSlowStart) }) //nolint:forbidigo // Likewise.
	case codeComputingInitial:
		g.release()
	}
	g.listener.onMessage(m)
}

func (g *startGuard) release() {
	if g.timer != nil {
		g.timer.Stop()
	}
}

// javaCrash matches the errors of Java that no mistake in a specification explains.
var javaCrash = regexp.MustCompile(
	`(ClassCast|NullPointer|IndexOutOfBounds|EmptyStack)Exception|cannot be cast|StackOverflow`)

// faultOfCoverage says how coverage may have cost a run its verdict, or returns "".
func faultOfCoverage(o *Outcome, err error) string {
	failure, failed := errors.AsType[*RunError](err)
	switch {
	case errors.Is(err, errSlowStart):
		return errSlowStart.Error() + " while it counted them"
	case !failed || failure.BadInput:
		return ""
	case javaCrash.MatchString(failure.Message + failure.Detail),
		o.initialGenerated == 0 && outOfMemory.MatchString(failure.Message):
		return "TLC crashed while it counted them"
	}
	return ""
}

var outOfMemory = regexp.MustCompile(`(?i)out ?of ?memory`)
