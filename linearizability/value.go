package linearizability

import (
	"fmt"
	"strings"

	"github.com/viewstamp/viewstamp/linearizability/internal/edn"
	"github.com/viewstamp/viewstamp/linearizability/internal/schema"
)

// ParseValue reads a value in JSON or EDN, such as 0, "text", :keyword, [1 2] or nil. A bare word
// is read as a string. Values of different types differ: 4 is not "4".
func ParseValue(text string) (Value, error) {
	v, err := (&edn.Parser{JSON: true}).Parse(text)
	if err != nil {
		v, err = new(edn.Parser).Parse(text)
	}
	if err != nil {
		return Value{}, fmt.Errorf(`expected a value such as 0, nil or "text", got %q: %w`, text, err)
	}
	if v.Kind == edn.Symbol {
		v.Kind = edn.String
	}
	return valueOf(v), nil
}

// valueOf converts a parsed value. Nil becomes the absent value, and a string keeps its text. Any
// other value becomes its canonical EDN text after schema.LiteralMark, so that 4 and "4" differ.
// The result shares no memory with the parser.
func valueOf(v edn.Value) Value {
	if v.Kind == edn.Nil {
		return Value{}
	}
	if v.Kind == edn.String && !strings.HasPrefix(v.Text, schema.LiteralMark) {
		return Text(strings.Clone(v.Text))
	}
	var buffer [64]byte
	return Text(string(v.Append(append(buffer[:0], schema.LiteralMark...))))
}

// parsedValue is the inverse of valueOf.
func parsedValue(v Value) edn.Value {
	if !v.Present {
		return edn.Value{}
	}
	if literal, is := v.Literal(); is {
		if parsed, err := new(edn.Parser).Parse(literal); err == nil {
			return parsed
		}
	}
	return edn.Value{Kind: edn.String, Text: v.Text}
}

// brief shows a value within a sentence.
func brief(v Value) string { return wording{}.short(v).String() }

func shorten(text string) string {
	const longest = 80
	if len(text) <= longest {
		return text
	}
	return strings.ToValidUTF8(text[:longest], "") + "..."
}

func plural(n int, one, many string) string {
	if n == 1 {
		return one
	}
	return many
}

// counted returns "1 key" or "2 keys".
func counted(n int, noun string) string {
	return fmt.Sprintf("%d %s", n, plural(n, noun, noun+"s"))
}

// literalOf returns the value whose canonical EDN is the text.
func literalOf(text string) Value { return Text(schema.LiteralMark + text) }
