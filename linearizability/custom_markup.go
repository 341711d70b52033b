package linearizability

import (
	"html"
	"regexp"
	"strings"
)

// Porcupine's page shows a state's description as HTML, so some models describe in markup. Reports
// here are text. An HTML parser would also take "<nil>" or "List<int>" for a tag, so only the
// elements that lay out text or draw count.
const (
	inlineElements = `a|b|i|u|s|em|strong|code|tt|span|font|small|sub|sup|mark|del|ins`
	blockElements  = `p|div|pre|br|hr|h[1-6]|ul|ol|li|dl|dt|dd|table|caption|thead|tbody|tfoot|` +
		`tr|td|th|details|summary|section|blockquote|html|body|label|kbd|samp|img|figure|center|` +
		`svg|g|text|tspan|title|rect|circle|ellipse|line|path|polygon|polyline`
	restOfTag = `(\s("[^"]*"|'[^']*'|[^<>"'])*)?/?>`
)

var (
	inlineTag = regexp.MustCompile(`(?i)</?(` + inlineElements + `)` + restOfTag)
	blockTag  = regexp.MustCompile(`(?is)<style.*?</style>|</?(` + blockElements + `)` + restOfTag)
	// endTag is what text rarely has by chance.
	endTag = regexp.MustCompile(`(?i)<(br ?/?|li)>|</(` + inlineElements + `|` + blockElements + `)>`)
	// quoted takes no apostrophe within a word for the start of a quotation.
	quoted = regexp.MustCompile(`"(\\.|[^"\\])*"|\B'[^']*'`)
)

// withoutMarkup returns the text of a description that is HTML, and any other as it is. Markup that
// stands only within quotes is a value of the history, as in put("<b>x</b>").
func withoutMarkup(description string) string {
	if !strings.Contains(description, "<") ||
		!endTag.MatchString(quoted.ReplaceAllString(description, "")) {
		return description
	}
	text := inlineTag.ReplaceAllString(blockTag.ReplaceAllString(description, " "), "")
	return strings.Join(strings.Fields(html.UnescapeString(text)), " ")
}
