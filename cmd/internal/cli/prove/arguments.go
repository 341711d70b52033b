package prove

import (
	"fmt"
	"io"
	"path/filepath"
	"strings"

	"github.com/viewstamp/viewstamp/cmd/internal/cli"
	"github.com/viewstamp/viewstamp/internal/tla/prove"
	"github.com/viewstamp/viewstamp/internal/tla/specdir"
)

// takePaths sets the folder from the path of --spec, or from arguments that are paths. It returns
// the names of the modules that were asked for.
//
// Without --spec, VSR.tla is the built-in module even if there is such a file, unlike ./VSR.tla.
func (q *request) takePaths(args []string, warnings io.Writer) (names []string, err error) {
	if q.folder != "" {
		at, err := specdir.Locate(q.folder)
		if err != nil {
			return nil, fmt.Errorf("--spec %w", err)
		}
		q.folder = at.Dir
		return append(moduleAt(at), args...), nil
	}
	builtIn, err := readModules("")
	if err != nil {
		return nil, err
	}
	var shadowed []string
	for _, arg := range args {
		_, unknown := pick([]string{arg}, prove.Proved(builtIn))
		at, err := specdir.Locate(arg)
		switch {
		case unknown == nil && err == nil:
			names, shadowed = append(names, arg), append(shadowed, arg)
		case unknown == nil, err != nil && !strings.ContainsAny(arg, `./\`):
			names = append(names, arg)
		case err != nil:
			return nil, err
		case q.folder != "" && filepath.Clean(q.folder) != filepath.Clean(at.Dir):
			return nil, fmt.Errorf("found modules in %s and in %s, expected one folder", q.folder, at.Dir)
		default:
			q.folder, names = at.Dir, append(names, moduleAt(at)...)
		}
	}
	if q.folder == "" && len(shadowed) > 0 {
		fmt.Fprintf(warnings, "viewstamp: warning: %s names a built-in module; for your own, write "+
			"./%[1]s\n", cli.Escape(shadowed[0]))
	}
	return names, nil
}

// moduleAt returns the module that a file names. A folder names none.
func moduleAt(at specdir.Location) []string {
	switch {
	case at.Module != "":
		return []string{at.Module}
	case at.Cfg != "":
		return []string{specdir.Stem(at.Cfg)}
	}
	return nil
}
