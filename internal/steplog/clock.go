package steplog

import (
	"encoding/json"
	"fmt"
	"maps"
	"math"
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

// loggersFields are the names that common loggers give to the time of a line, besides those that
// resemble wallFields. Serilog writes @t, Python asctime or created, Log4j timeMillis or instant,
// Monolog datetime, OpenTelemetry timeUnixNano, and journald __REALTIME_TIMESTAMP.
var loggersFields = []string{
	"@t", "asctime", "created", "timeMillis", "instant", "datetime", "timeUnixNano",
	"__REALTIME_TIMESTAMP", "time_ms", "timestamp_ms",
}

// Clock says when an event happened. A line may have either kind of time, both or none.
type Clock struct {
	// Logical is a vector clock, or nil. A Lamport clock is a vector with one entry, named "".
	Logical map[string]int64
	// Wall is the wall-clock time, or zero.
	Wall time.Time
	// Unread describes a field that was meant as a clock, but has the wrong form. It is usually
	// empty. See [CheckClocks].
	Unread string

	// number is the time as the line has it, if that is a number. [ReadTimes] converts it to Wall.
	number json.Number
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
		if c.takeTime(fields[name]) {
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
				"or a number", name, Brief(fields[name]))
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
		case likely.Wall.IsZero() && isTime(likelyTime(field, value)):
			likely.takeTime(likelyTime(field, value))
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

// likelyTime returns the value of a field that has the name of a time, in a form that takeTime
// reads. It returns nil for any other field.
func likelyTime(field string, value any) any {
	text, isText := value.(string)
	if resembles(field, "t") && isText { // As zap and log15 write it. A number t may be a term.
		return value
	}
	if !resembles(strings.TrimPrefix(field, "@"), wallFields...) &&
		!resembles(field, loggersFields...) {
		return nil
	}
	if _, err := strconv.ParseUint(text, 10, 63); err == nil { // JSON's numbers may lose nanoseconds.
		return json.Number(text)
	}
	seconds, hasSeconds := asObject(value)["epochSecond"].(json.Number)
	nanos, hasNanos := asObject(value)["nanoOfSecond"].(json.Number)
	if hasSeconds && hasNanos {
		return json.Number(fmt.Sprintf("%s%09s", seconds, nanos))
	}
	return value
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

func isTime(value any) bool { return new(Clock).takeTime(value) }

// takeTime sets the time, and reports whether the value is one. A number counts as nanoseconds
// until [ReadTimes] knows its unit.
func (c *Clock) takeTime(value any) bool {
	switch value := value.(type) {
	case string:
		for _, layout := range timeLayouts {
			if t, err := time.Parse(layout, value); err == nil {
				c.Wall = t
				break
			}
		}
	case json.Number:
		if rough, err := value.Float64(); err == nil && rough >= 0 && rough < math.MaxInt64 {
			c.Wall, c.number = time.Unix(0, int64(rough)), value
		}
	}
	return !c.Wall.IsZero()
}
