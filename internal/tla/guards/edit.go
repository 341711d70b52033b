package guards

import (
	"cmp"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/viewstamp/viewstamp/internal/tla/sany"
)

var (
	// noCode matches the comments and strings, whose parentheses do not count.
	noCode  = regexp.MustCompile(`\\\*[^\n]*|(?s:\(\*.*?\*\))|"(?:[^"\\\n]|\\.)*"`)
	visible = regexp.MustCompile(`[^\n\t]`)
)

// Quote returns an expression as one line, with the parentheses that its span lacks.
func Quote(files map[string][]byte, n *sany.Node) string {
	text := n.Span().Quote(string(files[n.Module()+".tla"]))
	unopened, unclosed := unbalanced(text)
	return strings.Repeat("(", unopened) + text + strings.Repeat(")", unclosed)
}

// Replace returns a copy of the modules, with a formula in place of each of some expressions. The
// expressions must not overlap.
func Replace(files map[string][]byte, formula string, nodes ...*sany.Node) map[string][]byte {
	files = maps.Clone(files)
	fromTheEnd := func(a, b *sany.Node) int {
		return cmp.Or(b.Span().Line-a.Span().Line, b.Span().Column-a.Span().Column)
	}
	for _, n := range slices.SortedFunc(slices.Values(nodes), fromTheEnd) {
		name := n.Module() + ".tla"
		files[name] = []byte(replace(string(files[name]), n.Span(), formula))
	}
	return files
}

// replace keeps the lines, and the alignment that gives a list of /\ or \/ its meaning.
func replace(text string, span sany.Span, formula string) string {
	start, end := span.Offsets(text)
	unopened, unclosed := unbalanced(text[start:end])
	formula = strings.Repeat("(", unclosed) + formula + strings.Repeat(")", unopened)
	blank := visible.ReplaceAllString(text[start:end], " ")
	first, _, hasSeveralLines := strings.Cut(blank, "\n")
	rest := text[end:]
	if excess := len(formula) - len(first); excess > 0 && !hasSeveralLines {
		rest = shift(rest, span.Column, excess)
	}
	return text[:start] + formula + blank[min(len(formula), len(first)):] + rest
}

// shift moves the lines after the first one to the right, as long as they begin beyond a column.
// They may continue a list that begins in the first line.
func shift(text string, column, by int) string {
	lines := strings.Split(text, "\n")
	for i := 1; i < len(lines); i++ {
		code := strings.TrimSpace(noCode.ReplaceAllString(lines[i], ""))
		if code != "" && !strings.HasPrefix(lines[i], strings.Repeat(" ", column)) {
			break
		}
		lines[i] = strings.Repeat(" ", by) + lines[i]
	}
	return strings.Join(lines, "\n")
}

// unbalanced counts the parentheses that lack a partner. The span of (a) = (b) is a) = (b.
func unbalanced(text string) (unopened, unclosed int) {
	for _, r := range noCode.ReplaceAllString(text, "") {
		switch {
		case r == '(':
			unclosed++
		case r == ')' && unclosed > 0:
			unclosed--
		case r == ')':
			unopened++
		}
	}
	return unopened, unclosed
}
