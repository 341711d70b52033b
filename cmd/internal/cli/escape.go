package cli

import (
	"fmt"
	"strconv"
	"strings"
	"text/tabwriter"
	"unicode"
	"unicode/utf8"
)

// Escape replaces by Go escape sequences what could drive a terminal, start a line or reorder one:
// control characters, line separators, bidirectional controls and bytes that are not UTF-8.
func Escape(text string) string {
	var b strings.Builder
	for len(text) > 0 {
		r, size := utf8.DecodeRuneInString(text)
		part := text[:size]
		if unicode.IsControl(r) || r >= utf8.RuneSelf &&
			(size == 1 || unicode.In(r, unicode.Bidi_Control, unicode.Zl, unicode.Zp)) {
			part = strings.Trim(strconv.Quote(part), `"`)
		}
		b.WriteString(part)
		text = text[size:]
	}
	return b.String()
}

// Table prints rows of escaped cells under a head whose columns are separated by tabs.
func (e *Env) Table(head string, rows func(row func(cells ...any))) {
	w := tabwriter.NewWriter(e.Stdout, 0, 8, 2, ' ', 0)
	fmt.Fprint(w, head)
	rows(func(cells ...any) {
		separator := "\n"
		for _, cell := range cells {
			fmt.Fprint(w, separator, Escape(fmt.Sprint(cell)))
			separator = "\t"
		}
	})
	fmt.Fprintln(w)
	_ = w.Flush() // There is no other place to report a failure to.
}
