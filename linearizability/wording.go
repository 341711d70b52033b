package linearizability

import (
	"cmp"
	"fmt"
	"math/big"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// wording turns the operations, values and times of a source into text for a report.
type wording struct {
	*Source
	// compared has the long texts that a reader of the report must tell apart.
	compared []string
}

// comparedOperationsMax bounds the work that is quadratic in the size of a witness.
const comparedOperationsMax = 200

// wording returns the wording that shows where the long values of the witness differ.
func (r *Result) wording() wording {
	var texts []string
	if w := r.Witness; w != nil {
		values := slices.Clone(w.expected.values)
		for _, o := range w.shown(comparedOperationsMax) {
			values = append(values, o.Input.Value, o.Input.From, o.Input.To, o.Output.Value)
			values = append(values, lists.Map(listed(o.Output.Values), Text)...)
			if r.Source.custom != nil {
				texts = append(texts, strings.SplitN(r.Source.custom.describe(o), resultMark, 2)...)
			}
		}
		texts = append(texts, lists.Map(values, textOf)...)
	}
	isLong := func(text string) bool { return len(text) > abbreviatedFrom }
	return wording{Source: r.Source, compared: lists.Unique(lists.Filter(texts, isLong))}
}

func (s *Source) describe(o *Operation) string { return wording{Source: s}.describe(o) }

func (s *Source) label(o *Operation) string { return wording{Source: s}.label(o) }

func (words wording) label(o *Operation) string {
	return fmt.Sprintf("%s's %s (%s)", words.clientName(o.Client), words.describe(o), placeOf(o))
}

// resultMark stands between the request and the result in the text of an operation.
const resultMark = " -> "

// describe returns an operation with its result as text of a bounded length.
func (words wording) describe(o *Operation) string {
	if words.custom != nil {
		parts := strings.SplitN(words.custom.describe(o), resultMark, 2)
		short := func(text string) string { return abbreviate(text, words.compared) }
		return printable(lists.Join(parts, resultMark, short))
	}
	shown := *o
	shown.Key = abbreviate(o.Key, nil)
	shown.Input.From, shown.Input.To = words.short(o.Input.From), words.short(o.Input.To)
	shown.Input.Value, shown.Output.Value = words.short(o.Input.Value), words.held(o.Output.Value)
	if words.lists && o.Kind == Append {
		shown.Input.Value = literalOf(strings.TrimSuffix(shown.Input.Value.Text, " "))
	}
	shown.Output.Values = lists.Map(listed(o.Output.Values), func(text string) string {
		return words.short(Text(text)).Text
	})
	text := shown.String()
	switch {
	case words.isDrain(*o):
		shown.Output.Value = words.short(words.drains[o.Call])
		text = strings.Replace(shown.String(), string(Dequeue), "drain", 1)
	case o.Kind == Members && words.names != nil: // Jepsen calls this operation "read".
		text = strings.Replace(text, string(Members), "read", 1)
	}
	if hidden := len(o.Output.Values) - len(shown.Output.Values); hidden > 0 {
		text += fmt.Sprintf(" and %d more", hidden)
	}
	return printable(text)
}

// listed returns the elements of a result that a report shows.
func listed(values []string) []string {
	const listedMax = 10
	return values[:min(len(values), listedMax)]
}

// held returns a value of the object as a report shows it.
func (words wording) held(v Value) Value {
	v = words.short(v)
	if words.lists && v.Present { // The reader has encoded the file's lists as strings.
		return literalOf("[" + strings.TrimSuffix(v.Text, " ") + "]")
	}
	return v
}

func (words wording) short(v Value) Value {
	if literal, is := v.Literal(); is {
		return literalOf(abbreviate(literal, words.compared))
	}
	v.Text = abbreviate(v.Text, words.compared)
	return v
}

func textOf(v Value) string {
	if literal, is := v.Literal(); is {
		return literal
	}
	return v.Text
}

// abbreviatedFrom is the length in bytes above which a report leaves out parts of a value.
const abbreviatedFrom = 80

// abbreviate replaces parts of a long text by "...". It keeps the beginning, the end, and the last
// few places at which the text begins to differ from one of the others.
func abbreviate(text string, others []string) string {
	if len(text) <= abbreviatedFrom {
		return text
	}
	const head, around, placesMax, ellipsis = 48, 16, 3, "..."
	var places []int
	for _, other := range others {
		if other != text {
			places = append(places, commonPrefix(text, other))
		}
	}
	places = slices.Compact(slices.Sorted(slices.Values(places)))
	places = append(places[max(0, len(places)-placesMax):], len(text))
	boundary := func(at int) int { // Do not split a character.
		for at = min(max(at, 0), len(text)); at < len(text) && !utf8.RuneStart(text[at]); {
			at++
		}
		return at
	}
	done := boundary(head)
	var b strings.Builder
	b.WriteString(text[:done])
	for _, at := range places {
		if from := boundary(at - around); from > done+len(ellipsis) {
			b.WriteString(ellipsis)
			done = from
		}
		to := max(done, boundary(at+around))
		b.WriteString(text[done:to])
		done = to
	}
	return b.String()
}

func commonPrefix(a, b string) (n int) {
	for n < len(a) && n < len(b) && a[n] == b[n] {
		n++
	}
	return n
}

// compareShortFirst sorts values so that 9 comes before 10.
func compareShortFirst(a, b Value) int {
	return cmp.Or(cmp.Compare(len(a.Text), len(b.Text)), strings.Compare(a.Text, b.Text))
}

// timeUnit returns the unit of the file's times, or else that of the history. A Source that its
// caller has made only to print a [Report] may have no history.
func (s *Source) timeUnit() string {
	if s.History == nil {
		return string(Steps)
	}
	return cmp.Or(s.fileUnit, string(s.History.Unit))
}

func (s *Source) hasClock() bool { return s.timeUnit() != string(Steps) }

// inFileUnit returns a time or a duration as an exact decimal number in the unit of timeUnit.
func (s *Source) inFileUnit(time int64) string {
	scale := timeScales[s.fileUnit]
	if scale <= 1 {
		return strconv.FormatInt(time, 10)
	}
	digits := len(strconv.FormatInt(scale, 10)) - 1
	text := big.NewRat(time, scale).FloatString(digits)
	return strings.TrimSuffix(strings.TrimRight(text, "0"), ".")
}

func (s *Source) interval(o *Operation) string {
	if o.Open {
		return fmt.Sprintf("[%s, ...]", s.inFileUnit(o.Call))
	}
	return fmt.Sprintf("[%s, %s]", s.inFileUnit(o.Call), s.inFileUnit(o.Return))
}

// gap returns the time between the two operations of a conflict, with its unit. It returns "" if
// the times are equal, or are not those of a clock.
func (s *Source) gap(c *Conflict) string {
	if gap := c.Second.Call - c.First.Return; gap > 0 && s.hasClock() {
		return s.inFileUnit(gap) + " " + s.timeUnit()
	}
	return ""
}
