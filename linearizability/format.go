package linearizability

import (
	"errors"
	"fmt"

	"github.com/viewstamp/viewstamp/internal/util/input"
	"github.com/viewstamp/viewstamp/linearizability/internal/edn"
	"github.com/viewstamp/viewstamp/linearizability/internal/schema"
)

const (
	// FormatName is the "format" of a history's header.
	FormatName = "viewstamp.history"
	// FormatVersion is the version that this package writes. The last line of such a file is an end
	// mark, which counts the operations.
	FormatVersion = 2
	// formatVersionEndless is the older version. It has no end mark, so a file that was cut between
	// two lines looks complete.
	formatVersionEndless = 1
	// valueBytesMax bounds the text of one operation, so that a missing bracket or newline cannot
	// fill the memory.
	valueBytesMax = 64 << 20
)

// FormatError describes malformed input in one line: "path:line: expected ..., got ...".
type FormatError struct {
	// Path is the name that the reader was given.
	Path string
	// Line counts from 1.
	Line int
	// Expected and Got complete "expected ..., got ...".
	Expected, Got string
	// Remedy says what to do, where Expected does not. It may be empty.
	Remedy string
}

// Error returns the description in one line.
func (e *FormatError) Error() string {
	text := fmt.Sprintf("%s:%d: expected %s, got %s", e.Path, e.Line, e.Expected, e.Got)
	if e.Remedy != "" {
		text += "; " + e.Remedy
	}
	return printable(text)
}

// fault describes malformed input without its location. The caller adds the path and the line with
// the method in, which gives a [FormatError].
type fault struct {
	at                    int // The operation's index. The Jepsen reader stores a line number.
	expected, got, remedy string
}

func (f *fault) in(path string, line int) error {
	return &FormatError{Path: path, Line: line, Expected: f.expected, Got: f.got, Remedy: f.remedy}
}

// mismatch returns the fault for an unexpected value. expected and args are a format and its
// arguments.
func mismatch(got edn.Value, expected string, args ...any) *fault {
	return &fault{expected: fmt.Sprintf(expected, args...), got: shorten(got.String())}
}

func isTooLarge(err error) bool {
	return errors.Is(err, edn.ErrTooLarge) || errors.Is(err, input.ErrLineTooLong)
}

// incomplete is the Expected text of the [FormatError] for a syntax error.
const incomplete = "a well-formed operation"

func readError(path string, line int, err error) error {
	if syntax, ok := errors.AsType[*edn.SyntaxError](err); ok {
		return (&fault{expected: incomplete, got: syntax.Problem}).in(path, line)
	}
	if corrupt, ok := errors.AsType[*input.CorruptError](err); ok {
		f := &fault{expected: "intact " + corrupt.Format + " data", got: corrupt.Err.Error()}
		return f.in(path, line)
	}
	if isTooLarge(err) {
		f := &fault{expected: "an operation of at most 64 MiB", got: "more"}
		return f.in(path, line)
	}
	return fmt.Errorf("read %s: %w", path, err)
}

// Header is the first line of a history.
type Header struct {
	Model Model
	Unit  Unit
}

// fieldOf returns a pointer to a field: a *Value, *Number, *bool, *[]string or *Level.
func fieldOf(o *Operation, field schema.Field) any {
	return [...]any{
		schema.InputValue: &o.Input.Value, schema.InputFrom: &o.Input.From,
		schema.InputTo: &o.Input.To, schema.InputNumber: &o.Input.Number,
		schema.InputMax: &o.Input.Max, schema.InputLevel: &o.Input.Level,
		schema.OutputValue: &o.Output.Value, schema.OutputValues: &o.Output.Values,
		schema.OutputNumber: &o.Output.Number, schema.OutputOK: &o.Output.OK,
	}[field]
}
