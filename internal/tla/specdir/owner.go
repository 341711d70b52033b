package specdir

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// NamedModule returns the module that has the name of a cfg or of its folder, or else the only
// module. It returns "" if there is none.
func (f Folder) NamedModule(cfgPath string) string {
	for _, name := range []string{Stem(cfgPath), filepath.Base(filepath.Dir(cfgPath))} {
		if slices.Contains(f.Own, name) {
			return name
		}
	}
	if written := f.Written(); len(written) == 1 {
		return written[0]
	}
	return ""
}

// UnknownModule is the error for a cfg that may belong to several modules, or to none.
type UnknownModule struct {
	// Cfg is the path of the cfg.
	Cfg string
	// Candidates lists the modules that have its definitions.
	Candidates []string
}

// Error names the candidates.
func (e *UnknownModule) Error() string {
	problem := "no module has its definitions; name its module with --module"
	if len(e.Candidates) > 0 {
		problem = fmt.Sprintf("several have its definitions; choose one with --module: %.300s",
			strings.Join(e.Candidates, ", "))
	}
	return fmt.Sprintf("no module has the name of %s, and %s", e.Cfg, problem)
}

// InferModule finds the module of a cfg that has no [Folder.NamedModule]. That is the longest one
// with whose name the cfg's name begins, as in Spec_bug.cfg. Without one, it is the only module
// that has the definitions which the cfg names. The error is an *[UnknownModule].
func (f Folder) InferModule(cfgPath string, definitions []string) (string, error) {
	longest := ""
	for _, module := range f.Written() {
		if strings.HasPrefix(Stem(cfgPath), module) && len(module) > len(longest) {
			longest = module
		}
	}
	if longest != "" {
		return longest, nil
	}
	defined := map[string]map[string]bool{}
	read := newOutlines(f.Modules)
	for _, module := range f.Written() {
		defined[module] = read.definitions(module)
	}
	// A name that no module has may be one of a standard module. Otherwise TLC reports it.
	known := lists.Filter(definitions, func(name string) bool {
		return slices.ContainsFunc(f.Written(), func(module string) bool { return defined[module][name] })
	})
	candidates := lists.Filter(f.Written(), func(module string) bool {
		lacks := func(name string) bool { return !defined[module][name] }
		return len(known) > 0 && !slices.ContainsFunc(known, lacks)
	})
	if len(candidates) != 1 {
		return "", &UnknownModule{Cfg: cfgPath, Candidates: candidates}
	}
	return candidates[0], nil
}
