package tlc

import (
	"errors"
	"io/fs"
	"regexp"
	"time"
)

// Before it searches with coverage, TLC builds a tree of counters, with a copy of a definition for
// each call of it. We have observed two faults of that in TLC 2.18. An invariant that calls a
// RECURSIVE operator ends in a ClassCastException. And twelve helpers that each call the next one
// three times give half a million copies, so that TLC never starts. Coverage only supplies a note,
// so such a run is repeated without it.
//
// Between parsing and its first state, TLC evaluates the constant definitions, builds the counters,
// creates its file of states, and checks each ASSUME. It prints nothing meanwhile. The file shows
// that the counters are built, but nothing tells slow constants from slow counters.

// startTimeMax is how long TLC may take from the end of parsing to its file of states. It usually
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
	// meta is the folder in which TLC keeps its states.
	meta fs.FS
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
		g.timer = time.AfterFunc(limit, g.expire) //nolint:forbidigo // Likewise.
	case codeComputingInitial:
		g.release()
	}
	g.listener.onMessage(m)
}

func (g *startGuard) expire() {
	if files, _ := fs.Glob(g.meta, "*/*.st"); len(files) == 0 { // The pattern is well formed.
		g.stop(errSlowStart)
	}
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
		return errSlowStart.Error() + "; either the counting or a constant definition is slow"
	case !failed || failure.BadInput:
		return ""
	case javaCrash.MatchString(failure.Message + failure.Detail),
		o.initialGenerated == 0 && outOfMemory.MatchString(failure.Message):
		return "TLC crashed while it counted them"
	}
	return ""
}

var outOfMemory = regexp.MustCompile(`(?i)out ?of ?memory`)
