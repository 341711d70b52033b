package child

import (
	"bytes"
	"io"
	"strings"
	"sync"
	"unicode"
)

// stderrMax is the number of bytes of a program's standard error that an error shows.
const stderrMax = 2000

// tail keeps the end of what a program writes to standard error.
type tail struct {
	mutex sync.Mutex
	text  []byte
	copy  io.Writer
}

func (t *tail) Write(b []byte) (int, error) {
	t.mutex.Lock()
	defer t.mutex.Unlock()
	t.text = append(t.text, b...)
	t.text = t.text[max(len(t.text)-stderrMax, 0):]
	if t.copy != nil {
		_, _ = t.copy.Write(b) // A lost log line must not stop the program.
	}
	return len(b), nil
}

func (t *tail) String() string {
	t.mutex.Lock()
	defer t.mutex.Unlock()
	text := strings.TrimSpace(string(t.text))
	if text == "" {
		return ""
	}
	lines := strings.Split(text, "\n")
	for i := range lines {
		lines[i] = printable(strings.TrimRight(lines[i], "\r"))
	}
	return "\nend of its standard error:\n  " + strings.Join(lines, "\n  ")
}

// Excerpt is the beginning of a program's text, safe for a terminal.
func Excerpt(b []byte) string {
	const shown = 400
	if b = bytes.TrimSpace(b); len(b) > shown {
		return printable(string(b[:shown])) + "..."
	}
	return printable(string(b))
}

func printable(text string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsPrint(r) || r == '\t' {
			return r
		}
		return '?'
	}, text)
}
