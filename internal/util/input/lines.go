package input

import (
	"bufio"
	"bytes"
	"errors"
	"io"
)

// ErrLineTooLong reports a line above the limit of a [Lines].
var ErrLineTooLong = errors.New("line too long")

// Lines reads the lines of a text that are not blank.
type Lines struct {
	in         *bufio.Reader
	limit      int
	buf        []byte
	number     int
	terminated bool
	inLine     bool // The rest of a line above the limit is still unread.
}

// NewLines reads lines of at most limit bytes from text, which [Open] or [Decode] returned.
func NewLines(text io.Reader, limit int) *Lines {
	return &Lines{in: bufio.NewReaderSize(text, 64<<10), limit: limit}
}

// Number is the 1-based number of the line that Next returned or failed in. Blank lines count.
func (l *Lines) Number() int { return l.number }

// Terminated reports whether that line ended in a newline. Only the last line can lack one.
func (l *Lines) Terminated() bool { return l.terminated }

// Next returns the next line without trailing white space, valid until the next call, or io.EOF
// after the last line. With [ErrLineTooLong] it returns the start of the line, and a further
// call continues at the next line. Any other error is the text's.
func (l *Lines) Next() ([]byte, error) {
	for l.inLine {
		_, err := l.in.ReadSlice('\n')
		l.inLine = errors.Is(err, bufio.ErrBufferFull)
		if err != nil && !l.inLine {
			return nil, err
		}
	}
	for {
		line, err := l.read()
		if err != nil {
			return line, err
		}
		line = bytes.TrimRight(line, " \t\r")
		if len(line) > 0 {
			return line, nil
		}
	}
}

func (l *Lines) read() ([]byte, error) {
	line, err := l.in.ReadSlice('\n')
	if len(line) == 0 && errors.Is(err, io.EOF) {
		return nil, io.EOF
	}
	l.number++
	if errors.Is(err, bufio.ErrBufferFull) {
		l.buf = append(l.buf[:0], line...)
		for errors.Is(err, bufio.ErrBufferFull) && len(l.buf) <= l.limit {
			line, err = l.in.ReadSlice('\n')
			l.buf = append(l.buf, line...)
		}
		line = l.buf
	}
	line, l.terminated = bytes.CutSuffix(line, []byte("\n"))
	l.inLine = errors.Is(err, bufio.ErrBufferFull)
	switch {
	case len(line) > l.limit:
		return line[:l.limit], ErrLineTooLong
	case err != nil && !errors.Is(err, io.EOF):
		return nil, err
	}
	return line, nil
}
