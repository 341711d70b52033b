package steplog

import (
	"cmp"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// logrotate renames n1.log to n1.log.1, and that to n1.log.2, so a higher number is older. With
// dates, as in n1.log-20260105, a lower one is older. The part without a suffix is the newest.
//
// Other loggers write n1.1.log or n1-2026-01-05.log. But node-1.log may be the whole log of a node,
// so such a file is a part only if the current file, node.log, exists.

var (
	// rotatedName splits a path into its stem, its ending and the number or date behind that.
	rotatedName = regexp.MustCompile(
		`^(.*)(\.(?:jsonl|ndjson|log))(?:\.gz|\.zst)?(?:[._-](\d[\d._:TZ-]*?))?(?:\.gz|\.zst)?$`)
	// innerMark matches the number or date at the end of a stem, with its separator.
	innerMark = regexp.MustCompile(`^[._-]\d[\d._:TZ+-]*$`)
	digits    = regexp.MustCompile(`\d+`)
)

// dateDigitsMin tells a date from the number of a rotation.
const dateDigitsMin = 6

// rotation says which part of which log a file is.
type rotation struct {
	// current is the path of the newest part.
	current string
	// mark is the number or the date. It is empty for the newest part.
	mark string
	// isInner says that the mark stands before the ending.
	isInner bool
}

// rotationOf reads a path. exists reports whether there is a current file.
func rotationOf(path string, exists func(current string) bool) rotation {
	match := rotatedName.FindStringSubmatch(filepath.Clean(path))
	if match == nil {
		return rotation{current: path}
	}
	stem, ending, mark := match[1], match[2], match[3]
	for i := 1; mark == "" && i < len(stem); i++ {
		if innerMark.MatchString(stem[i:]) && exists(stem[:i]+ending) {
			return rotation{current: stem[:i] + ending, mark: stem[i+1:], isInner: true}
		}
	}
	return rotation{current: stem + ending, mark: mark}
}

// rotationsOf returns the rotation of each log. A current file may be compressed, or not be read.
func rotationsOf(logs []*Log) map[*Log]rotation {
	isRead := map[string]bool{}
	for _, l := range logs {
		isRead[rotationOf(l.Path, func(string) bool { return false }).current] = true
	}
	exists := func(current string) bool {
		_, err := os.Stat(current)
		return isRead[current] || err == nil
	}
	rotations := map[*Log]rotation{}
	for _, l := range logs {
		rotations[l] = rotationOf(l.Path, exists)
	}
	return rotations
}

// compareAge is negative if x marks the older part of a log.
func compareAge(x, y string) int {
	if x == "" || y == "" {
		return cmp.Compare(len(y), len(x))
	}
	// The date may end in a counter, as in 2026-01-05.9, which comes before 2026-01-05.10.
	order := slices.CompareFunc(digits.FindAllString(x, -1), digits.FindAllString(y, -1),
		func(m, n string) int {
			m, n = strings.TrimLeft(m, "0"), strings.TrimLeft(n, "0")
			return cmp.Or(cmp.Compare(len(m), len(n)), strings.Compare(m, n))
		})
	if max(len(x), len(y)) >= dateDigitsMin {
		return order
	}
	return -order
}

// isChosenOrder reports whether the user has put the parts of a log into their order. A shell's
// glob gives an order too: it puts n1.log before n1.log.1, but n1.1.log and n1.2.log before n1.log.
func isChosenOrder(parts []*Log, rotations map[*Log]rotation) bool {
	for i, l := range parts {
		if r := rotations[l]; !l.IsNamed || r.isInner || r.mark == "" && i < len(parts)-1 {
			return false
		}
	}
	return true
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
// keep the order that the user has chosen for them.
func JoinRotated(logs []*Log, skew time.Duration, asNamed bool) (joined []*Log) {
	rotations := rotationsOf(logs)
	currentOf := func(l *Log) string { return rotations[l].current }
	hasEvents := func(l *Log) bool { return len(l.Events) > 0 }
	for _, current := range lists.Unique(lists.Map(lists.Filter(logs, hasEvents), currentOf)) {
		all := lists.Filter(logs, func(l *Log) bool { return currentOf(l) == current })
		parts := lists.Filter(all, hasEvents)
		byAge := slices.SortedStableFunc(slices.Values(parts), func(a, b *Log) int {
			return compareAge(rotations[a].mark, rotations[b].mark)
		})
		if goByClocks(byAge, skew) {
			joined = append(joined, byAge...)
			continue
		}
		if !asNamed || !isChosenOrder(all, rotations) {
			parts = byAge
		}
		whole := *parts[len(parts)-1]
		whole.Events = slices.Concat(lists.Map(parts, func(l *Log) []*Event { return l.Events })...)
		joined = append(joined, &whole)
	}
	return joined
}
