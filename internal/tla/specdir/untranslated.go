package specdir

import (
	"bytes"
	"regexp"
	"slices"
	"strings"
)

// algorithmStart matches the first line of a PlusCal algorithm, and no sentence about one.
var algorithmStart = regexp.MustCompile(`(?m)(^|\(\*)[\s*]*--(fair\s+)?algorithm\s+\w`)

// translatedNames are defined by each translation of an algorithm.
var translatedNames = []string{"Init", "Next", "Spec"}

var (
	declaresVariable = regexp.MustCompile(`\bVARIABLES?\b`)
	usesTranslation  = regexp.MustCompile(`\b(` + strings.Join(translatedNames, "|") + `)\b`)
)

// isUntranslated reports whether a module has an algorithm, and no specification in its place.
// code and definitions are those outside its comments.
func isUntranslated(text []byte, code string, definitions []string) bool {
	isTranslated := func(name string) bool { return slices.Contains(definitions, name) }
	return algorithmStart.Match(text) && !slices.ContainsFunc(translatedNames, isTranslated) &&
		(!declaresVariable.MatchString(code) || usesTranslation.MatchString(code))
}

// importsTranslatedName reports whether a translation would clash with an imported definition.
func (f Folder) importsTranslatedName(opened []string) bool {
	return slices.ContainsFunc(opened, func(module string) bool {
		defined := newOutlines(f.Modules).definitions(module)
		return slices.ContainsFunc(translatedNames, func(name string) bool { return defined[name] })
	})
}

// Untranslated returns the modules with an untranslated algorithm, among one and all that it needs.
func (f Folder) Untranslated(root string) (modules []string) {
	for all, i := []string{root}, 0; i < len(all); i++ {
		text := f.Modules[all[i]+".tla"]
		imports, opened := importsOf(codeOf(text))
		if bytes.Contains(text, []byte("algorithm")) && outlineOf(text).isUntranslated &&
			!f.importsTranslatedName(opened) {
			modules = append(modules, all[i])
		}
		for _, other := range imports {
			if !slices.Contains(all, other) {
				all = append(all, other)
			}
		}
	}
	return modules
}
