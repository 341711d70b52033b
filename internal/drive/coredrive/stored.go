package coredrive

import (
	"embed"
	"fmt"
	"strings"
)

// files has the project's own stored runs.
//
//go:embed runs/*.run
var files embed.FS

// Stored is a run from a file.
type Stored struct {
	*Run

	// Name is the name of one of the project's own runs, or the path of a user's file.
	Name string
}

// StoredRuns returns the runs in the folder runs, in the order of their names.
//
// Errors: a file is no run.
func StoredRuns() (all []Stored, _ error) {
	entries, err := files.ReadDir("runs")
	if err != nil {
		return nil, fmt.Errorf("list the stored runs: %w", err)
	}
	for _, entry := range entries {
		text, err := files.ReadFile("runs/" + entry.Name())
		if err != nil {
			return nil, fmt.Errorf("list the stored runs: %w", err)
		}
		run, err := Parse(string(text))
		if err != nil {
			return nil, fmt.Errorf("read the stored run %s: %w", entry.Name(), err)
		}
		all = append(all, Stored{run, strings.TrimSuffix(entry.Name(), ".run")})
	}
	return all, nil
}
