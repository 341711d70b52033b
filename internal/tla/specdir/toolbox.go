package specdir

import (
	"fmt"
	"regexp"
	"strings"
)

// The Toolbox copies each formula of a model into MC.tla, under a name that ends in a time:
//
//	prop_1293897152974431000 ==
//	Liveness
//	----

const generatedName = `[a-z][a-z_]*_\d{13,}`

var (
	generatedInText = regexp.MustCompile(`\b` + generatedName + `\b`)
	lineComment     = regexp.MustCompile(`\\\*.*`)
)

// IsGenerated reports whether the Toolbox has made up a name.
var IsGenerated = regexp.MustCompile(`^` + generatedName + `$`).MatchString

// Spell adds its definition to the first mention of each generated name in a text, as in
// "prop_1293897152974431000 (Liveness) is violated".
func (f Folder) Spell(text string) string {
	isSpelt := map[string]bool{}
	return generatedInText.ReplaceAllStringFunc(text, func(name string) string {
		if isSpelt[name] {
			return name
		}
		isSpelt[name] = true
		return name + f.definitionOf(name)
	})
}

// definitionOf returns a remark with the definition of a generated name, or "".
func (f Folder) definitionOf(name string) string {
	const lengthMax = 200
	definition := regexp.MustCompile(`(?ms)^` + name + `\s*==(.*?)^(?:----|====|\w+\s*==)`)
	for _, module := range f.Own {
		text := string(f.Modules[module+".tla"])
		at := definition.FindStringSubmatchIndex(text)
		if at == nil {
			continue
		}
		body := strings.TrimSpace(lineComment.ReplaceAllString(text[at[2]:at[3]], ""))
		// The layout of several lines is part of their meaning.
		if strings.Contains(body, "\n") || len(body) > lengthMax {
			return fmt.Sprintf(" (defined at %s.tla:%d)", module, 1+strings.Count(text[:at[0]], "\n"))
		}
		return " (" + body + ")"
	}
	return ""
}
