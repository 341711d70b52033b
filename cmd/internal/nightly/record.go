package main

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"slices"
	"strings"
)

// recordFile is the path of the record from the root of the tree.
const recordFile = ".ci/nightly.txt"

const recordHeader = "# The latest verdict of each suite, and the hash of its inputs. " +
	"make nightly writes this file.\n"

type verdict string

const (
	passed    verdict = "passed"
	failed    verdict = "failed"
	undecided verdict = "undecided"
)

var verdicts = []verdict{passed, failed, undecided}

// entry is the latest run of a suite.
type entry struct {
	verdict verdict
	// hash is that of the suite when the run began.
	hash string
}

// record has the latest run of each suite, by name.
type record map[string]entry

// readRecord reads a record. A missing file is an empty record.
func readRecord(file string) (record, error) {
	text, err := os.ReadFile(file)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	r := record{}
	for i, line := range strings.Split(string(text), "\n") {
		fields := strings.Fields(line)
		if len(fields) == 0 || strings.HasPrefix(fields[0], "#") {
			continue
		}
		if strings.HasPrefix(line, "<<<<<<<") {
			return nil, fmt.Errorf("%s:%d: found a merge conflict; delete its markers, and keep "+
				"one line for each suite", file, i+1)
		}
		if len(fields) != 3 || !slices.Contains(verdicts, verdict(fields[1])) {
			return nil, fmt.Errorf("%s:%d: found %q, expected a suite, its verdict and a hash; "+
				"delete the line, and make nightly runs that suite again", file, i+1, line)
		}
		if _, twice := r[fields[0]]; twice {
			return nil, fmt.Errorf("%s:%d: found a second line for %s; keep the one that says "+
				"failed, or else either", file, i+1, fields[0])
		}
		r[fields[0]] = entry{verdict: verdict(fields[1]), hash: fields[2]}
	}
	return r, nil
}

// write replaces the file, so that an interruption leaves either the old record or the new one.
func (r record) write(file string) error {
	var text strings.Builder
	text.WriteString(recordHeader)
	for _, name := range slices.Sorted(maps.Keys(r)) {
		fmt.Fprintln(&text, name, r[name].verdict, r[name].hash)
	}
	if err := os.WriteFile(file+".new", []byte(text.String()), 0o644); err != nil {
		return err
	}
	return os.Rename(file+".new", file)
}
