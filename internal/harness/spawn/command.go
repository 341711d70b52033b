package spawn

import (
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"
)

// Command returns a command that inherits the environment, except for the variables that begin with
// VIEWSTAMP_. A developer's VIEWSTAMP_ADDRESS would otherwise point a test at a real cluster.
func Command(program string, args ...string) *exec.Cmd {
	command := exec.Command(program, args...)
	command.Env = slices.DeleteFunc(os.Environ(), func(variable string) bool {
		return strings.HasPrefix(variable, "VIEWSTAMP_")
	})
	return command
}

// Self returns a command that runs the test binary with one more variable, given as NAME=value.
// TestMain must look for that variable, and then run the program instead of the tests.
func Self(variable string, args ...string) *exec.Cmd {
	command := Command(os.Args[0], args...)
	command.Env = append(command.Env, variable)
	return command
}

// Result is the outcome of a command that has ended.
type Result struct {
	// Stdout is what the command has written to its standard output.
	Stdout string
	// Stderr is what it has written to its standard error.
	Stderr string
	// Status is its exit status, or -1 if a signal has ended it.
	Status int
}

// Run runs a command to its end. It fails the test if the command cannot start, or hangs.
func Run(t testing.TB, command *exec.Cmd) Result {
	t.Helper()
	var stdout, stderr strings.Builder
	command.Stdout, command.Stderr = &stdout, &stderr
	current := launch(t, command)
	if !current.await() {
		current.kill()
		t.Fatalf("%v has not ended within %v:\n%s%s", command.Args, Patience, &stdout, &stderr)
	}
	return Result{
		Stdout: stdout.String(), Stderr: stderr.String(), Status: command.ProcessState.ExitCode(),
	}
}
