package tracecmd

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/viewstamp/viewstamp/cmd/internal/cli"
	"github.com/viewstamp/viewstamp/internal/steplog"
	"github.com/viewstamp/viewstamp/internal/tla/ownspec/stepper"
	"github.com/viewstamp/viewstamp/internal/util/input"
	"github.com/viewstamp/viewstamp/internal/verdict/account"
)

// logName matches the names of the logs in a folder. Rotation appends a number or a date, as in
// n2.jsonl.1 and n2.log-20260105.gz.
var logName = regexp.MustCompile(`\.(jsonl|ndjson|log)([._-]\d[\d._:TZ-]*|\.gz|\.zst)*$`)

// logNames describes logName to the user.
const logNames = "*.jsonl, *.ndjson or *.log, perhaps rotated or compressed"

// logFiles is what the arguments of a command name.
type logFiles struct {
	// paths lists the files to read.
	paths []string
	// others lists the remaining files of the folders.
	others []string
	// foundIn has the folder among the arguments in which a path was found.
	foundIn map[string]string
}

// findLogs replaces each folder among the arguments by its files. kind is the noun for errors.
func findLogs(arguments []string, kind string) (f logFiles, err error) {
	f.foundIn = map[string]string{}
	for _, argument := range arguments {
		if err := f.add(argument); err != nil {
			return f, fmt.Errorf("read %s: %w", kind, err)
		}
	}
	return f, nil
}

func (f *logFiles) add(argument string) error {
	if argument == input.Stdin {
		f.paths = append(f.paths, argument)
		return nil
	}
	if info, err := os.Stat(argument); err != nil || !info.IsDir() {
		f.paths = append(f.paths, argument)
		return err
	}
	before := len(f.paths)
	// With the separator, the walk also enters a folder that is named through a link.
	root := argument + string(filepath.Separator)
	err := filepath.WalkDir(root, func(path string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil || entry.IsDir():
		case entry.Type() == fs.ModeSymlink && leadsToLogIn(argument, path):
		case logName.MatchString(entry.Name()):
			f.paths = append(f.paths, path)
			f.foundIn[path] = filepath.Clean(argument)
		default:
			f.others = append(f.others, path)
		}
		return err
	})
	if err == nil && len(f.paths) == before {
		return fmt.Errorf("found none in folder %s, expected files named %s", argument, logNames)
	}
	return err
}

// leadsToLogIn reports whether a link is a second name for a log of a folder. Many loggers keep
// such a link to their current file.
func leadsToLogIn(folder, link string) bool {
	resolve := func(path string) (string, error) {
		absolute, err := filepath.Abs(path)
		if err != nil {
			return "", err
		}
		return filepath.EvalSymlinks(absolute)
	}
	root, rootErr := resolve(folder)
	target, err := resolve(link)
	if err != nil || rootErr != nil {
		return false
	}
	inner, err := filepath.Rel(root, target)
	return err == nil && filepath.IsLocal(inner) && logName.MatchString(filepath.Base(target))
}

// account lists the files that were left out. The spec's own files are none of those, and neither
// are the files of flags. unread returns the steps of a file that no log has.
func (f *logFiles) account(
	spec *stepper.Spec, unread func(path string) []*steplog.Event, ofFlags ...string,
) (l account.Ledger) {
	if len(f.others) == 0 {
		return l
	}
	used := slices.Concat(f.paths, ofFlags)
	for _, module := range spec.Own {
		used = append(used, filepath.Join(spec.Dir, module+".tla"))
	}
	for _, cfg := range spec.Cfgs { //nolint:maporder // Any match gives the same result.
		used = append(used, cfg)
	}
	var infos []fs.FileInfo
	for _, path := range used {
		if info, err := os.Stat(path); err == nil {
			infos = append(infos, info)
		}
	}
	for _, path := range f.others {
		info, err := os.Stat(path)
		isSame := func(other fs.FileInfo) bool { return os.SameFile(info, other) }
		if err == nil && slices.ContainsFunc(infos, isSame) {
			continue
		}
		const rule = "the logs of a folder are named " + logNames + "; name any other as an argument"
		part := l.Enter("file", cli.Escape(filepath.Base(path)), cli.Escape(filepath.Dir(path)))
		part.Suspect(rule)
		if err != nil || !info.Mode().IsRegular() { // To read a pipe could block.
			continue
		}
		if steps := unread(path); len(steps) > 0 {
			part.Leave(fmt.Sprintf("line %d has the step %s, which no log has at that point; %s, or "+
				"move it out of the folder", steps[0].Line, steps[0].Label(), rule))
		}
	}
	return l
}

// unreadBeside returns the argument of [logFiles.account] for some logs. m may be nil.
func unreadBeside(
	logs []*steplog.Log, isOneRun bool, names *steplog.Vocabulary, m *steplog.Mapping,
) func(path string) []*steplog.Event {
	read := sync.OnceValue(func() steplog.Steps { return steplog.StepsOf(logs) })
	return func(path string) []*steplog.Event {
		steps, _ := steplog.StepsIn(path, names, m) // A file that cannot be opened stays a suspicion.
		return read().BeyondCopy(steps, isOneRun)
	}
}

// unreadBesideRuns is [unreadBeside] for runs. A file in the folder of a run may merge its logs.
func unreadBesideRuns(
	runs []logRun, names *steplog.Vocabulary, m *steplog.Mapping,
) func(path string) []*steplog.Event {
	besideAll := unreadBeside(logsOf(runs), len(runs) == 1, names, m)
	return func(path string) []*steplog.Event {
		for _, run := range runs {
			if strings.HasPrefix(path, run.path+string(filepath.Separator)) && run.path != "" {
				return unreadBeside(run.logs, true, names, m)(path)
			}
		}
		return besideAll(path)
	}
}
