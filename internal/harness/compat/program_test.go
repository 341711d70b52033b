package compat

import (
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/harness/spawn"
)

var (
	binary = flag.String("binary", "", "test this program instead of building the tree")
	record = flag.String("record", "", "write the surface of -binary for this release")
)

func TestMain(m *testing.M) {
	flag.Parse()
	dir, err := os.MkdirTemp("", "compat")
	if err == nil && *binary == "" && !testing.Short() {
		*binary = filepath.Join(dir, "viewstamp")
		build := exec.Command("go", "build", "-o", *binary, root+"/cmd/viewstamp")
		build.Stderr = os.Stderr
		err = build.Run()
	}
	status := 1
	if err != nil {
		fmt.Fprintln(os.Stderr, "build viewstamp:", err)
	} else {
		status = m.Run()
	}
	_ = os.RemoveAll(dir) // A leftover folder does not change the verdict.
	os.Exit(status)
}

// program runs viewstamp in a folder, without the caller's VIEWSTAMP variables.
type program struct {
	t     *testing.T
	dir   string
	env   []string
	stdin string
}

// result is what one run printed and returned.
type result struct {
	stdout, stderr string
	status         int
}

func newProgram(t *testing.T) program {
	t.Helper()
	return program{t: t, dir: t.TempDir()}
}

// with returns the program with more environment variables.
func (p program) with(env ...string) program {
	p.env = slices.Concat(p.env, env)
	return p
}

func (p program) command(args ...string) *exec.Cmd {
	command := spawn.Command(*binary, args...)
	command.Dir, command.Stdin = p.dir, strings.NewReader(p.stdin)
	command.Env = append(command.Env, p.env...)
	return command
}

func (p program) run(args ...string) result {
	p.t.Helper()
	ended := spawn.Run(p.t, p.command(args...))
	return result{ended.Stdout, ended.Stderr, ended.Status}
}

// copyIn copies a file into the program's folder, changed by edit if that is not nil.
func (p program) copyIn(file string, edit func([]byte) []byte) string {
	p.t.Helper()
	content, err := os.ReadFile(file)
	require.NoError(p.t, err)
	name := filepath.Base(file)
	if strings.HasSuffix(name, ".search.zst") { // It is packed only to keep the repository small.
		name, content = strings.TrimSuffix(name, ".zst"), decompress(p.t, file)
	}
	if edit != nil {
		content = edit(content)
	}
	require.NoError(p.t, os.WriteFile(filepath.Join(p.dir, name), content, 0o600))
	return name
}
