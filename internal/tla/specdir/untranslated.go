package specdir

import (
	"bytes"
	"regexp"
	"slices"
	"strings"

	"github.com/viewstamp/viewstamp/internal/util/lists"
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
func (f Folder) importsTranslatedName(module string) bool {
	return slices.ContainsFunc(f.visibleIn(module)[1:], func(other string) bool {
		o := outlineOf(f.Modules[other+".tla"])
		isDefined := func(name string) bool { return slices.Contains(o.definitions, name) }
		return !o.isUntranslated && slices.ContainsFunc(translatedNames, isDefined)
	})
}

// visibleIn returns a module, and then those whose definitions become its own.
func (f Folder) visibleIn(module string) []string {
	all := []string{module}
	for i := 0; i < len(all); i++ {
		_, opened := importsOf(codeOf(f.Modules[all[i]+".tla"]))
		all = lists.Unique(append(all, opened...))
	}
	return all
}

// Untranslated returns the modules with an untranslated algorithm, among one and all that it needs.
func (f Folder) Untranslated(root string) (modules []string) {
	for all, i := []string{root}, 0; i < len(all); i++ {
		text := f.Modules[all[i]+".tla"]
		imports, _ := importsOf(codeOf(text))
		if bytes.Contains(text, []byte("algorithm")) && outlineOf(text).isUntranslated &&
			!f.importsTranslatedName(all[i]) {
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

// generatedNames are those that a translation can define although its algorithm lacks them.
var generatedNames = regexp.MustCompile(
	`^(Init|Next|Spec|Termination|Terminating|ProcSet|vars|pc|stack|defaultInitValue|Lbl_\d+)$`)

var namedInstance = regexp.MustCompile(`(\w+)\s*(?:\([^=]*?\))?\s*(?:==|≜)\s*INSTANCE\s+(\w+)`)

// Suppliers returns those of some untranslated modules whose translation can define a name that a
// module misses. line is that of the use, or 0 for a name of the cfg.
func (f Folder) Suppliers(untranslated []string, user string, line int, name string) []string {
	// The translator appends an underscore to a name that the algorithm uses twice.
	stem, _, _ := strings.Cut(name, "_")
	able := lists.Filter(untranslated, func(module string) bool {
		text := f.Modules[module+".tla"]
		words := word.FindAllString(string(text[algorithmStart.FindIndex(text)[0]:]), -1)
		return generatedNames.MatchString(name) || slices.Contains(words, name) ||
			slices.Contains(words, stem)
	})
	for _, sources := range [][]string{f.instancesWith(user, line, name), {user}, f.visibleIn(user)} {
		isSource := func(module string) bool { return slices.Contains(sources, module) }
		if suppliers := lists.Filter(able, isSource); len(suppliers) > 0 {
			return suppliers
		}
	}
	return nil
}

// instancesWith returns the modules in which a line seeks a name through an instance. It does so
// with I!name, and with the substitution name <- e.
func (f Folder) instancesWith(user string, line int, name string) (modules []string) {
	text := f.Modules[user+".tla"]
	lines := strings.SplitAfter(string(text), "\n")
	if line < 1 || line > len(lines) {
		return nil
	}
	name = regexp.QuoteMeta(name)
	qualified := regexp.MustCompile(`(?:\w+(?:\([^()]*\))?\s*!\s*)+` + name + `\b`)
	for _, use := range qualified.FindAllString(lines[line-1], -1) {
		module, path := user, strings.Split(use, "!")
		for _, prefix := range path[:len(path)-1] {
			module = f.instantiated(module, word.FindString(prefix))
		}
		modules = append(modules, f.visibleIn(module)...)
	}
	if regexp.MustCompile(`\b` + name + `\s*(<-|←)`).MatchString(lines[line-1]) {
		before := instance.FindAllStringSubmatch(codeOf([]byte(strings.Join(lines[:line], ""))), -1)
		if len(before) > 0 {
			modules = append(modules, f.visibleIn(before[len(before)-1][1])...)
		}
	}
	return modules
}

// instantiated returns the M of a definition I == INSTANCE M that a module can use, or "".
func (f Folder) instantiated(user, name string) string {
	for _, module := range f.visibleIn(user) {
		for _, match := range namedInstance.FindAllStringSubmatch(codeOf(f.Modules[module+".tla"]), -1) {
			if match[1] == name {
				return match[2]
			}
		}
	}
	return ""
}

// gap is what may stand between the first words of an algorithm: spaces and whole comments. The
// lines of an algorithm may each be a line comment, so the sign of one may also stand alone.
const gap = `(?:\s|\\\*|\\\*.*\n|\(\*(?:[^*]|\*+[^*)])*\*+\))`

var (
	// algorithmHead matches the first words wherever they stand, as the translator does.
	algorithmHead = regexp.MustCompile(`--(?:fair` + gap + `+)?algorithm\b`)
	// algorithmBody matches what follows those words in an algorithm of either syntax, and not in a
	// sentence about one.
	algorithmBody = regexp.MustCompile(`\A` + gap + `+\w+` + gap + `*\{|\bend\s+algorithm\b`)
)

// AlgorithmLines returns the line at which each algorithm before the end of a module begins. The
// first head always counts, because the translator begins there whatever follows.
func (f Folder) AlgorithmLines(module string) (lines []int) {
	text := f.Modules[module+".tla"]
	if end, hasEnd := endOfModule(text); hasEnd {
		text = text[:end]
	}
	afterHeads := algorithmHead.Split(string(text), -1)[1:]
	for i, head := range algorithmHead.FindAllIndex(text, -1) {
		if i == 0 || algorithmBody.MatchString(afterHeads[i]) {
			lines = append(lines, 1+bytes.Count(text[:head[0]], []byte("\n")))
		}
	}
	return lines
}

// WithTermination returns the folder with a translated algorithm that has the option -termination.
func (f Folder) WithTermination(module string) Folder {
	return f.edited(module, f.Modules[module+".tla"], func(e *edits) { e.mustTerminate = true })
}

// MustTerminate returns the module with such an algorithm whose definitions a root has, or "".
func (f Folder) MustTerminate(root string) string {
	for _, module := range f.visibleIn(root) {
		if f.edits[module].mustTerminate {
			return module
		}
	}
	return ""
}
