package specdir

import (
	"bytes"
	"regexp"
	"slices"
	"strings"
)

// This file reads the names in a module's text, which is far quicker than to start SANY. Every
// command reads the imports of all modules, so their patterns begin with a literal, which is fast.

var (
	firstHeader = regexp.MustCompile(`-{4,}\s*MODULE\b`)
	definition  = regexp.MustCompile(`(\w+)\s*(?:\([^=]*?\)|\[[^=]*?\])?\s*(?:==[^=]|≜)`)
	extension   = regexp.MustCompile(`EXTENDS\s+(\w+(?:\s*,\s*\w+)*)`)
	instance    = regexp.MustCompile(`INSTANCE\s+(\w+)`)
	word        = regexp.MustCompile(`\w+`)
	quoted      = regexp.MustCompile(`^"(?:[^"\\\n]|\\.)*"`)
)

// codeOf returns a module with spaces for its comments, its strings and what precedes its header.
func codeOf(text []byte) string {
	var code strings.Builder
	if at := firstHeader.FindIndex(text); at != nil {
		code.WriteString(strings.Repeat(" ", at[0]))
		text = text[at[0]:]
	}
	for depth := 0; len(text) > 0; {
		size, kept := 1, byte(' ')
		switch {
		case bytes.HasPrefix(text, []byte("(*")):
			size, depth = 2, depth+1
		case depth > 0 && bytes.HasPrefix(text, []byte("*)")):
			size, depth = 2, depth-1
		case depth > 0:
		case bytes.HasPrefix(text, []byte(`\*`)):
			line, _, _ := bytes.Cut(text, []byte("\n"))
			size = len(line)
		case text[0] == '"':
			size = max(len(quoted.Find(text)), 1)
		default:
			kept = text[0]
		}
		for range size {
			code.WriteByte(kept)
		}
		text = text[size:]
	}
	return code.String()
}

// importsOf returns the modules that some code needs, and those whose definitions become its own.
func importsOf(code string) (all, opened []string) {
	for _, match := range extension.FindAllStringSubmatch(code, -1) {
		opened = append(opened, word.FindAllString(match[1], -1)...)
	}
	all = slices.Clone(opened)
	for _, at := range instance.FindAllStringSubmatchIndex(code, -1) {
		module, before := code[at[2]:at[3]], strings.TrimSpace(code[:at[0]])
		all = append(all, module)
		if !strings.HasSuffix(before, "==") && !strings.HasSuffix(before, "≜") {
			opened = append(opened, module)
		}
	}
	return all, opened
}

// FilesOf returns the file of a module, and those of the folder's modules that it imports at any
// depth.
func (f *Folder) FilesOf(module string) map[string][]byte {
	files := map[string][]byte{}
	for pending := []string{module}; len(pending) > 0; pending = pending[1:] {
		name := pending[0] + ".tla"
		if text := f.Modules[name]; text != nil && files[name] == nil {
			imports, _ := importsOf(codeOf(text))
			files[name], pending = text, append(pending, imports...)
		}
	}
	return files
}

// outline is the names in one module.
type outline struct {
	// definitions also has those within a LET.
	definitions []string
	// opened has the modules whose definitions become its own.
	opened []string
	// isUntranslated says that it has an algorithm without a translation. definitions then also has
	// those that the translation will have.
	isUntranslated bool
}

func outlineOf(text []byte) (o outline) {
	code := codeOf(text)
	for _, match := range definition.FindAllStringSubmatch(code, -1) {
		o.definitions = append(o.definitions, match[1])
	}
	_, o.opened = importsOf(code)
	o.isUntranslated = isUntranslated(text, code, o.definitions)
	if o.isUntranslated {
		o.definitions = slices.Concat(o.definitions, translatedNames, []string{"Termination"})
		for _, match := range definition.FindAllSubmatch(text, -1) {
			o.definitions = append(o.definitions, string(match[1]))
		}
	}
	return o
}

// outlines reads each module once.
type outlines struct {
	modules map[string][]byte
	known   map[string]outline
}

func newOutlines(modules map[string][]byte) outlines {
	return outlines{modules: modules, known: map[string]outline{}}
}

// definitions returns those of a module, with the imported ones.
func (o outlines) definitions(module string) map[string]bool {
	defined := map[string]bool{}
	for all, i := []string{module}, 0; i < len(all); i++ {
		if _, isRead := o.known[all[i]]; !isRead {
			o.known[all[i]] = outlineOf(o.modules[all[i]+".tla"])
		}
		for _, name := range o.known[all[i]].definitions {
			defined[name] = true
		}
		for _, other := range o.known[all[i]].opened {
			if !slices.Contains(all, other) {
				all = append(all, other)
			}
		}
	}
	return defined
}
