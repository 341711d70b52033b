package clitest

import (
	"bytes"
	"context"
	"encoding/json"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"github.com/viewstamp/viewstamp/cmd/internal/cli"
	"github.com/viewstamp/viewstamp/internal/verdict/runner"
)

// Program builds a command tree.
type Program func(*cli.Env) *cobra.Command

// With returns viewstamp with only the given top-level commands.
func With(commands ...func(*cli.Env) *cobra.Command) Program {
	return WithGroup(func(*cli.Env) []*cobra.Command { return nil }, commands...)
}

// WithGroup is [With] for a package that has several top-level commands.
func WithGroup(
	group func(*cli.Env) []*cobra.Command, more ...func(*cli.Env) *cobra.Command,
) Program {
	return func(env *cli.Env) *cobra.Command {
		root := cli.NewRoot()
		root.AddCommand(group(env)...)
		for _, command := range more {
			root.AddCommand(command(env))
		}
		cli.UnifyDurations(root)
		return root
	}
}

// Run runs one command line and returns its exit status.
func (p Program) Run(ctx context.Context, arguments []string, stdout, stderr io.Writer) int {
	return cli.Run(ctx, p, arguments, &cli.Env{Stdout: stdout, Stderr: stderr})
}

// Do runs one command line, and returns its exit status and what it printed.
func (p Program) Do(t *testing.T, arguments ...string) (status int, stdout, stderr string) {
	t.Helper()
	var out, err bytes.Buffer
	status = p.Run(t.Context(), arguments, &out, &err)
	return status, out.String(), err.String()
}

// Exits runs the words of line and then more, and ends the test unless they give the status.
func (p Program) Exits(
	t *testing.T, status int, line string, more ...string,
) (stdout, stderr string) {
	t.Helper()
	got, stdout, stderr := p.Do(t, append(strings.Fields(line), more...)...)
	if got != status {
		t.Fatalf("%s %q: exit status %d, expected %d\n%s%s", line, more, got, status, stdout, stderr)
	}
	return stdout, stderr
}

// Expect runs a command line and requires its status and some of its output.
func (p Program) Expect(t *testing.T, line string, status int, parts ...string) {
	t.Helper()
	got, stdout, stderr := p.Do(t, strings.Fields(line)...)
	if got != status {
		t.Errorf("%s: exit status %d, expected %d\n%s%s", line, got, status, stdout, stderr)
	}
	for _, part := range parts {
		if !strings.Contains(stdout+stderr, part) {
			t.Errorf("%s: the output lacks %q\n%s%s", line, part, stdout, stderr)
		}
	}
}

// Write creates a file in a new temporary directory, and returns its path.
func Write(t *testing.T, name, text string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), name)
	must(t, os.WriteFile(path, []byte(text), 0o644))
	return path
}

// Read returns the text of a file.
func Read(t *testing.T, path string) string {
	t.Helper()
	text, err := os.ReadFile(path)
	must(t, err)
	return string(text)
}

// Report is what --json prints.
type Report struct {
	Verb   string
	Passed bool
	Checks []runner.Check
}

// Checks returns the checks of a JSON report.
func Checks(t *testing.T, text string) []runner.Check {
	t.Helper()
	var report Report
	if err := json.Unmarshal([]byte(text), &report); err != nil {
		t.Fatalf("read report: %v\n%s", err, text)
	}
	return report.Checks
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
