package specdir

import (
	"regexp"
	"slices"
	"strings"

	"github.com/viewstamp/viewstamp/internal/spec/cfgfile"
)

// This file reads the names in a module's text, which is far quicker than to start SANY. It takes
// the definitions within a LET for the module's own.

var (
	firstHeader = regexp.MustCompile(`-{4,}\s*MODULE\b`)
	definition  = regexp.MustCompile(`(\w+)\s*(?:\([^=]*?\)|\[[^=]*?\])?\s*(?:==[^=]|≜)`)
	extension   = regexp.MustCompile(`\bEXTENDS\s+(\w+(?:\s*,\s*\w+)*)`)
	instance    = regexp.MustCompile(`(?:(==|≜)\s*)?\bINSTANCE\s+(\w+)`)
	word        = regexp.MustCompile(`\w+`)
)

// outline is the names in one module.
type outline struct {
	definitions []string
	// imports has all modules that it needs, and opened those whose definitions become its own.
	imports, opened []string
}

func outlineOf(text []byte) (o outline) {
	if at := firstHeader.FindIndex(text); at != nil {
		text = text[at[0]:]
	}
	code := slices.Clone(text)
	for _, comment := range cfgfile.Parse(string(text)).Comments { // A cfg has the same comments.
		copy(code[comment.At:], strings.Repeat(" ", len(comment.Text)))
	}
	for _, match := range definition.FindAllStringSubmatch(string(code), -1) {
		o.definitions = append(o.definitions, match[1])
	}
	for _, match := range extension.FindAllStringSubmatch(string(code), -1) {
		o.opened = append(o.opened, word.FindAllString(match[1], -1)...)
	}
	o.imports = slices.Clone(o.opened)
	for _, match := range instance.FindAllStringSubmatch(string(code), -1) {
		o.imports = append(o.imports, match[2])
		if match[1] == "" {
			o.opened = append(o.opened, match[2])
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
