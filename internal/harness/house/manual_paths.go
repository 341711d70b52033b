package house

import (
	"path"
	"regexp"
	"strings"
)

// manualPage matches a page of the manual, with the heading that may precede it, as in
// 'Replace a disk' in docs/broker/recover.md. A string or a comment may go on in the next line.
var manualPage = regexp.MustCompile(`(?:'([^'\n]+)'[\s"+/#]+in[\s"+/#]+)?\b(docs/[\w/-]+\.md)`)

// checkManualPaths looks at the pages that errors, help texts, alerts and scripts send users to.
func checkManualPaths(t *Tree, report report) {
	for _, f := range t.Files {
		if path.Ext(f.Path) == ".md" || strings.HasSuffix(f.Path, "_test.go") || f.inTestdata() {
			continue
		}
		text := string(f.text)
		for _, at := range manualPage.FindAllStringIndex(text, -1) {
			match := manualPage.FindStringSubmatch(text[at[0]:at[1]])
			heading, name := match[1], match[2]
			line := strings.Count(text[:at[0]], "\n") + 1
			switch page := t.file(name); {
			case page == nil:
				report(f.Path, line, "names %s, which does not exist", name)
			case heading != "" && !anchors(page.lines())[anchorOf(heading)]:
				report(f.Path, line, "names the heading '%s', which %s does not have", heading, name)
			}
		}
	}
}
