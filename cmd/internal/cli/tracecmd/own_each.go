package tracecmd

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/viewstamp/viewstamp/cmd/internal/cli"
	"github.com/viewstamp/viewstamp/internal/steplog"
	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// The files seed-1/a.jsonl and seed-1/b.jsonl may be two runs, or two nodes of one run. Each node's
// log may fit alone although their run is wrong, so the user must say which it is.

// flagEachFolder is left out of the command that repeats one run.
const flagEachFolder = "each-folder"

// eachFlags say how the logs are divided into runs.
type eachFlags struct {
	// each is eachFile, unless the folders suggest that a run has several files.
	each bool
	// eachFile makes each file a run.
	eachFile bool
	// eachFolder makes each folder a run.
	eachFolder bool
}

// logRun is the logs of one run.
type logRun struct {
	// path is the file or the folder that stands for the run. It is empty if all logs are one run.
	path string
	logs []*steplog.Log
}

// arguments returns those of a command that checks only this run.
func (r logRun) arguments() []string {
	if !r.logs[0].IsNamed {
		return []string{r.path}
	}
	return lists.Map(r.logs, func(log *steplog.Log) string { return log.Path })
}

func (e *eachFlags) declareEach(command *cobra.Command) {
	flags := command.Flags()
	flags.BoolVar(&e.eachFile, "each-file", false,
		"with --spec: each file is a whole run, not one node's log")
	flags.BoolVar(&e.eachFolder, flagEachFolder, false,
		"with --spec: each named folder is a run, or each subfolder if you name only one")
	flags.BoolVar(&e.each, "each", false,
		"like --each-file, but refuse files that may be the nodes of several runs")
}

// runsOf returns the path of each file's run. It is empty for the files of a single run.
func (e *eachFlags) runsOf(
	command *cobra.Command, args []string, files logFiles,
) (map[string]string, error) {
	if e.eachFolder && (e.each || e.eachFile) {
		return nil, cli.Usage(command, "--each-folder cannot be combined with --each or --each-file")
	}
	if e.eachFolder {
		return files.byFolder(len(args) == 1)
	}
	if crowded := files.crowdedFolder(); e.each && !e.eachFile && crowded != "" {
		return nil, cli.Usage(command, "--each: the logs lie in several folders, and %s has several; "+
			"use --each-file if each file is a whole run, or --each-folder if each folder is one", crowded)
	}
	runs := map[string]string{}
	if e.each || e.eachFile {
		for _, path := range files.paths {
			runs[path] = path
		}
	}
	return runs, nil
}

// crowdedFolder returns a folder with several logs if another folder has logs too, or else "".
func (f *logFiles) crowdedFolder() string {
	counts := map[string]int{}
	for _, path := range f.paths {
		counts[filepath.Dir(path)]++
	}
	i := slices.IndexFunc(f.paths, func(path string) bool { return counts[filepath.Dir(path)] > 1 })
	if i < 0 || len(counts) == 1 {
		return ""
	}
	return filepath.Dir(f.paths[i])
}

// byFolder returns the folder of each file's run. That is the argument in which the file was found,
// or its subfolder if there is only one argument. A file that was named belongs to its own folder.
func (f *logFiles) byFolder(isOneArgument bool) (map[string]string, error) {
	runs := map[string]string{}
	var loose, nested string
	for _, path := range f.paths {
		folder, isFound := f.foundIn[path]
		if !isFound {
			runs[path] = filepath.Dir(path)
			continue
		}
		runs[path] = folder
		inner, _ := filepath.Rel(folder, path) // The path begins with that folder.
		if subfolder, _, ok := strings.Cut(inner, string(filepath.Separator)); !ok {
			loose = path
		} else if isOneArgument {
			nested = filepath.Join(folder, subfolder)
			runs[path] = nested
		}
	}
	if loose != "" && nested != "" {
		return nil, fmt.Errorf("--each-folder: %s lies beside the run %s, and belongs to no run; name "+
			"the folders of the runs, or leave the flag out if all logs are one run", loose, nested)
	}
	return runs, nil
}

// divide groups the logs by the result of [eachFlags.runsOf]. A behaviour is always a whole run.
func divide(logs []*steplog.Log, runOf map[string]string) (runs []logRun) {
	hasBehaviour := slices.ContainsFunc(logs, func(log *steplog.Log) bool { return log.IsBehaviour })
	index := map[string]int{}
	for _, log := range logs {
		path := runOf[log.Path]
		if hasBehaviour {
			path = log.Path
		}
		if _, isKnown := index[path]; !isKnown {
			index[path] = len(runs)
			runs = append(runs, logRun{path: path})
		}
		runs[index[path]].logs = append(runs[index[path]].logs, log)
	}
	return runs
}

func logsOf(runs []logRun) (logs []*steplog.Log) {
	for _, run := range runs {
		logs = append(logs, run.logs...)
	}
	return logs
}
