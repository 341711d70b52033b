package explore

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/viewstamp/viewstamp/internal/candidates"
	"github.com/viewstamp/viewstamp/internal/lists"
	"github.com/viewstamp/viewstamp/internal/steplog"
)

// The nodes of a system write their own logs, so the order of all steps is only partly known. The
// validator keeps its candidates for each position in the logs that their clocks allow.

// stream is a sequence of entries whose order is known.
type stream []timedEntry

type timedEntry struct {
	entry
	clock steplog.Clock
}

// readEntries returns the entries of each log. It adds the names of unknown fields to ignored.
func readEntries[A Action](
	logs []Log, variables []string, ignored map[string]bool,
) (files [][]entry, err error) {
	for _, log := range logs {
		prefix := ""
		if log.Name != "" {
			prefix = log.Name + ": "
		}
		records, isITF, err := readRecords(log.Reader)
		if err != nil {
			return nil, fmt.Errorf("%s%w", prefix, err)
		}
		entries := make([]entry, len(records))
		for i, record := range records {
			entries[i] = entryOf[A](record, variables, ignored)
			entries[i].isITF, entries[i].place = isITF, fmt.Sprintf("%sstate %d", prefix, i+1)
		}
		files = append(files, entries)
	}
	return files, nil
}

// inFileOrder returns one stream that disregards nodes and clocks.
func inFileOrder(entries []entry) []stream {
	steps := lists.Filter(entries, func(e entry) bool { return !e.isEmpty() })
	return []stream{lists.Map(steps, func(e entry) timedEntry { return timedEntry{entry: e} })}
}

// byNode divides files into streams, as for a TLA+ spec. It removes the fields that it has used
// from ignored.
func byNode(files [][]entry, ignored map[string]bool) ([]stream, error) {
	entries := map[*steplog.Event]entry{}
	logs := make([]*steplog.Log, len(files))
	for i, file := range files {
		logs[i] = &steplog.Log{}
		for _, e := range lists.Filter(file, func(e entry) bool { return !e.isEmpty() }) {
			fields := maps.Clone(e.record)
			maps.DeleteFunc(fields, func(name string, _ any) bool { return e.values[name] != nil })
			event := &steplog.Event{}
			if err := event.TakeOrigin(fields); err != nil {
				return nil, fmt.Errorf("%s: %w", e.place, err)
			}
			maps.DeleteFunc(ignored, func(name string, _ bool) bool {
				return e.record[name] != nil && fields[name] == nil
			})
			logs[i].Events, entries[event] = append(logs[i].Events, event), e
		}
	}
	return lists.Map(steplog.Streams(logs), func(s steplog.Stream) stream {
		return lists.Map(s.Events, func(e *steplog.Event) timedEntry {
			return timedEntry{entries[e], e.Clock}
		})
	}), nil
}

func (e timedEntry) hasOnlyTime() bool { return e.clock.Logical == nil && !e.clock.Wall.IsZero() }

func (e timedEntry) precedes(other timedEntry) bool {
	return e.clock.Precedes(other.clock) ||
		e.hasOnlyTime() && other.hasOnlyTime() && e.clock.Wall.Before(other.clock.Wall)
}

func isOrderedByTime(streams []stream) bool {
	return lists.Count(streams, func(s stream) bool {
		return slices.ContainsFunc(s, timedEntry.hasOnlyTime)
	}) > 1
}

// position is a beginning of each stream, with the behaviours that fit it.
type position[S any, A Action] struct {
	// at has the number of entries of each stream that fit.
	at         []int
	candidates []*candidate[S, A]
}

// isReady reports whether the next entry of stream k may be the next of all.
func isReady(streams []stream, at []int, k int) bool {
	if at[k] == len(streams[k]) {
		return false
	}
	for other, s := range streams {
		if at[other] < len(s) && s[at[other]].precedes(streams[k][at[k]]) {
			return false
		}
	}
	return true
}

// advanceAll returns the positions that have one more entry. If there is none, the error has the
// next entry of each stream at the first position.
func (f *validator[S, A]) advanceAll(
	ctx context.Context, level []position[S, A], streams []stream,
) (next []position[S, A], rejection error) {
	places := map[string]int{} // In next, by the text of the position.
	for i, from := range level {
		for k, s := range streams {
			if !isReady(streams, from.at, k) {
				continue
			}
			e, last := s[from.at[k]].entry, entry{}
			if from.at[k] > 0 {
				last = s[from.at[k]-1].entry
			}
			fitting, err := f.advance(ctx, from.candidates, e, last)
			if err != nil {
				err = fmt.Errorf("%s: %w", e.place, err)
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
