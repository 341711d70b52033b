package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	"github.com/gofrs/flock"

	"github.com/viewstamp/viewstamp/internal/util/child"
	"github.com/viewstamp/viewstamp/model/tlc"
)

const (
	// suiteTimeMax only stops a suite that hangs. The longest one takes less than a quarter of it.
	suiteTimeMax = 6 * time.Hour
	// logFolder gets the output of each suite's latest run.
	logFolder = "out/nightly"
	// binFolder gets the programs that the suites call. The Makefile's own builds go elsewhere, so
	// that no suite replaces a program while another run uses it.
	binFolder = logFolder + "/bin"
)

// errHung is the reason for ending a suite at suiteTimeMax.
var errHung = fmt.Errorf("it did not end within %s", suiteTimeMax)

// machine runs suites in the checkout at root, which is an absolute path.
type machine struct{ root string }

// lock keeps a second run out of the checkout, because each run rewrites the whole record.
func (m machine) lock() (unlock func(), err error) {
	folder := filepath.Join(m.root, logFolder)
	if err := os.MkdirAll(folder, 0o755); err != nil {
		return nil, err
	}
	lock := flock.New(filepath.Join(folder, "lock"))
	// Some network file systems have no locks. A run is then only at risk from a second one.
	if locked, err := lock.TryLock(); err == nil && !locked {
		return nil, fmt.Errorf("another run is at work in %s; wait for it, or use a second clone",
			m.root)
	}
	return func() { _ = lock.Close() }, nil // The end of the process unlocks it too.
}

// build compiles the programs that the suites call.
func (m machine) build(ctx context.Context, out io.Writer) error {
	// The pattern matches nothing on a system that cannot run the lab.
	line := "go build -o " + binFolder + "/ ./cmd/viewstamp ./cmd/internal/lab..."
	if err := m.shell(ctx, line, out); err != nil {
		return fmt.Errorf("build the programs: %w", err)
	}
	return nil
}

// execute runs a suite. The verdict is empty if the suite cannot run here, or if ctx has ended.
func (m machine) execute(ctx context.Context, s suite) (v verdict, detail string) {
	if missing := missingNeeds(ctx, s.needs); len(missing) > 0 {
		return "", fmt.Sprintf("it needs %s; `.ci/install nightly` installs the tools on Debian",
			strings.Join(missing, ", "))
	}
	name := filepath.Join(logFolder, strings.ReplaceAll(s.name, "/", "-")+".log")
	log, err := os.Create(filepath.Join(m.root, name))
	if err != nil {
		return "", err.Error()
	}
	defer func() { _ = log.Close() }() // The verdict does not depend on the log.

	bounded, cancel := context.WithTimeoutCause(ctx, suiteTimeMax, errHung)
	defer cancel()
	began := time.Now()
	for _, line := range s.commands {
		fmt.Fprintln(log, "$", line)
		err := m.shell(bounded, line, log)
		if err == nil {
			continue
		}
		if ctx.Err() != nil {
			return "", "the run was interrupted"
		}
		v = failed
		if exit, ok := errors.AsType[*exec.ExitError](err); ok && exit.ExitCode() == exitUndecided {
			v = undecided
		}
		return v, fmt.Sprintf("(%s: %v; see %s)", line, err, name)
	}
	return passed, fmt.Sprintf("in %s (%s says what it skipped)", time.Since(began).Round(time.Second),
		name)
}

// shell runs one command line. A missing TLC or Z3 fails it, where it would usually skip a check.
func (m machine) shell(ctx context.Context, line string, out io.Writer) error {
	command := child.Shell(line)
	command.Dir, command.Stdout, command.Stderr = m.root, out, out
	command.Env = append(os.Environ(), "VIEWSTAMP_REQUIRE_TLC=1", "VIEWSTAMP_REQUIRE_Z3=1",
		"HIDE=none", "MAKEFLAGS=--no-print-directory",
		"PATH="+filepath.Join(m.root, binFolder)+string(os.PathListSeparator)+os.Getenv("PATH"))
	return child.Run(ctx, command)
}

// missingNeeds describes the needs that this machine does not meet.
func missingNeeds(ctx context.Context, needs []string) (missing []string) {
	for _, need := range needs {
		switch need {
		case needsRoot:
			if os.Geteuid() != 0 {
				missing = append(missing, need)
			}
		case needsJar:
			if _, err := tlc.Locate(ctx); err != nil {
				missing = append(missing, fmt.Sprintf("%s (%v)", need, err))
			}
		default:
			if _, err := exec.LookPath(need); err != nil {
				missing = append(missing, need)
			}
		}
	}
	return missing
}
