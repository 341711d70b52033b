package specdir

import (
	"bytes"
	"regexp"
)

var (
	moduleHeader = regexp.MustCompile(`^\s*-{4,}\s*MODULE\s+(\w+)\s*-{4,}`)
	moduleEnd    = regexp.MustCompile(`^\s*={4,}`)
)

// addAppended adds the modules that follow the first module of a file. A current TLC finds such a
// module, but the pinned one needs a file for each. A module that has its own file is skipped.
//
// Each added text begins with empty lines, so that its line numbers are those of the original file.
func addAppended(modules map[string][]byte, file []byte) {
	var name string // Of the outermost module that is open.
	var text []byte
	depth, linesBefore := 0, 0
	for line := range bytes.Lines(file) {
		if header := moduleHeader.FindSubmatch(line); header != nil {
			if depth == 0 {
				name, text = string(header[1])+".tla", bytes.Repeat([]byte("\n"), linesBefore)
			}
			depth++
		}
		linesBefore++
		if depth == 0 {
			continue
		}
		text = append(text, line...)
		if moduleEnd.Match(line) {
			depth--
		}
		if depth == 0 && modules[name] == nil {
			modules[name] = text
		}
	}
}
