package linearizability

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/viewstamp/viewstamp/linearizability/internal/edn"
)

// The counter's model has no result for an add. Many stores return the total, though, and two
// successive increments that both return 1 have then lost an update. A file does not say what such
// a number means. So if the model was only detected, the history must also pass with each number
// that could be the total: the one after the add, or the one before it.

// totalFieldsMax bounds the fields that are tried as the total, because each needs a search.
const totalFieldsMax = 8

// addition identifies an add in its file.
type addition struct {
	// line is that of its invocation.
	line int32
	// call tells it from other adds on that line.
	call int64
}

// possibleTotal has the whole numbers that came back with the adds in one field.
type possibleTotal struct {
	// numbers has the number of each add that has one.
	numbers map[addition]int64
	// differs is set once a number is not the input of its add. A field that only repeats the input
	// is no total.
	differs bool
}

// noteTotal keeps a result or a further field of a completed add, unless it is only bookkeeping.
// shown is its name in a message, and input is the canonical text of the add's argument.
func (s *Source) noteTotal(name, shown string, of addition, value edn.Value, input string) {
	n, isWhole := value.Int()
	isBookkeeping := func(word string) bool { return slices.Contains(bookkeepingWords, word) }
	if !isWhole || strings.HasPrefix(name, "@") || slices.ContainsFunc(wordsOf(name), isBookkeeping) {
		return
	}
	if s.totals == nil {
		s.totals = map[string]*possibleTotal{}
	}
	if s.totals[shown] == nil {
		if len(s.totals) == totalFieldsMax {
			s.significant = cmp.Or(s.significant, shown)
			return
		}
		s.totals[shown] = &possibleTotal{numbers: map[addition]int64{}}
	}
	total := s.totals[shown]
	total.numbers[of], total.differs = n, total.differs || value.String() != input
}

// doubtfulTotal returns the first field that could be the counter's total, and with which the
// history does not pass. It returns "" if there is none.
func (s *Source) doubtfulTotal(ctx context.Context, options CheckOptions) (field string) {
	if s.History.Model != Counter || !slices.Contains(s.detected, "--model "+string(Counter)) {
		return ""
	}
	for _, field := range slices.Sorted(maps.Keys(s.totals)) {
		total := s.totals[field]
		passes := func(isBefore bool) bool {
			h := total.in(s.History, isBefore)
			report, _ := checkValid(ctx, h, options.shortSearch(h)) // The options fit the model.
			return report.Verdict == Linearizable
		}
		if total.differs && !passes(false) && !passes(true) {
			return field
		}
	}
	return ""
}

// in returns a history whose adds have the total after them as their result. isBefore says that
// the numbers are the totals before the adds.
func (t *possibleTotal) in(h *History, isBefore bool) *History {
	other := *h
	other.Operations = slices.Clone(h.Operations)
	for i := range other.Operations {
		o := &other.Operations[i]
		if n, found := t.numbers[addition{o.Line, o.Call}]; found && o.Kind == Add {
			if isBefore {
				n += o.Input.Number.Value
			}
			o.Output.Number = Int(n)
		}
	}
	return &other
}
