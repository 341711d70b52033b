package checkcmd

import (
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/viewstamp/viewstamp/internal/tla/pluscal"
	"github.com/viewstamp/viewstamp/internal/tla/sany"
	"github.com/viewstamp/viewstamp/internal/tla/tlc"
	"github.com/viewstamp/viewstamp/internal/tla/tlccfg"
	"github.com/viewstamp/viewstamp/internal/util/lists"
	"github.com/viewstamp/viewstamp/internal/util/suggest"
)

// offerCfg prints a cfg to start from for a folder that has none. It always returns an error.
func (t *tool) offerCfg(ctx context.Context, f checkFlags, dir folder) error {
	problem := fmt.Sprintf("--spec %s: found no cfg file to check", dir.Dir)
	modules := dir.rootModules()
	if f.own.module != "" {
		module, err := suggest.Pick("module", f.own.module, dir.Own)
		if err != nil {
			return err
		}
		modules = []string{module}
	}
	text, err := dir.starterCfg(ctx, modules[0])
	if err != nil {
		return fmt.Errorf("%s; name one with --cfg. There is none to start from: %w", problem, err)
	}
	out := t.Stdout
	if f.json {
		out = t.Stderr
	}
	fmt.Fprint(out, text)
	others := ""
	if len(modules) > 1 {
		others = fmt.Sprintf("; --module prints one for %.300s", strings.Join(modules[1:], ", "))
	}
	return fmt.Errorf("%s; complete the one above and save it there as %s.cfg, or name one with "+
		"--cfg%s", problem, modules[0], others)
}

func (f folder) starterCfg(ctx context.Context, module string) (string, error) {
	tools, err := tlc.Locate(ctx)
	if err != nil {
		return "", err
	}
	f.Folder, err = pluscal.Translate(ctx, tools, f.Folder, module, []string{"Next"})
	if err != nil {
		return "", err
	}
	text, err := tools.Export(ctx, tlc.Job{Files: f.Modules, Module: module, ClassPath: f.ClassPath})
	if err != nil {
		return "", f.RelocateError(err)
	}
	tree, err := sany.Read(text)
	if err != nil {
		return "", err
	}
	return tlccfg.Starter(tree, module), nil
}

var imports = regexp.MustCompile(`\b(?:EXTENDS|INSTANCE)\s+\w+(?:\s*,\s*\w+)*`)

// rootModules returns the folder's modules that no other one imports, or else all of them.
func (f folder) rootModules() []string {
	var imported []string
	for _, module := range f.Written() {
		for _, statement := range imports.FindAllString(string(f.Modules[module+".tla"]), -1) {
			imported = append(imported, words.FindAllString(statement, -1)...)
		}
	}
	isRoot := func(name string) bool { return !slices.Contains(imported, name) }
	roots := lists.Filter(f.Written(), isRoot)
	if len(roots) == 0 {
		return f.Written()
	}
	return roots
}
