package cli

import (
	"io"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/viewstamp/viewstamp/internal/util/suggest"
)

// Env is the environment of one run of the program.
type Env struct {
	Stdout, Stderr io.Writer

	data io.Writer // The real standard output, once Outputs has given it to a flag.
	// reported says that a report has been written as JSON.
	reported bool
}

// EngineBoth is the value of --engine that runs both model checkers.
const EngineBoth = "both"

// ExitStatusHelp ends the help of every command that checks something.
const ExitStatusHelp = `Exit status: 0 passed; 1 a check failed; 2 wrong usage or bad input;
3 undecided (a limit was reached, the run was interrupted, or nothing could be checked).`

// Group is the RunE of a command that only has subcommands.
func Group(command *cobra.Command, args []string) error {
	if len(args) == 0 {
		return helpError{command}
	}
	var names []string
	for _, below := range command.Commands() {
		if below.IsAvailableCommand() && below.Name() != "help" {
			names = append(names, below.Name())
		}
	}
	return Usage(command, "unknown command %q, %s", args[0], suggest.Hint(args[0], names))
}

// Long is the text of a command's help: what it does, and examples.
func Long(what string, examples ...string) string {
	return LongWithStatus(what, ExitStatusHelp, examples...)
}

// LongWithStatus is Long for a command whose exit statuses are not those of a check.
func LongWithStatus(what, status string, examples ...string) string {
	if len(examples) > 0 {
		what += "\n\nExamples:\n  " + strings.Join(examples, "\n  ")
	}
	return strings.TrimRight(what, "\n") + "\n\n" + status
}

// JSONFlag adds --json.
func JSONFlag(flags *pflag.FlagSet) *bool {
	return flags.Bool("json", false, "print one JSON object on stdout and nothing else")
}

// None refuses arguments that are no flags.
func None(command *cobra.Command, args []string) error {
	if len(args) > 0 {
		return Usage(command, "found argument %q, expected none", args[0])
	}
	return nil
}

// Some demands at least one argument of the given kind.
func Some(kind string) cobra.PositionalArgs {
	return func(command *cobra.Command, args []string) error {
		if len(args) == 0 {
			return Usage(command, "missing argument, expected %s", kind)
		}
		return nil
	}
}

// One demands exactly one argument of the given kind.
func One(kind string) cobra.PositionalArgs {
	return func(command *cobra.Command, args []string) error {
		if len(args) != 1 {
			return Usage(command, "found %d arguments, expected one: %s", len(args), kind)
		}
		return nil
	}
}

// Parent returns a command that only has subcommands.
func Parent(use, short, long string, below ...*cobra.Command) *cobra.Command {
	command := &cobra.Command{
		Use: use, Short: short, Long: long, RunE: Group, Args: cobra.ArbitraryArgs,
	}
	command.AddCommand(below...)
	return command
}
