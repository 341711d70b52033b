package provecmd

import (
	"fmt"
	"path/filepath"
	"strings"

	"github.com/viewstamp/viewstamp/internal/tla/prove"
	"github.com/viewstamp/viewstamp/internal/tla/specdir"
)

// takePaths sets the folder from the path of --spec, or from arguments that are paths. It returns
// the names of the modules that were asked for.
//
// The user's files come first. Failover is the built-in module only if there is no Failover.tla,
// and no folder of that name with modules.
func (q *request) takePaths(args []string) (names []string, err error) {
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
	for _, arg := range args {
		at, err := specdir.Locate(arg)
		meant, _ := pick([]string{arg}, prove.Proved(builtIn)) // Any other name is refused later.
		if err != nil && meant != nil {
			at, err = specdir.Locate(meant[0] + ".tla") // The argument may be in another case.
		}
		switch {
		case meant != nil && (err != nil || !specdir.HasModules(at.Dir)),
			err != nil && !strings.ContainsAny(arg, `./\`):
			names = append(names, arg)
		case err != nil:
			return nil, err
		case q.folder != "" && filepath.Clean(q.folder) != filepath.Clean(at.Dir):
			return nil, fmt.Errorf("found modules in %s and in %s, expected one folder", q.folder, at.Dir)
		default:
			q.folder, names = at.Dir, append(names, moduleAt(at)...)
		}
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
