package house

import (
	"path"
	"slices"
	"strings"
)

func checkPackageDoc(t *Tree, report report) {
	for _, p := range t.golang.packages {
		sources := p.files
		if len(sources) == 0 {
			continue
		}
		if slices.ContainsFunc(sources, func(f *goFile) bool { return f.syntax.Name.Name == "main" }) {
			if !slices.ContainsFunc(sources, func(f *goFile) bool { return f.syntax.Doc != nil }) {
				report(sources[0].Path, 1, "the command has no package comment, expected one: "+
					"what it does, how it is called, its exit status")
			}
			continue
		}
		name := path.Join(p.dir, "doc.go")
		index := slices.IndexFunc(sources, func(f *goFile) bool { return f.Path == name })
		switch {
		case index < 0:
			report(name, 1, "does not exist, expected the package comment there")
		case sources[index].syntax.Doc == nil:
			report(name, 1, "has no package comment, expected one that begins with what the "+
				"package is for")
		}
	}
}

// withinAny reports whether a path lies within one of the folders.
func withinAny(name string, folders []string) bool {
	return slices.ContainsFunc(folders, func(folder string) bool { return within(name, folder) })
}

// within reports whether a path is that folder or lies below it.
func within(name, folder string) bool {
	return name == folder || strings.HasPrefix(name, folder+"/")
}
