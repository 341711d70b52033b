package traces

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"unicode/utf8"

	"github.com/viewstamp/viewstamp/internal/util/input"
)

// LineMax is the size of the longest line, in bytes, without its newline.
const LineMax = 16 << 20

// Reader reads a trace one event at a time. It is not safe for concurrent use.
type Reader struct {
	lines  *input.Lines
	name   string
	header Header
	step   int   // The step of the event that was read last.
	err    error // The error that ended the reading, which may be io.EOF.
	close  func() error
}

// NewReader reads and checks the header line of a trace. name identifies the trace in errors, and
// is usually its path. The reader reads ahead of what it returns; it does not close r. The text may
// be compressed with gzip or zstd.
//
// The error is a [FormatError] if the header breaks the format, and otherwise comes from r.
func NewReader(r io.Reader, name string) (*Reader, error) {
	return newReader(input.Decode(r), name)
}

func newReader(text io.Reader, name string) (*Reader, error) {
	t := &Reader{lines: input.NewLines(text, LineMax), name: name}
	line, err := t.readLine()
	if errors.Is(err, io.EOF) {
		return nil, t.at(wrong("a header line", "an empty trace"))
	}
	if err != nil {
		return nil, err
	}
	if bad := parseHeader(line, &t.header); bad != nil {
		return nil, t.at(bad)
	}
	return t, nil
}

// Header returns the header of the trace.
func (t *Reader) Header() Header {
	return t.header
}

// Next returns the next event, or io.EOF after the last.
//
// The error is a [FormatError] if the line breaks the format, and otherwise comes from the
// underlying reader. After an error, every later call returns the same error.
func (t *Reader) Next() (Event, error) {
	if t.err != nil {
		return Event{}, t.err
	}
	event, err := t.next()
	t.err = err
	return event, err
}

// Close releases the file of a reader made by [Open]; a reader made by [NewReader]
// has nothing to release. It must be called once, when the reader is done.
func (t *Reader) Close() error {
	if t.close == nil {
		return nil
	}
	return t.close()
}

func (t *Reader) next() (Event, error) {
	line, err := t.readLine()
	if err != nil {
		return Event{}, err
	}
	var event Event
	bad := parseEvent(line, t.header.Version, &event)
	if bad == nil {
		t.step++
		event.blankLines = t.lines.Number() - t.step - 1
		bad = checkEvent(&event, t.step, t.header.Version, t.header.Replicas)
	}
	if bad != nil {
		return Event{}, t.at(bad)
	}
	return event, nil
}

// readLine returns the next line that is not blank, valid until the next call.
// io.EOF means that there is no further line at all.
func (t *Reader) readLine() ([]byte, error) {
	line, err := t.lines.Next()
	var corrupt *input.CorruptError
	switch {
	case errors.Is(err, io.EOF):
		return nil, io.EOF
	case errors.Is(err, input.ErrLineTooLong):
		return nil, t.at(wrong(fmt.Sprintf("at most %d bytes in a line", LineMax), "more"))
	case errors.Is(err, input.ErrTruncated), errors.Is(err, io.ErrUnexpectedEOF):
		return nil, t.truncated(wrong("more data", "the end: the trace is truncated"))
	case errors.As(err, &corrupt):
		return nil, t.at(wrong(corrupt.Format+" data", corrupt.Err.Error()))
	case err != nil:
		return nil, fmt.Errorf("read trace %s:%d: %w", t.name, t.lines.Number(), err)
	case !t.lines.Terminated() && !json.Valid(line): // No proper prefix of an object is valid.
		return nil, t.truncated(wrong("a complete JSON object",
			fmt.Sprintf("the end after %d bytes: the trace is truncated", len(line))))
	}
	return line, t.checkText(line)
}

func (t *Reader) checkText(line []byte) error {
	if utf8.Valid(line) {
		return nil
	}
	offset := 0
	for offset < len(line) {
		r, size := utf8.DecodeRune(line[offset:])
		if r == utf8.RuneError && size <= 1 {
			break
		}
		offset += size
	}
	return t.at(wrong("UTF-8 text",
		fmt.Sprintf("byte %#02x in column %d", line[offset], offset+1)))
}

func (t *Reader) truncated(bad *FormatError) error {
	bad.Truncated = true
	return t.at(bad)
}

// at adds the trace's name and the number of the last line that was read to a FormatError.
func (t *Reader) at(bad *FormatError) error {
	bad.Path, bad.Line = t.name, max(t.lines.Number(), 1)
	return bad
}
