package steplog

import (
	"cmp"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// logrotate renames n1.log to n1.log.1, and that to n1.log.2, so a higher number is older. With
// dates, as in n1.log-20260105, a lower one is older. The part without a suffix is the newest.

// rotatedName splits a path into that of the current log and the number or date of a rotation.
var rotatedName = regexp.MustCompile(
	`^(.*\.(?:jsonl|ndjson|log))(?:\.gz|\.zst)?(?:[._-](\d[\d._:TZ-]*?))?(?:\.gz|\.zst)?$`)

// dateDigitsMin tells a date from the number of a rotation.
const dateDigitsMin = 6

func rotationOf(l *Log) (current, suffix string) {
	if parts := rotatedName.FindStringSubmatch(l.Path); parts != nil {
		return parts[1], parts[2]
	}
	return l.Path, ""
}

// compareAge is negative if a is the older part of a log.
func compareAge(a, b *Log) int {
	_, x := rotationOf(a)
	_, y := rotationOf(b)
	if max(len(x), len(y)) >= dateDigitsMin {
		return strings.Compare(cmp.Or(x, "now"), cmp.Or(y, "now")) // Letters follow digits.
	}
	m, _ := strconv.Atoi(x) // The current part counts as 0, and follows a part with that number.
	n, _ := strconv.Atoi(y)
	return cmp.Or(cmp.Compare(n, m), cmp.Compare(len(y), len(x)))
}

// goByClocks reports whether the clocks settle the order of parts, which are sorted by age. They do
// if they order each two neighbours in spite of the skew, or if they contradict the names.
func goByClocks(parts []*Log, skew time.Duration) bool {
	clocks := lists.Map(parts, func(l *Log) []*Event {
		return lists.Filter(l.Events, func(e *Event) bool {
			return e.Clock.Logical != nil || !e.Clock.Wall.IsZero()
		})
	})
	if slices.ContainsFunc(clocks, func(events []*Event) bool { return len(events) == 0 }) {
		return false
	}
	isOrdered := true
	for i, newer := range clocks[1:] {
		end, start := clocks[i][len(clocks[i])-1].Clock, newer[0].Clock
		if start.MustPrecede(end, new(time.Duration)) {
			return true
		}
		isOrdered = isOrdered && end.MustPrecede(start, &skew)
	}
	return isOrdered
}

// JoinRotated returns the logs with the rotated parts of each as one log, from the oldest part on.
// It leaves the parts alone if their clocks settle their order. With asNamed, the parts of a log
// keep their order if the user has named each of them.
func JoinRotated(logs []*Log, skew time.Duration, asNamed bool) (joined []*Log) {
	currentOf := func(l *Log) string {
		current, _ := rotationOf(l)
		return current
	}
	logs = lists.Filter(logs, func(l *Log) bool { return len(l.Events) > 0 })
	for _, current := range lists.Unique(lists.Map(logs, currentOf)) {
		parts := lists.Filter(logs, func(l *Log) bool { return currentOf(l) == current })
		byAge := slices.SortedStableFunc(slices.Values(parts), compareAge)
		if goByClocks(byAge, skew) {
			joined = append(joined, byAge...)
			continue
		}
		if !asNamed || slices.ContainsFunc(parts, func(l *Log) bool { return !l.IsNamed }) {
			parts = byAge
		}
		whole := *parts[len(parts)-1]
		whole.Events = slices.Concat(lists.Map(parts, func(l *Log) []*Event { return l.Events })...)
		joined = append(joined, &whole)
	}
	return joined
}
