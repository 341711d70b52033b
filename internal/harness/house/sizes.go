package house

import (
	"path"
	"unicode/utf8"
)

// fileBytesMax keeps generated data out of the history of the repository.
const fileBytesMax = 100_000

func checkFileSize(t *Tree, report report) {
	for _, f := range t.Files {
		if path.Base(f.Path) == "go.sum" || isReleasedData(f.Path) { // Neither can be made smaller.
			continue
		}
		if f.SizeBytes > fileBytesMax {
			report(f.Path, 1, "has %d bytes, expected at most %d: generate it, or pack it (.zst)",
				f.SizeBytes, fileBytesMax)
		}
		if ext := path.Ext(f.Path); (ext == ".go" || ext == ".md") && !utf8.Valid(f.text) {
			report(f.Path, 1, "is not UTF-8 text")
		}
	}
}

// isReleasedData reports whether a file is packed data that a release has stored. No later tree can
// generate it.
func isReleasedData(file string) bool {
	matches, _ := path.Match("internal/harness/compat/testdata/*/*.zst", file) // The pattern is valid.
	return matches
}
