package cli

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"github.com/viewstamp/viewstamp/internal/verdict/runner"
)

// The exit statuses.
const (
	StatusPassed    = 0
	StatusFailed    = 1 // A check failed.
	StatusUsage     = 2 // Wrong usage or bad input.
	StatusUndecided = 3 // No verdict: a limit, an interruption, or nothing could run.
)

// VerdictError ends a command whose checks are reported already.
type VerdictError struct{ Status runner.Status }

// Error is never printed, because the report has the details.
func (e VerdictError) Error() string { return "checks: " + string(e.Status) }

// helpError ends a command that was asked for nothing: its help is the answer.
type helpError struct{ command *cobra.Command }

// Error says what was missing.
func (e helpError) Error() string { return e.command.CommandPath() + ": expected a command" }

// Status turns what a command returned into the exit status, and prints an error that
// is not yet reported as one line.
func (e *Env) Status(err error) int {
	var verdict VerdictError
	var help helpError
	switch {
	case err == nil:
		return StatusPassed
	case errors.As(err, &verdict) && verdict.Status == runner.Passed:
		return StatusPassed
	case errors.As(err, &verdict) && verdict.Status == runner.Failed:
		return StatusFailed
	case errors.As(err, &verdict):
		return StatusUndecided
	case errors.As(err, &help):
		help.command.SetOut(e.Stderr)
		_ = help.command.Help() // A terminal that takes no text cannot be told so.
		return StatusUsage
	case errors.Is(err, context.Canceled):
		fmt.Fprintf(e.Stderr, "viewstamp: ended by an interruption: %s\n", runner.OneLine(err.Error()))
		return StatusUndecided
	}
	fmt.Fprintf(e.Stderr, "viewstamp: %s\n", Escape(runner.OneLine(err.Error())))
	if errors.Is(err, ErrUnwritten) { // The command may have done its work.
		return StatusUndecided
	}
	return StatusUsage
}

// Usage makes an error of a command line, which points to the command's help.
func Usage(command *cobra.Command, format string, args ...any) error {
	text := strings.Replace(fmt.Sprintf(format, args...)+"; see", "?; see", "? See", 1)
	return fmt.Errorf("%s '%s --help'", text, command.CommandPath())
}

// Fail prints one line and ends with the status of something that did not work, as against
// a command line that means nothing.
func (e *Env) Fail(err error) error {
	if err == nil {
		return nil
	}
	fmt.Fprintf(e.Stderr, "viewstamp: %s\n", runner.OneLine(err.Error()))
	return VerdictError{Status: runner.Failed}
}
