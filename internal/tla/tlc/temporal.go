package tlc

import (
	"errors"
	"regexp"
)

// With several workers, older versions of TLC can miss the violation of a temporal property
// (https://github.com/tlaplus/tlaplus/issues/971). The pinned jar is such a version. A PROPERTY
// need not be temporal, though: TLC checks [][A]_v step by step, correctly and on all workers.
// Only TLC knows which kind a property is. A run therefore starts with all workers, and starts
// again with one as soon as TLC announces a temporal property.

// errNeedsOneWorker ends a run whose verdict could not be trusted.
var errNeedsOneWorker = errors.New("temporal properties need one worker")

// fixedVersion matches the first line of the versions that are known to have the fix: release
// 1.7.4, and the builds since 2025 that are named after their date.
var fixedVersion = regexp.MustCompile(
	`Version (2\.19 of 08 August 2024|20(2[5-9]|[3-9]\d)\.\d\d\.)`)

// raceGuard passes TLC's messages on, and stops a run with several workers that could race.
type raceGuard struct {
	listener
	stop  func(cause error)
	fixed bool
}

func (g *raceGuard) onMessage(m message) {
	switch m.code {
	case codeVersion:
		g.fixed = fixedVersion.MatchString(m.text)
	case codeTemporalAnnounced, codeTemporalChecking:
		if !g.fixed {
			g.stop(errNeedsOneWorker)
		}
	}
	g.listener.onMessage(m)
}
