package specdir

import (
	"bytes"
	"regexp"
	"slices"
)

// algorithmStart matches the first line of a PlusCal algorithm, and no sentence about one.
var algorithmStart = regexp.MustCompile(`(?m)(^|\(\*)[\s*]*--(fair\s+)?algorithm\s+\w`)

// translatedNames are defined by each translation of an algorithm.
var translatedNames = []string{"Init", "Next", "Spec"}

// isUntranslated reports whether a module has an algorithm, and no definitions in its place.
// definitions are those outside its comments.
func isUntranslated(text []byte, definitions []string) bool {
	isTranslated := func(name string) bool { return slices.Contains(definitions, name) }
	return algorithmStart.Match(text) && !slices.ContainsFunc(translatedNames, isTranslated)
}

// Untranslated returns the modules with an untranslated algorithm, among one and all that it needs.
func (f Folder) Untranslated(root string) (modules []string) {
	for all, i := []string{root}, 0; i < len(all); i++ {
		text := f.Modules[all[i]+".tla"]
		if bytes.Contains(text, []byte("algorithm")) && outlineOf(text).isUntranslated {
			modules = append(modules, all[i])
		}
		imports, _ := importsOf(codeOf(text))
		for _, other := range imports {
			if !slices.Contains(all, other) {
				all = append(all, other)
			}
		}
	}
	return modules
}
