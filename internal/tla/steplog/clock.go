package steplog

import (
	"encoding/json"
	"fmt"
	"maps"
	"math/big"
	"slices"
	"strconv"
	"strings"
	"time"
)

// The fields in which a line may have its clocks.
var (
	logicalFields = []string{"clock", "lamport", "vc", "vclock"}
	wallFields    = []string{"time", "ts", "timestamp"}
)

// Clock says when an event happened. A line may have either kind of time, both or none.
type Clock struct {
	// Logical is a vector clock, or nil. A Lamport clock is a vector with one entry, named "".
	Logical map[string]int64
	// Wall is the wall-clock time, or zero.
	Wall time.Time
	// Unread describes a field that was meant as a clock, but has the wrong form. It is usually
	// empty. See [CheckClocks].
	Unread string
}

// Precedes reports whether the logical clocks put c before d.
func (c Clock) Precedes(d Clock) bool {
	for node, count := range c.Logical {
		if count > d.Logical[node] {
			return false
		}
	}
	return c.Logical != nil && c.Rank() < d.Rank()
}

// MustPrecede reports whether c comes before d by the logical clocks, or by wall clocks that differ
// by at most skew. If skew is nil, the wall clocks say nothing.
func (c Clock) MustPrecede(d Clock, skew *time.Duration) bool {
	return c.Precedes(d) ||
		skew != nil && !c.Wall.IsZero() && !d.Wall.IsZero() && d.Wall.Sub(c.Wall) > *skew
}

// Rank is the sum of the logical clock. Events that are sorted by it are in a causal order.
func (c Clock) Rank() (sum int64) {
	for _, count := range c.Logical {
		sum += count
	}
	return sum
}

func takeClock(fields map[string]any) (c Clock, err error) {
	for _, name := range logicalFields {
		if fields[name] != nil && c.Logical == nil {
			c.Logical = logicalTime(fields[name])
			if c.Logical == nil {
				return c, fmt.Errorf("found %q:%s, expected a whole number (a Lamport clock), or an object "+
					"or array of them (a vector clock)", name, Brief(fields[name]))
			}
			delete(fields, name)
		}
	}
	for _, name := range wallFields {
		c.Wall = wallTime(fields[name])
		if !c.Wall.IsZero() {
			delete(fields, name)
			break
		}
	}
	c.Unread = c.unreadIn(fields)
	return c, nil
}

// unreadIn describes the first of the remaining fields that should be the time which c lacks.
func (c Clock) unreadIn(fields map[string]any) string {
	for _, name := range wallFields {
		if c.Wall.IsZero() && fields[name] != nil {
			return fmt.Sprintf(`found %q:%s, expected a time in RFC 3339 such as "2026-01-05T10:00:00Z", `+
				"or a Unix time", name, Brief(fields[name]))
		}
	}
	return ""
}

// LikelyClock is a line's clock, completed by a field such as @timestamp or Clock. The format does
// not have those names, so their order is enforced only on request.
type LikelyClock struct {
	Clock
	// Fields has the names of those fields.
	Fields []string
}

// takeLikely removes the fields that look like a clock which c lacks. It is nil if there are none.
func (c Clock) takeLikely(fields map[string]any) *LikelyClock {
	likely := LikelyClock{Clock: c}
	for _, field := range slices.Sorted(maps.Keys(fields)) {
		switch name, value := strings.TrimPrefix(field, "@"), fields[field]; {
		case likely.Wall.IsZero() && resembles(name, wallFields...) && !wallTime(value).IsZero():
			likely.Wall = wallTime(value)
		case likely.Logical == nil && resembles(name, logicalFields...) && logicalTime(value) != nil:
			likely.Logical = logicalTime(value)
		default:
			continue
		}
		likely.Fields = append(likely.Fields, field)
		delete(fields, field)
	}
	if likely.Fields == nil {
		return nil
	}
	return &likely
}

// logicalTime returns nil for a value that is no logical clock.
func logicalTime(value any) map[string]int64 {
	entries := map[string]any{}
	switch value := value.(type) {
	case map[string]any:
		entries = value
	case []any:
		for i, count := range value {
			entries[strconv.Itoa(i)] = count
		}
	default:
		entries[""] = value
	}
	vector := map[string]int64{}
	for node, entry := range entries {
		number, _ := entry.(json.Number)
		count, err := number.Int64()
		if err != nil || count < 0 {
			return nil
		}
		vector[node] = count
	}
	return vector
}

// timeLayouts are RFC 3339, the forms of it that loggers write, and the form of Go's package log.
// Each accepts a fraction of a second after a point or a comma.
var timeLayouts = []string{
	time.RFC3339, "2006-01-02T15:04:05Z0700", "2006-01-02T15:04:05",
	"2006-01-02 15:04:05Z07:00", time.DateTime, "2006-01-02 15:04:05Z0700",
	"2006/01/02 15:04:05",
}

// secondsMax is a Unix time in the year 5138. A larger number is in a smaller unit.
const secondsMax = 1e11

// wallTime returns zero for a value that is no time.
func wallTime(value any) time.Time {
	switch value := value.(type) {
	case string:
		for _, layout := range timeLayouts {
			if t, err := time.Parse(layout, value); err == nil {
				return t
			}
		}
	case json.Number:
		rough, err := value.Float64()
		if err != nil || rough < 0 || rough >= secondsMax*1e9 {
			break
		}
		nanosPerUnit := 1e9
		for ; rough >= secondsMax; rough /= 1000 {
			nanosPerUnit /= 1000
		}
		// A float64 would round a Unix time to 200 ns.
		if exact, ok := new(big.Float).SetPrec(128).SetString(value.String()); ok {
			nanos, _ := exact.Mul(exact, big.NewFloat(nanosPerUnit)).Int64()
			return time.Unix(0, nanos)
		}
	}
	return time.Time{}
}
