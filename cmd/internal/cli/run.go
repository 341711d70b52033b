package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/viewstamp/viewstamp/internal/verdict/runner"
)

// NewRoot returns the command viewstamp, without subcommands.
func NewRoot() *cobra.Command {
	root := &cobra.Command{
		Use:           "viewstamp",
		Short:         "run and check Viewstamped Replication",
		SilenceErrors: true,
		SilenceUsage:  true,
		RunE:          Group,
		Args:          cobra.ArbitraryArgs,
	}
	root.SetFlagErrorFunc(FlagError)
	return root
}

// Run builds a command tree, runs one command line and returns the exit status.
func Run(ctx context.Context, tree func(*Env) *cobra.Command, arguments []string, env *Env) int {
	return guarded(env.Stderr, statusOfPanic(arguments), func() int {
		env.Stdout = &watchedOutput{to: env.Stdout}
		root := tree(env)
		root.SetArgs(twoDashes(arguments))
		root.SetOut(env.Stdout)
		root.SetErr(env.Stderr)
		command, err := root.ExecuteContextC(ctx)
		// After a bad flag the later flags are not parsed, so the arguments decide.
		if command.CommandPath() == "viewstamp check" && asksForJSON(twoDashes(arguments)) {
			env.ReportError(command.Name(), err)
		}
		status := env.Status(err)
		if lost := env.Unwritten(); lost != nil && !errors.Is(err, ErrUnwritten) {
			return cmp.Or(status, env.Status(lost))
		}
		return status
	})
}

func asksForJSON(arguments []string) bool {
	return slices.Contains(arguments, "--json") || slices.Contains(arguments, "--json=true")
}

// checkers are the commands whose status 1 says that the user's input has a fault.
var checkers = []string{"check", "prove", "trace", "lin", "test"}

// statusOfPanic returns the exit status of a command line that ends in a panic.
func statusOfPanic(arguments []string) int {
	if len(arguments) > 0 && slices.Contains(checkers, arguments[0]) {
		return StatusUndecided
	}
	return StatusFailed
}

// guarded turns a panic into one line and the status onPanic.
func guarded(stderr io.Writer, onPanic int, do func() int) (status int) {
	defer func() {
		if reason := recover(); reason != nil {
			fmt.Fprintf(stderr, "viewstamp: internal error (panic), please report it: %s\n%s",
				runner.OneLine(fmt.Sprint(reason)), runner.Stack())
			status = onPanic
		}
	}()
	return do()
}

// longFlag matches a flag of several letters with one dash, as Go's own tools take it.
var longFlag = regexp.MustCompile(`^-[a-z][a-z-]+(=.*)?$`)

// twoDashes lets flags be written with one dash, too: there are no short ones but -h.
func twoDashes(arguments []string) []string {
	out := make([]string, len(arguments))
	over := false
	for i, argument := range arguments {
		over = over || argument == "--"
		if !over && longFlag.MatchString(argument) && !strings.HasPrefix(argument, "--") {
			argument = "-" + argument
		}
		out[i] = argument
	}
	return out
}
