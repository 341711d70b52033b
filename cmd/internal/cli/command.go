package cli

import (
	"io"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// Env is the environment of one run of the program.
type Env struct {
	Stdout, Stderr io.Writer
}

// EngineBoth is the value of --engine that runs both model checkers.
const EngineBoth = "both"

// ExitStatusHelp ends the help of every command that checks something.
const ExitStatusHelp = `Exit status: 0 passed; 1 a check failed (the command that reproduces it is
printed); 2 wrong usage or bad input; 3 undecided within its limit, or nothing could run.`

// Group is what a command does that only has commands below it.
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
	return Usage(command, "unknown command %q, expected one of %s", args[0],
		strings.Join(names, ", "))
}

// Long is the text of a command's help: what it does, and examples.
func Long(what string, examples ...string) string {
	var b strings.Builder
	b.WriteString(what)
	if len(examples) > 0 {
		b.WriteString("\n\nExamples:\n")
		for _, example := range examples {
			b.WriteString("  " + example + "\n")
		}
	}
	return strings.TrimRight(b.String(), "\n") + "\n\n" + ExitStatusHelp
}

// JSONFlag adds --json.
func JSONFlag(flags *pflag.FlagSet) *bool {
	return flags.Bool("json", false, "print one JSON object on stdout and nothing else")
}

// None refuses arguments that are no flags.
func None(command *cobra.Command, args []string) error {
	if len(args) > 0 {
		return Usage(command, "%s: argument %q, expected none", command.CommandPath(), args[0])
	}
	return nil
}

// Some demands at least one argument of the given kind.
func Some(kind string) cobra.PositionalArgs {
	return func(command *cobra.Command, args []string) error {
		if len(args) == 0 {
			return Usage(command, "%s: no argument, expected %s", command.CommandPath(), kind)
		}
		return nil
	}
}

// One demands exactly one argument of the given kind.
func One(kind string) cobra.PositionalArgs {
	return func(command *cobra.Command, args []string) error {
		if len(args) != 1 {
			return Usage(command, "%s: %d arguments, expected one: %s", command.CommandPath(),
				len(args), kind)
		}
		return nil
	}
}
