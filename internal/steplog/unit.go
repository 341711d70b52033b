package steplog

import (
	"cmp"
	"encoding/json"
	"fmt"
	"math"
	"math/big"
	"slices"
	"time"

	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// A time such as "ts":1700000000123 does not state its unit. It is a date of this century only in
// milliseconds, so that is the unit of its file. But 99000000000 is no such date in any unit. It
// counts from some start, and only the user knows its unit. All files of the run then share one
// assumed unit, so that their times compare as their numbers do.

// TimeUnit is the unit of the times that a file gives as numbers. It is zero if there are none.
type TimeUnit struct {
	time.Duration
	// IsAssumed says that neither the user nor the numbers give the unit. The true unit is then
	// this one or a smaller one.
	IsAssumed bool
}

// timeUnits are the possible units, from the largest to the smallest.
var timeUnits = []time.Duration{time.Second, time.Millisecond, time.Microsecond, time.Nanosecond}

// String returns the name of the unit, such as "milliseconds".
func (u TimeUnit) String() string {
	names := []string{"seconds", "milliseconds", "microseconds", "nanoseconds"}
	if i := slices.Index(timeUnits, u.Duration); i >= 0 {
		return names[i]
	}
	return u.Duration.String()
}

// WidestSkew returns what a skew amounts to, for times that were read in this unit, if their true
// unit is the nanosecond.
func (u TimeUnit) WidestSkew(skew time.Duration) time.Duration {
	return min(skew, math.MaxInt64/2/u.Duration) * u.Duration
}

// Numbers are Unix times if they lie between the years 2000 and 2100, and within one year of each
// other. All three bounds are in seconds.
const (
	unixMin     = 946_684_800
	unixMax     = 4_102_444_800
	unixSpanMax = 366 * 24 * 60 * 60
)

// ReadTimes gives each numeric time of one run its meaning. unit is 0 unless the user has set it.
func ReadTimes(run []*Log, unit time.Duration) error {
	run = lists.Filter(run, func(l *Log) bool { return len(l.numericClocks()) > 0 })
	if unit == 0 {
		inferUnits(run)
	}
	for _, log := range run {
		if unit != 0 {
			log.TimeUnit = TimeUnit{Duration: unit}
		}
		if _, highest := log.numericRange(); highest*float64(log.TimeUnit.Duration) >= math.MaxInt64 {
			return fmt.Errorf("%s: found the time %.0f, which is more than 292 years in %v; name a "+
				"smaller unit", log.Path, highest, log.TimeUnit)
		}
		for _, c := range log.numericClocks() {
			c.Wall = unixTime(c.number, log.TimeUnit.Duration)
		}
	}
	return nil
}

// inferUnits sets the unit of each log. Each has a numeric time.
func inferUnits(run []*Log) {
	earliest, firstEnd, latest, shared := math.Inf(1), math.Inf(1), 0.0, time.Second
	for _, log := range run {
		lowest, highest := log.numericRange()
		unit := largestUnit(highest)
		log.TimeUnit, shared = TimeUnit{Duration: unit}, min(shared, unit)
		earliest, latest = min(earliest, lowest*unit.Seconds()), max(latest, highest*unit.Seconds())
		firstEnd = min(firstEnd, highest*unit.Seconds())
	}
	// Counts in one unit do not end on the same date in different units. Files that do so have Unix
	// times, even if a first line has the time 0.
	if slices.ContainsFunc(run, func(l *Log) bool { return l.TimeUnit.Duration != shared }) {
		earliest = firstEnd
	}
	if earliest >= unixMin && latest-earliest <= unixSpanMax {
		return
	}
	for _, log := range run {
		log.TimeUnit = TimeUnit{Duration: shared, IsAssumed: true}
	}
}

// largestUnit returns the largest unit in which a number is a Unix time before the year 2100.
func largestUnit(number float64) time.Duration {
	fitting := lists.Filter(timeUnits, func(unit time.Duration) bool {
		return number*unit.Seconds() < unixMax
	})
	return cmp.Or(append(fitting, time.Nanosecond)...)
}

// numericClocks returns the clocks whose time is a number, also those under another name.
func (l *Log) numericClocks() (clocks []*Clock) {
	for _, e := range l.Events {
		clocks = append(clocks, &e.Clock)
		if e.Likely != nil {
			clocks = append(clocks, &e.Likely.Clock)
		}
	}
	return slices.DeleteFunc(clocks, func(c *Clock) bool { return c.number == "" })
}

func (l *Log) numericRange() (lowest, highest float64) {
	lowest = math.Inf(1)
	for _, c := range l.numericClocks() {
		number, _ := c.number.Float64() // takeTime has read it.
		lowest, highest = min(lowest, number), max(highest, number)
	}
	return lowest, highest
}

// unixTime is exact to the nanosecond. A float64 would round a Unix time to 200 ns.
func unixTime(number json.Number, unit time.Duration) time.Time {
	exact, ok := new(big.Float).SetPrec(128).SetString(number.String())
	if !ok { // The exponent is so far below zero that the number is 0.
		return time.Unix(0, 0)
	}
	exact.Mul(exact, big.NewFloat(float64(unit)))
	nanos, _ := exact.Add(exact, big.NewFloat(0.5)).Int64()
	return time.Unix(0, nanos)
}

// UnitChange describes the first line at which the times of a log change their unit, as when a new
// release of a program logs milliseconds in place of seconds. It returns nil if there is none.
//
// Two times in a row show such a change if they are Unix times within a year of each other, and
// are so in different units.
func (l *Log) UnitChange() (at *Event, from, to TimeUnit) {
	var before float64 // The previous Unix time, in seconds.
	for _, e := range l.Events {
		text := e.Clock.number
		if e.Likely != nil {
			text = e.Likely.number
		}
		number, _ := text.Float64() // A line without a number gives 0.
		to = TimeUnit{Duration: largestUnit(number)}
		seconds := number * to.Seconds()
		if seconds < unixMin {
			continue
		}
		if to != from && math.Abs(seconds-before) <= unixSpanMax {
			return e, from, to
		}
		before, from = seconds, to
	}
	return nil, from, to
}
