package edn

import (
	"encoding/json"
	"errors"
	"fmt"
	"math/big"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"
)

// depthMax bounds the nesting of values, and with it the parser's stack.
const depthMax = 256

// errShort means that the text ends inside a value.
var errShort = errors.New("the input ends inside a value")

// ErrTooManyItems means that a value exceeds Parser.ItemsMax.
var ErrTooManyItems = errors.New("too many items in one value")

// Parser parses a value in EDN (Clojure's data notation) or JSON from a string. The zero value
// parses EDN. A parsed value is valid until the parser's next call.
type Parser struct {
	// JSON selects JSON instead of EDN.
	JSON bool
	// ItemsMax bounds the number of values within one value. 0 means no bound.
	ItemsMax int

	text string
	at   int
	// partial is set if more text may follow, so that an atom at the end may be incomplete.
	partial bool
	// stack holds the items of unfinished collections, and arena those of finished ones.
	stack, arena []Value
}

// Parse parses a text that holds exactly one value.
func (p *Parser) Parse(text string) (Value, error) {
	v, rest, err := p.Prefix(text)
	if err == nil && rest != "" {
		err = fmt.Errorf("unexpected %.20q after the value", rest)
	}
	return v, err
}

// Prefix parses the first value of a text, and returns the text that follows it.
func (p *Parser) Prefix(text string) (v Value, rest string, err error) {
	p.text, p.at, p.stack, p.arena = text, 0, p.stack[:0], p.arena[:0]
	if v, err = p.value(0); err == nil {
		err = p.skip(0)
	}
	return v, p.text[p.at:], err
}

// The classes of bytes. A byte of neither class belongs to an atom: a value that is not a
// collection or a string, such as a number or a keyword.
const (
	blank = 1 + iota
	delimiter
)

var classes = [256]uint8{
	' ': blank, '\t': blank, '\n': blank, '\r': blank, '\f': blank, ',': blank,
	'[': delimiter, ']': delimiter, '{': delimiter, '}': delimiter, '(': delimiter,
	')': delimiter, '"': delimiter, ';': delimiter,
}

// skip moves past blanks, comments, and values that EDN's prefix #_ discards.
func (p *Parser) skip(depth int) error {
	for p.at < len(p.text) {
		switch b := p.text[p.at]; {
		case classes[b] == blank:
			p.at++
		case p.JSON:
			return nil
		case b == ';':
			length := strings.IndexByte(p.text[p.at:], '\n')
			if length < 0 && p.partial {
				return errShort
			}
			p.at += length
			if length < 0 {
				p.at = len(p.text)
			}
		case b == '#' && strings.HasPrefix(p.text[p.at:], "#_"):
			p.at += len("#_")
			if _, err := p.value(depth + 1); err != nil {
				return err
			}
		default:
			return nil
		}
	}
	return nil
}

func (p *Parser) value(depth int) (Value, error) {
	if depth > depthMax {
		return Value{}, fmt.Errorf("values nested more than %d deep", depthMax)
	}
	if err := p.skip(depth); err != nil {
		return Value{}, err
	}
	if p.at == len(p.text) {
		return Value{}, errShort
	}
	switch b := p.text[p.at]; {
	case b == '"':
		return p.quoted()
	case b == '[':
		return p.collection(Vector, ']', depth)
	case b == '{':
		return p.collection(Map, '}', depth)
	case p.JSON:
	case b == '(':
		return p.collection(Vector, ')', depth)
	case b == '#':
		return p.dispatch(depth)
	}
	return p.atom()
}

func (p *Parser) collection(kind Kind, closing byte, depth int) (Value, error) {
	base := len(p.stack)
	for p.at++; ; {
		if !p.JSON {
			p.plainItems()
		}
		if p.ItemsMax > 0 && len(p.stack)+len(p.arena) > p.ItemsMax {
			return Value{}, ErrTooManyItems
		}
		if err := p.skip(depth); err != nil {
			return Value{}, err
		}
		if p.at == len(p.text) {
			return Value{}, errShort
		}
		if p.text[p.at] == closing {
			break
		}
		if p.JSON && kind == Map && (len(p.stack)-base)%2 == 1 {
			if p.text[p.at] != ':' || p.stack[len(p.stack)-1].Kind != String {
				return Value{}, errors.New(`a field that is not "name":value`)
			}
			p.at++
		}
		item, err := p.value(depth + 1)
		if err != nil {
			return Value{}, err
		}
		p.stack = append(p.stack, item)
	}
	p.at++
	v := Value{Kind: kind, Items: slices.Clip(p.stack[base:])}
	if depth > 0 { // The outermost collection can stay on the stack.
		v.Items, p.stack = p.keep(v.Items...), p.stack[:base]
	}
	if kind == Map && len(v.Items)%2 == 1 {
		return v, errors.New("a map whose last key has no value")
	}
	// {"#edn":"TEXT"} stands for the EDN value TEXT. [Value.AppendJSON] writes that form.
	if p.JSON && kind == Map && len(v.Items) == 2 && v.Items[0].Text == escapeKey {
		return new(Parser).Parse(v.Items[1].Text)
	}
	return v, nil
}

// plainItems parses consecutive keywords and unsigned integers onto the stack. It stops at anything
// else, at an integer with a leading zero, and at an item that may continue beyond the text. Such
// items make up most of a history. It is only a shortcut, which halves the time of parsing: the
// method value would give the same result.
func (p *Parser) plainItems() {
	text, at, stack := p.text, p.at, p.stack
	for at < len(text) && (p.ItemsMax == 0 || len(stack) <= p.ItemsMax) {
		first, end, kind := text[at], at+1, Int
		if classes[first] == blank {
			at++
			continue
		}
		if first == ':' {
			for kind = Keyword; end < len(text) && classes[text[end]] == 0; {
				end++
			}
		} else if first-'0' > 9 {
			break
		}
		for kind == Int && first != '0' && end < len(text) && text[end]-'0' <= 9 {
			end++
		}
		if end == len(text) || classes[text[end]] == 0 {
			break
		}
		stack = append(stack, Value{}) // Filling it in place is much faster than copying a literal.
		stack[len(stack)-1].Kind, stack[len(stack)-1].Text, at = kind, text[at:end], end
	}
	p.at, p.stack = at, stack
}

func (p *Parser) keep(items ...Value) []Value {
	p.arena = append(p.arena, items...)
	return p.arena[len(p.arena)-len(items) : len(p.arena) : len(p.arena)]
}

// dispatch parses a value that begins with '#'.
func (p *Parser) dispatch(depth int) (Value, error) {
	rest := p.text[p.at:]
	switch {
	case len(rest) < 2:
		return Value{}, errShort
	case rest[1] == '{':
		p.at++
		return p.collection(Set, '}', depth)
	case rest[1] == '#' || rest[1] == '\'': // ##Inf, or a var.
		return p.atom()
	case rest[1] == '"': // A regular expression, which has its own escapes.
		p.at++
		text, _, err := p.rawString()
		return Value{Kind: Symbol, Text: "#" + text}, err
	case rest[1] == '<': // A Java object, as Clojure printed it before 1.7.
		for i, open := 1, 0; i < len(rest); i++ {
			switch rest[i] {
			case '<':
				open++
			case '>':
				open--
			}
			if open == 0 {
				p.at += i + 1
				return Value{Kind: Symbol, Text: rest[:i+1]}, nil
			}
		}
		return Value{}, errShort
	}
	tag, err := p.atom()
	if err != nil {
		return tag, err
	}
	v, err := p.value(depth + 1)
	switch namespace, isNamespace := strings.CutPrefix(tag.Text, "#:"); {
	case isNamespace && v.Kind == Map && err == nil: // #:a{:b 1} is {:a/b 1}.
		for pair := range slices.Chunk(v.Items, 2) {
			if key := &pair[0]; key.Kind == Keyword && !strings.Contains(key.Text, "/") {
				key.Text = ":" + namespace + "/" + key.Name()
			} else if key.Kind == Keyword { // The namespace _ means no namespace.
				key.Text = ":" + strings.TrimPrefix(key.Name(), "_/")
			}
		}
		return v, nil
	case tag.Text == "#uuid" && v.Kind == String:
		v.Text = strings.ToLower(v.Text)
	case tag.Text == "#inst" && v.Kind == String:
		if instant, err := time.Parse(time.RFC3339, v.Text); err == nil {
			v.Text = instant.UTC().Format(time.RFC3339Nano)
		}
	}
	return Value{Kind: Tagged, Text: tag.Text, Items: p.keep(v)}, err
}

// bigDecimal matches a Clojure BigDecimal such as 1.50M. It excludes very long numbers and large
// exponents, whose exact digits would take much memory.
var bigDecimal = regexp.MustCompile(`^[+-]?\d{1,99}(\.\d{0,99})?([eE][+-]?\d\d?)?M$`)

func (p *Parser) atom() (Value, error) {
	text, start, end := p.text, p.at, p.at
	if text[start] == '\\' { // A character, which may be a delimiter.
		end = min(start+2, len(text))
	}
	for end < len(text) && classes[text[end]] == 0 {
		end++
	}
	switch {
	case end == len(text) && p.partial:
		return Value{}, errShort
	case end == start:
		return Value{}, fmt.Errorf("unexpected %q", text[start])
	}
	p.at = end
	v := classify(text[start:end], p.JSON)
	if p.JSON && (v.Kind == Symbol || v.Kind == Keyword) {
		return v, fmt.Errorf("unexpected %.20q", v.Text)
	}
	return v, nil
}

// classify returns the value of an atom's text. It normalizes integers, including those with
// Clojure's suffix N, and BigDecimals, so that equal numbers get equal texts. Anything that it does
// not recognize is a Symbol.
func classify(text string, isJSON bool) Value {
	switch {
	case text[0] == ':':
		return Value{Kind: Keyword, Text: text}
	case text == "nil" && !isJSON, text == "null" && isJSON:
		return Value{}
	case text == "true" || text == "false":
		return Value{Kind: Bool, Text: text}
	}
	digits := text
	if text[0] == '+' || text[0] == '-' {
		digits = text[1:]
	}
	n := 0
	for n < len(digits) && '0' <= digits[n] && digits[n] <= '9' {
		n++
	}
	switch {
	case n == 0:
	case n == len(digits) || digits[n:] == "N":
		for digits = digits[:n]; len(digits) > 1 && digits[0] == '0'; {
			digits = digits[1:]
		}
		if text[0] == '-' && digits != "0" {
			digits = "-" + digits
		}
		return Value{Kind: Int, Text: digits}
	case text[len(text)-1] == 'M' && bigDecimal.MatchString(text):
		exact, _ := new(big.Rat).SetString(text[:len(text)-1])
		places, _ := exact.FloatPrec()
		text = exact.FloatString(places) + "M"
	case strings.Trim(digits, "0123456789.eE+-") == "":
		if _, err := strconv.ParseFloat(text, 64); err == nil && isJSON {
			return Value{Kind: Decimal, Text: text}
		} else if err == nil {
			return Value{Kind: Float, Text: text}
		}
	}
	return Value{Kind: Symbol, Text: text}
}

// rawString moves past a string and returns it with its quotes. escaped reports whether it has a
// backslash.
func (p *Parser) rawString() (raw string, escaped bool, err error) {
	for i := p.at + 1; i < len(p.text); i++ {
		switch b := p.text[i]; {
		case b == '\\':
			escaped = true
			i++
		case b == '\n' && p.JSON:
			return "", false, errors.New("a string without its closing quote")
		case b == '"':
			raw, p.at = p.text[p.at:i+1], i+1
			return raw, escaped, nil
		}
	}
	return "", false, errShort
}

// rawControls escapes the characters that EDN allows in a string and JSON does not.
var rawControls = strings.NewReplacer("\n", `\n`, "\r", `\r`, "\t", `\t`)

func (p *Parser) quoted() (Value, error) {
	raw, escaped, err := p.rawString()
	switch {
	case err != nil:
		return Value{}, err
	case !escaped:
		return Value{Kind: String, Text: raw[1 : len(raw)-1]}, nil
	}
	var text string
	if json.Unmarshal([]byte(rawControls.Replace(raw)), &text) == nil && utf8.ValidString(raw) {
		return Value{Kind: String, Text: text}, nil
	}
	if p.JSON {
		return Value{}, fmt.Errorf("an invalid escape in the string %.40q", raw)
	}
	// Error messages in a history may hold invalid escapes or bytes. Keep such a string as a Symbol,
	// which is compared by its spelling.
	return Value{Kind: Symbol, Text: raw}, nil
}
