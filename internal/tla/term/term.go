package term

import (
	"cmp"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/viewstamp/viewstamp/internal/tla/tlaval"
	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// Kind is the form of a value.
type Kind uint8

// The kinds. TLA+ has only one kind of function, and the last three differ only in their keys.
const (
	// Opaque is a value that TLC prints without listing it, such as Nat.
	Opaque Kind = iota
	Integer
	Boolean
	String
	ModelValue
	Set
	// Sequence is a function on 1..n. That includes the empty function.
	Sequence
	// Record is a function on strings that are names.
	Record
	Function
)

// Term is an immutable value.
type Term struct {
	Kind Kind
	// Text is the value in TLA+, on one line.
	Text string
	// Keys is the sorted domain of a function of any kind.
	Keys []*Term
	// Parts has the sorted members of a set, or the result for each key.
	Parts []*Term
}

// Parse reads a value as TLC prints it. Any other text gives an [Opaque] term.
func Parse(text string) *Term {
	v, err := tlaval.Parse([]byte(text))
	if err != nil {
		return &Term{Text: strings.Join(strings.Fields(text), " ")}
	}
	return of(v)
}

// conjunctStart matches what TLC prints before each variable of a state that has several.
var conjunctStart = regexp.MustCompile(`(?:^|\n)/\\ `)

// ParseState reads a state as TLC prints it, and returns a function on the names of its variables.
func ParseState(text string) *Term {
	var names, values []*Term
	for _, conjunct := range conjunctStart.Split(strings.TrimSpace(text), -1) {
		if name, value, ok := strings.Cut(conjunct, " ="); ok {
			names, values = append(names, NewString(name)), append(values, Parse(value))
		}
	}
	return NewFunction(names, values)
}

func of(v tlaval.Value) *Term {
	text, _ := v.Text()
	switch v.Kind() {
	case tlaval.KindInt:
		return &Term{Kind: Integer, Text: v.String()}
	case tlaval.KindBool:
		truth, _ := v.Bool()
		return &Term{Kind: Boolean, Text: strings.ToUpper(strconv.FormatBool(truth))}
	case tlaval.KindString:
		return NewString(text)
	case tlaval.KindModel:
		return &Term{Kind: ModelValue, Text: text}
	case tlaval.KindSet:
		return NewSet(lists.Map(v.Elements(), of))
	case tlaval.KindFunction:
	}
	var keys, parts []*Term
	for key, part := range v.Pairs {
		keys, parts = append(keys, of(key)), append(parts, of(part))
	}
	return NewFunction(keys, parts)
}

// NewString returns a string.
func NewString(text string) *Term { return &Term{Kind: String, Text: strconv.Quote(text)} }

// NewSet returns a set of distinct members.
func NewSet(members []*Term) *Term {
	members = slices.SortedFunc(slices.Values(members), compare)
	return &Term{Kind: Set, Text: "{" + join(members) + "}", Parts: members}
}

// NewSequence returns a sequence.
func NewSequence(items []*Term) *Term {
	t := &Term{Kind: Sequence, Text: "<<" + join(items) + ">>", Parts: items}
	for i := range items {
		t.Keys = append(t.Keys, &Term{Kind: Integer, Text: strconv.Itoa(i + 1)})
	}
	return t
}

// isFieldName reports whether a key is a string of letters, digits and underscores, with a letter.
// It runs for each field of each state, where a regular expression is too slow.
func isFieldName(key *Term) (hasLetter bool) {
	if key.Kind != String {
		return false
	}
	for _, c := range []byte(key.Text[1 : len(key.Text)-1]) {
		switch {
		case 'a' <= c && c <= 'z', 'A' <= c && c <= 'Z':
			hasLetter = true
		case c != '_' && (c < '0' || c > '9'):
			return false
		}
	}
	return hasLetter
}

// NewFunction returns the function that has a result for each of some distinct keys.
func NewFunction(keys, results []*Term) *Term {
	order := lists.Span(0, len(keys)-1)
	slices.SortFunc(order, func(i, k int) int { return compare(keys[i], keys[k]) })
	t, isSequence, isRecord := &Term{Kind: Function}, true, true
	for place, i := range order {
		t.Keys, t.Parts = append(t.Keys, keys[i]), append(t.Parts, results[i])
		isSequence = isSequence && keys[i].Text == strconv.Itoa(place+1)
		isRecord = isRecord && isFieldName(keys[i])
	}
	switch {
	case isSequence:
		return NewSequence(t.Parts)
	case isRecord:
		field := func(i int) string { return keys[i].Name() + " |-> " + results[i].Text }
		t.Kind, t.Text = Record, "["+lists.Join(order, ", ", field)+"]"
	default:
		pair := func(i int) string { return keys[i].Text + " :> " + results[i].Text }
		t.Text = "(" + lists.Join(order, " @@ ", pair) + ")"
	}
	return t
}

func join(terms []*Term) string { return lists.Join(terms, ", ", (*Term).String) }

func compare(a, b *Term) int {
	return cmp.Or(cmp.Compare(a.Kind, b.Kind), cmp.Compare(a.Number(), b.Number()),
		strings.Compare(a.Text, b.Text))
}

// String returns the text of a term. A nil term stands for an unknown value, and gives _.
func (t *Term) String() string {
	if t == nil {
		return "_"
	}
	return t.Text
}

// Name returns the content of a string, and the text of any other term.
func (t *Term) Name() string {
	if content, err := strconv.Unquote(t.Text); t.Kind == String && err == nil {
		return content
	}
	return t.Text
}

// Number returns the value of an integer, and 0 for any other term.
func (t *Term) Number() (n int) {
	if t.Kind == Integer {
		n, _ = strconv.Atoi(t.Text) // It was written from a number.
	}
	return n
}

// IsFunction reports whether a term is a sequence, a record or another function.
func (t *Term) IsFunction() bool { return t != nil && t.Kind >= Sequence }

// HasOpaque reports whether any part of a term is [Opaque].
func (t *Term) HasOpaque() bool {
	return t.Kind == Opaque || slices.ContainsFunc(t.Parts, (*Term).HasOpaque)
}

// Has reports whether a set has a member.
func (t *Term) Has(member *Term) bool {
	_, found := slices.BinarySearchFunc(t.Parts, member, compare)
	return found
}

// At returns t[path[0]][path[1]] and so on, or nil if a key is missing. t may be nil.
func (t *Term) At(path ...*Term) *Term {
	if t == nil || len(path) == 0 {
		return t
	}
	if i, found := slices.BinarySearchFunc(t.Keys, path[0], compare); found {
		return t.Parts[i].At(path[1:]...)
	}
	return nil
}

// With returns the term with another value at a path. If a key is missing, it returns t.
func (t *Term) With(path []*Term, value *Term) *Term {
	if len(path) == 0 {
		return value
	}
	i, found := slices.BinarySearchFunc(t.Keys, path[0], compare)
	if !found {
		return t
	}
	parts := slices.Clone(t.Parts)
	parts[i] = parts[i].With(path[1:], value)
	return NewFunction(t.Keys, parts)
}

// Restrict returns a function with only some of its keys.
func (t *Term) Restrict(keep func(key *Term) bool) *Term {
	keys := lists.Filter(t.Keys, keep)
	return NewFunction(keys, lists.Map(keys, func(key *Term) *Term { return t.At(key) }))
}

// MarshalText returns the text, so that a term is a string in JSON.
func (t *Term) MarshalText() ([]byte, error) { return []byte(t.Text), nil }

// UnmarshalText is [Parse].
func (t *Term) UnmarshalText(text []byte) error {
	*t = *Parse(string(text))
	return nil
}
