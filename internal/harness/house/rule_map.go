package house

import (
	"path"
	"regexp"
	"slices"
	"strings"
)

// Each rule of the protocol ends with a map, whose entries look like these:
//
//	- Spec: `BeginLead` in [CoreViewChange.tla](../../spec/CoreViewChange.tla)
//	- Mutants: `core_start_hollow`, `start_before_repair`
//	- Model: none, because there is no specification
//
// A function can be renamed or moved while the link to its old file still resolves. So each name
// before a link must be defined in the file that the link leads to.

const rulesPath = "docs/internals/rules.md"

// mapEntries are the entries that every rule must have.
var mapEntries = []string{"Spec", "Property", "Model", "Code", "Test", "Mutants"}

var (
	ruleHeading = regexp.MustCompile(`^## (R\d+):`)
	// namesAndLink matches a link, with the text since the link before it.
	namesAndLink = regexp.MustCompile(`([^\[]*)\[[^\]]*\]\(([^)\s]+)\)`)
)

func checkRuleMap(t *Tree, report report) {
	f := t.file(rulesPath)
	if f == nil {
		report(rulesPath, 1, "does not exist, expected the rules with their maps")
		return
	}
	lines, mutants := f.lines(), t.allMutants()
	for start, line := range lines {
		heading := ruleHeading.FindStringSubmatch(line)
		if heading == nil {
			continue
		}
		section := lines[start+1:]
		if end := slices.IndexFunc(section, ruleHeading.MatchString); end >= 0 {
			section = section[:end]
		}
		for _, entry := range mapEntries {
			prefix := "- " + entry + ": "
			at := slices.IndexFunc(section, func(l string) bool { return strings.HasPrefix(l, prefix) })
			if at < 0 {
				report(rulesPath, start+1, "%s has no line %q", heading[1], prefix)
			} else if wrong := t.deadEntry(entry, section[at][len(prefix):], mutants); wrong != "" {
				report(rulesPath, start+at+2, "%s: %s", heading[1], wrong)
			}
		}
	}
}

// deadEntry returns what is wrong with the text of an entry, or "".
func (t *Tree) deadEntry(entry, text string, mutants map[string]bool) string {
	names := codeName.FindAllStringSubmatch(text, -1)
	links := namesAndLink.FindAllStringSubmatch(text, -1)
	switch {
	case strings.HasPrefix(text, "none, because "):
	case entry == "Mutants" && len(names) > 0:
		for _, name := range names {
			if !mutants[name[1]] {
				return name[1] + " is no mutant of a module in spec/"
			}
		}
	case len(links) == 0:
		return entry + ` leads nowhere, expected a link, mutants or "none, because"`
	}
	for _, link := range links {
		target := path.Join(path.Dir(rulesPath), link[2])
		for _, name := range codeName.FindAllStringSubmatch(link[1], -1) {
			if !t.defines(target, name[1]) {
				return target + " does not define " + name[1]
			}
		}
	}
	return ""
}

// defines reports whether a TLA+ module or a Go file defines a name.
func (t *Tree) defines(file, name string) bool {
	if f := t.file(file); f != nil && path.Ext(file) == ".tla" {
		_, found := find([]*tlaModule{{File: f, text: f.lines()}}, name)
		return found
	}
	return slices.ContainsFunc(t.golang.files, func(f *goFile) bool {
		return f.Path == file && (&goPackage{files: []*goFile{f}}).symbols()[name]
	})
}

func (t *Tree) allMutants() map[string]bool {
	all := map[string]bool{}
	for _, module := range t.modules() {
		for name := range module.mutants() {
			all[name] = true
		}
	}
	return all
}
