package validate

import (
	"fmt"
	"slices"
	"time"

	"github.com/viewstamp/viewstamp/internal/steplog"
	"github.com/viewstamp/viewstamp/internal/util/lists"
	"github.com/viewstamp/viewstamp/internal/verdict/account"
)

// hasClock reports whether some line of a log has a clock of a kind.
func hasClock(log *steplog.Log, isOfKind func(steplog.Clock) bool) bool {
	return slices.ContainsFunc(log.Events, func(e *steplog.Event) bool {
		return isOfKind(e.Clock) || e.Likely != nil && isOfKind(e.Likely.Clock)
	})
}

func isTime(c steplog.Clock) bool { return !c.Wall.IsZero() }

func isAnyClock(c steplog.Clock) bool { return len(kindsOf(c)) > 0 }

func hasNumericTimes(log *steplog.Log) bool { return log.TimeUnit.Duration != 0 }

// accountForClockFlags lists each flag that asks for clocks which the logs lack.
func (r request) accountForClockFlags(l *account.Ledger) {
	const remedy = "; name the field as clock or time in a rule of --map, or leave the flag out"
	having := func(isOfKind func(steplog.Clock) bool) int {
		return lists.Count(r.logs, func(log *steplog.Log) bool { return hasClock(log, isOfKind) })
	}
	if r.options.Order == OrderClocks && having(isAnyClock) == 0 {
		// The lines were taken in the order of the file, which the user has ruled out.
		l.Enter("flag", "--order clocks", "").Invalidate("no line has a clock" + remedy)
	}
	// Times can only rule out orders, so a rejection stands without them.
	withSteps := lists.Count(r.logs, func(log *steplog.Log) bool { return len(log.Events) > 0 })
	switch timed := having(isTime); {
	case r.options.Skew == nil:
	case timed == 0:
		l.Enter("flag", "--skew", "").Leave("no line has a time" + remedy)
	case timed == 1 && withSteps > 1:
		l.Enter("flag", "--skew", "").Leave("only one of the files has times" + remedy)
	}
	if r.options.TimeUnit != 0 && !slices.ContainsFunc(r.logs, hasNumericTimes) {
		l.Enter("flag", "--time-unit", "").Leave("no line has a number as its time" + remedy)
	}
}

// accountForUnits enters the unit of each file's times, and returns a line for each unit.
func (r request) accountForUnits(l *account.Ledger) (lines []string) {
	numeric := lists.Filter(r.logs, hasNumericTimes)
	for _, log := range numeric {
		l.Enter("times in", log.TimeUnit.String(), log.Path).Check()
	}
	unitOf := func(log *steplog.Log) steplog.TimeUnit { return log.TimeUnit }
	units := lists.Unique(lists.Map(numeric, unitOf))
	for _, unit := range units {
		line := "unit of times: " + unit.String()
		if len(units) > 1 {
			having := lists.Filter(numeric, func(log *steplog.Log) bool { return log.TimeUnit == unit })
			line += " in " + lists.Join(having, ", ", func(log *steplog.Log) string { return log.Path })
		}
		if unit.IsAssumed {
			line += ", assumed because the numbers are no Unix times; --time-unit sets it"
		}
		lines = append(lines, line)
	}
	return lines
}

// assumedUnit returns the unit that the numeric times are assumed to have, or 0.
func (r request) assumedUnit() time.Duration {
	for _, log := range r.logs {
		if log.TimeUnit.IsAssumed {
			return log.TimeUnit.Duration
		}
	}
	return 0
}

// refuseMixedTimes objects to an order between dates and numbers that count from an unknown start.
func (v *validator) refuseMixedTimes() {
	i := slices.IndexFunc(v.logs, func(log *steplog.Log) bool {
		return !hasNumericTimes(log) && hasClock(log, isTime)
	})
	if i >= 0 && v.assumedUnit() != 0 {
		v.result.Account.Enter("order by", "the dates", v.logs[i].Path).Invalidate("the times of " +
			"another file are numbers that are no Unix times; log all times in one form")
	}
}

// refuseUnitChanges objects to an order by the times of a file that has two units. One unit is
// used for the whole file, so some of its lines would seem to be decades old.
func (v *validator) refuseUnitChanges() {
	for _, log := range v.logs {
		if e, from, to := log.UnitChange(); e != nil {
			v.result.Account.Enter("order by", "times in two units", e.Where()).Invalidate(fmt.Sprintf(
				"the times change from %v to %v; convert them to one unit, or split the file there",
				from, to))
		}
	}
}

// aboutGuessedUnit returns a remark for a rejection under --skew, unless the user has set the unit.
// Nanoseconds since a boot 20 days ago look like Unix microseconds.
func (r request) aboutGuessedUnit() string {
	if r.options.TimeUnit != 0 || !slices.ContainsFunc(r.logs, hasNumericTimes) {
		return ""
	}
	return "; the unit of the times was guessed, and --time-unit sets it"
}

// doubtUnit tries --skew with the smallest unit that the times may have. Two times that differ by 2
// are outside a skew of 5 ms if they are seconds, and inside it if they are milliseconds. A pass
// needs no such doubt, because the assumed unit is the largest and so allows the fewest orders.
func (s *search) doubtUnit() (bool, error) {
	unit := steplog.TimeUnit{Duration: s.assumedUnit()}
	if unit.Duration <= time.Nanosecond || s.skew == nil || *s.skew == 0 || len(s.streams) < 2 {
		return false, nil
	}
	wider := s.looser()
	wider.skew = new(unit.WidestSkew(*s.skew))
	if err := wider.run(s.initial); err != nil || wider.isExhausted && !wider.isAccepted() {
		return false, err
	}
	s.undecided("the verdict depends on the unit of the times; add --time-unit s, ms, us or ns. "+
		"In %v: %s", unit, s.result.Reason)
	return true, nil
}
