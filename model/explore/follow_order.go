package explore

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"math"
	"reflect"
	"slices"
	"time"

	"github.com/viewstamp/viewstamp/internal/steplog"
	"github.com/viewstamp/viewstamp/internal/util/lists"
	"github.com/viewstamp/viewstamp/internal/verdict/candidates"
)

// The nodes of a system write their own logs, so the order of all steps is only partly known. The
// validator (follow.go) therefore tracks every position that the clocks allow. A position is a
// prefix of each log. For each position it keeps the candidates, which are the behaviours of the
// model that fit those prefixes.

// stream is a sequence of entries whose order is known.
type stream struct {
	entries []timedEntry
	// cut names the line at which the entries' file is truncated. It is empty if the file is whole.
	cut string
	// unit is the unit of the file's numeric times.
	unit steplog.TimeUnit
}

// timedEntry is an entry with the clock that its line gives, which may be empty.
type timedEntry struct {
	entry
	clock steplog.Clock
	// bound has the first logical clock and the first wall-clock time that the stream gives from this
	// entry on. It lets an entry without a clock be ordered too: that entry happened no later than the
	// next entry with a clock.
	bound steplog.Clock
}

// logFile is the content of one log.
type logFile struct {
	entries []entry
	// cut names the line in which the log breaks off. It is empty if the log is whole.
	cut string
}

// readFiles returns the entries of each log. It adds the names of unknown fields to ignored.
func readFiles(
	logs []Log, action reflect.Type, variables []string, ignored map[string]bool,
) (files []logFile, err error) {
	for _, log := range logs {
		prefix := ""
		if log.Name != "" {
			prefix = log.Name + ": "
		}
		values, cutAt, err := readValues(log)
		if err != nil {
			return nil, fmt.Errorf("%s%w", prefix, err)
		} else if cutAt > 0 && len(values) == 0 && len(logs) == 1 {
			return nil, fmt.Errorf("%sexpected %s: line %d is cut off, and no entry precedes it", prefix,
				traceForms, cutAt)
		}
		records, isITF, err := recordsOf(values)
		if err != nil {
			return nil, fmt.Errorf("%s%w", prefix, err)
		}
		file := logFile{entries: make([]entry, len(records))}
		for i, record := range records {
			e := entryOf(record, action, variables, ignored)
			e.isITF, e.place = isITF, fmt.Sprintf("%sstate %d", prefix, i+1)
			file.entries[i] = e
		}
		if cutAt > 0 {
			file.cut = fmt.Sprintf("%sline %d", prefix, cutAt)
		}
		files = append(files, file)
	}
	return files, nil
}

// inFileOrder returns one stream that disregards nodes and clocks.
func inFileOrder(file logFile) []stream {
	steps := lists.Filter(file.entries, func(e entry) bool { return !e.isEmpty() })
	timed := lists.Map(steps, func(e entry) timedEntry { return timedEntry{entry: e} })
	return []stream{{entries: timed, cut: file.cut}}
}

// byNode divides the files into the streams of single nodes, by the rules of package steplog. The
// set ignored has the names of unknown fields. byNode removes from it the fields that give a node
// or a clock.
//
// sorted has the same lines in the order of each node's clocks, if that order differs from the
// order in the files.
func byNode(files []logFile, ignored map[string]bool) (all, sorted []stream, err error) {
	entries := map[*steplog.Event]entry{}
	logs := make([]*steplog.Log, len(files))
	for i, file := range files {
		logs[i] = &steplog.Log{}
		for _, e := range lists.Filter(file.entries, func(e entry) bool { return !e.isEmpty() }) {
			fields := maps.Clone(e.record)
			maps.DeleteFunc(fields, func(name string, _ any) bool { return e.values[name] != nil })
			event := &steplog.Event{}
			if err := event.TakeOrigin(fields); err != nil {
				return nil, nil, fmt.Errorf("%s: %w", e.place, err)
			}
			maps.DeleteFunc(ignored, func(name string, _ bool) bool {
				return e.record[name] != nil && fields[name] == nil
			})
			logs[i].Events, entries[event] = append(logs[i].Events, event), e
		}
	}
	if err := steplog.ReadTimes(logs, 0); err != nil {
		return nil, nil, err
	}
	streams := steplog.Streams(logs)
	if e, err := steplog.CheckClocks(streams, false); err != nil {
		return nil, nil, fmt.Errorf("%s: %w", entries[e].place, err)
	}
	convert := func(s steplog.Stream) stream {
		timed := make([]timedEntry, len(s.Events))
		for i, e := range s.Events {
			timed[i] = timedEntry{entries[e], e.Clock, s.Bounds[i]}
		}
		return stream{timed, files[slices.Index(logs, s.Log)].cut, s.Log.TimeUnit}
	}
	return lists.Map(streams, convert), lists.Map(steplog.SortedByClocks(streams), convert), nil
}

func (e timedEntry) hasOnlyTime() bool { return e.clock.Logical == nil && !e.clock.Wall.IsZero() }

// isOrderedByTime reports whether several streams have entries with only a wall-clock time, so that
// their order depends on how well the nodes' clocks agree.
func isOrderedByTime(streams []stream) bool {
	return lists.Count(streams, func(s stream) bool {
		return slices.ContainsFunc(s.entries, timedEntry.hasOnlyTime)
	}) > 1
}

// position is a prefix of each stream, with the behaviours that fit those prefixes.
type position[S any, A Action] struct {
	// at has the number of entries of each stream that fit.
	at         []int
	candidates []*candidate[S, A]
}

// isReady reports whether the next entry of stream k may be the next step of the whole system,
// because the clocks do not require an entry of any stream to precede it.
func (f *validator[S, A]) isReady(streams []stream, at []int, k int) bool {
	if at[k] == len(streams[k].entries) {
		return false
	}
	next := streams[k].entries[at[k]].clock
	for other, s := range streams {
		if at[other] < len(s.entries) && s.entries[at[other]].bound.MustPrecede(next, f.skew) {
			return false
		}
	}
	return true
}

// advanceAll returns the positions that have one more entry. If there is none, the error says why
// the next entry of each stream does not fit at the first position.
func (f *validator[S, A]) advanceAll(
	ctx context.Context, level []position[S, A], streams []stream,
) (next []position[S, A], rejection error) {
	places := map[string]int{} // In next, by the text of the position.
	for i, from := range level {
		for k, s := range streams {
			if !f.isReady(streams, from.at, k) {
				continue
			}
			e, last := s.entries[from.at[k]].entry, entry{}
			if from.at[k] > 0 {
				last = s.entries[from.at[k]-1].entry
			}
			fitting, err := f.advance(ctx, from.candidates, e, last)
			if err != nil {
				err = fmt.Errorf("%s: %w", e.place, err)
				// Collect the rejections of all streams at the first position. A rejection at a later position
				// is kept only if there is none yet.
				if !errors.Is(err, ErrNotABehaviour) {
					return nil, err
				} else if i == 0 && rejection != nil {
					err = fmt.Errorf("%w; %w", rejection, err)
				} else if i > 0 {
					err = cmp.Or(rejection, err)
				}
				rejection = err
				continue
			}
			at := slices.Clone(from.at)
			at[k]++
			f.reach[k] = max(f.reach[k], at[k])
			if place, known := places[fmt.Sprint(at)]; known {
				next[place].candidates = lists.Distinct(append(next[place].candidates, fitting...), f.key)
			} else {
				places[fmt.Sprint(at)], next = len(next), append(next, position[S, A]{at, fitting})
			}
		}
	}
	if lists.Sum(next, func(p position[S, A]) int { return len(p.candidates) }) > candidates.Max {
		return nil, errTooMany
	} else if len(next) == 0 {
		return nil, cmp.Or(rejection, errors.New("the entries' clocks contradict each other"))
	}
	return next, nil
}

// anyOrderPositions limits the work when rejected logs are tried again with a larger skew. The skew
// is the allowed difference between two wall clocks. Each retry may visit this many positions
// beyond one for each entry. Without a limit, logs that fit in no order would be tried in all of
// their orders.
const anyOrderPositions = 20_000

// followStreams validates the logs of several nodes. It turns a rejection into [ErrUndecided] if
// the rejection may be due to a lost step, or to the assumption that wall clocks are exact.
func (f *validator[S, A]) followStreams(
	ctx context.Context, initial []*candidate[S, A], streams []stream, result *Followed[S, A],
) error {
	trustsClocks := f.skew == nil && isOrderedByTime(streams)
	if trustsClocks {
		f.skew = new(time.Duration)
	}
	rejection := f.follow(ctx, initial, streams, result, math.MaxInt)
	if !errors.Is(rejection, ErrNotABehaviour) {
		return rejection
	}
	for k, s := range streams {
		if s.cut != "" && f.reach[k] == len(s.entries) {
			return fmt.Errorf("%w: %s is cut off, and the lost step may explain %s", ErrUndecided, s.cut,
				rejection.Error())
		}
	}
	if !trustsClocks {
		return f.doubtUnit(ctx, initial, streams, rejection)
	}
	// The logs do not fit if the clocks are exact. Retry with ever larger skews, until the logs fit or
	// the skew covers the whole run. A small skew allows few orders, so it is cheap to try first.
	for skew, span := time.Millisecond, spanOf(streams); ; skew *= 10 {
		f.skew = &skew
		switch err := f.follow(ctx, initial, streams, &Followed[S, A]{}, anyOrderPositions); {
		case err == nil:
			return fmt.Errorf("%w: they fit only in another order than that of their times; add --skew "+
				"%v if the clocks may differ so much, or --skew 0s if they agree. By the times: %s",
				ErrUndecided, skew, rejection.Error())
		case !errors.Is(err, ErrNotABehaviour) || skew > math.MaxInt64/10:
			result.Unchecked = append(result.Unchecked, "other orders than that of the entries' times")
			return rejection
		case skew >= span:
			return rejection
		}
	}
}

// doubtUnit turns a rejection into [ErrUndecided] if the logs might fit with a smaller unit of time
// than the one that was assumed for their numeric times. With a smaller unit, the entries are
// closer together, so the same skew allows more orders.
func (f *validator[S, A]) doubtUnit(
	ctx context.Context, initial []*candidate[S, A], streams []stream, rejection error,
) error {
	i := slices.IndexFunc(streams, func(s stream) bool { return s.unit.IsAssumed })
	if i < 0 || f.skew == nil || *f.skew == 0 {
		return rejection
	}
	unit := streams[i].unit
	f.skew = new(unit.WidestSkew(*f.skew))
	err := f.follow(ctx, initial, streams, &Followed[S, A]{}, anyOrderPositions)
	if errors.Is(err, ErrNotABehaviour) {
		return rejection
	}
	return fmt.Errorf("%w: the verdict depends on the unit of the times; log Unix times or RFC 3339. "+
		"In %v: %s", ErrUndecided, unit, rejection.Error())
}

func spanOf(streams []stream) time.Duration {
	var times []time.Time
	for _, s := range streams {
		for _, e := range s.entries {
			if !e.clock.Wall.IsZero() {
				times = append(times, e.clock.Wall)
			}
		}
	}
	return slices.MaxFunc(times, time.Time.Compare).Sub(slices.MinFunc(times, time.Time.Compare))
}
